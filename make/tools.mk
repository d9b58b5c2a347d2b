# What other targets need first.

.PHONY: servers test-tools test-bundle

## unpacks Prometheus, Alertmanager, blackbox_exporter and nginx
servers:
	@Tests/Support/unpack-servers.sh .build-servers

# Ubuntu's Chromium is a snap, which cannot use the tests' temporary directories.
INSTALL_BROWSER = ! grep -qsw ubuntu /etc/os-release && ($(call require,chromium)) && [ -x /usr/bin/chromium ]

test-tools: servers
	@$(call require,$(TEST_PACKAGES))
	@[ -x /usr/bin/chromium ] || { $(INSTALL_BROWSER); } || \
		{ echo "/usr/bin/chromium is missing, so the tests of the status page cannot run." >&2; [ "$$QUORUM_STRICT" != 1 ]; }

test-bundle:
	@$(call require,$(BUILD_PACKAGES))
	@$(call build,--build-tests $(QUICK) --explicit-target-dependency-import-check error)

$(PYTHON_READY): requirements.txt
	@$(call require,python3 python3-venv)
	@$(PYTHON3) -c 'import sys; sys.exit(sys.version_info < (3, 11) and "The tests need Python 3.11 or later. Name one in PYTHON3.")'
	$(PYTHON3) -m venv --clear $(@D)
	$(PYTHON) -m pip install --quiet --disable-pip-version-check --requirement $<
	cp $< $@

.build-prometheus3/usr/bin/promtool:
	Tests/Support/unpack-debian-packages.sh .build-prometheus3 sid prometheus promtool prometheus-alertmanager
	for program in prometheus-alertmanager amtool; do Tests/Support/relocate-program.sh .build-prometheus3 usr/bin $$program; done
	$@ --version | grep 'version 3\.'

.build-victoria/usr/bin/vmalert:
	Tests/Support/unpack-debian-packages.sh .build-victoria sid victoria-metrics

BLACKBOX_WITH_CEL := .build-blackbox/usr/bin/prometheus-blackbox-exporter

$(BLACKBOX_WITH_CEL):
	Tests/Support/unpack-debian-packages.sh .build-blackbox sid prometheus-blackbox-exporter
