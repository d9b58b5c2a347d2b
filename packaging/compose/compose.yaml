# Three nodes, Prometheus, Alertmanager and Grafana on one machine. Run `make container` first. See docs/docker.md.
#
# The services' addresses:
# - the nodes `a`, `b` and `c`: `127.0.0.1:10310`, `127.0.0.1:10320` and `127.0.0.1:10330`
# - Prometheus: `127.0.0.1:9090`
# - Alertmanager: `127.0.0.1:9093`
# - Grafana: `127.0.0.1:3000`; the user and the password are both `admin`
#
# Updating:
# - To update the trial, add `--no-deps NODE` to the command that started it, and run that for one node at a time, beginning with `a`.
name: quorum

x-config: &config ./config:/etc/quorum-exporter:ro

x-node: &node
  build:
    context: ../../.build-package/container
    dockerfile: Containerfile
  command:
    - serve
    - --cluster.name=compose
    - --cluster.listen-address=:10311
    - --cluster.initial-members=a=a:10311,b=b:10311,c=c:10311
    - --cluster.join=a:10311,b:10311,c:10311
    # Port 10311 is not published.
    - --cluster.allow-plaintext
    - --probe.config-file=/etc/quorum-exporter/blackbox.yml
    - --watch.file=/etc/quorum-exporter/targets.yml
    - --alert.alertmanager=http://alertmanager:9093
    - --setup.container=quorum-{member}-1
    # As in prometheus.yml.
    - --alert.label=job=quorum,cluster=compose
  sysctls:
    # ICMP probes without a capability.
    net.ipv4.ping_group_range: 65532 65532
  cap_drop: [ALL]
  stop_grace_period: 20s
  restart: unless-stopped

services:
  a:
    <<: *node
    hostname: a
    environment: {QUORUM_WEB_EXTERNAL_URL: "http://127.0.0.1:10310"}
    ports: ["127.0.0.1:10310:10310"]
    volumes: [*config, "data-a:/var/lib/quorum-exporter"]

  b:
    <<: *node
    hostname: b
    environment: {QUORUM_WEB_EXTERNAL_URL: "http://127.0.0.1:10320"}
    ports: ["127.0.0.1:10320:10310"]
    volumes: [*config, "data-b:/var/lib/quorum-exporter"]

  c:
    <<: *node
    hostname: c
    environment: {QUORUM_WEB_EXTERNAL_URL: "http://127.0.0.1:10330"}
    ports: ["127.0.0.1:10330:10310"]
    volumes: [*config, "data-c:/var/lib/quorum-exporter"]

  prometheus:
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../../rules/quorum.rules.yml:/etc/prometheus/quorum.rules.yml:ro
      - prometheus:/prometheus
    restart: unless-stopped

  alertmanager:
    image: prom/alertmanager:v0.28.1
    ports: ["127.0.0.1:9093:9093"]
    volumes:
      - ../../rules/alertmanager.example.yml:/etc/alertmanager/alertmanager.yml:ro
      - ../../rules/alertmanager.tmpl:/etc/alertmanager/alertmanager.tmpl:ro
      - alertmanager:/alertmanager
    restart: unless-stopped

  grafana:
    image: grafana/grafana:12.1.0
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./datasource.yml:/etc/grafana/provisioning/datasources/prometheus.yml:ro
      - ../../grafana/provisioning/dashboards/quorum.yml:/etc/grafana/provisioning/dashboards/quorum.yml:ro
      - ../../grafana:/var/lib/grafana/quorum-exporter:ro
      - grafana:/var/lib/grafana
    restart: unless-stopped

volumes:
  data-a:
  data-b:
  data-c:
  prometheus:
  alertmanager:
  grafana:
