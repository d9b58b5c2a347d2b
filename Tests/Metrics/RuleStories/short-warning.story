# A warning that lasts 45 s is no alert. One that lasts is an alert after a minute.
minutes 5
cluster a b c
at 0 up shop web
at 30 warnings shop slow
at 75 warnings shop
at 120 warnings web slow
firing 190 ServerSlow/web
starts ServerSlow/web
