# Behind federation, a series that has ended stays visible for five minutes.
minutes 9
cluster a b c
at 0 federated
at 0 up db web 1 2
at 30 down db web
at 150 up web
at 270 no-leader
at 400 elect b 2
at 440 up db
firing 250 ServerDown/db
firing 540
starts ServerDown/db ServerDown/web NoLeader
