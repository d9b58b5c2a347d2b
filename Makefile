# docs/development.md describes the targets.

SHELL := /bin/bash
.DELETE_ON_ERROR:
.PHONY: former-source former-package
.PHONY: demo test test-bundle scenarios simulate mutants bench bench-watch soak lab build package container test-package lint
.PHONY: test-tools docs test-notifications test-upgrade screenshots protobuf dashboard bench-dashboard bench-page test-outage test-prometheus3
.PHONY: kubernetes test-deploy test-c-ares check-release bench-slow-disks bench-sites bench-public-page test-leaks fuzz
.PHONY: servers test-plain test-some test-receivers bench-record bench-long-list test-conditions test-openssl test-findings

# What the build needs, and what the tests need beside it: Debian's packages.
BUILD_PACKAGES := git zlib1g-dev libcrypt-dev libsqlite3-dev libc-ares-dev libre2-dev libssl-dev libnghttp2-dev libyaml-dev libboost-dev
LICENSE_PACKAGES := libicu-dev libuuid1
TEST_PACKAGES  := $(BUILD_PACKAGES) curl openssl iproute2 nftables python3 e2fsprogs mount chromium tzdata
TEST_PACKAGES  += dnsmasq-base tinyproxy-bin microsocks strace util-linux ca-certificates
TEST_PACKAGES  += protobuf-compiler libfaketime zsh fish

# Less work for the compiler: one job for each module instead of two, and no checks of its own intermediate code.
LEAN_SWIFTC := -use-ld=lld -no-emit-module-separately-wmo -Xfrontend -sil-verify-none -Xfrontend -disable-llvm-verify

# The fastest build of the program. SwiftPM's release mode compiles whole modules, with no index and nothing for tests. -Onone overrides -O.
FASTEST := -c release --scratch-path .build-demo -debug-info-format none $(addprefix -Xswiftc ,-Onone $(LEAN_SWIFTC))
FASTEST_PROGRAM := .build-demo/release/quorum-exporter

# A debug build for less CPU time: whole modules, no debug information, and no index of C or system modules. SwiftPM needs the index of
# Swift sources to find tests, and the threads to find the objects. Other flags would rebuild everything, so it has its own directory.
QUICK = --scratch-path .build-quick -debug-info-format none --disable-index-store $(addprefix -Xswiftc ,$(QUICK_SWIFTC) $(WARNINGS)) \
	-Xswiftc -index-store-path -Xswiftc "$$(swift build --scratch-path .build-quick --show-bin-path)/index/store"
QUICK_SWIFTC := $(LEAN_SWIFTC) -whole-module-optimization -num-threads 2 -disable-batch-mode -index-ignore-system-modules
DEBUG := .build-quick/debug
BUNDLE := $(DEBUG)/quorum-exporterPackageTests.xctest
RUN_TESTS := $(BUNDLE) --testing-library swift-testing --filter

# Package.swift reads these two. The commit is empty outside a checkout of this project.
export QUORUM_OPTIMISE := 1
export QUORUM_COMMIT ?= $(shell [ -e .git ] && git describe --always --abbrev=7 --exclude='*' --dirty=.dirty 2>/dev/null)

# Only in CI, because a later compiler may warn of new things, and the program must still build.
WARNINGS := $(if $(CI),-warnings-as-errors)

# A test whose outside program is missing fails, where plain `swift test` skips it.
export QUORUM_REQUIRE_PROGRAMS := 1

# An optimised build without debug information. The second line lets the linker drop unused public functions.
RELEASE := -c release --scratch-path .build-release --static-swift-stdlib -debug-info-format none -Xswiftc -use-ld=lld
RELEASE += -Xswiftc -Xfrontend -Xswiftc -internalize-at-link
BUILD_RELEASE = swift build $(RELEASE)

# Python 3.11 or later with the packages of requirements.txt. A target that uses it depends on PYTHON_READY.
PYTHON := .build-python/bin/python
PYTHON_READY := .build-python/requirements.txt
export PYTHONPATH := $(abspath Tests/Support/Python)

