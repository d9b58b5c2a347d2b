# Only the nodes have `node`, and only the target has `pod`. Another cluster edits a target of the same name while this one has no view.
minutes 10
cluster a b c
at 0 node-labels node
at 0 up db web 1 2
at 0 labels db pod=db-0
at 30 down db
at 150 no-leader
cluster a b c
at 0 cluster-label other
at 0 up db web 1 2
at 0 labels db team=old
at 30 down db
at 400 labels db team=new
count 140 1 ALERTS{member="db",pod="db-0",node=""}
count 430 1 ALERTS{member="db",cluster="demo"}
starts ServerDown/db ServerDown/db ServerDown/db NoLeader
