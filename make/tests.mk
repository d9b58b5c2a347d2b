# Tests that wait for minutes, or need other versions of programs and libraries.
#
# A suite installs and builds only in its prerequisites, because `check-release` runs the recipes side by side.

RECEIVER_SUITES := test-receiver-faults test-receiver-faults-newest test-returns test-returns-newest

.PHONY: test-plain test-prometheus3-rules test-prometheus3-pages test-stores test-receivers $(RECEIVER_SUITES) test-findings test-repairs
.PHONY: test-page-waits test-large test-fallbacks test-conditions c-ares-tools test-c-ares test-rule-notifications test-mass-notification
.PHONY: test-tokens

# SwiftPM as it is used without this file: no flags, and none of the variables above that change the build.
## runs plain `swift build` and `swift test`
test-plain: test-tools $(PYTHON_READY)
	unset QUORUM_OPTIMISE QUORUM_COMMIT QUORUM_SLOW_TESTS PYTHONPATH; swift build && swift test

# It only computes, so `check-release` gives it the CPU time that the other suites leave.
## tests the rules with Prometheus 3
test-prometheus3-rules: test-tools $(NEWEST) test-bundle
	QUORUM_SCRAPE_LABELS=1 GOGC=600 $(WITH_NEWEST) $(RUN_TESTS) '^AlertRuleTests\.'

## follows targets' outages through Prometheus 3 to a receiver
test-prometheus3-pages: test-tools $(NEWEST) test-bundle
	$(WITH_NEWEST) $(RUN_TESTS) '/ServerNotifications/'

# The rules keep their real times.
## tests rules and dashboards behind relabelling and in other stores
test-stores: $(CHECK_READY) $(NEWEST) .build-victoria/usr/bin/vmalert
	PATH="$(abspath .build-victoria/usr/bin):$$PATH"; $(WITH_NEWEST) PYTHONPATH=Tests/Metrics/DashboardTests \
		$(CHECK) --numprocesses=2 --dist=worksteal Tests/Metrics/Stores/check_*.py
	$(WITH_NEWEST) $(CHECK) Tests/Metrics/Acceptance/test_rule_setups.py -k type_and_unit

## tests each receiver with Debian's Alertmanager and the newest one
test-receivers: $(RECEIVER_SUITES)

# Most of the time goes to waiting: for seven peers, and for failures to last.
RECEIVER_FAULTS := Tests/App/Acceptance/check_{peers,receiver_faults}.py

test-receiver-faults: $(CHECK_READY)
	$(CHECK) $(RECEIVER_FAULTS)

# `test-all` runs the further files with Debian's Alertmanager.
test-receiver-faults-newest: $(CHECK_READY) $(NEWEST)
	$(WITH_NEWEST) $(CHECK) $(RECEIVER_FAULTS) Tests/App/Acceptance/test_{receivers,notify_flag,receiver_failures,setup_routes}.py

test-returns: $(CHECK_READY)
	$(CHECK) --numprocesses=4 Tests/App/Acceptance/check_returns.py

test-returns-newest: $(CHECK_READY) $(NEWEST)
	$(WITH_NEWEST) $(CHECK) --numprocesses=4 Tests/App/Acceptance/check_returns.py

# Some minutes, as root: findings have to last before they alert.
## follows findings to a receiver (root)
test-findings: $(CHECK_READY)
	$(CHECK) Tests/App/Acceptance/check_findings.py

REPAIRS := Tests/Consensus/Acceptance/check_{restores,supervised,addresses}.py Tests/App/Acceptance/check_advice.py

## breaks members, stores and the quorum, and follows the advice (root)
test-repairs: $(CHECK_READY)
	$(CHECK) --numprocesses=3 $(REPAIRS)

# The nodes and the routes keep their default times.
## follows holds, dead gateways and reboots to a receiver (root)
test-page-waits: $(CHECK_READY)
	$(CHECK) Tests/App/Acceptance/check_page_waits.py

## follows 10,000 dead targets, with and without a gateway, to a receiver (root)
test-large: $(CHECK_READY)
	$(CHECK) Tests/App/Acceptance/check_large_site.py

# Twenty minutes, because an address is visited once a minute.
## fails names, their single addresses and mDNS, and reads what servers log about probes (root)
test-fallbacks: $(CHECK_READY) $(AVAHI) $(RESOLVED) $(UNBOUND) $(LOGGING_SERVERS)
	$(CHECK) --numprocesses=6 --dist=loadfile Tests/Probing/Acceptance/check_{mdns,fallbacks,names,broken_zones,server_logs,replaced_server}.py

.PHONY: test-databases

# -rP prints what each server has logged and counted.
## probes real databases that are healthy, frozen, full or restarting, and reads their logs (root)
test-databases: export QUORUM_STRICT := 1
test-databases: $(CHECK_READY) $(LOGGING_SERVERS) $(DATABASES)
	$(CHECK) -rP --numprocesses=2 --dist=loadfile \
		Tests/Probing/Acceptance/check_database_{logs,outages,lockouts}.py

## compares JSON conditions with blackbox_exporter's
test-conditions: $(CHECK_READY) $(BLACKBOX_WITH_CEL)
	PATH="$(abspath .build-blackbox/usr/bin):$$PATH" $(CHECK) -s Tests/Probing/Acceptance/check_conditions.py

c-ares-tools: test-tools
	@$(call require,patchelf debian-archive-keyring)

## tests with Debian 13's libraries
test-c-ares: c-ares-tools test-bundle $(PYTHON_READY)
	Tests/Support/test-newer-libraries.sh .build-c-ares $(BUNDLE) $(DEBUG)/quorum-exporter $(PYTHON)

# Prometheus notifies within two minutes: about targets, and about nodes at three scrape intervals.
## follows deaths through the rules to a receiver, with the bundled times
test-rule-notifications: test-tools test-bundle
	Tests/Metrics/Notifications/watched-servers --interval 30
	QUORUM_MEASURE_NOTIFICATIONS=1 $(RUN_TESTS) aNotificationArrivesWithinTwoMinutes

# Three unoptimised nodes with 10,000 targets would overload two cores.
## checks the cluster's own notification about 10,000 dead targets
test-mass-notification: TESTED = $(PROGRAM)
test-mass-notification: test-tools $(PYTHON_READY) $(PROGRAM_READY) $(NEWEST)
	$(CHECK) Tests/Metrics/Notifications/check_mass_notification.py
	$(WITH_NEWEST) $(CHECK) Tests/Metrics/Notifications/check_mass_notification.py

## tests missing, refused and revoked OAuth2 tokens
test-tokens: $(CHECK_READY)
	$(CHECK) --numprocesses=4 Tests/Probing/Acceptance/check_tokens.py