# A target that runs Prometheus, Alertmanager, blackbox_exporter or nginx depends on `servers`. Installed ones come first.
export PATH := $(PATH):/usr/sbin:$(abspath .build-servers/bin)

DEMO_OPTIONS ?= --watch
BENCH_OPTIONS ?=
BENCH_WATCH_OPTIONS ?=
SOAK_MINUTES ?= 10
SOAK_SEED ?= 1
SOAK_OPTIONS ?=

demo: $(if $(filter --prometheus,$(DEMO_OPTIONS)),servers)
	@$(call require,$(BUILD_PACKAGES))
	@$(call build,--product quorum-exporter $(FASTEST))
	@$(FASTEST_PROGRAM) demo $(DEMO_OPTIONS)

test: test-tools lint test-bundle
	@Tests/run $(BUNDLE) $(DEBUG)/quorum-simulator 5e5 $(PYTHON)

# Each runs even if an earlier one has failed.
check-release:
	$(MAKE) --keep-going test-plain simulate test-upgrade test-package test-openssl test-deploy

# SwiftPM as it is used without this file: no flags, and none of the variables above that change the build.
test-plain: test-tools $(PYTHON_READY)
	unset QUORUM_OPTIMISE QUORUM_COMMIT PYTHONPATH; swift build && swift test

servers:
	@Tests/Support/unpack-servers.sh .build-servers

test-tools: servers
	@$(call require,$(TEST_PACKAGES))

test-bundle:
	@$(call require,$(BUILD_PACKAGES))
	@$(call build,--build-tests $(QUICK) --explicit-target-dependency-import-check error)

TESTS ?=
FILTER ?= .

# Builds only these test targets and what they import.
test-some: servers
	@[ -n "$(TESTS)" ] || { echo 'Name the test targets, as in: make test-some TESTS="AlertingTests ExpositionTests"' >&2; exit 1; }
	@export QUORUM_TESTS="$(TESTS)"; $(call build,--product quorum-exporterPackageTests $(QUICK))
	$(RUN_TESTS) '$(FILTER)'

# Writes what every node does in each scenario anew; what changed is a diff to be read.
scenarios: test-bundle
	RECORD_SCENARIOS=1 $(RUN_TESTS) 'ScenarioTests|StoryTests'

MUTANTS ?=

# Half an hour and more: each bug is built and run. MUTANTS="01 07" for some.
mutants:
	@$(call require,$(BUILD_PACKAGES) patch)
	nice Tests/Laboratory/Mutants/run $(MUTANTS)

FUZZ ?=
FUZZ_SECONDS ?= 600

fuzz: $(PYTHON_READY)
	@$(call require,$(BUILD_PACKAGES) protobuf-compiler openssl)
	nice $(PYTHON) -B Tests/Laboratory/Fuzzing/run --seconds $(FUZZ_SECONDS) $(FUZZ)

EVENTS ?= 1e7
STATE ?=

# On all cores, with progress and a rate; fails when something is broken, or when a kind of fault never occurred.
simulate:
	@$(call require,$(BUILD_PACKAGES))
	$(BUILD_RELEASE) --product quorum-simulator
	.build-release/release/quorum-simulator --events $(EVENTS) $(if $(STATE),--state $(STATE))

test-prometheus3: .build-prometheus3/usr/bin/promtool test-bundle
	@$(call require,python3)
	PATH="$(abspath $(<D)):$$PATH" $(RUN_TESTS) '^AlertRuleTests\.|/ServerNotifications/'

CHECK_RECEIVERS = $(PYTHON) -B -m pytest -q --binary=$(DEBUG)/quorum-exporter \
	Tests/App/Acceptance/{test_receivers,test_notify_flag,test_receiver_failures,test_setup_routes,check_peers,check_receiver_faults}.py

# Most of its time goes to waiting: for seven peers, and for failures to last.
test-receivers: servers test-bundle .build-prometheus3/usr/bin/promtool $(PYTHON_READY)
	$(CHECK_RECEIVERS)
	PATH="$(abspath .build-prometheus3/usr/bin):$$PATH" $(CHECK_RECEIVERS)

