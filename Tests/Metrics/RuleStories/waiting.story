# Two targets wait behind their gateway. Their warnings outlast a new leader and a lost quorum.
minutes 14
cluster a b c
at 0 history
at 0 node-labels zone host
at 0 up gw db lab 1 2 3
at 0 labels db quorum_depends_on=gw team=db
at 0 labels lab quorum_depends_on=gw severity=warning runbook_url=http://wiki
at 30 down gw db lab
at 420 elect b 2
at 480 no-leader
at 620 elect c 3
at 700 up gw db lab
firing 320 ServerDown/gw
count 370 1 ALERTS{alertname="QuorumServerWaiting",alertstate="firing",team="db",host="",severity="warning",quorum_outage_severity=""}
count 370 1 ALERTS{member="lab",quorum_outage_severity="warning"}
count 370 1 ALERTS{member="lab",severity="warning",runbook_url="http://wiki"}
firing 830
starts ServerDown/gw ServerWaiting/db ServerWaiting/lab NoLeader
