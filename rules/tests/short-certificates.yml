# A node's certificate that lasts six days alerts only once the node itself warns of it.
rule_files: [../quorum.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="j",instance="a"}', values: 1x30}
      - {series: 'quorum_node_info{job="j",instance="a",member="a"}', values: 1x30}
      - {series: 'quorum_tls_certificate_expiry_timestamp_seconds{job="j",instance="a"}', values: 130500x30}
      - {series: 'quorum_tls_certificate_warning_timestamp_seconds{job="j",instance="a"}', values: 900x30}
      - {series: 'quorum_web_certificate_expiry_timestamp_seconds{job="j",instance="a"}', values: 130560x30}
      - {series: 'quorum_web_certificate_warning_timestamp_seconds{job="j",instance="a"}', values: 960x30}
    promql_expr_test:
      - expr: count(ALERTS{alertname=~".*CertificateEnds"})
        eval_time: 14m
        exp_samples: []
      - expr: count(ALERTS{alertname=~".*CertificateEnds",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{}', value: 2}]
