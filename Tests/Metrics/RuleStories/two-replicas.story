# Two Prometheus servers write into one store, which evaluates the rules.
rules essential full
minutes 8
cluster a b c
at 0 replicas scraper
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
