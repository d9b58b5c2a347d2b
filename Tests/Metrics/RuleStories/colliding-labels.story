# The nodes have a scrape label of each name that the exporter uses itself. reserved-labels.story has those that must not be set.
minutes 8
cluster a b c
at 0 colliding-labels alertname quorum_posted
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
count 190 4 ALERTS{alertstate="firing",severity="critical"} or ALERTS{member="shop",severity="warning"}
count 190 2 ALERTS{exported_role=~"cache|front"}
firing 470 ServerSlow/shop
starts ServerDown/web ServerDown/db NodeDown/c ServerSlow/shop
