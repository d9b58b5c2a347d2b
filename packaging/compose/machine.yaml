# One machine of a cluster: a node and an Alertmanager, with the files that `quorum-exporter init` has written. See docs/docker.md.
#
#     docker compose up --attach-dependencies check        checks the files, and leaves the running services alone
#     docker compose up --detach --wait --force-recreate   starts or restarts the services
#
# `init --docker` writes this file to the machine's directory as compose.yaml. Put your changes into compose.override.yaml beside it.
# These variables come from .env:
#
#     ADDRESS       the IP address at which the other machines reach this one. An IPv6 address needs its brackets.
#     BEHIND_NAT    optional: `true` if ADDRESS is not on an interface of this machine
#     IMAGE         optional: the node's image
#     HEALTH_CHECK  optional: what the node's health check probes
name: quorum-exporter

# The node's image has no shell, so the scripts run in this one.
x-alertmanager: &alertmanager prom/alertmanager:v0.28.1

x-confined: &confined
  # So the containers have the machine's names, ports, IPv6 and firewall, as the packaged services do.
  network_mode: host
  depends_on:
    permissions: &completed {condition: service_completed_successfully}
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

x-service: &service
  <<: *confined
  depends_on:
    permissions: *completed
    dns: {condition: service_started}
  stop_grace_period: 20s
  restart: unless-stopped

x-check: &check
  <<: *confined
  profiles: [check]
  image: *alertmanager

