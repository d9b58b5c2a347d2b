# What other targets need first.

.PHONY: servers test-tools test-bundle

## unpacks Prometheus, Alertmanager, blackbox_exporter and nginx
servers:
	@Tests/Support/unpack-servers.sh .build-servers

test-tools: servers
	@$(call require,$(TEST_PACKAGES))

test-bundle:
	@$(call require,$(BUILD_PACKAGES))
	@$(call build,--build-tests $(QUICK) --explicit-target-dependency-import-check error)

$(PYTHON_READY): requirements.txt
	@$(call require,python3 python3-venv)
	python3 -m venv --clear $(@D)
	$(PYTHON) -m pip install --quiet --disable-pip-version-check --requirement $<
	cp $< $@

.build-prometheus3/usr/bin/promtool:
	Tests/Support/unpack-debian-packages.sh .build-prometheus3 sid prometheus promtool prometheus-alertmanager
	for program in prometheus-alertmanager amtool; do Tests/Support/relocate-program.sh .build-prometheus3 usr/bin $$program; done
	$@ --version | grep 'version 3\.'

BLACKBOX_WITH_CEL := .build-blackbox/usr/bin/prometheus-blackbox-exporter

$(BLACKBOX_WITH_CEL):
	Tests/Support/unpack-debian-packages.sh .build-blackbox sid prometheus-blackbox-exporter
