# A reinstalled machine founds a cluster of one, with a higher clock, term and index. The first cluster's outages still fire.
minutes 8
cluster a b c
at 0 up db web
at 30 kill c
at 30 member-down c
at 130 discovered a b
at 200 down db
cluster c
at 0 discovered
at 0 cluster-time 9000
at 0 index 9000
at 0 elect c 2
at 160 discovered c
firing 150 NodeDown/c
count 440 3 ALERTS{alertname=~"Quorum(NodeDown|ServerDown|MixedClusters)",alertstate="firing"}
starts NodeDown/c ServerDown/db MixedClusters
