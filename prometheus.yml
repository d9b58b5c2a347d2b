# Scrapes the three nodes that `quorum-exporter demo` starts. Copy it and change the targets for a cluster of your own.
#
# Three things matter for the rules and the dashboard:
#   - every node is a target of one job, not only the leader, because the leader changes;
#   - no target label named `member`, because that label belongs to the metrics;
#   - `cluster` is a target label, so that one job may scrape several clusters.

global:
  # 5 s shows a change while you watch it. The rules need 60 s or less.
  scrape_interval: 5s
  scrape_timeout: 4s

# QuorumWatchdog always fires, so give it a route before you name an Alertmanager below.
rule_files:
  - rules/quorum.rules.yml

scrape_configs:
  - job_name: quorum
    static_configs:
      - targets: ["127.0.0.1:10310", "127.0.0.1:10320", "127.0.0.1:10330"]
        labels:
          cluster: demo

    # Instead of a list of targets, let the nodes name them: each serves /http_sd with the addresses of all. List two or three nodes,
    # because one may be down.
    #
    # http_sd_configs:
    #   - url: http://127.0.0.1:10310/http_sd
    #     refresh_interval: 15s
    #   - url: http://127.0.0.1:10320/http_sd
    #     refresh_interval: 15s
    # relabel_configs:
    #   - source_labels: [__meta_quorum_cluster]
    #     target_label: cluster

# Where alerts go. rules/alertmanager.example.yml turns each problem into one notification.
#
# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ["127.0.0.1:9093"]
