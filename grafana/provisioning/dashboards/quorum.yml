# Copy to Grafana's provisioning/dashboards folder, and quorum-cluster.json and quorum-targets.json to the folder named below.
apiVersion: 1
providers:
  - name: quorum-exporter
    type: file
    disableDeletion: false
    allowUiUpdates: true
    updateIntervalSeconds: 30
    options:
      path: /var/lib/grafana/dashboards
      foldersFromFilesStructure: false
