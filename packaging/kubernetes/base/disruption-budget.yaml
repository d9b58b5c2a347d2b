apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorum-exporter
  labels: {app.kubernetes.io/name: quorum-exporter}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: quorum-exporter}
