# In two clusters, nine of ten targets have no result. In one of them the cause is a missing token, for which the targets will page
# by themselves, so the rules alert only for the other.
rule_files: [../quorum.rules.yml]
evaluation_interval: 30s
tests:
  - name: targets that wait for a token are not unwatched
    interval: 30s
    input_series:
      - {series: 'quorum_view_term{cluster="token", job="quorum", instance="a"}', values: '1x8'}
      - {series: 'quorum_targets{cluster="token", job="quorum", instance="a", state="up"}', values: '1x8'}
      - {series: 'quorum_targets{cluster="token", job="quorum", instance="a", state="unknown"}', values: '9x8'}
      - {series: 'quorum_target_probes_total{cluster="token", job="quorum", instance="a", result="none"}', values: '0+54x8'}
      - {series: 'quorum_finding{cluster="token", job="quorum", instance="a", kind="targets_unknown", subject="token"}', values: '9x8'}
      - {series: 'quorum_view_term{cluster="module", job="quorum", instance="x"}', values: '1x8'}
      - {series: 'quorum_targets{cluster="module", job="quorum", instance="x", state="up"}', values: '1x8'}
      - {series: 'quorum_targets{cluster="module", job="quorum", instance="x", state="unknown"}', values: '9x8'}
      - {series: 'quorum_target_probes_total{cluster="module", job="quorum", instance="x", result="none"}', values: '0+54x8'}
      - {series: 'quorum_finding{cluster="module", job="quorum", instance="x", kind="targets_unknown", subject="module"}', values: '9x8'}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="QuorumServersUnwatched", alertstate="firing"})
        eval_time: 240s
        exp_samples: [{labels: '{cluster="module"}', value: 1}]