.build-prometheus3/usr/bin/promtool:
	Tests/Support/unpack-debian-packages.sh .build-prometheus3 sid prometheus promtool prometheus-alertmanager
	for program in prometheus-alertmanager amtool; do Tests/Support/relocate-program.sh .build-prometheus3 usr/bin $$program; done
	$@ --version | grep 'version 3\.'

BLACKBOX_WITH_CEL := .build-blackbox/usr/bin/prometheus-blackbox-exporter

$(BLACKBOX_WITH_CEL):
	Tests/Support/unpack-debian-packages.sh .build-blackbox sid prometheus-blackbox-exporter

# Some minutes, as root: findings have to last before they alert.
test-findings: test-tools $(PYTHON_READY)
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	$(PYTHON) -B -m pytest -q --tb=short --binary=$(or $(BINARY),$(DEBUG)/quorum-exporter) Tests/App/Acceptance/check_findings.py

test-conditions: $(BLACKBOX_WITH_CEL) $(PYTHON_READY)
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	PATH="$(abspath $(<D)):$$PATH" $(PYTHON) -B -m pytest -qs --tb=short --binary=$(or $(BINARY),$(DEBUG)/quorum-exporter) \
		Tests/Probing/Acceptance/check_conditions.py

test-c-ares: servers test-bundle $(PYTHON_READY)
	@$(call require,$(TEST_PACKAGES) patchelf)
	Tests/Support/test-newer-libraries.sh .build-c-ares $(BUNDLE) $(DEBUG)/quorum-exporter $(PYTHON)

# Half an hour: from a death to the notification, with rules and routes as they are. First the cluster posts, to Debian's Alertmanager and
# to the newest one. Then Prometheus does, about targets, and about nodes at three scrape intervals.
test-notifications: servers test-bundle .build-prometheus3/usr/bin/promtool $(PYTHON_READY)
	@$(call require,$(TEST_PACKAGES))
	$(PYTHON) -B Tests/Metrics/Notifications/bench_direct.py $(DEBUG)/quorum-exporter
	$(PYTHON) -B Tests/Metrics/Notifications/bench_direct.py $(DEBUG)/quorum-exporter \
		--alertmanager $(abspath .build-prometheus3/usr/bin/prometheus-alertmanager)
	Tests/Metrics/Notifications/watched-servers --interval 30
	QUORUM_MEASURE_NOTIFICATIONS=1 $(RUN_TESTS) aNotificationArrivesWithin90Seconds

# The last commit that users may run. Before you change a format, name the commit before your change.
FORMER ?= 93d83ac
FORMER_FOLDER = .build-former/$(shell git rev-parse --verify --quiet $(FORMER)^0)

# A finished program takes the place of FORMER, for example the installed one.
FORMER_BINARY ?=

former-source:
	@git rev-parse --verify --quiet $(FORMER)^0 >/dev/null || { echo "FORMER=$(FORMER) is no commit of this clone" >&2; exit 1; }
	[ -d $(FORMER_FOLDER) ] || { rm -rf .build-former/new && mkdir -p .build-former/new && \
		git archive $(FORMER) | tar -x -C .build-former/new && mv .build-former/new $(FORMER_FOLDER); }

# Two minutes once both programs are built. The former one is kept for the next time.
test-upgrade: servers $(if $(FORMER_BINARY),,former-source) $(PYTHON_READY)
	@$(call require,$(BUILD_PACKAGES))
ifeq ($(FORMER_BINARY),)
	@cd $(FORMER_FOLDER) && export QUORUM_COMMIT=$(shell git rev-parse --short=7 $(FORMER)) && \
		$(call build,--product quorum-exporter $(FASTEST))
else
	@[ -f "$(FORMER_BINARY)" ] && [ -x "$(FORMER_BINARY)" ] || { echo "FORMER_BINARY=$(FORMER_BINARY) is no executable file" >&2; exit 1; }
