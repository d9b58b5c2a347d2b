# Tests that wait for minutes, or need other versions of programs and libraries.
#
# A suite installs and builds only in its prerequisites, because `check-release` runs the recipes side by side.
# A suite with several commands runs them all, also after a failure.

.PHONY: test-plain test-stores test-receivers test-waits test-repairs test-large test-fallbacks test-databases version-tools test-versions

# Runs these files side by side, so the longest one sets the time.
each_file = $(CHECK) --dist=loadfile --numprocesses=$(words $(1)) $(1)

# SwiftPM as it is used without this file: no flags, and none of the variables above that change the build.
## runs plain `swift build` and `swift test`
test-plain: test-tools $(PYTHON_READY)
	unset QUORUM_OPTIMISE QUORUM_COMMIT QUORUM_SLOW_TESTS PYTHONPATH; swift build && swift test

STORES := $(sort $(wildcard Tests/Metrics/Stores/check_*.py) Tests/Metrics/Stores/check_rule_notifications.py)
STORES += Tests/Metrics/Acceptance/test_rule_setups.py

# The rules keep their real times, so the tests mostly wait. Each starts many servers, so more workers would overload two cores.
## tests rules, their notifications and dashboards, behind relabelling and in other stores (root)
test-stores: $(CHECK_READY) $(NEWEST) $(VICTORIA)
	PATH="$(abspath $(dir $(VICTORIA))):$$PATH"; $(WITH_NEWEST) PYTHONPATH=Tests/Metrics/DashboardTests \
		$(CHECK) --dist=loadgroup --numprocesses=6 $(STORES) -k 'not test_rule_setups.py or type_and_unit'

# `test-all` runs the files test_*.py with Debian's Alertmanager. Of the kinds of receiver, the newest one repeats only webhook and Teams.
NEWEST_RECEIVERS := $(addprefix Tests/App/Acceptance/,check_peers.py check_receiver_faults.py \
	check_returns.py::test_a_reload_leaves_the_incident_of_the_last_dead_target_open \
	test_receivers.py test_notify_flag.py test_receiver_failures.py test_setup_routes.py)
OTHER_KINDS := $(foreach kind,slack discord telegram pagerduty ntfy mail, \
	'--deselect=Tests/App/Acceptance/check_receiver_faults.py::test_story[$(kind)_')

# The two versions take different paths through the program. In the first command, each test or group has a worker.
## tests each receiver with Debian's Alertmanager and the newest one (root)
test-receivers: $(CHECK_READY) $(NEWEST)
	status=0; \
	$(CHECK) --dist=loadgroup --numprocesses=7 Tests/App/Acceptance/check_{peers,receiver_faults,returns}.py || status=1; \
	$(WITH_NEWEST) $(call each_file,$(NEWEST_RECEIVERS)) $(OTHER_KINDS) || status=1; \
	exit $$status

# The nodes keep their default times, and each test or group has a worker.
## follows holds, reboots, findings and missing OAuth2 tokens to a receiver (root)
test-waits: $(CHECK_READY)
	$(CHECK) --dist=loadgroup --numprocesses=7 Tests/App/Acceptance/check_{page_waits,findings}.py Tests/Probing/Acceptance/check_tokens.py

REPAIRS := Tests/Consensus/Acceptance/check_{restores,supervised,addresses}.py Tests/App/Acceptance/check_advice.py

## breaks members, stores and the quorum, and follows the advice (root)
test-repairs: $(CHECK_READY)
	$(CHECK) --dist=worksteal --numprocesses=3 $(REPAIRS)

# Three unoptimised nodes with 10,000 targets would overload two cores.
## follows 10,000 dead targets, with and without a gateway, to a receiver (root)
test-large: TESTED = $(PROGRAM)
test-large: test-tools $(PYTHON_READY) $(PROGRAM_READY)
	$(CHECK) Tests/Metrics/Notifications/check_mass_notification.py Tests/App/Acceptance/check_large_site.py

FALLBACKS := $(patsubst %,Tests/Probing/Acceptance/check_%.py,mdns fallbacks names broken_zones server_logs replaced_server)

# The connection table depends on the kernel's timing, so it waits for the others.
## fails names, their single addresses and mDNS, and reads what probes leave on servers and firewalls (root)
test-fallbacks: $(CHECK_READY) $(AVAHI) $(RESOLVED) $(UNBOUND) $(LOGGING_SERVERS)
	status=0; \
	$(call each_file,$(FALLBACKS)) || status=1; \
	$(CHECK) Tests/Probing/Acceptance/check_connection_table.py || status=1; \
	exit $$status

# -rfEP also prints what each server has logged and counted.
## probes real databases that are healthy, frozen, full or restarting, and reads their logs (root)
test-databases: $(CHECK_READY) $(LOGGING_SERVERS) $(DATABASES)
	$(CHECK) -rfEP --dist=loadgroup --numprocesses=3 Tests/Probing/Acceptance/check_database_{logs,lockouts,outages}.py

version-tools:
	@$(call require,patchelf debian-archive-keyring)

# The program of the Debian package uses the system's OpenSSL. A BINARY without that twin beside it is run itself.
## tests with Debian 13's libraries, each OpenSSL 3, Prometheus 3, and the newest blackbox_exporter's JSON conditions
test-versions: TESTED = $(PROGRAM)
test-versions: test-tools version-tools $(PYTHON_READY) $(NEWEST) $(BLACKBOX_WITH_CEL) $(PROGRAM_READY) test-bundle
	status=0; \
	Tests/Support/test-newer-libraries.sh .build-c-ares $(BUNDLE) $(DEBUG)/quorum-exporter $(PYTHON) || status=1; \
	program=$(PROGRAM); [ ! -e $$program-system-openssl ] || program+=-system-openssl; \
	$(PYTHON) -B -m pytest -v --tb=short --binary=$$program Tests/App/Deployment/check_openssl.py || status=1; \
	PATH="$(abspath $(dir $(BLACKBOX_WITH_CEL))):$$PATH" $(CHECK) -s Tests/Probing/Acceptance/check_conditions.py || status=1; \
	QUORUM_SCRAPE_LABELS=1 GOGC=600 $(WITH_NEWEST) $(RUN_TESTS) '^AlertRuleTests\.' || status=1; \
	$(WITH_NEWEST) $(CHECK) Tests/Metrics/Acceptance/test_server_notifications.py || status=1; \
	exit $$status
