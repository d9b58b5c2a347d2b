# The scrape job gets another name. The former job has no view from then on, which must not keep the new job's alerts firing.
minutes 6
cluster a b c
at 0 up db web 1 2
at 30 job renamed
at 120 down db
at 120 member-down c
at 220 up db
at 220 member-up c
firing 210 ServerDown/db NodeDown/c
firing 340