services:
  # The mode of the directory `etc` keeps other users out, and each service mounts only its own part of it. So the files themselves are
  # readable by all, and a copy cannot lock a service out by changing their owner.
  permissions:
    image: *alertmanager
    user: "0:0"
    network_mode: none
    working_dir: /files
    entrypoint: [/bin/sh, -ec]
    command:
      - |
        # Docker makes a directory in place of a missing file that it has to mount.
        [ ! -d /dns/resolv.conf ] || rmdir /dns/resolv.conf
        touch /dns/resolv.conf
        chown -R 0:0 /dns
        chmod 644 /dns/resolv.conf
        # The target list belongs to this machine, so a copy of the set-up brings only a template.
        [ ! -e targets.template ] || [ -e quorum-exporter/targets.yml ] || cp -p targets.template quorum-exporter/targets.yml
        chmod 700 .
        chmod -R a+rX ./*
    volumes: ["./etc:/files", "./dns:/dns"]

  # Docker gives a container the machine's name servers only when it starts, which can be before DHCP has named any. So this container
  # exits whenever the machine's resolv.conf is rewritten or replaced. Docker starts it again, and it passes the new file on to the services.
  dns:
    <<: *confined
    container_name: quorum-dns
    image: *alertmanager
    user: "0:0"
    restart: unless-stopped
    stop_signal: SIGKILL
    working_dir: /dns
    entrypoint: [/bin/sh, -c]
    command:
      - |
        # While the machine has no name server, the services keep the last ones. Docker notes a key `dns` as an override.
        if grep -q '^nameserver' /machine-resolv.conf || grep -q '^# Overrides:.*nameservers' /etc/resolv.conf || [ ! -s resolv.conf ]; then
          cmp -s /etc/resolv.conf resolv.conf || cat /etc/resolv.conf >resolv.conf || exit
        fi
        # The former run has written `seen` before Docker read the file for this run, so no change in between is missed.
        stamp() { stat -c '%i %h %s %z' /machine-resolv.conf; }
        seen=$$(cat seen 2>/dev/null)
        # The mount does not follow a link that is pointed elsewhere. So a restart of the node, which renews its socket, counts too.
        socket() { awk '$$4 == "00010000" && $$8 ~ "^/var/lib/quorum-exporter/" { print $$7 }' /proc/net/unix; }
        node=$$(socket)
        # `rsync --delete` removes resolv.conf, without which the services would not start after a reboot.
        while sleep 3 && [ -e resolv.conf ] && [ "$$(stamp)" = "$$seen" ] && [ "$$(socket)" = "$$node" ]; do :; done
        stamp >seen
        echo "Restarting, to read the machine's resolv.conf again."
    volumes:
      - {type: bind, source: /etc/resolv.conf, target: /machine-resolv.conf, read_only: true}
      - ./dns:/dns

  node:
    <<: *service
    container_name: quorum-node
    image: &node ${IMAGE:-quorum-exporter}
    # No image is published under the default name. Pull one of your own registry with `docker pull`.
    pull_policy: never
    environment: &node-variables
      # A variable, so that `check-config` in the container finds the file too.
      QUORUM_CONFIG_FILE: /etc/quorum-exporter/config.yml
      QUORUM_SETUP_CONTAINER: quorum-node
      SQLITE_TMPDIR: /var/lib/quorum-exporter
    volumes:
      - ./dns/resolv.conf:/etc/resolv.conf:ro
      - ./etc/quorum-exporter:/etc/quorum-exporter:ro
      - ./etc/prometheus/alertmanager-tls/public:/etc/prometheus/alertmanager-tls:ro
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
      ADDRESS: ${ADDRESS:-}
    # The file from `init` sets ARGS to the flags for TLS and the peers. Alertmanager refuses a flag that is given twice.
    entrypoint: [/bin/sh, -fec]
    command:
      - &start |
        . /etc/default/prometheus-alertmanager
        case $$ARGS in *--cluster.peer=*)
          ARGS="$$ARGS --cluster.advertise-address=$${ADDRESS:?put the IP address of this machine into .env}:9094"
        esac
        case $$ARGS in
          *--enable-feature=*) ARGS=$$(echo $$ARGS | sed 's/--enable-feature=/&receiver-name-in-metrics,/') ;;
          *) ARGS="$$ARGS --enable-feature=receiver-name-in-metrics" ;;
        esac
        exec /bin/alertmanager $$ARGS --config.file=/etc/prometheus/alertmanager.yml --storage.path=/alertmanager
    volumes:
      - ./dns/resolv.conf:/etc/resolv.conf:ro
      - ./etc/default:/etc/default:ro
      - ./etc/prometheus:/etc/prometheus:ro
      - alertmanager:/alertmanager
    healthcheck:
      # A request would need the node's key. Alertmanager opens its API's port last, when it has accepted its flags and files.
      # So this looks for a socket of this container that listens (0A) on another port than that of the gossip (hexadecimal 2386).
      test:
        - CMD-SHELL
        - &listens |
          sockets=$$(grep -h ' 0A ' /proc/net/tcp* | awk '$$2 !~ /:2386$$/ { print "socket:[" $$10 "]" }')
          [ -n "$$sockets" ] && ls -l /proc/[0-9]*/fd/ 2>/dev/null | grep -qF "$$sockets"
      interval: 10s
      # It first waits 10 s for each peer that drops packets.
      start_period: 3m

  check:
    <<: *check
    depends_on:
      check-node: *completed
      check-address: *completed
      check-alertmanager: *completed
    entrypoint: [echo, All checks have passed.]

  check-node:
    <<: *check
    image: *node
    pull_policy: never
    environment: *node-variables
    command: [check-config]
    volumes:
      - ./etc/quorum-exporter:/etc/quorum-exporter:ro
      - ./etc/prometheus/alertmanager-tls/public:/etc/prometheus/alertmanager-tls:ro

  check-address:
    <<: *check
    user: "65534:65534"
    environment:
      ADDRESS: ${ADDRESS:-}
      BEHIND_NAT: ${BEHIND_NAT:-}
    entrypoint: [/bin/sh, -fec]
    command:
      - |
        refuse() { echo "ADDRESS=$$ADDRESS in .env $$*" >&2; exit 1; }
        grep -q -e --cluster.peer= /etc/default/prometheus-alertmanager || exit 0
        echo "$$ADDRESS" | grep -qxE '([0-9]{1,3}\.){3}[0-9]{1,3}|\[[0-9a-fA-F:]+\]' ||
          refuse "is not an IP address, such as 192.0.2.1 or [2001:db8::1]."
        case $$ADDRESS in 127.* | 0.* | '[::1]' | '[::]') refuse "cannot be reached by the other machines." ;; esac
        [ "$$BEHIND_NAT" = true ] || ip route get "$$(echo "$$ADDRESS" | tr -d '[]')" | grep -q '^local' ||
          refuse "is not an address of this machine. If NAT forwards it to this machine, add BEHIND_NAT=true."
    volumes: ["./etc/default:/etc/default:ro"]

  # Starts an Alertmanager without a network, because amtool checks neither the flags nor the certificates.
  check-alertmanager:
    <<: *check
    user: "65534:65534"
    network_mode: none
    environment:
      ADDRESS: 192.0.2.1
      START: *start
      LISTENS: *listens
    entrypoint: [/bin/sh, -c]
    command:
      - |
        # Alertmanager opens a file such as a url_file only when it notifies. Labels and details may have such keys too, as in log_file.
        keys='([a-z_]*(url|password|secret|token|key|credentials)|username)_file'
        sed -nE "s,^[ -]*$$keys: \"?(/[^\"]*)\"?\$$,\3,p" /etc/prometheus/alertmanager.yml | while read -r file; do
          [ -f "$$file" ] && [ -r "$$file" ] && continue
          echo "Alertmanager cannot read $$file. Mount it into alertmanager and check-alertmanager, readable by the user 65534." >&2
          exit 1
        done || exit
        sh -fec "$$START" >/alertmanager/log 2>&1 &
        for _ in $$(seq 120); do
          # It reads its certificate after it has opened the port.
          if sh -c "$$LISTENS" && sleep 1 && sh -c "$$LISTENS"; then exit 0; fi
          kill -0 $$! 2>/dev/null || break
          sleep 1
        done
        echo "Alertmanager does not start with these files and flags:" >&2
        # The path of a receiver's URL is a secret.
        grep -viE 'level=(debug|info|warn)' /alertmanager/log | sed 's|\(://[^/ ]*/\)[^ "]*|\1...|g' >&2
        exit 1
    tmpfs: ["/alertmanager:uid=65534"]
    volumes:
      - ./etc/default:/etc/default:ro
      - ./etc/prometheus:/etc/prometheus:ro

volumes:
  data:
  alertmanager:
