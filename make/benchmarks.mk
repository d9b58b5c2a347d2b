# Measurements for docs/performance.md.

.PHONY: lab bench bench-slow-disks bench-long-list bench-sites bench-watch bench-record bench-real-sites bench-connections
.PHONY: bench-page bench-public-page bench-dashboard bench-prometheus bench-instructions bench-notifications bench-names

BENCH_OPTIONS ?=
BENCH_WATCH_OPTIONS ?=

lab: build
	$(BUILD_RELEASE) --product quorum-lab

LAB := .build-release/release/quorum-lab

## measures a cluster, commits, scrapes and warnings
bench: lab
	$(LAB) bench .build-release/release/quorum-exporter $(BENCH_OPTIONS)
	$(LAB) bench-commits
	$(LAB) bench-scrapes
	$(LAB) bench-warnings

## measures a cluster on slow disks, beside etcd
bench-slow-disks: $(PROGRAM_READY)
	@$(call require,python3 strace etcd-server)
	python3 -B Tests/Consensus/Acceptance/bench_slow_disks.py $(PROGRAM) $(BENCH_SECONDS)

## measures a long target list
bench-long-list: $(PROGRAM_READY)
	@$(call require,python3)
	python3 -B Tests/Consensus/Acceptance/bench_long_list.py $(PROGRAM)

## measures a cluster across sites, beside etcd
bench-sites: $(PROGRAM_READY)
	@$(call require,python3 iproute2 util-linux etcd-server)
	python3 -B Tests/Consensus/Acceptance/bench_sites.py $(PROGRAM) $(BENCH_SITES_OPTIONS)

## measures probing, beside blackbox_exporter
bench-watch: servers $(PROGRAM_READY) $(BLACKBOX_WITH_CEL)
	$(BUILD_RELEASE) --product quorum-lab
	@$(call require,iproute2 nftables util-linux openssl ca-certificates chromium)
	$(LAB) bench-watch $(PROGRAM) --blackbox-with-cel $(abspath $(BLACKBOX_WITH_CEL)) $(BENCH_WATCH_OPTIONS)
	$(if $(BENCH_WATCH_OPTIONS),,$(MAKE) bench-record bench-real-sites bench-connections BINARY=$(PROGRAM))

## measures the record of outages
bench-record: $(PROGRAM_READY) $(PYTHON_READY)
	@$(call require,valgrind)
	$(PYTHON) -B Tests/App/Acceptance/bench_record.py $(PROGRAM) $(BENCH_RECORD_OPTIONS)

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

## measures the status page
bench-page: lab
	@$(call require,python3 chromium)
	python3 -B Tests/Web/Acceptance/bench_page.py .build-release/release/quorum-exporter

## measures the public status page
bench-public-page: servers $(PROGRAM_READY) $(PYTHON_READY)
	@$(call require,hey)
	$(PYTHON) -B Tests/Web/Acceptance/bench_public_page.py $(PROGRAM)

## measures the dashboards' queries
bench-dashboard: servers
	@$(call require,python3)
	python3 -B Tests/Metrics/DashboardTests/bench.py $(BENCH_DASHBOARD_OPTIONS)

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
