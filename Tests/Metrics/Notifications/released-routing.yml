# The routes of the last release, which users have copied. The rules have to work with them, so this file does not change.

templates:
  - alertmanager.tmpl

route:
  receiver: tickets
  group_by: [cluster, job, alertname]
  group_wait: 1m
  group_interval: 5m
  repeat_interval: 1d
  routes:
    - matchers: [alertname="QuorumServerDown"]
      receiver: pager
      group_by: [cluster, job, alertname, since]
      group_wait: 5s
      group_interval: 1m
      repeat_interval: 4h
    - matchers: [severity="critical"]
      receiver: pager
      group_by: [cluster, job, alertname, member]
      group_wait: 5s
      group_interval: 1m
      repeat_interval: 4h
    - matchers: [alertname="QuorumWatchdog"]
      receiver: watchdog
      group_wait: 0s
      group_interval: 1m
      repeat_interval: 1m

receivers:
  - name: pager
    # webhook_configs:
    #   - url: http://127.0.0.1:8080/pager
  - name: tickets
    # slack_configs:
    #   - api_url: https://…
    #     channel: "#monitoring"
    #     title: '{{ template "quorum.title" . }}'
    #     text: '{{ template "quorum.text" . }}'
  - name: watchdog

inhibit_rules:
  - source_matchers: [alertname=~"QuorumNoLeader|QuorumViewStale|QuorumNoView|QuorumAllTargetsGone|QuorumMixedClusters"]
    target_matchers: [alertname=~"Quorum.+", severity="warning"]
    equal: [cluster, job]
  - source_matchers: [alertname=~"QuorumNodeDown|QuorumServerDown"]
    target_matchers: [alertname=~"Quorum.+", severity="warning"]
    equal: [cluster, job, member]
