# The disks hang. Leaders come and go, and none serves a view.
rule_files: [../quorum.rules.yml]
evaluation_interval: 15s
tests:
  - name: no leader serves a view
    interval: 15s
    input_series:
      - {series: 'up{job="quorum", instance="a"}', values: 1x11}
      - {series: 'quorum_raft_has_leader{job="quorum", instance="a"}', values: 1 0 1 0 1 0 1 0 1 0 1 0}
    promql_expr_test:
      - expr: count(ALERTS{alertname="QuorumNoView", alertstate="firing"})
        eval_time: 150s
        exp_samples: [{labels: "{}", value: 1}]
