# The nodes have a scrape label of each name that the exporter uses itself. The essential rules select by two of them.
rules essential full
minutes 8
cluster a b c
full: at 0 colliding-labels
essential: at 0 colliding-labels alertname quorum_posted
at 0 up db web shop mail 1 2
at 0 warnings shop slow
at 0 labels shop exported_role=cache
at 0 labels web exported_role=front
at 30 down web
at 300 up web
at 30 down db mail
at 30 maintenance mail
at 30 kill c
at 30 member-down c
at 200 elect b 2
at 200 revive c
at 200 member-up c
at 300 up db
firing 190 ServerDown/web ServerDown/db NodeDown/c ServerSlow/shop
full: count 190 1 ALERTS{member="db",reason="refused",address="db:22",role="",exported_role="",severity="critical"}
count 190 2 ALERTS{exported_role=~"cache|front"}
firing 470 ServerSlow/shop
starts ServerDown/web ServerDown/db NodeDown/c ServerSlow/shop
