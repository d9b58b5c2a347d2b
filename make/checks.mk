# The two checks before a release.
#
# Each is a list of stages, in the syntax of Tests/Laboratory/Release/stages.py. A stage's number is the time limit of each of its targets,
# in minutes. Whatever a suite needs is a target of an earlier stage, so no suite builds or installs beside another one.
# A suite that has to compile its own copy of the sources is alone in its stage.

.PHONY: check-release check-platforms check-tools

# Without root, the suites would skip tests.
define begin_check
@[ "$$(id -u)" = 0 ] || { echo "$@ needs root." >&2; exit 1; }
@[ -z "$(BINARY)$(SIMULATOR)" ] || { echo "$@ proves the sources, so it takes no BINARY or SIMULATOR." >&2; exit 1; }
@command -v micromamba >/dev/null || { echo "$@ needs micromamba." >&2; exit 1; }
@$(call require,python3)
endef
RUN_STAGES = $(PYTHON3) -B Tests/Laboratory/Release/stages.py .build-$@

# With `test-tools`, all packages of the builds and downloads, because only one apt can install at a time.
check-tools:
	@$(call require,binutils python3-venv debian-archive-keyring)

DOWNLOADS := $(PYTHON_READY) $(NEWEST) $(VICTORIA) $(AVAHI) $(RESOLVED) $(UNBOUND) $(LOGGING_SERVERS) $(DATABASES)

# A stage's longest lane comes first. Real nodes fail without spare CPU time, so the suites with many busy processes never meet.
## runs the long suites on the release program (root)
check-release:
	$(begin_check)
	@exec $(RUN_STAGES) \
		'packages 15: servers test-tools check-tools' \
		'build 30: build | $(DOWNLOADS) | former-source former-program' \
		'simulation 70: simulator lab simulate &' \
		'outages 27: test-waits test-leaks | test-databases | test-nights' \
		'names 25: test-fallbacks | test-stores' \
		'recovery 25: test-upgrade | test-receivers | test-repairs' \
		'scale 20: test-large' \
		'rolling 10: test-rolling-upgrade'

# The real engines have run only on cgroup v1. ENGINES=0 leaves them out.
ENGINES ?= 1
with_engines = $(if $(filter 0,$(ENGINES)),,$(1))

PLATFORM_TOOLS := servers test-tools check-tools $(PYTHON_READY) linters version-tools package-tools deploy-tools fresh-tools $(NEWEST)
PLATFORM_TOOLS += fuzz-tools mutant-tools $(BLACKBOX_WITH_CEL) .build-actionlint/bin/actionlint .build-arm64/toolchain.complete

## runs the installations, the container engines, arm64, other versions of libraries, the fuzzers and planted bugs (root)
check-platforms: export PLATFORM_CHECK := 1
check-platforms: export override FUZZ :=
check-platforms: export override FUZZ_OPTIONS :=
check-platforms: export override FUZZ_SECONDS := 120
check-platforms:
	$(begin_check)
	@exec $(RUN_STAGES) \
		'tools 45: $(PLATFORM_TOOLS) $(call with_engines,engine-tools kubernetes-tools)' \
		'build 45: build package container image former-source former-package former-program kubernetes test-bundle build-arm64' \
		'installations 90: $(call with_engines,test-kubernetes |) test-package' \
		$(call with_engines,'docker 90: test-docker') \
		'versions 45: test-versions test-arm64 lint-workflows' \
		'fresh 45: test-fresh' \
		'fuzzing 30: fuzz' \
		'mutants 120: test-mutants'
