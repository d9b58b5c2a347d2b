# Targets, in the format of Prometheus's file_sd_configs.
- targets: ["http://prometheus:9090/-/healthy", "http://grafana:3000/api/health"]
  labels: {module: http_2xx}
- targets: [alertmanager]
  labels: {module: icmp}
