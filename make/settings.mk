# The packages, compiler flags and functions that all targets share.

# What the build needs, and what the tests need beside it: Debian's packages.
BUILD_PACKAGES := git zlib1g-dev libcrypt-dev libsqlite3-dev libc-ares-dev libre2-dev libssl-dev libnghttp2-dev libyaml-dev libboost-dev
LICENSE_PACKAGES := libicu-dev libuuid1
LINT_PACKAGES  := shellcheck eslint
TEST_PACKAGES  := $(BUILD_PACKAGES) curl openssl iproute2 nftables python3 e2fsprogs mount procps tzdata
TEST_PACKAGES  += dnsmasq-base tinyproxy-bin microsocks strace util-linux ca-certificates
TEST_PACKAGES  += conntrack protobuf-compiler zsh fish patch

# Less work for the compiler: one job for each module instead of two, and no checks of its own intermediate code.
LEAN_SWIFTC := -use-ld=lld -no-emit-module-separately-wmo -Xfrontend -sil-verify-none -Xfrontend -disable-llvm-verify

# The fastest build of the program. SwiftPM's release mode compiles whole modules, with no index. -Onone overrides -O.
# The demo and `make test` share it.
UNOPTIMISED := -c release -debug-info-format none $(addprefix -Xswiftc ,-Onone $(LEAN_SWIFTC))
FASTEST := --scratch-path .build-demo $(UNOPTIMISED) -Xswiftc -enable-testing
FASTEST_PROGRAM := .build-demo/release/quorum-exporter
FASTEST_BUNDLE := $(FASTEST_PROGRAM)PackageTests.xctest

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

# Real clusters and long simulations, which plain `swift test` leaves out.
export QUORUM_SLOW_TESTS := 1

# A test whose outside program is missing fails, where plain `swift test` skips it.
export QUORUM_REQUIRE_PROGRAMS := 1

# With 1, a test also fails when the browser is missing, or when root may not make namespaces, mount or trace. Otherwise it is skipped.
export QUORUM_STRICT ?= $(if $(CI),1)

# An optimised build without debug information. The second line lets the linker drop unused public functions.
RELEASE := -c release --scratch-path .build-release --static-swift-stdlib -debug-info-format none -Xswiftc -use-ld=lld
RELEASE += -Xswiftc -Xfrontend -Xswiftc -internalize-at-link
BUILD_RELEASE = swift build $(RELEASE)

# Python 3.11 or later with the packages of requirements.txt. A target that uses it depends on PYTHON_READY, or on PYTEST_READY
# if pytest is enough.
PYTHON3 ?= python3
PYTHON := .build-python/bin/python
PYTHON_READY := .build-python/requirements.txt
PYTEST_READY := .build-python/pytest.ready
export PYTHONPATH := $(abspath Tests/Support/Python)

# A target that runs Prometheus, Alertmanager, blackbox_exporter or nginx depends on `servers`. Installed ones come first.
export PATH := $(PATH):/usr/sbin:$(abspath .build-servers/bin)

# A finished program, with which a target skips its build. `package` also needs BINARY-system-openssl beside it.
BINARY ?=
PROGRAM = $(or $(BINARY),.build-release/release/quorum-exporter)
PROGRAM_READY := $(if $(BINARY),,build)

# The program of a suite that needs no optimised one. The two checks set RELEASE_CHECK, so that all their suites test the release program.
RELEASE_CHECK ?=
TESTED = $(if $(BINARY)$(RELEASE_CHECK),$(PROGRAM),$(DEBUG)/quorum-exporter)
TESTED_READY := $(if $(BINARY)$(RELEASE_CHECK),$(PROGRAM_READY),quick-program)

# Runs Python's tests on that program. CHECK_READY has its prerequisites.
# pytest keeps the directories of its last three runs, so a check's later suites would delete the nodes' logs of a failed one.
CHECK = $(PYTHON) -B -m pytest -q --tb=short --durations=10 --binary=$(TESTED) $(if $(RELEASE_CHECK),-o tmp_path_retention_count=20)
CHECK_READY := test-tools $(PYTHON_READY) $(TESTED_READY)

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
