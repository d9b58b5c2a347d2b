# All nodes of a job whose name says nothing stay dead.
minutes 70
scrape 60
cluster a
at 0 job raft
at 120 kill a
starts AllTargetsGone
firing 4200 AllTargetsGone
