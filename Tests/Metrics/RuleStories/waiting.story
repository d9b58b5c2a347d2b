# A target waits behind its gateway. Its warning outlasts a new leader and a lost quorum.
rules essential full
minutes 14
cluster a b c
at 0 history
at 0 node-labels zone host
at 0 up gw db 1 2
at 0 labels db quorum_depends_on=gw team=db
at 30 down gw db
at 420 elect b 2
at 480 no-leader
at 620 elect c 3
at 700 up gw db
firing 320 ServerDown/gw
count 370 1 ALERTS{alertname="QuorumServerWaiting",alertstate="firing",team="db",host="",severity="warning"}
firing 830
starts ServerDown/gw ServerWaiting/db NoLeader
