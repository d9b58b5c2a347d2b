# Needs the ConfigMap quorum-exporter and the Secret quorum-exporter-tls.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources: [service.yaml, statefulset.yaml, disruption-budget.yaml]
