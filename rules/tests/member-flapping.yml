# Member c is flapping. It counts as down although it runs again, so the notification does not advise starting it.
rule_files: [../quorum.rules.yml]
evaluation_interval: 5s
tests:
  - name: a flapping member runs again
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
        values: '1x8'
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
      - series: 'quorum_member_flapping{cluster="demo", job="quorum", instance="a:10310", member="c"}'
        values: '1x8'
      - series: 'quorum_member_observers_reaching{cluster="demo", job="quorum", instance="a:10310", member="c"}'
        values: '2x8'
    alert_rule_test:
      - alertname: QuorumNodeDown
        eval_time: 180s
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo, job: quorum, member: c}
            exp_annotations:
              summary: "Member c of cluster demo is down: it is flapping, and responds again"
              description: |-
                Member c of cluster demo is down: it is flapping, and responds again.
                Its address is 10.0.0.3:10311.
                1 more voter may fail before the quorum is lost.
                It runs, and will soon count as up, unless it fails again.
                `journalctl -u quorum-exporter` on its machine says whether the process has exited. If not, check its network.
              runbook_url: http://a.example:10310/runbooks#quorumnodedown
