# Targets, in the format of Prometheus's file_sd_configs. Replace this example with your own.
# The label quorum_example keeps this example from replacing the targets of a running cluster.
- targets: ["kubernetes.default.svc:443"]
  labels: {module: tcp_connect, quorum_example: "true"}
