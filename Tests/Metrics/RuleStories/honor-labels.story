# The job has honor_labels, and targets have a `job` or an `instance` of their own.
rules essential full
minutes 11
cluster a b c
at 0 honor-labels
at 0 node-labels node
at 0 up db web shop 1 2
at 0 labels db job=db team=db
at 0 labels web job=web instance=web1
at 0 labels shop job=shop
at 0 warnings shop slow
at 30 down db web
at 150 elect b 2
at 200 up web
at 330 no-leader
at 470 elect c 3
at 540 up db
at 540 warnings shop
firing 140 ServerDown/db ServerDown/web ServerSlow/shop
count 140 1 ALERTS{member="db",team="db"}
firing 650
starts ServerDown/db ServerDown/web ServerSlow/shop NoLeader
