# Long searches for faults.

.PHONY: explorer explore explore-mutants
.PHONY: simulator simulate test-nights mutant-tools mutants test-mutants fuzz-tools fuzz soak test-leaks

# A random one by default. EXPLORE_SECONDS=0 runs only that seed, and prints each step.
SEED ?= $(shell echo $$((RANDOM << 30)))
EXPLORE_SECONDS ?= 60
EXPLORER_PATH := .build-explore
EXPLORER := --scratch-path $(EXPLORER_PATH) -c release -debug-info-format none $(addprefix -Xswiftc ,-enable-testing $(LEAN_SWIFTC))

explorer:
	@$(call require,$(BUILD_PACKAGES))
	@export QUORUM_TESTS=RaftCoreTests QUORUM_EXPLORE=1; $(call build,--product quorum-exporterPackageTests $(EXPLORER))

## runs RaftCore under random schedules: SEED=FIRST EXPLORE_SECONDS=60
explore: explorer
	QUORUM_FIRST_SEED=$(SEED) QUORUM_CPU_SECONDS=$(EXPLORE_SECONDS) \
		$(EXPLORER_PATH)/release/quorum-exporterPackageTests.xctest --testing-library swift-testing --filter noScheduleBreaks

EVENTS ?= 1e7
STATE ?=

# A finished quorum-simulator, with which `simulate` skips its build.
SIMULATOR ?=

simulator:
	@$(call require,$(BUILD_PACKAGES))
	$(BUILD_RELEASE) --product quorum-simulator

# On all cores, with progress and a rate; fails when something is broken, or when a kind of fault never occurred.
## runs the simulator: EVENTS=1e7
simulate: $(if $(SIMULATOR),,simulator)
	$(or $(SIMULATOR),.build-release/release/quorum-simulator) --events $(EVENTS) $(if $(STATE),--state $(STATE))

NIGHTS ?= 9011 plain gateways holds

# Four nights play at a time, and mostly wait. The cases `plain` and `gateways` also test the oracle.
## plays outages, edits and restarts on real nodes: NIGHTS="SEED CASE" (root)
test-nights: $(CHECK_READY)
	$(PYTHON) -B Tests/Laboratory/Nights/nights.py play $(TESTED) $(NIGHTS)

MUTANTS ?=

mutant-tools:
	@$(call require,$(BUILD_PACKAGES) patch python3)

# It is slow, because each bug is built and run. MUTANTS="01 07" for some.
## plants bugs, and shows which checker finds each
mutants: servers mutant-tools
	nice Tests/Laboratory/Mutants/run $(MUTANTS)

## plants this version's share of the bugs, which takes about an hour
test-mutants: servers mutant-tools
	$(PYTHON3) -B Tests/Laboratory/Mutants/rotation.py

## plants the bugs that break RaftCore's safety, and shows how soon `explore` finds each
explore-mutants: mutant-tools
	Tests/Laboratory/Mutants/run --explore $(MUTANTS)

FUZZ ?=
FUZZ_SECONDS ?= 600
FUZZ_OPTIONS ?=

fuzz-tools: $(PYTHON_READY)
	@$(call require,$(BUILD_PACKAGES) protobuf-compiler openssl)

## runs each fuzzer, or FUZZ=NAME
fuzz: fuzz-tools
	nice $(PYTHON) -B Tests/Laboratory/Fuzzing/run --seconds $(FUZZ_SECONDS) $(FUZZ_OPTIONS) $(FUZZ)

# Enough for one cluster of three nodes and one of five.
SOAK_MINUTES ?= 5
SOAK_SEED ?= 1
SOAK_OPTIONS ?=

## breaks real clusters, and opens damaged stores (root)
soak: test-tools $(PROGRAM_READY) quick-lab
	$(DEBUG)/quorum-lab soak $(PROGRAM) --minutes $(SOAK_MINUTES) --seed $(SOAK_SEED) $(SOAK_OPTIONS)

LEAK_CONNECTIONS ?= 20000

## compares descriptors and memory after many TLS connections
test-leaks: test-tools $(PROGRAM_READY) $(PYTHON_READY)
	PYTHONPATH+=:Tests/Consensus/Acceptance $(PYTHON) -B Tests/App/Acceptance/check_leaks.py $(PROGRAM) $(LEAK_CONNECTIONS)
