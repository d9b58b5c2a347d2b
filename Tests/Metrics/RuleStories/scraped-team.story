# The scrape job has `team` and `pod`. A target's own labels win, and the leader's pod is on no alert.
minutes 8
cluster a b c
at 0 shared-labels team=infra
at 0 node-labels pod
at 0 up db web mail shop 1 2 3
at 0 labels db team=db pod=db-0
at 0 labels web host=web1
at 0 labels shop team=shop host=shop1
at 0 warnings shop slow
at 30 down db web mail
at 200 elect b 2
count 400 1 ALERTS{member="db",team="db",pod="db-0"}
count 400 1 ALERTS{member="web",team="infra",host="web1",pod=""}
count 400 1 ALERTS{member="mail",team="infra",pod=""}
count 400 1 ALERTS{member="shop",team="shop",host="shop1",pod=""}
starts ServerDown/db ServerDown/web ServerDown/mail ServerSlow/shop
