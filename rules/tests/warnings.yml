# The alerts about missing data, warnings and findings fire while the leader says that they are due.
rule_files: [../quorum.rules.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - {series: 'quorum_view_cluster_time_seconds{job="j"}', values: 0+15x32}
      - {series: 'quorum_view_term{job="j"}', values: 1x32}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumServerSlow",member="web",quorum_posted="true"}', values: 0+15x32}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumProbersMissing",probers="a"}', values: 0+15x16 stale}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumServersUnwatched",severity="critical"}', values: 0+15x16 stale}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumFinding",finding="disk_low:a"}', values: 0+15x16 stale}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumServerFlapping",member="db"}', values: 0+15x16 stale}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumServerUnreliable",member="db"}', values: 0+15x16 stale}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumServerSlow",member="db"}', values: 0+15x16 stale}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumServerPartial",member="db"}', values: 0+15x16 stale}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumServerFallback",member="db"}', values: 0+15x16 stale}
      - {series: 'quorum_alert_due{job="j",alertname="QuorumServerCertificateEnds",member="db"}', values: 0+15x16 stale}
    promql_expr_test:
      - expr: sum without (alertstate, job) (ALERTS{job="j",alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="QuorumProbersMissing",probers="a",severity="critical"}', value: 1}
          - {labels: '{alertname="QuorumServersUnwatched",severity="critical"}', value: 1}
          - {labels: '{alertname="QuorumFinding",finding="disk_low:a",kind="disk_low",severity="warning"}', value: 1}
          - {labels: '{alertname="QuorumServerFlapping",member="db"}', value: 1}
          - {labels: '{alertname="QuorumServerUnreliable",member="db"}', value: 1}
          - {labels: '{alertname="QuorumServerSlow",member="db"}', value: 1}
          - {labels: '{alertname="QuorumServerPartial",member="db"}', value: 1}
          - {labels: '{alertname="QuorumServerFallback",member="db"}', value: 1}
          - {labels: '{alertname="QuorumServerCertificateEnds",member="db"}', value: 1}
      # No node has ever shown its build either.
      - expr: sum by (alertname) (ALERTS{severity!="none",alertstate="firing"})
        eval_time: 7m
        exp_samples: [{labels: '{alertname="QuorumAllTargetsGone"}', value: 1}]
