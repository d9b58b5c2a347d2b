# Rack r7 loses its power after two minutes, and its targets time out one after another. They have the same label `incident`, by which
# Alertmanager puts them into one notification.
rule_files: [../quorum.rules.yml]
evaluation_interval: 5s
tests:
  - name: a rack dies
    interval: 30s
    input_series:
      # What the leader says about itself.
      - series: 'quorum_view_term{cluster="demo", job="quorum", instance="a:10310"}'
        values: '3x8'
      - series: 'quorum_round_timestamp_seconds{cluster="demo", job="quorum", instance="a:10310"}'
        values: '0+30x8'
      - series: 'quorum_web_info{cluster="demo", job="quorum", instance="a:10310", url="http://a.example:10310"}'
        values: '1x8'
      - series: 'process_start_time_seconds{cluster="demo", job="quorum", instance="a:10310"}'
        values: '1x8'
      # What it says about the targets: up, then down from 121 s and 125 s on. `rack` comes from their list.
      - series: 'quorum_member_state_since_timestamp_seconds{cluster="demo", job="quorum", instance="a:10310", member="db1", role="target"}'
        values: '0x4 121x3'
      - series: 'quorum_member_state_since_timestamp_seconds{cluster="demo", job="quorum", instance="a:10310", member="db2", role="target"}'
        values: '0x4 125x3'
      - series: 'quorum_target_incident_timestamp_seconds{cluster="demo", job="quorum", instance="a:10310", member="db1", role="target"}'
        values: '_x5 121x3'
      - series: 'quorum_target_incident_timestamp_seconds{cluster="demo", job="quorum", instance="a:10310", member="db2", role="target"}'
        values: '_x5 121x3'
      - series: 'quorum_member_down_info{cluster="demo", job="quorum", instance="a:10310", member="db1", role="target", reason="silent",
          address="10.0.7.1:5432", rack="r7"}'
        values: '_x5 1x3'
      - series: 'quorum_member_down_info{cluster="demo", job="quorum", instance="a:10310", member="db2", role="target", reason="silent",
          address="10.0.7.2:5432", rack="r7"}'
        values: '_x5 1x3'
    alert_rule_test:
      # The first scrape after their death. They may only have restarted.
      - alertname: QuorumServerDown
        eval_time: 150s
        exp_alerts: []
      - alertname: QuorumServerDown
        eval_time: 180s
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo, job: quorum, member: db1, address: "10.0.7.1:5432", reason: silent, rack: r7,
              since: "1970-01-01 00:02:01 UTC", incident: "1970-01-01 00:02:01 UTC"}
            exp_annotations:
              page_url: http://a.example:10310/?target=db1
              title: db1
              summary: "db1 at 10.0.7.1:5432 is down: the probe timed out"
              description: |-
                db1 at 10.0.7.1:5432 is down: the probe timed out.
                Check the machine and the network, including a shared uplink of the probers.
                This was the first cause. The status page has the present one.
              external_labels: ""
              runbook_url: http://a.example:10310/runbooks#quorumserverdown
          - exp_labels: {severity: critical, cluster: demo, job: quorum, member: db2, address: "10.0.7.2:5432", reason: silent, rack: r7,
              since: "1970-01-01 00:02:05 UTC", incident: "1970-01-01 00:02:01 UTC"}
            exp_annotations:
              page_url: http://a.example:10310/?target=db2
              title: db2
              summary: "db2 at 10.0.7.2:5432 is down: the probe timed out"
              description: |-
                db2 at 10.0.7.2:5432 is down: the probe timed out.
                Check the machine and the network, including a shared uplink of the probers.
                This was the first cause. The status page has the present one.
              external_labels: ""
              runbook_url: http://a.example:10310/runbooks#quorumserverdown
