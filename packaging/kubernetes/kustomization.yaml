# Your settings. See docs/kubernetes.md.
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
    newTag: 2.2.0

patches:
  # A pod starts while the registry is away, as after a power cut. Remove this patch if your tag moves, as `latest` does.
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: quorum-exporter}
      spec:
        template:
          spec:
            containers:
              - {name: quorum-exporter, imagePullPolicy: IfNotPresent}

configMapGenerator:
  - name: quorum-exporter
    # A new clone has no blackbox.yml, so that it cannot replace your modules by accident. Copy your own, or at first blackbox.example.yml.
    files: [blackbox.yml, targets.yml]
    options:
      # The nodes reload both files, so a change needs no new pods.
      disableNameSuffixHash: true
