apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

# `make kubernetes` generates prometheus-rule.yaml.
resources: [service-monitor.yaml, prometheus-rule.yaml]

labels:
  - pairs:
      app.kubernetes.io/name: quorum-exporter
      # Add the labels by which your Prometheus selects monitors and rules. kube-prometheus-stack wants the name of its Helm release:
      # release: kube-prometheus-stack
