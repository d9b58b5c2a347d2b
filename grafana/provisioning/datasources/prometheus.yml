# Only for a Grafana that has no data source for your Prometheus yet. Copy it to provisioning/datasources/quorum-exporter.yml.
apiVersion: 1
datasources:
  # Grafana overwrites a source of the same name, and does not start if two files each name a default.
  - name: Prometheus (quorum-exporter)
    type: prometheus
    access: proxy
    url: http://127.0.0.1:9090
    jsonData:
      # A query with many selected values is too long for the URL of a GET behind a proxy.
      httpMethod: POST
      # Set this to the scrape_interval of the nodes.
      timeInterval: 5s