endif
	@$(call build,--product quorum-exporter $(QUICK))
	@$(call build,--product quorum-lab $(QUICK))
	$(DEBUG)/quorum-lab upgrade "$(or $(FORMER_BINARY),$(FORMER_FOLDER)/$(FASTEST_PROGRAM))" $(DEBUG)/quorum-exporter
	FORMER_BINARY="$(or $(FORMER_BINARY),$(FORMER_FOLDER)/$(FASTEST_PROGRAM))" \
		$(PYTHON) -B -m pytest -q --tb=short Tests/Probing/Acceptance/check_mixed_checks.py Tests/Consensus/Acceptance/check_membership.py

BINARY ?=

# A quarter of an hour, because the rules and the routes keep their real times.
test-outage: servers
	@$(call require,$(TEST_PACKAGES))
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	python3 -B Tests/Metrics/DashboardTests/outage.py $(or $(BINARY),$(DEBUG)/quorum-exporter)

dashboard: $(PYTHON_READY)
	$(PYTHON) -B grafana/source/generate.py grafana

bench-page: lab
	@$(call require,python3 chromium)
	python3 -B Tests/Web/Acceptance/bench_page.py .build-release/release/quorum-exporter

bench-public-page: servers $(if $(BINARY),,build) $(PYTHON_READY)
	@$(call require,hey)
	$(PYTHON) -B Tests/Web/Acceptance/bench_public_page.py $(PROGRAM)

bench-dashboard: servers
	@$(call require,python3)
	python3 -B Tests/Metrics/DashboardTests/bench.py $(BENCH_DASHBOARD_OPTIONS)

$(PYTHON_READY): requirements.txt
	@$(call require,python3 python3-venv)
	python3 -m venv --clear $(@D)
	$(PYTHON) -m pip install --quiet --disable-pip-version-check --requirement $<
	cp $< $@

# Writes the tables between the markers in docs/options.md and docs/metrics.md.
docs: test-bundle
	QUORUM_WRITE_DOCS=1 $(RUN_TESTS) '(OptionDocumentationTests|MetricDocumentationTests)'

protobuf:
	@$(call require,protobuf-compiler)
	@$(call build,--product protobuf-generator $(QUICK))
	Sources/Consensus/WireFormat/Protocol/generate.sh $(abspath $(DEBUG))/protobuf-generator

SCREENSHOTS ?= screenshots

# Some responses are made up, so that the page has a history to show. overview.png is the README's picture.
screenshots: test-bundle $(PYTHON_READY)
	@$(call require,python3 chromium)
	SCREENSHOTS=$(abspath $(SCREENSHOTS)) $(RUN_TESTS) ScreenshotTests
	SCREENSHOTS=$(abspath $(SCREENSHOTS)) $(PYTHON) -B -m pytest -q Tests/Web/Acceptance/test_status_page.py \
		--binary=$(DEBUG)/quorum-exporter
	@ls $(SCREENSHOTS)

lint: $(PYTHON_READY)
	@$(call require,$(BUILD_PACKAGES) shellcheck eslint)
	.ci/lint $(PYTHON)
	swift format lint --strict --recursive --parallel Package.swift Sources Tests

# Links the program with these options of link-flags.
LINK_RELEASE = flags=$$(packaging/link-flags .build-release $(1)) && \
	$(BUILD_RELEASE) --product quorum-exporter $$(cat .build-release/unicode.flags) $$flags

# The program as it is installed: optimised, with most libraries inside, and with less Unicode data than Foundation brings. It is compiled
# once and linked twice, first for the Debian package. The flags alternate, so each run links the libraries that are installed now.
build: .build-release/unicode.flags
	@$(call require,$(BUILD_PACKAGES))
	$(call LINK_RELEASE,--system-openssl)
	mv .build-release/release/quorum-exporter{,-system-openssl}
	$(call LINK_RELEASE)

.build-release/unicode.flags: packaging/cut-icu-data.py
	@$(call require,binutils python3)
	mkdir -p $(@D)
	packaging/cut-icu-data.py "$$(swiftc -print-target-info | \
		sed -n 's|.*"runtimeResourcePath": "\(.*\)/swift".*|\1|p')/swift_static/linux/lib_FoundationICU.a" $(@D)/unicode.o >$@

