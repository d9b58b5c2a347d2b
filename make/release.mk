# Tests of upgrades, packages and deployments.

.PHONY: check-release release-suites former-source test-upgrade former-package test-package test-openssl test-deploy

# These would prove nothing if they skipped what root may not do.
test-package test-deploy test-nights test-waits test-findings test-fallbacks test-arm64: QUORUM_STRICT := 1

# The suites that guard a promise. Those about pages come early.
SUITES := lint-workflows test test-waits test-nights test-receivers test-upgrade simulate test-outage test-findings test-notifications
SUITES += test-stores test-prometheus3 test-fallbacks test-tokens test-conditions test-package test-openssl test-deploy test-fuzzers
SUITES += test-plain

# A result counts only for these values.
SUITE_SETTINGS := FORMER FORMER_BINARY FORMER_PACKAGE EVENTS STATE NIGHTS FUZZ

# Each runs even if an earlier one has failed. Without root, they would skip tests.
## runs what must pass before a release, and resumes a stopped run (root)
check-release: $(PYTHON_READY)
	@[ "$$(id -u)" = 0 ] || { echo "check-release needs root." >&2; exit 1; }
	@[ -z "$(BINARY)" ] || { echo "check-release proves the sources, so it takes no BINARY." >&2; exit 1; }
	@exec $(PYTHON) -B Tests/Laboratory/Release/run.py --settings "$(foreach name,$(SUITE_SETTINGS),$(name)=$($(name)))" $(SUITES)

# As JSON, for the workflow.
release-suites:
	@echo '["$(SUITES)"]' | sed 's/ /", "/g'

# The last commit that users may run. Before you change a format, name the commit before your change.
FORMER ?= 7f2a6357
FORMER_FOLDER = .build-former/$(shell git rev-parse --verify --quiet $(FORMER)^0)

# A finished program takes the place of FORMER, for example the installed one.
FORMER_BINARY ?=

former-source:
	@git rev-parse --verify --quiet $(FORMER)^0 >/dev/null || { echo "FORMER=$(FORMER) is no commit of this clone" >&2; exit 1; }
	[ -d $(FORMER_FOLDER) ] || { rm -rf .build-former/new && mkdir -p .build-former/new && \
		git archive $(FORMER) | tar -x -C .build-former/new && mv .build-former/new $(FORMER_FOLDER); }

# Two minutes once both programs are built. The former one is kept for the next time.
## upgrades and downgrades three nodes: FORMER=COMMIT
test-upgrade: test-tools $(if $(FORMER_BINARY),,former-source) $(PYTHON_READY)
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
		$(PYTHON) -B -m pytest -q --tb=short Tests/Probing/Acceptance/check_mixed_checks.py Tests/Consensus/Acceptance/check_membership.py \
		Tests/App/Acceptance/check_spanning_outage.py

CHECK_DEPLOYMENT = $(PYTHON) -B -m pytest -q --exitfirst --tb=short --binary=$(PROGRAM)

# A finished Debian package takes the place of FORMER.
FORMER_PACKAGE ?=

former-package: former-source
	ls $(FORMER_FOLDER)/.build-package/*.deb 2>/dev/null || \
		$(MAKE) -C $(FORMER_FOLDER) package QUORUM_COMMIT=$(shell git rev-parse --short=7 $(FORMER))

# The first run bootstraps Debian 12 and 13 in ROOTS, by default .build-roots. The guide mostly waits, so it runs beside the rest.
## runs the packages, the container and the manual's commands (root)
test-package: package image .build-release/unicode.flags $(PYTHON_READY) $(if $(FORMER_PACKAGE),,former-package)
	@$(call require,debootstrap buildah systemd-container iproute2 procps openssh-client openssl python3)
	packaging/tests/base-system bookworm
	FORMER_PACKAGE="$(or $(FORMER_PACKAGE),$$(ls $(FORMER_FOLDER)/.build-package/*.deb))" \
		$(CHECK_DEPLOYMENT) Tests/App/Deployment/check_{guide,installer,first_year,team}.py & \
	packaging/tests/compare-foundation $$(cat .build-release/unicode.flags) && \
	$(CHECK_DEPLOYMENT) Tests/App/Deployment/check_packages.py; \
	status=$$?; wait $$! && exit $$status

# The program of the Debian package, which uses the system's OpenSSL. A BINARY without that twin beside it is run itself.
## tests with each series of OpenSSL 3
test-openssl: test-tools $(if $(BINARY),,build) $(PYTHON_READY)
	program=$(PROGRAM); [ ! -e $$program-system-openssl ] || program+=-system-openssl; \
	$(PYTHON) -B -m pytest -v --tb=short --binary=$$program Tests/App/Deployment/check_openssl.py

DEPLOY_TOOLS ?= .build-deploy

## tests the Kubernetes and Compose recipes (root)
test-deploy: servers $(if $(BINARY),,build) kubernetes $(DEPLOY_TOOLS)/bin/kube-apiserver $(PYTHON_READY)
	@$(call require,ca-certificates dnsmasq-base iproute2 openssl procps)
	PATH="$(abspath $(DEPLOY_TOOLS))/bin:$$PATH" $(CHECK_DEPLOYMENT) Tests/App/Deployment/check_{kubernetes,pod_updates,compose}.py

$(DEPLOY_TOOLS)/bin/kube-apiserver:
	micromamba create --yes --quiet --prefix $(abspath $(DEPLOY_TOOLS)) --channel conda-forge \
		kubernetes-server=1.34 kubernetes-client=1.34 etcd kustomize docker-compose
