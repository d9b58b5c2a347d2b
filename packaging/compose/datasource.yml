apiVersion: 1
datasources:
  - name: Prometheus
    type: prometheus
    access: proxy
    url: http://prometheus:9090
    isDefault: true
    jsonData:
      # A query with many selected values is too long for the URL of a GET behind a proxy.
      httpMethod: POST
      # As scrape_interval in prometheus.yml.
      timeInterval: 5s
