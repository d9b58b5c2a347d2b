# Three scrape jobs have a label that would hide their outages. A fourth has only harmless ones.
minutes 3
cluster a b c
at 0 job one
at 0 shared-labels alertname=scraped
cluster a b c
at 0 job two
at 0 shared-labels quorum_posted=scraped
cluster a b c
at 0 job three
at 0 shared-labels member=scraped
cluster a b c
at 0 shared-labels team=infra severity=warning
firing 30 ReservedLabel ReservedLabel ReservedLabel
count 170 0 ALERTS{job="quorum"}
