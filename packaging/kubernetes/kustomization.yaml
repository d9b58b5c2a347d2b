# Your settings. See docs/containers.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: quorum

resources:
  - base
  # For the Prometheus Operator, after `make kubernetes`:
  # - monitoring

images:
  - name: quorum-exporter
    newName: registry.example/quorum-exporter
    newTag: latest

configMapGenerator:
  - name: quorum-exporter
    files: [blackbox.yml, targets.yml]
    options:
      # The nodes reload both files, so a change needs no new pods.
      disableNameSuffixHash: true
