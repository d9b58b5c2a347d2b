# The probers are not ready for a minute, which is no alert, and later for five.
cluster a b c
at 0 up db web
at 30 blind yes
at 90 blind no
at 300 blind yes
firing 290
starts ServersUnwatched
