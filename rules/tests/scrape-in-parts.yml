# The leader dies while a member and a target are down. Remote write delivers the end of their series before the end of the view.
rule_files: [../quorum.rules.yml]
evaluation_interval: 5s
tests:
  - name: both alerts stay
    interval: 5s
    input_series:
      - series: 'up{job="quorum", instance="a"}'
        values: '1x11 0x10'
      - series: 'quorum_build_info{job="quorum", instance="a"}'
        values: '1x11 stale'
      - series: 'quorum_view_term{job="quorum", instance="a"}'
        values: '3x11 stale'
      - series: 'quorum_raft_applied_index{job="quorum", instance="a"}'
        values: '100+5x11 stale'
      - series: 'quorum_round_timestamp_seconds{job="quorum", instance="a"}'
        values: '100+5x11 stale'
      - series: 'quorum_targets{job="quorum", instance="a", state="down"}'
        values: '1x11 stale'
      - series: 'quorum_member_info{job="quorum", instance="a", member="c"}'
        values: '1x11 stale'
      - series: 'quorum_member_state{job="quorum", instance="a", member="a", state="up"}'
        values: '1x11 stale'
      - series: 'quorum_member_state{job="quorum", instance="a", member="c", state="down"}'
        values: '1x9 stale'
      - series: 'quorum_member_state_since_timestamp_seconds{job="quorum", instance="a", member="c"}'
        values: '1x11 stale'
      - series: 'quorum_member_state_since_timestamp_seconds{job="quorum", instance="a", member="db", role="target"}'
        values: '1x11 stale'
      - series: 'quorum_member_down_info{job="quorum", instance="a", member="db", role="target", reason="silent", address="db:1"}'
        values: '1x9 stale'
    promql_expr_test:
      - expr: count(ALERTS{alertname=~"QuorumNodeDown|QuorumServerDown"})
        eval_time: 100s
        exp_samples: [{labels: "{}", value: 2}]
