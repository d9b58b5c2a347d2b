# The warnings are evaluated once a minute, as in every story this long. So are the scrapes, and that of d always comes 15 s before.
# Only for Prometheus 3 is a sample at the start of a window outside it, so too short a window fails `make test-versions`.
minutes 21
scrape 60
cluster a b c d
at 0 history
at 0 node-labels zone
at 0 up gw db shop 1 2
at 0 labels db quorum_depends_on=gw
at 0 labels shop team=web
at 0 warnings shop slow
at 30 down gw db
at 430 elect b 2
at 500 labels shop team=shop
at 740 no-leader
at 980 elect d 3
at 1060 up gw db
at 1060 warnings shop
firing 430 ServerDown/gw ServerWaiting/db ServerSlow/shop
count 730 1 ALERTS{member="shop",team="shop",alertstate="firing"}
count 1210 0 ALERTS{severity="warning"}
starts ServerDown/gw ServerWaiting/db ServerSlow/shop ServerSlow/shop NoLeader
