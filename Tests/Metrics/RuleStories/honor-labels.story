# The job has honor_labels, and targets have a `job` or an `instance` of their own.
minutes 11
cluster a b c
at 0 honor-labels
at 0 node-labels node
at 0 up db web mail shop 1 2 3
at 0 labels db job=db team=db
at 0 labels web job=web instance=web1
at 0 labels mail job=mail instance=mail1
at 0 labels shop job=shop
at 0 warnings shop slow
at 30 down db web mail
at 150 elect b 2
at 200 up mail
at 330 no-leader
at 470 elect c 3
at 540 up db web
at 540 warnings shop
firing 140 ServerDown/db ServerDown/web ServerDown/mail ServerSlow/shop
count 140 1 ALERTS{member="db",team="db"}
count 320 0 ALERTS{member="mail"}
firing 650
starts ServerDown/db ServerDown/web ServerDown/mail ServerSlow/shop NoLeader
