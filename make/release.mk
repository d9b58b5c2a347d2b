# Tests of upgrades, packages and deployments.

.PHONY: former-source former-program former-package test-upgrade test-rolling-upgrade
.PHONY: package-tools deploy-tools test-package fresh-tools test-fresh

# These would prove nothing if they skipped what root may not do.
test-repairs test-package test-nights test-waits test-large test-fallbacks test-databases test-arm64: QUORUM_STRICT := 1
test-stores test-receivers test-upgrade: QUORUM_STRICT := 1

# The last commit that users may run. Before you change a format, name the commit before your change.
FORMER ?= f5673994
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

# What is built of FORMER is kept for the next time. `check-platforms` needs its package anyway, and takes the program from that.
ifneq ($(FORMER_BINARY),)
FORMER_PROGRAM = $(FORMER_BINARY)
former-program:
	@[ -f "$(FORMER_BINARY)" ] && [ -x "$(FORMER_BINARY)" ] || { echo "FORMER_BINARY=$(FORMER_BINARY) is no executable file" >&2; exit 1; }
else ifneq ($(PLATFORM_CHECK)$(FORMER_PACKAGE),)
FORMER_PROGRAM = .build-former/unpacked/usr/bin/quorum-exporter
former-program: $(FORMER_DEB_READY)
	mkdir -p .build-former && dpkg-deb --extract $(FORMER_DEB) .build-former/unpacked
else
FORMER_PROGRAM = $(FORMER_FOLDER)/$(FASTEST_PROGRAM)
former-program: former-source
	@cd $(FORMER_FOLDER) && export QUORUM_COMMIT=$(shell git rev-parse --short=7 $(FORMER)) && \
		$(call build,--product quorum-exporter $(FASTEST))
endif

# The files mostly wait, so each has a worker.
UPGRADES := $(patsubst %,Tests/App/Acceptance/check_%.py,former_rules former_warnings spanning_outage)
UPGRADES += Tests/Consensus/Acceptance/check_membership.py

## runs this version beside the former one, and upgrades during outages: FORMER=COMMIT (root)
test-upgrade: $(CHECK_READY) former-program former-source
	FORMER_BINARY="$(FORMER_PROGRAM)" FORMER_RULES="$(FORMER_FOLDER)/rules" \
		$(CHECK) --dist=loadfile --no-loadscope-reorder --numprocesses=4 $(UPGRADES)

# It limits the time without a view, so `check-release` runs it alone. There, the laboratory shares the release program's modules.
## upgrades and downgrades three nodes while they are scraped: FORMER=COMMIT
test-rolling-upgrade: $(CHECK_READY) $(if $(RELEASE_CHECK),lab,quick-lab) former-program
	$(if $(RELEASE_CHECK),$(LAB),$(DEBUG)/quorum-lab) upgrade "$(FORMER_PROGRAM)" $(TESTED)

CHECK_DEPLOYMENT = $(PYTHON) -B -m pytest -q --exitfirst --tb=short --binary=$(PROGRAM)

# The first run bootstraps Debian 12 and 13 in ROOTS, by default .build-roots.
package-tools:
	@$(call require,debootstrap buildah systemd-container iproute2 procps openssh-client openssl python3 lintian)
	packaging/tests/base-system bookworm
	packaging/tests/base-system trixie

DEPLOY_TOOLS ?= .build-deploy

deploy-tools: $(DEPLOY_TOOLS)/bin/kube-apiserver
	@$(call require,ca-certificates dnsmasq-base iproute2 openssl procps)

$(DEPLOY_TOOLS)/bin/kube-apiserver:
	micromamba create --yes --quiet --prefix $(abspath $(DEPLOY_TOOLS)) --channel conda-forge \
		kubernetes-server=1.34 kubernetes-client=1.34 etcd kustomize

# The guide mostly waits, so it runs beside the rest.
## runs the packages, the container, the manual's commands and the Operator's steps (root)
test-package: servers $(PROGRAM_READY) package image .build-release/unicode.flags package-tools deploy-tools $(PYTHON_READY) \
		$(FORMER_DEB_READY)
	FORMER_PACKAGE=$(FORMER_DEB) $(CHECK_DEPLOYMENT) Tests/App/Deployment/check_{guide,installer,first_year,team,service_advice}.py & \
	status=0; \
	packaging/tests/compare-foundation $$(cat .build-release/unicode.flags) || status=1; \
	FORMER_PACKAGE=$(FORMER_DEB) $(CHECK_DEPLOYMENT) Tests/App/Deployment/check_{packages,upgrading}.py || status=1; \
	PATH="$(abspath $(DEPLOY_TOOLS))/bin:$$PATH" $(CHECK_DEPLOYMENT) \
		Tests/App/Deployment/check_{operator,pod_updates,pings}.py || status=1; \
	wait $$! && exit $$status

DEBIAN ?= trixie
KEEP ?=

fresh-tools:
	@$(call require,debootstrap ca-certificates git)

## runs the README's two commands in a new Debian 13: DEBIAN="bookworm trixie" (root)
test-fresh: fresh-tools
	for release in $(DEBIAN); do KEEP="$(KEEP)" packaging/tests/fresh-system $$release || exit; done
