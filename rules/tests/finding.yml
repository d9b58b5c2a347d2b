# The disk of member b is almost full in two clusters. One of them posts its findings itself, so the rules alert only for the other.
rule_files: [../quorum.rules.yml]
evaluation_interval: 5s
tests:
  - name: a finding is due
    interval: 30s
    input_series:
      - {series: 'quorum_raft_has_leader{cluster="demo", job="quorum", instance="a"}', values: '1x12'}
      - {series: 'quorum_finding{cluster="demo", job="quorum", instance="a", kind="disk_low", subject="b"}', values: '1x6 stale'}
      # After two minutes the node restarts, and waits for the hold again.
      - series: >-
          quorum_finding_due{cluster="demo", job="quorum", instance="a", kind="disk_low", subject="b", finding="disk_low:b", member="b",
          summary="the disk with the store of b is almost full"}
        values: '1x3 stale'
      - {series: 'quorum_raft_has_leader{cluster="own", job="quorum", instance="x"}', values: '1x12'}
      - {series: 'quorum_view_term{cluster="own", job="quorum", instance="x"}', values: '1x12'}
      - {series: 'quorum_alerts_delivering{cluster="own", job="quorum", instance="x"}', values: '1x12'}
      - {series: 'quorum_alert_findings_enabled{cluster="own", job="quorum", instance="x"}', values: '1x12'}
      - series: 'quorum_finding_due{cluster="own", job="quorum", instance="x", kind="disk_low", subject="b", finding="disk_low:b"}'
        values: '1x12'
    alert_rule_test:
      - alertname: QuorumFinding
        eval_time: 180s
        exp_alerts:
          - exp_labels: {severity: warning, cluster: demo, job: quorum, kind: disk_low, subject: b, finding: "disk_low:b", member: b}
            exp_annotations:
              summary: "Cluster demo: the disk with the store of b is almost full"
              description: |-
                Cluster demo: the disk with the store of b is almost full.
                `quorum-exporter status` has the details, and the runbook has a section on disk_low.
              runbook_url: ""
      - {alertname: QuorumFinding, eval_time: 300s, exp_alerts: []}
  - name: a node that is cut off does not keep a repaired finding alive
    interval: 30s
    input_series:
      - {series: 'quorum_raft_has_leader{cluster="demo", job="quorum", instance="a"}', values: '1x12'}
      - {series: 'quorum_finding{cluster="demo", job="quorum", instance="a", kind="disk_low", subject="b"}', values: '1x4 stale'}
      - series: 'quorum_finding_due{cluster="demo", job="quorum", instance="a", kind="disk_low", subject="b", finding="disk_low:b"}'
        values: '1x4 stale'
      - {series: 'quorum_raft_has_leader{cluster="demo", job="quorum", instance="c"}', values: '1x2 0x9'}
      - {series: 'quorum_finding{cluster="demo", job="quorum", instance="c", kind="disk_low", subject="b"}', values: '1x12'}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertname="QuorumFinding", alertstate="firing"})', eval_time: 120s, exp_samples: [{value: 1}]}
      - {expr: 'count(ALERTS{alertname="QuorumFinding", alertstate="firing"})', eval_time: 300s, exp_samples: []}
