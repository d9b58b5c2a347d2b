# One Prometheus of a pair is stopped for 330 s, and misses the repair. It evaluates before its first scrape.
minutes 9
away 150 480
cluster a b c
at 0 up db web mail
at 30 down db
at 30 kill c
at 30 member-down c
at 150 samples no
at 150 federated
at 210 up db
at 210 revive c
at 210 member-up c
at 500 samples yes
starts ServerDown/db NodeDown/c
