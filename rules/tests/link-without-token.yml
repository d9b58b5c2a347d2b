# A target without a name of its own is named by its URL. If that has a query, the link has the title, which masks tokens.
rule_files: [../quorum.rules.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - series: 'quorum_alert_due{alertname="QuorumServerDown",member="http://a/?token=1",quorum_display_name="a/?token=x",
          quorum_summary="a is down",quorum_url="http://n"}'
        values: 0+15x2
      - series: 'quorum_alert_due{alertname="QuorumServerDown",member="db",quorum_display_name="Database",
          quorum_summary="db is down",quorum_url="http://n"}'
        values: 0+15x2
    alert_rule_test:
      - alertname: QuorumServerDown
        eval_time: 30s
        exp_alerts:
          - exp_labels: {member: "http://a/?token=1"}
            exp_annotations: {title: "a/?token=x", summary: a is down, description: a is down., external_labels: "",
              page_url: "http://n/?target=a%2F%3Ftoken%3Dx", runbook_url: "http://n/runbooks#quorumserverdown"}
          - exp_labels: {member: db}
            exp_annotations: {title: Database, summary: db is down, description: db is down., external_labels: "",
              page_url: "http://n/?target=db", runbook_url: "http://n/runbooks#quorumserverdown"}
