# One machine of a cluster: a node and an Alertmanager, with the files that `quorum-exporter init` has written. See docs/docker.md.
#
# Copy this file to the machine's directory as compose.yaml, and put these variables into .env beside it:
#
#     ADDRESS       the IP address at which the other machines reach this one. An IPv6 address needs its brackets.
#     IMAGE         optional: the node's image
#     HEALTH_CHECK  optional: what the health check probes
name: quorum-exporter

x-alertmanager: &alertmanager prom/alertmanager:v0.28.1

x-service: &service
  # So the containers have the machine's names, ports, IPv6 and firewall, as the packaged services do.
  network_mode: host
  depends_on:
    permissions: {condition: service_completed_successfully}
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  stop_grace_period: 20s
  restart: unless-stopped

services:
  # `init` writes files that only their owner can read. This lets each service read its own, and lets the node see when
  # Alertmanager's certificates expire.
  permissions:
    image: *alertmanager
    user: "0:0"
    network_mode: none
    working_dir: /files
    entrypoint: [/bin/sh, -ec]
    command:
      - |
        chgrp -R 65532 quorum-exporter
        chgrp -R 65534 prometheus default
        chmod -R g+rX quorum-exporter prometheus default
        chmod o+rX prometheus/alertmanager-tls prometheus/alertmanager-tls/*.pem
    volumes: ["./etc:/files"]

  node:
    <<: *service
    container_name: quorum-node
    image: ${IMAGE:-quorum-exporter}
    # No image is published under the default name. Pull one of your own registry with `docker pull`.
    pull_policy: never
    environment:
      # A variable, so that `check-config` in the container finds the file too.
      QUORUM_CONFIG_FILE: /etc/quorum-exporter/config.yml
      SQLITE_TMPDIR: /var/lib/quorum-exporter
    volumes:
      - ./etc/quorum-exporter:/etc/quorum-exporter:ro
      - ./etc/prometheus/alertmanager-tls:/etc/prometheus/alertmanager-tls:ro
      - data:/var/lib/quorum-exporter
    healthcheck:
      test: [CMD, quorum-exporter, probe, "${HEALTH_CHECK:-http://127.0.0.1:10310/-/healthy}"]
      interval: 10s
      start_period: 1m

  alertmanager:
    <<: *service
    container_name: quorum-alertmanager
    image: *alertmanager
    user: "65534:65534"
    environment:
      ADDRESS: ${ADDRESS:?put the IP address of this machine into .env}
    # The file from `init` sets ARGS to the flags for TLS and the peers.
    entrypoint: [/bin/sh, -fec]
    command:
      - |
        . /etc/default/prometheus-alertmanager
        exec /bin/alertmanager $$ARGS --config.file=/etc/prometheus/alertmanager.yml --storage.path=/alertmanager \
          --cluster.advertise-address="$$ADDRESS:9094" --enable-feature=receiver-name-in-metrics
    volumes:
      - ./etc/default:/etc/default:ro
      - ./etc/prometheus:/etc/prometheus:ro
      - alertmanager:/alertmanager

volumes:
  data:
  alertmanager:
