# make demo        three nodes on this machine, their state in the terminal; Ctrl-C stops them
# make test        everything: builds, unit tests, rules and dashboards, real processes, half a million simulated events; what CI runs
# make test-core   the pure targets' tests
# make scenarios   updates the transcripts in Tests/RaftCoreTests/Scenarios and Tests/ClusterSimulatorTests/Stories; read the diff
# make mutants     plants known bugs one by one and shows which checker of the simulator sees each
# make simulate    many simulated clusters from seeds: EVENTS=1e7 unless said otherwise; STATE=file lets a long run be run in parts
# make test-notifications  seconds from a death to the notification, with a real Prometheus and Alertmanager
# make test-outage  a rack, all targets and the quorum fail and recover: metrics, page, dashboard, notifications; needs root (BINARY=path)
# make test-prometheus3  the tests of rules and routes on Prometheus 3 and the Alertmanager of Debian unstable
# make test-upgrade  three nodes that pass from a former program to this one and back, while they are scraped (FORMER=commit)
# make bench       failover, detection, commit and memory of three nodes, beside the anchors' figures; scrapes with 10,000 watched servers
# make bench-watch  three nodes that watch 10,000 servers, beside the anchors' figures; needs root (BENCH_WATCH_OPTIONS="--only cost,death")
# make soak        ten minutes of faults of every kind on real clusters, and 1,000 stores with a flipped bit; needs root
#                  (SOAK_MINUTES, SOAK_SEED)
# make dashboard   writes grafana/*.json from grafana/source
# make bench-dashboard  seconds per panel with 10,000 targets (BENCH_DASHBOARD_OPTIONS="--hours 24 --interval 60")
# make docs        writes the tables of options and metrics in docs/ from the code
# make protobuf    writes the Swift code of the wire format anew, after a change of wire.proto
# make screenshots pictures of the status page in several states, in SCREENSHOTS=screenshots
# make build       the program, optimised, in .build-release
# make package     a Debian package and a tar archive, in .build-package
# make container   the files of a container image, in .build-package/container
# make test-package  installs the packages on a new Debian without Swift, and runs a container; needs root

SHELL := /bin/bash
.DELETE_ON_ERROR:
.PHONY: demo test test-core scenarios simulate mutants bench bench-watch soak build package container test-package lint docs test-notifications test-upgrade screenshots protobuf
.PHONY: dashboard bench-dashboard test-outage

# What the build needs, and what the tests need beside it: Debian's packages.
BUILD_PACKAGES := zlib1g-dev libcrypt-dev libsqlite3-dev libc-ares-dev
TEST_PACKAGES  := $(BUILD_PACKAGES) prometheus prometheus-alertmanager curl openssl iproute2 nftables python3 e2fsprogs mount chromium

# Flags for `swift build` that save time. They change each compiler call, so a folder built without them is built again.
QUICK_BUILD := --disable-index-store -debug-info-format none -Xswiftc -use-ld=lld

# Compiles whole modules, which takes less of the processor when nothing is built yet. The threads are needed: without them SwiftPM
# does not find the objects.
WHOLE_MODULES := $(addprefix -Xswiftc ,-whole-module-optimization -num-threads 2 -disable-batch-mode)

# An optimised build without debug information.
RELEASE := -c release --scratch-path .build-release --static-swift-stdlib -debug-info-format none -Xswiftc -use-ld=lld

# Python 3.11 or later with the packages of requirements.txt. A target that uses it depends on PYTHON_READY.
PYTHON := .build-python/bin/python
PYTHON_READY := .build-python/requirements.txt

DEMO_OPTIONS ?=
BENCH_OPTIONS ?=
BENCH_WATCH_OPTIONS ?=
SOAK_MINUTES ?= 10
SOAK_SEED ?= 1
SOAK_OPTIONS ?=

# In a folder of its own, because this build leaves out what only debuggers and editors need. It takes a quarter less time.
demo:
	@$(call require,$(BUILD_PACKAGES))
	swift build --product quorum-exporter --scratch-path .build-demo $(QUICK_BUILD)
	.build-demo/debug/quorum-exporter demo $(DEMO_OPTIONS)

