# Tests of upgrades, packages and deployments.

.PHONY: check-release release-suites former-source former-program test-upgrade former-package package-tools test-package test-openssl
.PHONY: fresh-tools test-fresh deploy-tools test-deploy

# These would prove nothing if they skipped what root may not do.
test-repairs test-package test-deploy test-nights test-page-waits test-large test-findings test-fallbacks test-arm64: QUORUM_STRICT := 1

# By default those of Tests/Laboratory/Release/suites.py.
SUITES ?=

# A result counts only for these values.
SUITE_SETTINGS := FORMER FORMER_BINARY FORMER_PACKAGE EVENTS STATE NIGHTS FUZZ DEBIAN KEEP
SUITE_SETTINGS += SOAK_MINUTES SOAK_SEED SOAK_OPTIONS LEAK_CONNECTIONS

# Each runs even if an earlier one has failed. Without root, they would skip tests.
## runs what must pass before a release, and resumes a stopped run (root)
check-release: $(PYTHON_READY)
	@[ "$$(id -u)" = 0 ] || { echo "check-release needs root." >&2; exit 1; }
	@[ -z "$(BINARY)$(SIMULATOR)" ] || { echo "check-release proves the sources, so it takes no BINARY or SIMULATOR." >&2; exit 1; }
	@exec $(PYTHON) -B Tests/Laboratory/Release/run.py --settings "$(foreach name,$(SUITE_SETTINGS),$(name)=$($(name)))" $(SUITES)

# As JSON, for the workflow. MORE_SUITES adds to them.
## lists the suites of check-release that the workflow runs
release-suites:
	@$(PYTHON3) -B Tests/Laboratory/Release/suites.py $(MORE_SUITES)

# The last commit that users may run. Before you change a format, name the commit before your change.
FORMER ?= c6e35d3e
FORMER_FOLDER = .build-former/$(shell git rev-parse --verify --quiet $(FORMER)^0)

# A finished program takes the place of FORMER, for example the installed one.
FORMER_BINARY ?=

former-source:
	@git rev-parse --verify --quiet $(FORMER)^0 >/dev/null || { echo "FORMER=$(FORMER) is no commit of this clone" >&2; exit 1; }
	[ -d $(FORMER_FOLDER) ] || { rm -rf .build-former/new && mkdir -p .build-former/new && \
		git archive $(FORMER) | tar -x -C .build-former/new && mv .build-former/new $(FORMER_FOLDER); }

# A finished Debian package takes the place of FORMER.
FORMER_PACKAGE ?=
FORMER_DEB = "$(or $(FORMER_PACKAGE),$$(ls $(FORMER_FOLDER)/.build-package/*.deb))"
FORMER_DEB_READY := $(if $(FORMER_PACKAGE),,former-package)

