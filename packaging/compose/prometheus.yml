global:
  scrape_interval: 5s

rule_files:
  - quorum.rules.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["alertmanager:9093"]

scrape_configs:
  - job_name: quorum
    static_configs:
      - targets: ["a:10310", "b:10310", "c:10310"]
        labels:
          cluster: compose
