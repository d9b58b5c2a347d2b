# Targets, in the format of Prometheus's file_sd_configs.
- targets: ["kubernetes.default.svc:443"]
  labels: {module: tcp_connect}
