# Copy this file to Grafana's provisioning/dashboards. Copy quorum-cluster.json and quorum-targets.json to the `path` below.
apiVersion: 1
providers:
  - name: quorum-exporter
    type: file
    disableDeletion: false
    allowUiUpdates: true
    updateIntervalSeconds: 30
    options:
      # Not in /var/lib/grafana/dashboards: a provider of that folder would read the files too, and Grafana stops updating duplicates.
      path: /var/lib/grafana/quorum-exporter
      foldersFromFilesStructure: false
