# A job with "quorum" in its name scrapes another exporter, and one of its targets is down.
minutes 4
cluster a b c
cluster x
at 0 job quorum-hosts
at 0 lacks quorum_build_info quorum_cluster_info quorum_node_info quorum_member_info quorum_raft_has_leader quorum_view_term
cluster y
at 0 job quorum-hosts
at 0 kill y
starts
