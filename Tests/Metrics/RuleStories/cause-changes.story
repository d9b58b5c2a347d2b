# A target's cause changes under a new leader, and its labels look like renamed ones. It pages once.
cluster a b c
at 0 history
at 0 up db web
at 0 labels db team=db exported_role=primary exported_address=own
at 60 down db
at 200 elect b 2
at 260 down db reason=silent
at 380 up db
cluster a b c
at 0 cluster-label other
at 60 kill c
at 60 member-down c
at 200 elect b 2
at 380 revive c
at 380 member-up c
firing 160 ServerDown/db NodeDown/c
count 160 1 ALERTS{team="db",address="db:22",exported_role="primary",exported_address="own"}
count 500 0 ALERTS{severity="critical"}
starts ServerDown/db NodeDown/c
