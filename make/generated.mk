# Files that are generated and committed.

.PHONY: docs dashboard kubernetes protobuf scenarios screenshots

# Writes the text between the markers in docs/options.md, docs/metrics.md, docs/commands.md and docs/alerts.md, and the findings'
# rules in rules/quorum.rules.yml. Also lists the directories of the sources in .dockerignore.
## generates the references of options, metrics, commands and alerts
docs: test-bundle $(PYTHON_READY)
	QUORUM_WRITE_DOCS=1 $(RUN_TESTS) '(OptionDocumentationTests|MetricDocumentationTests)'
	QUORUM_WRITE_DOCS=1 $(CHECK) Tests/App/Acceptance/test_{command,alert}_reference.py Tests/App/Acceptance/test_build_context.py

## generates the dashboards' JSON
dashboard: $(PYTHON_READY)
	$(PYTHON) -B grafana/source/generate.py grafana

## generates the PrometheusRule
kubernetes:
	packaging/kubernetes/monitoring/generate-rule rules/quorum.rules.yml >packaging/kubernetes/monitoring/prometheus-rule.yaml

## generates the wire format's code
protobuf:
	@$(call require,protobuf-compiler)
	@$(call build,--product protobuf-generator $(QUICK))
	Sources/Consensus/WireFormat/Protocol/generate.sh $(abspath $(DEBUG))/protobuf-generator

# Writes what every node does in each scenario anew; what changed is a diff to be read.
## rewrites the transcripts of the scenario tests
scenarios: test-bundle
	RECORD_SCENARIOS=1 $(RUN_TESTS) 'ScenarioTests|StoryTests'

SCREENSHOTS ?= screenshots

# Some responses are made up, so that the page has a history to show. last-day.png is docs/status-page.png.
## takes pictures of the status page
screenshots: test-bundle $(PYTHON_READY)
	@$(call require,python3 chromium)
	SCREENSHOTS=$(abspath $(SCREENSHOTS)) $(RUN_TESTS) ScreenshotTests
	SCREENSHOTS=$(abspath $(SCREENSHOTS)) $(PYTHON) -B -m pytest -q Tests/Web/Acceptance/test_status_page.py \
		Tests/Web/Acceptance/test_overview.py --binary=$(DEBUG)/quorum-exporter
	@ls $(SCREENSHOTS)