# The quick build writes no index, and without one SwiftPM finds no tests. QUORUM_TEST_MAIN gives them an entry point.
test: lint $(PYTHON_READY)
	@$(call require,$(TEST_PACKAGES))
	QUORUM_TEST_MAIN=1 swift build --build-tests $(if $(CI),$(QUICK_BUILD) $(WHOLE_MODULES))
	@Tests/run .build/debug/quorum-exporterPackageTests.xctest .build/debug/quorum-simulator 5e5 $(PYTHON)

test-core:
	@$(call require,zlib1g-dev prometheus)
	QUORUM_PURE=1 swift test --scratch-path .build-core --skip TidyTests --skip AlertRuleTests

# Writes what every node does in each scenario anew; what changed is a diff to be read.
scenarios:
	@$(call require,$(BUILD_PACKAGES))
	RECORD_SCENARIOS=1 QUORUM_PURE=1 swift test --scratch-path .build-core --filter ScenarioTests
	RECORD_SCENARIOS=1 QUORUM_ONLY=ClusterSimulator swift test --scratch-path .build-stories --filter StoryTests

MUTANTS ?=

# Half an hour and more: each bug is built and run. MUTANTS="01 07" for some.
mutants:
	@$(call require,zlib1g-dev libsqlite3-dev patch)
	nice Tests/Mutants/run $(MUTANTS)

EVENTS ?= 1e7
STATE ?=

# On all cores, with progress and a rate; fails when something is broken, or when too little of a fault was injected to say that nothing is.
simulate:
	@$(call require,$(BUILD_PACKAGES))
	QUORUM_ONLY=quorum-simulator swift build -c release --product quorum-simulator --scratch-path .build-sim
	.build-sim/release/quorum-simulator --events $(EVENTS) $(if $(STATE),--state $(STATE))

.PHONY: test-prometheus3
test-prometheus3: .build-prometheus3/usr/bin/promtool
	@$(call require,python3)
	PATH="$(abspath $(<D)):$$PATH" QUORUM_ONLY=AlertRuleTests swift test --scratch-path .build-rules

.build-prometheus3/usr/bin/promtool:
	Tests/Notifications/fetch-prometheus3.sh .build-prometheus3

# Ten minutes: from a death to the notification, with the rules as they are, at three scrape intervals; then the same for watched servers.
test-notifications:
	@$(call require,$(TEST_PACKAGES))
	Tests/Notifications/watched-servers --interval 30
	swift build --build-tests
	QUORUM_MEASURE_NOTIFICATIONS=1 swift test --skip-build --filter aNotificationArrivesWithin90Seconds

# The last commit before watched servers. Before you change a format, name the commit before your change.
FORMER ?= ba520722
FORMER_FOLDER = .build-former/$(or $(shell git rev-parse --verify --quiet $(FORMER)^0),$(error FORMER=$(FORMER) is no commit))

# Two minutes once both programs are built. The former one is kept for the next time.
test-upgrade:
	@$(call require,$(BUILD_PACKAGES))
	[ -d $(FORMER_FOLDER) ] || { rm -rf .build-former/new && mkdir -p .build-former/new && \
		git archive $(FORMER) | tar -x -C .build-former/new && mv .build-former/new $(FORMER_FOLDER); }
	cd $(FORMER_FOLDER) && swift build --product quorum-exporter --scratch-path .build $(QUICK_BUILD)
	swift build --product quorum-exporter --scratch-path .build-demo $(QUICK_BUILD)
	swift build --product quorum-upgrade --scratch-path .build-demo $(QUICK_BUILD)
	.build-demo/debug/quorum-upgrade $(FORMER_FOLDER)/.build/debug/quorum-exporter .build-demo/debug/quorum-exporter

BINARY ?=

# A quarter of an hour, because the rules and the routes keep their real times.
test-outage:
	@$(call require,$(TEST_PACKAGES))
	$(if $(BINARY),,swift build --product quorum-exporter --scratch-path .build-demo $(QUICK_BUILD))
	python3 -B Tests/DashboardTests/outage.py $(or $(BINARY),.build-demo/debug/quorum-exporter)

dashboard: $(PYTHON_READY)
	$(PYTHON) -B grafana/source/generate.py grafana

bench-dashboard:
	@$(call require,prometheus python3)
	python3 -B Tests/DashboardTests/bench.py $(BENCH_DASHBOARD_OPTIONS)

$(PYTHON_READY): requirements.txt
	@$(call require,python3 python3-venv)
	python3 -m venv --clear $(@D)
	$(PYTHON) -m pip install --quiet --disable-pip-version-check --requirement $<
	cp $< $@

