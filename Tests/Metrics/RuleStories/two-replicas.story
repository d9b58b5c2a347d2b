# Two Prometheus servers write into one store, which evaluates the rules. They scrape the nodes in different orders.
minutes 8
cluster a b c
at 0 id one
at 0 shared-labels scraper=1
at 0 up db web mail
at 30 down db
at 30 kill c
at 30 member-down c
at 200 elect b 2
at 200 revive c
at 200 member-up c
at 360 up db
cluster b a c
at 0 id one
at 0 shared-labels scraper=2
at 0 elect a 1
at 0 up db web mail
at 30 down db
at 30 kill c
at 30 member-down c
at 200 elect b 2
at 200 revive c
at 200 member-up c
at 360 up db
firing 190 ServerDown/db NodeDown/c
firing 470
starts ServerDown/db NodeDown/c