# The targets below take a finished program from BINARY. `package` also needs BINARY-system-openssl beside it.
PROGRAM = $(or $(BINARY),.build-release/release/quorum-exporter)
CHECK_DEPLOYMENT = $(PYTHON) -B -m pytest -q --exitfirst --tb=short --binary=$(PROGRAM)

package: $(if $(BINARY),,build)
	@$(call require,dpkg-dev xz-utils $(BUILD_PACKAGES) $(LICENSE_PACKAGES))
	packaging/build $(PROGRAM) $(PROGRAM)-system-openssl .build-package

# The files of a container image.
container: $(if $(BINARY),,build)
	@$(call require,ca-certificates tzdata $(BUILD_PACKAGES) $(LICENSE_PACKAGES))
	packaging/container $(PROGRAM) .build-package/container
	@echo "Now: docker build --tag quorum-exporter --file .build-package/container/Containerfile .build-package/container"

kubernetes:
	packaging/kubernetes/monitoring/generate-rule rules/quorum.rules.yml >packaging/kubernetes/monitoring/prometheus-rule.yaml

# A finished Debian package takes the place of FORMER.
FORMER_PACKAGE ?=

former-package: former-source
	ls $(FORMER_FOLDER)/.build-package/*.deb 2>/dev/null || \
		$(MAKE) -C $(FORMER_FOLDER) package QUORUM_COMMIT=$(shell git rev-parse --short=7 $(FORMER))

# The first run bootstraps Debian 12 and 13 in ROOTS, by default .build-roots. The guide mostly waits, so it runs beside the rest.
test-package: package container .build-release/unicode.flags $(PYTHON_READY) $(if $(FORMER_PACKAGE),,former-package)
	@$(call require,debootstrap buildah systemd-container iproute2 procps openssh-client openssl python3)
	packaging/tests/base-system bookworm
	FORMER_PACKAGE="$(or $(FORMER_PACKAGE),$$(ls $(FORMER_FOLDER)/.build-package/*.deb))" \
		$(CHECK_DEPLOYMENT) Tests/App/Deployment/check_{guide,installer,first_year}.py & \
	packaging/tests/compare-foundation $$(cat .build-release/unicode.flags) && \
	$(CHECK_DEPLOYMENT) Tests/App/Deployment/check_packages.py; \
	status=$$?; wait $$! && exit $$status

# The program of the Debian package, which uses the system's OpenSSL. A BINARY without that twin beside it is run itself.
test-openssl: servers $(if $(BINARY),,build) $(PYTHON_READY)
	program=$(PROGRAM); [ ! -e $$program-system-openssl ] || program+=-system-openssl; \
	$(PYTHON) -B -m pytest -v --tb=short --binary=$$program Tests/App/Deployment/check_openssl.py

DEPLOY_TOOLS ?= .build-deploy

test-deploy: servers $(if $(BINARY),,build) kubernetes $(DEPLOY_TOOLS)/bin/kube-apiserver $(PYTHON_READY)
	@$(call require,ca-certificates dnsmasq-base iproute2 openssl procps)
	PATH="$(abspath $(DEPLOY_TOOLS))/bin:$$PATH" $(CHECK_DEPLOYMENT) Tests/App/Deployment/check_{kubernetes,pod_updates,compose}.py

$(DEPLOY_TOOLS)/bin/kube-apiserver:
	micromamba create --yes --quiet --prefix $(abspath $(DEPLOY_TOOLS)) --channel conda-forge \
		kubernetes-server=1.34 kubernetes-client=1.34 etcd kustomize docker-compose

lab: build
	$(BUILD_RELEASE) --product quorum-lab

LAB := .build-release/release/quorum-lab

bench: lab
	$(LAB) bench .build-release/release/quorum-exporter $(BENCH_OPTIONS)
	$(LAB) bench-commits
	$(LAB) bench-scrapes
	$(LAB) bench-warnings

bench-slow-disks: $(if $(BINARY),,build)
	@$(call require,python3 strace etcd-server)
	python3 -B Tests/Consensus/Acceptance/bench_slow_disks.py $(PROGRAM)

bench-long-list: $(if $(BINARY),,build)
	@$(call require,python3)
	python3 -B Tests/Consensus/Acceptance/bench_long_list.py $(PROGRAM)

bench-sites: $(if $(BINARY),,build)
	@$(call require,python3 iproute2 util-linux etcd-server)
	python3 -B Tests/Consensus/Acceptance/bench_sites.py $(PROGRAM) $(BENCH_SITES_OPTIONS)

bench-watch: servers $(if $(BINARY),,build) $(BLACKBOX_WITH_CEL)
	$(BUILD_RELEASE) --product quorum-lab
	@$(call require,iproute2 nftables util-linux openssl ca-certificates chromium)
	$(LAB) bench-watch $(PROGRAM) --blackbox-with-cel $(abspath $(BLACKBOX_WITH_CEL)) $(BENCH_WATCH_OPTIONS)
	$(if $(BENCH_WATCH_OPTIONS),,$(MAKE) bench-record bench-real-sites BINARY=$(PROGRAM))

bench-record: $(if $(BINARY),,build) $(PYTHON_READY)
	@$(call require,valgrind)
	$(PYTHON) -B Tests/App/Acceptance/bench_record.py $(PROGRAM) $(BENCH_RECORD_OPTIONS)

.PHONY: bench-real-sites test-tokens
bench-real-sites: servers $(if $(BINARY),,build)
	@$(call require,python3 iproute2 nftables util-linux openssl ca-certificates dnsmasq-base)
	python3 -B Tests/Probing/Acceptance/bench_real_sites.py $(PROGRAM) $(BENCH_REAL_SITES_OPTIONS)

test-tokens: $(PYTHON_READY)
	@$(if $(BINARY),,$(call build,--product quorum-exporter $(QUICK)))
	$(PYTHON) -B -m pytest -q --numprocesses=4 --binary=$(or $(BINARY),$(DEBUG)/quorum-exporter) Tests/Probing/Acceptance/check_tokens.py

LEAK_CONNECTIONS ?= 100000

test-leaks: $(if $(BINARY),,build) $(PYTHON_READY)
	@$(call require,protobuf-compiler)
	PYTHONPATH+=:Tests/Consensus/Acceptance $(PYTHON) -B Tests/App/Acceptance/check_leaks.py $(PROGRAM) $(LEAK_CONNECTIONS)

soak: lab
	@$(call require,iproute2 nftables)
	$(LAB) soak .build-release/release/quorum-exporter --minutes $(SOAK_MINUTES) --seed $(SOAK_SEED) $(SOAK_OPTIONS)

# Runs `swift build` with these arguments. It prints warnings, errors and progress: in place on a terminal, else at most every 5 s.
define build
{ echo "Building. The first build takes some minutes."; set -o pipefail; due=0; \
swift build $(1) 2>&1 | while IFS= read -r line; do case $$line in \
	\[[0-9]*/[0-9]*\]*) if [ -t 1 ]; then printf '%.70s\e[K\r' "$$line"; \
		elif ((SECONDS >= due)); then echo "$$line"; due=$$((SECONDS + 5)); fi ;; \
	'' | remark:* | 'Building for'* | 'Planning build') ;; \
	*) [ ! -t 1 ] || printf '\e[K'; echo "$$line" ;; \
esac; done; }
endef

# Installs those of the packages that are missing, through sudo unless we are root. Without dpkg, the step that needs one reports it.
# It leaves out recommended packages, because Chromium's include services.
define require
command -v dpkg-query >/dev/null || exit 0; \
missing=$$(for package in $(1); do dpkg-query -W -f='$${Status}\n' $$package 2>/dev/null | grep -q 'ok installed' || echo $$package; done); \
[ -n "$$missing" ] || exit 0; \
echo "Installing" $$missing; \
sudo=$$([ "$$(id -u)" = 0 ] || echo sudo); \
$$sudo apt-get update -qq && $$sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $$missing >/dev/null || \
	{ echo "Install them as root, then try again: apt-get install --no-install-recommends" $$missing >&2; exit 1; }
endef