# Writes the tables between the markers in docs/options.md and docs/metrics.md.
docs:
	QUORUM_WRITE_DOCS=1 swift test --filter '(OptionDocumentationTests|MetricDocumentationTests)'

# The plugin is built from the sources of swift-protobuf that the program uses too.
protobuf:
	@$(call require,protobuf-compiler)
	swift package resolve
	swift build -c release --package-path .build/checkouts/swift-protobuf --scratch-path .build-protobuf --product protoc-gen-swift
	PROTOC_GEN_SWIFT=$(abspath .build-protobuf/release/protoc-gen-swift) Sources/WireFormat/Protocol/generate.sh

SCREENSHOTS ?= screenshots

# Builds only the page. The answers that it shows are made up, so that it has an hour of history to show.
screenshots:
	@$(call require,python3 chromium)
	SCREENSHOTS=$(abspath $(SCREENSHOTS)) QUORUM_ONLY=StatusPage swift test --scratch-path .build-page --filter ScreenshotTests
	@ls $(SCREENSHOTS)

lint: $(PYTHON_READY)
	$(PYTHON) -m ruff check grafana Tests/DashboardTests Tests/EndToEndTests
	$(PYTHON) -m mypy grafana/source
	swift format lint --strict --recursive --parallel Package.swift Sources Tests

# The program as it is installed: optimised, with Swift's libraries inside, and with less Unicode data than Foundation brings.
build: .build-release/unicode.flags
	@$(call require,$(BUILD_PACKAGES))
	swift build $(RELEASE) --product quorum-exporter \
		$$(cat $<) -Xlinker --no-export-dynamic

.build-release/unicode.flags: packaging/cut-icu-data.py
	@$(call require,binutils python3)
	mkdir -p $(@D)
	packaging/cut-icu-data.py "$$(swiftc -print-target-info | \
		sed -n 's|.*"runtimeResourcePath": "\(.*\)/swift".*|\1|p')/swift_static/linux/lib_FoundationICU.a" $(@D)/unicode.o >$@

package: build
	@$(call require,dpkg-dev xz-utils)
	packaging/build .build-release/release/quorum-exporter .build-package

# The files of an image that holds only the program and its shared libraries.
container: build
	packaging/container .build-release/release/quorum-exporter .build-package/container
	@echo "Now: docker build --tag quorum-exporter .build-package/container"

test-package: package container
	@$(call require,debootstrap buildah systemd curl iproute2 procps openssh-client python3)
	packaging/tests/compare-foundation $$(cat .build-release/unicode.flags)
	packaging/tests/packages .build-package
	packaging/tests/walkthrough .build-package README.md
	packaging/tests/walkthrough .build-package docs/three-machines.md

bench: build
	QUORUM_ONLY=quorum-bench swift build -c release --product quorum-bench --scratch-path .build-bench
	.build-bench/release/quorum-bench .build-release/release/quorum-exporter $(BENCH_OPTIONS)
	swift build $(RELEASE) --product quorum-bench-commits
	.build-release/release/quorum-bench-commits
	swift build $(RELEASE) --product quorum-bench-scrapes
	.build-release/release/quorum-bench-scrapes

bench-watch: build
	@$(call require,iproute2 nftables util-linux prometheus-blackbox-exporter)
	QUORUM_ONLY=quorum-bench-watch swift build -c release --product quorum-bench-watch --scratch-path .build-bench-watch
	.build-bench-watch/release/quorum-bench-watch .build-release/release/quorum-exporter $(BENCH_WATCH_OPTIONS)

soak: build
	@$(call require,iproute2 nftables)
	swift build $(RELEASE) --product quorum-soak
	.build-release/release/quorum-soak .build-release/release/quorum-exporter \
		--minutes $(SOAK_MINUTES) --seed $(SOAK_SEED) $(SOAK_OPTIONS)

# Installs those of the packages that are missing; a plain user is told which.
define require
missing=$$(for package in $(1); do dpkg-query -W -f='$${Status}\n' $$package 2>/dev/null | grep -q 'ok installed' || echo $$package; done); \
if [ -n "$$missing" ]; then \
	if [ "$$(id -u)" = 0 ]; then \
		apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq $$missing >/dev/null; \
	else \
		echo "missing packages: $$missing" >&2; \
		echo "install them first: sudo apt-get install $$missing" >&2; \
		exit 1; \
	fi; \
fi
endef
