# The demo and the usual tests.
# The other targets are in make/*.mk, and CONTRIBUTING.md describes them.

SHELL := /bin/bash
.DELETE_ON_ERROR:

include make/settings.mk

.PHONY: demo test test-all test-rest test-some lint help help-all

DEMO_OPTIONS ?= --watch

## builds the program and runs three nodes on this machine
demo: $(if $(filter --prometheus,$(DEMO_OPTIONS)),servers)
	@$(call require,$(BUILD_PACKAGES))
	@$(call build,--product quorum-exporter $(FASTEST))
	@$(FASTEST_PROGRAM) demo $(DEMO_OPTIONS)

# What `make test` runs: Swift's test targets, and Python's files. They add little to the demo's build.
# They need no root, and only the packages of `main-bundle`.
MAIN_TARGETS := RaftCoreTests VerdictRuleTests ExpositionTests MetricCatalogTests ScrapeRenderingTests ZlibTests
MAIN_TARGETS += AddressesTests SavedStateTests ProtobufTests StatusDocumentsTests WatchListTests
MAIN_FILES := $(addprefix Tests/App/Acceptance/test_,mission.py due_alerts.py last_release.py)
MAIN_FILES += Tests/Consensus/Acceptance/test_elections.py Tests/Metrics/DashboardTests/test_real_nodes.py

# With ONE_BUILD=1, `make test` uses the build of `test-all` instead of the demo's. CI saves a build that way.
ONE_BUILD ?=

## tests the main job: Raft, the metrics, and the alert about a dead leader
test:
	@Tests/Support/with-progress "Still preparing the tests" $(MAKE) --no-print-directory \
		$(if $(ONE_BUILD),servers $(PYTEST_READY) test-bundle,main-bundle)
	@TEST_COSTS=.build-costs/main.txt \
		Tests/run --main $(if $(ONE_BUILD),$(BUNDLE),$(FASTEST_BUNDLE)) $(PYTHON) $(MAIN_TARGETS) $(MAIN_FILES)

# A recipe that names $(MAKE) itself would run even under `make --dry-run`.
SUBMAKE := $(MAKE) --no-print-directory

# Only one apt can install at a time, so that comes first. The downloads run beside the programs' build, and the Swift tests are built
# beside the Python tests.
## runs the linters and all tests but the long ones
test-all: test-packages
	@$(call require,$(LINT_PACKAGES) python3-venv)
	@$(MAKE) --no-print-directory --jobs=3 quick-programs servers $(PYTHON_READY)
	@TEST_BUILD='$(SUBMAKE) test-bundle' TEST_LINT='$(SUBMAKE) lint' TEST_COSTS=.build-costs/all.txt \
		Tests/run $(BUNDLE) $(DEBUG)/quorum-simulator 5e5 $(PYTHON)

# What CI runs beside `make test`.
test-rest: export TESTS_DONE = $(MAIN_TARGETS) $(MAIN_FILES)
test-rest: test-all

TESTS ?=
FILTER ?= .

# Builds only these test targets and what they import.
## builds and runs some test targets: TESTS="AlertingTests ExpositionTests" FILTER=REGEX
test-some: servers
	@[ -n "$(TESTS)" ] || { echo 'Name the test targets, as in: make test-some TESTS="AlertingTests ExpositionTests"' >&2; exit 1; }
	@export QUORUM_TESTS="$(TESTS)"; $(call build,--product quorum-exporterPackageTests $(QUICK))
	$(RUN_TESTS) '$(FILTER)'

## runs the linters
lint: linters
	.ci/lint $(PYTHON)
	swift format lint --strict --recursive --parallel Package.swift Sources Tests

EVERYDAY := demo test test-all test-some lint build package image docs dashboard check-release check-platforms

help:
	@$(MAKE) --no-print-directory help-all | grep $(foreach target,$(EVERYDAY),-e '^  $(target) ')
	@printf '\n`make help-all` also lists the long suites, the benchmarks and the steps of a release.\n'

# It prints each file's first line, and each target that has a line with two hashes above it.
help-all:
	@awk 'FNR == 1 { title = substr($$0, 3) } \
		text { if (title) print (listed++ ? "\n" : "") title; sub(/:.*/, ""); printf "  %-25s%s\n", $$0, text; title = text = "" } \
		/^## / { text = substr($$0, 4) }' $(MAKEFILE_LIST)

# A file comes after those whose variables it names as prerequisites.
include $(addprefix make/,tools.mk packages.mk tests.mk faults.mk release.mk docker.mk kubernetes.mk arm64.mk benchmarks.mk generated.mk)
include make/checks.mk
