# The scrape job gets the label `cluster`.
minutes 8
cluster a b c
at 0 cluster-label
at 60 cluster-label production
starts
