# The shapes that people's module files have.
modules:
  http_2xx:
    prober: http
    timeout: 12s
    http:
      method: GET
      valid_status_codes: []
      valid_http_versions: ["HTTP/1.1", "HTTP/2.0"]
      no_follow_redirects: false
      fail_if_ssl: false
      preferred_ip_protocol: "ip4"
      ip_protocol_fallback: false
      tls_config: {insecure_skip_verify: true}
  bare:
    prober: http
  login:
    prober: http
    http:
      method: HEAD
      valid_status_codes:
        - 401
  api:
    prober: http
    http:
      method: POST
      body: '{"ping": 1}'
      headers:
        Host: other.test
      basic_auth: {username: user, password: hunter2}
  content:
    prober: http
    http:
      body_size_limit: 1MB
      fail_if_body_not_matches_regexp: ['"state":\s*"fine"']
      fail_if_body_matches_regexp: ["(?i)repairs"]
      fail_if_header_not_matches:
        - header: Content-Type
          regexp: json$
      fail_if_header_matches:
        - {header: X-Tag, regexp: .+, allow_missing: true}
  packed:
    prober: http
    http:
      compression: gzip
      headers: {Accept-Encoding: gzip}
  mailbox:
    prober: tcp
    tcp:
      tls: true
      query_response:
      - expect: "^+READY"  # Go's syntax allows a repeated anchor.
  chat:
    prober: tcp
    tcp:
      query_response:
      - send: HELLO watcher
      - expect: TOKEN (\w+)
        send: ECHO ${1}
      - expect: WELCOME
  starttls:
    prober: tcp
    tcp:
      query_response:
        - expect: "^220"
        - send: "EHLO watcher.test\r"
        - expect: "^250 STARTTLS"
        - send: "STARTTLS\r"
        - expect: "^220"
        - starttls: true
        - send: "QUIT\r"
  orders:
    prober: grpc
    grpc: {tls: true, service: orders}
  echo:
    prober: icmp
  address:
    prober: dns
    dns:
      query_name: www.shop.test
      query_type: A
      valid_rcodes: [NOERROR]
      validate_answer_rrs:
        fail_if_not_matches_regexp: ['192\.0\.2\.\d+$']
  zone:
    prober: dns
    dns: {transport_protocol: tcp, query_name: shop.test, query_type: SOA}
  quic:
    prober: http
    http: {enable_http3: true, enable_http2: false}
