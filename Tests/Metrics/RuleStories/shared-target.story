# Two clusters under one name watch the same dead target, and their clocks overtake each other. Each pages once.
minutes 6
cluster a b c
at 0 up db web 1 2
at 30 down db
at 200 cluster-time 200
cluster d
at 0 elect d 2
at 0 up db web 1 2
at 0 cluster-time 100
at 90 down db
at 280 cluster-time 300
starts ServerDown/db ServerDown/db MixedClusters
