# Measurements for the manual.

.PHONY: lab bench bench-etcd bench-response-times bench-sites bench-watch bench-real-sites bench-connections bench-names
.PHONY: bench-notifications bench-prometheus bench-instructions bench-interfaces

BENCH_OPTIONS ?=
BENCH_WATCH_OPTIONS ?=

lab: $(PROGRAM_READY)
	$(BUILD_RELEASE) --product quorum-lab

LAB := .build-release/release/quorum-lab

## measures a cluster's failover, memory and scrapes
bench: lab
	$(LAB) bench $(PROGRAM) $(BENCH_OPTIONS)

## times commits and failovers, beside etcd
bench-etcd: $(PROGRAM_READY) $(ETCD)
	@$(call require,python3)
	$(WITH_ETCD) python3 -B Tests/Consensus/Acceptance/bench_etcd.py $(PROGRAM) $(BENCH_ETCD_OPTIONS)

## compares the commands and routes with their peers, and times them with and without a large outage
bench-interfaces: servers $(PROGRAM_READY)
	@$(call require,python3 curl jq)
	python3 -B Tests/App/Acceptance/bench_interfaces.py $(PROGRAM) $(BENCH_INTERFACES_OPTIONS)

## measures the costs of 90 days of response times, and times their charts and reports
bench-response-times: servers $(PROGRAM_READY)
	@$(call require,python3 curl)
	python3 -B Tests/App/Acceptance/bench_response_times.py $(PROGRAM) $(BENCH_RESPONSE_TIMES_OPTIONS)

## measures a cluster across sites, beside etcd
bench-sites: $(PROGRAM_READY) $(ETCD)
	@$(call require,python3 iproute2 util-linux)
	$(WITH_ETCD) python3 -B Tests/Consensus/Acceptance/bench_sites.py $(PROGRAM) $(BENCH_SITES_OPTIONS)

## measures probing, beside blackbox_exporter
bench-watch: servers lab $(BLACKBOX_WITH_CEL)
	@$(call require,iproute2 nftables util-linux openssl ca-certificates chromium)
	$(LAB) bench-watch $(PROGRAM) --blackbox-with-cel $(abspath $(BLACKBOX_WITH_CEL)) $(BENCH_WATCH_OPTIONS)

## measures probes of sites like real ones
bench-real-sites: servers $(PROGRAM_READY)
	@$(call require,python3 iproute2 nftables util-linux openssl ca-certificates dnsmasq-base)
	python3 -B Tests/Probing/Acceptance/bench_real_sites.py $(PROGRAM) $(BENCH_REAL_SITES_OPTIONS)

## counts the entries of the connection table, beside blackbox_exporter (root)
bench-connections: servers $(PROGRAM_READY)
	@$(call require,python3 iproute2 nftables conntrack util-linux openssl)
	python3 -B Tests/Probing/Acceptance/bench_connections.py $(PROGRAM) $(BENCH_CONNECTIONS_OPTIONS)

## times the verdicts and counts the DNS queries while names fail (root)
bench-names: $(CHECK_READY) $(AVAHI)
	QUORUM_STRICT=1 $(CHECK) -s Tests/Probing/Acceptance/bench_names.py

## times the cluster's own notifications, with Debian's Alertmanager and the newest one
bench-notifications: test-tools $(PROGRAM_READY) $(NEWEST) $(PYTHON_READY)
	$(PYTHON) -B Tests/Metrics/Notifications/bench_direct.py $(PROGRAM)
	$(WITH_NEWEST) $(PYTHON) -B Tests/Metrics/Notifications/bench_direct.py $(PROGRAM)

# Its goals are ratios to FORMER. FORMER_BINARY is a finished release build of that version.
## measures the rules, a scrape and the LAN profile, beside FORMER
bench-prometheus: servers former-source $(PROGRAM_READY) $(PYTHON_READY)
	$(if $(FORMER_BINARY),,$(MAKE) -C $(FORMER_FOLDER) build QUORUM_COMMIT=$(FORMER))
	PYTHONPATH="$$PYTHONPATH:Tests/Metrics/DashboardTests" $(PYTHON) -B Tests/Metrics/Stores/bench_prometheus.py $(PROGRAM) \
		$(or $(FORMER_BINARY),$(FORMER_FOLDER)/.build-release/release/quorum-exporter) $(FORMER_FOLDER)/rules \
		$(BENCH_PROMETHEUS_OPTIONS)

## counts the instructions of a probe, beside FORMER (root)
bench-instructions: former-source $(PROGRAM_READY) $(PYTHON_READY)
	@$(call require,valgrind iproute2 util-linux)
	$(if $(FORMER_BINARY),,$(MAKE) -C $(FORMER_FOLDER) build QUORUM_COMMIT=$(FORMER))
	$(PYTHON) -B Tests/Probing/Acceptance/bench_instructions.py $(PROGRAM) \
		$(or $(FORMER_BINARY),$(FORMER_FOLDER)/.build-release/release/quorum-exporter)
