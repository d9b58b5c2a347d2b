# Probe modules, in blackbox_exporter's format. For a first installation, copy this file to blackbox.yml.
modules:
  http_2xx:
    prober: http
    http: {preferred_ip_protocol: ip4}
  tcp_connect:
    prober: tcp
    tcp: {preferred_ip_protocol: ip4}
  icmp:
    prober: icmp
    icmp: {preferred_ip_protocol: ip4}
