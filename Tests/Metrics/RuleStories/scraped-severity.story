# The scrape job has `severity: warning`. No page becomes a warning, and no warning a page.
minutes 8
cluster a b c
at 0 shared-labels severity=warning
at 0 history
at 0 up db web mail
at 30 down db web mail
at 200 elect b 2
cluster a b c
at 0 cluster-label blind
at 0 shared-labels severity=warning
at 0 up db
at 30 blind yes
at 30 member-down c
cluster a b c
at 0 cluster-label site
at 0 shared-labels severity=warning
at 0 up db web
at 0 labels db quorum_probers=c
at 30 kill c
at 30 member-down c
at 30 unknown db
cluster a b c
at 0 cluster-label tickets
at 0 shared-labels severity=critical
at 0 history
at 0 up 1 2 3
at 0 labels 1 severity=warning
at 0 labels 2 severity=warning
at 0 labels 3 severity=warning
at 30 down 1 2 3
at 30 findings disk_low:a
count 400 8 ALERTS{alertstate="firing",severity="critical",cluster!="tickets"}
count 400 5 ALERTS{alertstate="firing",severity="warning",cluster="tickets"}
count 400 14 ALERTS
starts ServerDown/db ServerDown/web ServerDown/mail MostServersDown ServersUnwatched NodeDown/c NodeDown/c ProbersMissing ServerDown/1 ServerDown/2 ServerDown/3 MostServersDown Finding/a
