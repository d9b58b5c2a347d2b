# Nodes b and c die after two minutes, and the quorum is lost. Only a responds.
rule_files: [../quorum.rules.yml]
evaluation_interval: 15s
tests:
  - name: two of three nodes die
    interval: 30s
    input_series:
      - series: 'up{cluster="demo", job="quorum", instance="a.example:10310"}'
        values: '1x8'
      - series: 'up{cluster="demo", job="quorum", instance="b.example:10310"}'
        values: '1x4 0x3'
      - series: 'up{cluster="demo", job="quorum", instance="c.example:10310"}'
        values: '1x4 0x3'
      # What a says. Its log stands still, and it knows no leader.
      - series: 'quorum_build_info{cluster="demo", job="quorum", instance="a.example:10310"}'
        values: '1x8'
      - series: 'quorum_raft_applied_index{cluster="demo", job="quorum", instance="a.example:10310"}'
        values: '100+30x4 220x3'
      - series: 'quorum_raft_has_leader{cluster="demo", job="quorum", instance="a.example:10310"}'
        values: '1x4 0x3'
      - series: 'quorum_web_info{cluster="demo", job="quorum", instance="a.example:10310", url="http://a.example:10310"}'
        values: '1x8'
    alert_rule_test:
      # One scrape without a leader proves nothing.
      - alertname: QuorumNoLeader
        eval_time: 150s
        exp_alerts: []
      - alertname: QuorumNoLeader
        eval_time: 210s
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo, job: quorum}
            exp_annotations:
              summary: Cluster demo has lost its quorum
              description: |-
                Cluster demo has lost its quorum.
                No new outage is noticed. Start the missing nodes, or restore the network. Do not empty a storage path.
                No response: b.example:10310 c.example:10310
              runbook_url: http://a.example:10310/runbooks#quorumnoleader
