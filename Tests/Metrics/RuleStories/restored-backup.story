# A backup is restored, so the clock, the term and the index go back. Then a node dies.
minutes 8
cluster a b c
at 0 cluster-time 9000
at 0 index 9000
at 0 elect a 9
at 100 id restored
at 100 cluster-time 0
at 100 index 0
at 100 elect a 2
at 180 kill c
at 180 member-down c
at 300 revive c
at 300 member-up c
firing 260 NodeDown/c
firing 410
starts NodeDown/c
