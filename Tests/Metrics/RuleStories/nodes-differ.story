# The nodes' scrape labels differ. A new leader repeats no alert, and an edit moves one to its new owner.
minutes 12
cluster a b c d
at 0 node-labels host hostname alias node zone unusual
at 0 shared-labels namespace=ops
at 0 up db web mail shop dns
at 0 labels db team=db host=db1
at 0 labels mail squad=one
at 0 warnings shop slow
at 0 labels shop squad=one host=shop1
at 30 down db web mail
at 0 up 1 2 3
at 30 kill d
at 30 member-down d
at 200 elect b 2
at 260 title web Web
at 240 labels db team=dba host=db1
at 400 labels mail squad=two
at 400 labels shop squad=two host=shop1
at 400 elect c 3
at 640 elect a 4
count 190 1 ALERTS{alertname="QuorumNodeDown",host="",hostname="",alias="",node=""}
count 190 1 ALERTS{member="web",host="",node=""}
count 190 1 ALERTS{member="web",hostname="",alias=""}
count 190 2 ALERTS{host="db1"} or ALERTS{exported_host="shop1"} or ALERTS{host="shop1"}
count 190 4 ALERTS{member=~"db|web|mail|shop",namespace="ops"}
count 190 1 ALERTS{member="d",namespace="ops"}
count 630 3 ALERTS{member=~"db|mail|shop"}
count 630 3 ALERTS{team="dba"} or ALERTS{squad="two"}
starts NodeDown/d ServerDown/db ServerDown/db ServerDown/web ServerDown/mail ServerDown/mail ServerSlow/shop ServerSlow/shop
