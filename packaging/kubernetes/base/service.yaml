apiVersion: v1
kind: Service
metadata:
  name: quorum-exporter
  labels: {app.kubernetes.io/name: quorum-exporter}
spec:
  clusterIP: None
  # A node becomes ready only after it has reached the others by name.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: quorum-exporter}
  ports:
    - {name: web, port: 10310}
    - {name: cluster, port: 10311}
