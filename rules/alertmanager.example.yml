# An Alertmanager configuration to copy from: each problem is one notification, and none waits behind one of another kind.
# Fill in the receivers. Start each Alertmanager with --data.maintenance-interval=15s, and peers with --cluster.peer-timeout=5s and
# --cluster.pushpull-interval=2s.

# A title and a text for receivers that have their own layout, such as chat and mail.
templates:
  - alertmanager.tmpl

route:
  # Warnings: for the next working day.
  receiver: tickets
  # Only the alerts that a cluster posts itself have its ID. It keeps them apart from those of Prometheus and of other clusters.
  group_by: [cluster, job, quorum_cluster_id, alertname]
  group_wait: 1m
  group_interval: 5m
  repeat_interval: 1d
  routes:
    # Targets that do not respond, and QuorumMostServersDown, which has no reason. Those that fail within a minute of each other have the
    # same label `incident`, so a rack that dies is one group.
    - matchers: [alertname=~"QuorumServerDown|QuorumMostServersDown", reason=~"silent|unreachable|refused|closed|"]
      receiver: pager
      group_by: [cluster, job, quorum_cluster_id, incident]
      # Between two evaluations of the rules, so that a notification does not leave while only some of their alerts have arrived.
      group_wait: 7s
      group_interval: 1m
      repeat_interval: 4h
      routes: &owners
        # Targets whose list gives them a lower severity.
        - matchers: [severity=~"warning|info|none", alertname!="QuorumServerWaiting"]
          receiver: tickets
          repeat_interval: 1d
        # Add a route for each owner, by any label of the target list. Each owner gets one group for each incident.
        # - {matchers: [team="db"], receiver: db-pager}
    # Targets that fail otherwise, as with status 503, with the same owners. They do not wait for the next update about a deploy or a rack.
    - matchers: [alertname="QuorumServerDown"]
      receiver: pager
      group_by: [cluster, job, quorum_cluster_id, incident]
      group_wait: 7s
      group_interval: 1m
      repeat_interval: 4h
      routes: *owners
    # QuorumServerWaiting about a target whose outage would only be a ticket.
    - matchers: [quorum_outage_severity="warning"]
      receiver: tickets
    # Other targets that have waited five minutes for a parent. This warning stands in for their pages, so it has the same owners.
    - matchers: [alertname="QuorumServerWaiting", severity="warning"]
      receiver: tickets
      routes: *owners
    # It only inhibits the heartbeat. QuorumReceiverFailing tells people.
    - matchers: [alertname="QuorumPagesAtRisk"]
      receiver: nobody
    # Somebody has to look now. Alertmanager retries QuorumPagesFailing here at each group_interval, which tests the pager.
    - matchers: [severity="critical"]
      receiver: pager
      # With every name in here, a lost quorum or a second dead member is a notification of its own. In a group with an older problem it
      # would wait for group_interval, and some pagers would not ring again.
      group_by: [cluster, job, quorum_cluster_id, alertname, member]
      group_wait: 5s
      group_interval: 1m
      repeat_interval: 4h
    # Always fires. Send it to a dead man's switch, or leave the receiver empty.
    - matchers: [alertname="QuorumWatchdog"]
      receiver: watchdog
      group_wait: 0s
      # Once a minute: Alertmanager repeats at the first group_interval after repeat_interval has passed.
      group_interval: 30s
      repeat_interval: 45s
    # The same for a cluster that runs with --alert.alertmanager. It needs a dead man's switch of its own.
    - matchers: [alertname="QuorumLeaderAlive"]
      receiver: heartbeat
      group_by: [quorum_cluster_id]
      group_wait: 0s
      group_interval: 30s
      repeat_interval: 45s

receivers:
  - name: pager
    # webhook_configs:
    #   - url: http://127.0.0.1:8080/pager
    #     max_alerts: 50
    #     http_config: {follow_redirects: false}
    # slack_configs:
    #   - api_url: https://…
    #     channel: "#on-call"
    #     send_resolved: true
    #     title: '{{ template "quorum.title" . }}'
    #     title_link: '{{ template "quorum.link" . }}'
    #     text: '{{ template "quorum.text" . }}'
    #     fallback: '{{ template "quorum.title" . }}'
    #     color: '{{ template "quorum.color" . }}'
    #     mrkdwn_in: [pretext]
    #     http_config: {follow_redirects: false}
  # For warnings. It takes the same settings, such as another channel.
  - name: tickets
  - name: watchdog
  # Alertmanager counts failures by integration, so give this one an integration that people do not use. If they have a webhook:
  #   discord_configs: [{webhook_url: "https://switch.example/quorum", send_resolved: false}]
  - name: heartbeat
    # webhook_configs: [{url: "https://switch.example/quorum", send_resolved: false}]
  - name: nobody

inhibit_rules:
  # While no page arrives, the dead man's switch has to say so.
  - source_matchers: [alertname="QuorumPagesFailing"]
    target_matchers: [alertname="QuorumLeaderAlive"]
    equal: [quorum_cluster_id]
  # The same while one of several pagers, or an owner's, keeps failing.
  - source_matchers: [alertname="QuorumPagesAtRisk"]
    target_matchers: [alertname="QuorumLeaderAlive"]
    equal: [quorum_cluster_id]
  # The leader keeps quiet about mere consequences. These cover warnings that began before their cause was known.
  - source_matchers: [alertname=~"QuorumNoLeader|QuorumViewStale|QuorumNoView|QuorumAllTargetsGone|QuorumMixedClusters"]
    target_matchers: [alertname=~"Quorum.+", alertname!~"QuorumServerDown|QuorumServerWaiting|QuorumMostServersDown", severity="warning"]
    equal: [cluster, job]
  - source_matchers: [alertname=~"QuorumNodeDown|QuorumServerDown"]
    # Before Alertmanager 0.30, thousands of alerts that match both sides of a rule make it slow.
    target_matchers: [alertname=~"Quorum.+", alertname!~"QuorumServerDown|QuorumServerWaiting", severity="warning"]
    equal: [cluster, job, member]
  - source_matchers: [alertname="QuorumServersUnwatched"]
    target_matchers: [alertname=~"QuorumResolverFailing|QuorumProberImpaired|QuorumProberOverloaded|QuorumServersNotProbed"]
    equal: [cluster, job]
  - source_matchers: [alertname="QuorumProberImpaired"]
    target_matchers: [alertname=~"QuorumPlaceUnfit|QuorumProberOverloaded"]
    equal: [cluster, job, member]
  - source_matchers: [alertname="QuorumServerUnreliable"]
    target_matchers: [alertname="QuorumServerFlapping"]
    equal: [cluster, job, member]
  - source_matchers: [alertname="QuorumReloadFailed"]
    target_matchers: [alertname="QuorumModuleFileRefused"]
    equal: [cluster, job, member]
  - source_matchers: [alertname="QuorumFinding", kind="targets_unknown"]
    target_matchers: [alertname="QuorumServersNotProbed"]
    equal: [cluster, job]
