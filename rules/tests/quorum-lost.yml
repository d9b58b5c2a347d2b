# Nodes b and c die after two minutes, and the quorum is lost. Only a responds.
rule_files: [../quorum.rules.yml]
evaluation_interval: 5s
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
      - series: 'quorum_node_info{cluster="demo", job="quorum", instance="a.example:10310", member="a"}'
        values: '1x8'
      - series: 'quorum_node_info{cluster="demo", job="quorum", instance="b.example:10310", member="b"}'
        values: '1x4 stale'
      - series: 'quorum_node_info{cluster="demo", job="quorum", instance="c.example:10310", member="c"}'
        values: '1x4 stale'
      # What a says. Its log stands still, and it knows no leader.
      - series: 'quorum_build_info{cluster="demo", job="quorum", instance="a.example:10310"}'
        values: '1x8'
      - series: 'quorum_raft_applied_index{cluster="demo", job="quorum", instance="a.example:10310"}'
        values: '100+30x4 220x3'
      - series: 'quorum_raft_has_leader{cluster="demo", job="quorum", instance="a.example:10310"}'
        values: '1x4 0x3'
      - series: 'quorum_member_info{cluster="demo", job="quorum", instance="a.example:10310", member="a", role="voter", address="a:1"}'
        values: '1x8'
      - series: 'quorum_member_info{cluster="demo", job="quorum", instance="a.example:10310", member="b", role="voter", address="b:1"}'
        values: '1x8'
      - series: 'quorum_member_info{cluster="demo", job="quorum", instance="a.example:10310", member="c", role="voter", address="c:1"}'
        values: '1x8'
      - series: 'quorum_web_info{cluster="demo", job="quorum", instance="a.example:10310", url="http://a.example:10310"}'
        values: '1x8'
      - series: 'process_start_time_seconds{cluster="demo", job="quorum", instance="a.example:10310"}'
        values: '1x8'
    alert_rule_test:
      # One scrape without a leader proves nothing.
      - alertname: QuorumNoLeader
        eval_time: 150s
        exp_alerts: []
      - alertname: QuorumNoLeader
        eval_time: 200s
        exp_alerts:
          - exp_labels: {severity: critical, cluster: demo, job: quorum}
            exp_annotations:
              summary: "Cluster demo has lost its quorum: 1 of 3 nodes responds"
              description: |-
                Cluster demo has lost its quorum: 1 of 3 nodes responds.
                No response: b at b.example:10310, c at c.example:10310.
                Responding: a at a.example:10310.
                Start either of them: the cluster then goes on by itself. Do not empty a storage path.
                A process that hangs needs `systemctl restart quorum-exporter`.
                If most machines or their disks are lost for good, `quorum-exporter recover` restores the cluster from one survivor.
              runbook_url: http://a.example:10310/runbooks#quorumnoleader
