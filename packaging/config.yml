# The configuration of quorum-exporter. All options: man quorum-exporter
#
# `quorum-exporter init` generates a whole set-up, which replaces this file.
#
# Lines that begin with # are examples. After a change, check the file and restart the service:
#
#     quorum-exporter check-config
#     systemctl restart quorum-exporter

storage:
  path: /var/lib/quorum-exporter

# Without the following part, the node is a cluster of one, and shows the health of its own machine. The same file works on all
# machines of a cluster, because each member has the name of its host. The initial members bootstrap the cluster. Through `join`, a machine
# that comes later, or whose disk was replaced, is added.

# cluster:
#   name: production
#   listen-address: ":10311"
#   initial-members:
#     - a=a.example:10311
#     - b=b.example:10311
#     - c=c.example:10311
#   join: [a.example:10311, b.example:10311, c.example:10311]
#   tls-certificate: /etc/quorum-exporter/member.pem
#   tls-key: /etc/quorum-exporter/member.key
#   tls-authority: /etc/quorum-exporter/authority.pem

# Metrics and pages, on all addresses of this machine. The second file turns on TLS and passwords.
# web:
#   listen-address: ":10310"
#   config.file: /etc/quorum-exporter/web.yml

# Probe modules, in blackbox_exporter's format.
# probe:
#   config-file: /etc/quorum-exporter/blackbox.yml

# A member is down when it has not responded for this long.
# health:
#   down-after: 3s

# log:
#   level: info
#   format: logfmt
