# Three clusters have outages, and then no quorum for more than an hour. No page resolves, and none repeats.
minutes 80
scrape 60
cluster a
at 0 history
at 0 up db web mail
at 30 down db web mail
at 420 no-leader
at 4500 elect a 2
cluster a b
at 0 cluster-label blind
at 0 up db
at 30 blind yes
at 30 member-down b
at 420 no-leader
at 4500 elect a 2
cluster a b
at 0 cluster-label site
at 0 up db web
at 0 labels db quorum_probers=b
at 30 member-down b
at 30 unknown db
at 420 no-leader
at 4500 elect a 2
count 4440 11 ALERTS{alertstate="firing",severity="critical"}
count 4800 8 ALERTS{alertstate="firing",severity="critical"}
starts ServerDown/db ServerDown/web ServerDown/mail MostServersDown ServersUnwatched NodeDown/b NodeDown/b ProbersMissing NoLeader NoLeader NoLeader
