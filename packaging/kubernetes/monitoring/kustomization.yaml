apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

# `make kubernetes` generates prometheus-rule.yaml.
resources: [service-monitor.yaml, prometheus-rule.yaml]

labels:
  # Add the labels by which your Prometheus selects monitors and rules, such as `release: kube-prometheus-stack`.
  - pairs: {app.kubernetes.io/name: quorum-exporter}
