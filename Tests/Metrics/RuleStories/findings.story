# Findings have the names that the cluster posts, through a new leader that waits for their hold again. The cluster takes one over.
minutes 12
cluster a b c
at 0 node-labels pod zone
at 30 findings member_behind:c disk_low:b source_stale:http://p no_failure_tolerance
at 200 elect b 2
at 200 shown-findings member_behind:c disk_low:b source_stale:http://p no_failure_tolerance
at 500 findings member_behind:c disk_low:b source_stale:http://p no_failure_tolerance
at 560 findings
cluster a b c
at 0 cluster-label posting
at 30 findings list_refused:a
at 200 metric quorum_alerts_delivering 1
at 200 metric quorum_alert_warnings_enabled 1
count 150 1 ALERTS{alertname="QuorumTargetSourceStale",source="http://p",kind="source_stale",severity="warning",pod=""}
firing 490 MemberBehind/c Finding/b TargetSourceStale NoSpare
firing 710
starts MemberBehind/c Finding/b TargetSourceStale NoSpare WatchListRefused/a
