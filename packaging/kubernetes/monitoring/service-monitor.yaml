apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: quorum-exporter
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: quorum-exporter}
  endpoints:
    - port: web
      interval: 15s
      relabelings:
        # A pod keeps its name, but not its address.
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        - {action: replace, targetLabel: cluster, replacement: production}
        # The rules would take these for labels of the targets, and `pod` changes with the leader.
        - {action: labeldrop, regex: container|endpoint|namespace|pod|service}
