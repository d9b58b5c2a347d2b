# Tests that wait for minutes, or need other versions of programs and libraries.

.PHONY: test-plain test-prometheus3 test-receivers test-findings test-conditions test-c-ares test-notifications test-outage test-tokens
.PHONY: test-stores test-fallbacks test-waits

# SwiftPM as it is used without this file: no flags, and none of the variables above that change the build.
## runs plain `swift build` and `swift test`
test-plain: test-tools $(PYTHON_READY)
	unset QUORUM_OPTIMISE QUORUM_COMMIT PYTHONPATH; swift build && swift test

## tests the rules with Prometheus 3
test-prometheus3: test-tools .build-prometheus3/usr/bin/promtool test-bundle
	QUORUM_SCRAPE_LABELS=1 PATH="$(abspath .build-prometheus3/usr/bin):$$PATH" $(RUN_TESTS) '^AlertRuleTests\.|/ServerNotifications/'

# A quarter of an hour, because the rules keep their real times.
## tests rules and dashboards behind remote write, federation and VictoriaMetrics
test-stores: test-tools .build-prometheus3/usr/bin/promtool .build-victoria/usr/bin/vmalert $(PYTHON_READY)
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	PATH="$(abspath .build-prometheus3/usr/bin):$(abspath .build-victoria/usr/bin):$$PATH" PYTHONPATH=Tests/Metrics/DashboardTests \
		$(PYTHON) -B -m pytest -q --tb=short --binary=$(or $(BINARY),$(DEBUG)/quorum-exporter) Tests/Metrics/Stores/check_*.py

CHECK_RECEIVERS = $(PYTHON) -B -m pytest -q --binary=$(DEBUG)/quorum-exporter \
	Tests/App/Acceptance/{test_receivers,test_notify_flag,test_receiver_failures,test_setup_routes,check_peers,check_receiver_faults}.py
CHECK_RETURNS = $(PYTHON) -B -m pytest -q --numprocesses=4 --binary=$(DEBUG)/quorum-exporter Tests/App/Acceptance/check_returns.py

# Most of its time goes to waiting: for seven peers, and for failures to last.
## tests each receiver with real Alertmanagers
test-receivers: test-tools test-bundle .build-prometheus3/usr/bin/promtool $(PYTHON_READY)
	$(CHECK_RECEIVERS) && $(CHECK_RETURNS)
	export PATH="$(abspath .build-prometheus3/usr/bin):$$PATH"; $(CHECK_RECEIVERS) && $(CHECK_RETURNS)

# Some minutes, as root: findings have to last before they alert.
## follows findings to a receiver (root)
test-findings: test-tools $(PYTHON_READY)
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	$(PYTHON) -B -m pytest -q --tb=short --binary=$(or $(BINARY),$(DEBUG)/quorum-exporter) Tests/App/Acceptance/check_findings.py

# Twenty minutes, because the nodes and the routes keep their default times.
## follows dead gateways and reboots to a receiver (root)
test-waits: test-tools $(PYTHON_READY)
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	$(PYTHON) -B -m pytest -q --tb=short --binary=$(or $(BINARY),$(DEBUG)/quorum-exporter) \
		Tests/App/Acceptance/check_page_waits.py Tests/App/Acceptance/check_large_site.py

# Twenty minutes, because an address is visited once a minute.
## fails single addresses of names (root)
test-fallbacks: test-tools $(PYTHON_READY)
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	$(PYTHON) -B -m pytest -q --tb=short --binary=$(or $(BINARY),$(DEBUG)/quorum-exporter) Tests/Probing/Acceptance/check_fallbacks.py

## compares JSON conditions with blackbox_exporter's
test-conditions: test-tools $(BLACKBOX_WITH_CEL) $(PYTHON_READY)
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	PATH="$(abspath .build-blackbox/usr/bin):$$PATH" $(PYTHON) -B -m pytest -qs --tb=short --binary=$(or $(BINARY),$(DEBUG)/quorum-exporter) \
		Tests/Probing/Acceptance/check_conditions.py

## tests with Debian 13's libraries
test-c-ares: servers test-bundle $(PYTHON_READY)
	@$(call require,$(TEST_PACKAGES) chromium patchelf debian-archive-keyring)
	Tests/Support/test-newer-libraries.sh .build-c-ares $(BUNDLE) $(DEBUG)/quorum-exporter $(PYTHON)

# Half an hour: from a death to the notification, with rules and routes as they are. First the cluster posts, to Debian's Alertmanager and
# to the newest one. Then Prometheus does, about targets, and about nodes at three scrape intervals.
# On slow cores, only the release program posts 10,000 alerts within one group_wait.
## times notifications
test-notifications: test-tools test-bundle $(if $(BINARY),,build) .build-prometheus3/usr/bin/promtool $(PYTHON_READY)
	$(PYTHON) -B Tests/Metrics/Notifications/bench_direct.py $(PROGRAM)
	$(PYTHON) -B Tests/Metrics/Notifications/bench_direct.py $(PROGRAM) \
		--alertmanager $(abspath .build-prometheus3/usr/bin/prometheus-alertmanager)
	Tests/Metrics/Notifications/watched-servers --interval 30
	QUORUM_MEASURE_NOTIFICATIONS=1 $(RUN_TESTS) aNotificationArrivesWithin90Seconds

# A quarter of an hour, because the rules and the routes keep their real times.
## fails a rack, all targets and the quorum (root)
test-outage: test-tools
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	python3 -B Tests/Metrics/DashboardTests/outage.py $(or $(BINARY),$(DEBUG)/quorum-exporter)

## tests missing, refused and revoked OAuth2 tokens
test-tokens: test-tools $(PYTHON_READY)
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	$(PYTHON) -B -m pytest -q --numprocesses=4 --binary=$(or $(BINARY),$(DEBUG)/quorum-exporter) Tests/Probing/Acceptance/check_tokens.py
