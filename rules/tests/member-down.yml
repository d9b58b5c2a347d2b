# Member c dies after two minutes. The leader a reports it as refused, and the notification follows within 90 seconds.
rule_files: [../quorum.rules.yml]
evaluation_interval: 5s
tests:
  - name: a member dies
    interval: 30s
    input_series:
      # What the leader says about itself and the cluster.
      - series: 'quorum_view_term{cluster="demo", job="quorum", instance="a:10310"}'
        values: '3x8'
      - series: 'quorum_round_timestamp_seconds{cluster="demo", job="quorum", instance="a:10310"}'
        values: '0+30x8'
      - series: 'quorum_raft_applied_index{cluster="demo", job="quorum", instance="a:10310"}'
        values: '100+30x8'
      - series: 'quorum_raft_failure_tolerance{cluster="demo", job="quorum", instance="a:10310"}'
        values: '1x4 0x3'
      - series: 'quorum_web_info{cluster="demo", job="quorum", instance="a:10310", url="http://a.example:10310"}'
        values: '1x8'
      - series: 'process_start_time_seconds{cluster="demo", job="quorum", instance="a:10310"}'
        values: '1x8'
      # What it says about c: up, and from 121 s on down.
      - series: 'quorum_member_info{cluster="demo", job="quorum", instance="a:10310", member="c", role="voter", address="10.0.0.3:10311"}'
        values: '1x8'
      - series: 'quorum_member_state{cluster="demo", job="quorum", instance="a:10310", member="c", state="down"}'
        values: '0x4 1x3'
      - series: 'quorum_member_state_since_timestamp_seconds{cluster="demo", job="quorum", instance="a:10310", member="c"}'
        values: '0x4 121x3'
      - series: 'quorum_member_down_info{cluster="demo", job="quorum", instance="a:10310", member="c", reason="refused"}'
        values: '_x5 1x3'
    alert_rule_test:
      # The first scrape after its death. It may only have restarted.
      - alertname: QuorumNodeDown
        eval_time: 150s
        exp_alerts: []
      - alertname: QuorumNodeDown
        eval_time: 180s
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo, job: quorum, member: c}
            exp_annotations:
              summary: "Member c of cluster demo is down: connection refused"
              description: |-
                Member c of cluster demo is down: connection refused.
                Its address is 10.0.0.3:10311.
                The failure tolerance is 0: if one more voter fails, the quorum is lost.
                If its machine runs, `journalctl -u quorum-exporter` there says why the process exited.
                `systemctl restart quorum-exporter` starts it, also when it hangs. It catches up unless its disk was replaced.
              runbook_url: http://a.example:10310/runbooks#quorumnodedown
