# Behind federation, the last samples of dead nodes still say that they deliver. The survivor does not, so the rules page.
minutes 4
cluster a b c
at 0 federated
at 0 metric quorum_alerts_delivering 1
at 60 kill a b
at 60 no-leader
at 60 metric quorum_alerts_delivering 0
firing 50
firing 180 NoLeader