former-package: former-source
	ls $(FORMER_FOLDER)/.build-package/*.deb 2>/dev/null || \
		$(MAKE) -C $(FORMER_FOLDER) package BINARY= QUORUM_COMMIT=$(shell git rev-parse --short=7 $(FORMER))

# What is built of FORMER is kept for the next time. `check-release` needs its package anyway, and takes the program from that.
ifneq ($(FORMER_BINARY),)
FORMER_PROGRAM = $(FORMER_BINARY)
former-program:
	@[ -f "$(FORMER_BINARY)" ] && [ -x "$(FORMER_BINARY)" ] || { echo "FORMER_BINARY=$(FORMER_BINARY) is no executable file" >&2; exit 1; }
else ifneq ($(RELEASE_CHECK)$(FORMER_PACKAGE),)
FORMER_PROGRAM = .build-former/unpacked/usr/bin/quorum-exporter
former-program: $(FORMER_DEB_READY)
	mkdir -p .build-former && dpkg-deb --extract $(FORMER_DEB) .build-former/unpacked
else
FORMER_PROGRAM = $(FORMER_FOLDER)/$(FASTEST_PROGRAM)
former-program: former-source
	@cd $(FORMER_FOLDER) && export QUORUM_COMMIT=$(shell git rev-parse --short=7 $(FORMER)) && \
		$(call build,--product quorum-exporter $(FASTEST))
endif

## upgrades and downgrades three nodes: FORMER=COMMIT
test-upgrade: test-rolling-upgrade test-mixed-versions

.PHONY: test-rolling-upgrade test-mixed-versions

# It limits the time without a view, so `check-release` runs it alone.
test-rolling-upgrade: $(CHECK_READY) quick-lab former-program
	$(DEBUG)/quorum-lab upgrade "$(FORMER_PROGRAM)" $(TESTED)

test-mixed-versions: $(CHECK_READY) former-program former-source
	FORMER_BINARY="$(FORMER_PROGRAM)" FORMER_RULES="$(FORMER_FOLDER)/rules" $(CHECK) Tests/Consensus/Acceptance/check_membership.py \
		Tests/App/Acceptance/check_{spanning_outage,former_rules,former_warnings,upgraded_lists,upgraded_names,mixed_lists}.py \
		Tests/Probing/Acceptance/check_upgraded_requests.py \
		Tests/App/Acceptance/check_mixed_{response_times,histogram}.py

CHECK_DEPLOYMENT = $(PYTHON) -B -m pytest -q --exitfirst --tb=short --binary=$(PROGRAM)

# The first run bootstraps Debian 12 and 13 in ROOTS, by default .build-roots.
package-tools:
	@$(call require,debootstrap buildah systemd-container iproute2 procps openssh-client openssl python3 lintian)
	packaging/tests/base-system bookworm
	packaging/tests/base-system trixie

# The guide mostly waits, so it runs beside the rest.
## runs the packages, the container and the manual's commands (root)
test-package: $(PROGRAM_READY) package image .build-release/unicode.flags package-tools $(PYTHON_READY) $(FORMER_DEB_READY)
	FORMER_PACKAGE=$(FORMER_DEB) $(CHECK_DEPLOYMENT) Tests/App/Deployment/check_{guide,installer,first_year,team,service_advice}.py & \
	packaging/tests/compare-foundation $$(cat .build-release/unicode.flags) && \
	$(CHECK_DEPLOYMENT) Tests/App/Deployment/check_packages.py; \
	status=$$?; wait $$! && exit $$status

DEBIAN ?= bookworm trixie
KEEP ?=

fresh-tools:
	@$(call require,debootstrap ca-certificates git)

## runs the README's two commands in a new Debian 12 and 13 (root)
test-fresh: fresh-tools
	for release in $(DEBIAN); do KEEP="$(KEEP)" packaging/tests/fresh-system $$release || exit; done

# The program of the Debian package, which uses the system's OpenSSL. A BINARY without that twin beside it is run itself.
## tests with each series of OpenSSL 3
test-openssl: test-tools $(PROGRAM_READY) $(PYTHON_READY)
	program=$(PROGRAM); [ ! -e $$program-system-openssl ] || program+=-system-openssl; \
	$(PYTHON) -B -m pytest -v --tb=short --binary=$$program Tests/App/Deployment/check_openssl.py

DEPLOY_TOOLS ?= .build-deploy

deploy-tools: $(DEPLOY_TOOLS)/bin/kube-apiserver
	@$(call require,ca-certificates dnsmasq-base iproute2 openssl procps)

## tests the Operator's steps, the decisions of `update`, and the permission to ping (root)
test-deploy: servers $(PROGRAM_READY) deploy-tools $(PYTHON_READY)
	PATH="$(abspath $(DEPLOY_TOOLS))/bin:$$PATH" $(CHECK_DEPLOYMENT) Tests/App/Deployment/check_{operator,pod_updates,pings}.py

$(DEPLOY_TOOLS)/bin/kube-apiserver:
	micromamba create --yes --quiet --prefix $(abspath $(DEPLOY_TOOLS)) --channel conda-forge \
		kubernetes-server=1.34 kubernetes-client=1.34 etcd kustomize
