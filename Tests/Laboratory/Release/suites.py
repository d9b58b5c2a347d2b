"""The suites of `make check-release`, and what each needs.

As a program, it prints as JSON the names of those that the workflow runs, and its arguments.
"""

import json
import math
import sys
from typing import NamedTuple

ALONE: float = math.inf
IDLE: float = 0  # It only computes, so it takes the CPU time that the others leave.


class Suite(NamedTuple):
    # An estimate of the cores that it keeps busy. A measured use counts only if it is higher, because an average hides the peaks.
    cores: float = ALONE
    # Patterns of those PRIVATE files that it reads. A star also matches a slash.
    reads: tuple[str, ...] = ("*",)
    # The pages of which it reads only code blocks and tables, so that their prose does not count.
    examples: tuple[str, ...] = ()
    # Whether the workflow leaves it out. The real engines have run only on cgroup v1, and GitHub's machines have cgroup v2.
    is_local: bool = False


# These files count only for the suites that name them. Every other file counts for all suites, and so do the EMBEDDED ones.
FIXTURES: str = "Tests/*Tests/Fixtures/*"
SWIFT_TESTS: tuple[str, ...] = ("Tests/*Tests/*", "Tests/run", "rules/tests/*", "grafana/source/*")
NIGHTS: str = "Tests/Laboratory/Nights/*"
FUZZERS: str = "Tests/Laboratory/Fuzzing/*"
STORES: str = "Tests/Metrics/Stores/*"
LAB: str = "Tests/Laboratory/quorum-lab/*"
SIMULATOR: tuple[str, ...] = ("Tests/Laboratory/ClusterSimulator/*", "Tests/Laboratory/quorum-simulator/*")
ARM64: str = "Tests/App/Arm64/*"
DASHBOARD_TESTS: str = "Tests/Metrics/DashboardTests/*"
NEWER_LIBRARIES: str = "Tests/Support/test-newer-libraries.sh"
LOGGING_SERVERS: str = "Tests/Probing/Acceptance/logging_servers.py"
DATABASE_SERVERS: str = "Tests/Probing/Acceptance/database_servers.py"
WORKFLOWS: str = ".github/*"
# What makes the packages and images of a finished program. The scripts that link the program are not among them.
PACKAGING: tuple[str, ...] = ("Dockerfile", ".dockerignore", *(f"packaging/{name}" for name in [
    "Containerfile", "ansible/*", "build", "commit", "compose/*", "config.yml", "container", "debian/*", "image", "install", "manual",
    "notices", "quorum-exporter.*", "release"]))
MACHINES: tuple[str, ...] = (*PACKAGING, *(f"Tests/App/Deployment/{name}" for name in [
    "conftest.py", "containers.py", "docker_hosts.py", "engines", "guided_site.py", "image_sources.py", "machines.py"]))
KUBERNETES: tuple[str, ...] = ("packaging/kubernetes/*", "Tests/App/Deployment/Kubernetes/*", "Tests/App/Deployment/control_plane.py")
PACKAGE_TESTS: str = "packaging/tests/*"
PLANTED_BUGS: str = "Tests/Laboratory/Mutants/*"
# An edit of this file changes a result only by changing which files count for it.
SCHEDULE: str = "Tests/Laboratory/Release/suites.py"
PRIVATE: tuple[str, ...] = (
    "*.md", "docs/*.png", ".ci/*", "Tests/*/test_*.py", "Tests/*/check_*.py", "Tests/*/bench_*.py", *SWIFT_TESTS, NIGHTS, FUZZERS, STORES,
    LAB, *SIMULATOR, ARM64, NEWER_LIBRARIES, LOGGING_SERVERS, DATABASE_SERVERS, WORKFLOWS, *MACHINES, *KUBERNETES, PACKAGE_TESTS,
    PLANTED_BUGS, SCHEDULE)
# These match PRIVATE, but are compiled into the program.
EMBEDDED: tuple[str, ...] = ("docs/runbooks.md", "packaging/compose/machine.yaml")
# A suite that does not name the manifest depends on it without its test targets.
MANIFEST: str = "Package.swift"
# The pages whose commands run on real machines.
GUIDES: tuple[str, ...] = ("docs/changing.md", "docs/getting-started.md", "docs/git.md", "docs/installing.md")


def python(names: str) -> tuple[str, ...]:
    return tuple(f"Tests/*/{name}.py" for name in names.split())


# In the order in which they start, so the long ones come early.
SUITES: dict[str, Suite] = {
    "test-nights": Suite(0.4, (NIGHTS,)),
    "test-leaks": Suite(0.8, python("check_leaks")),
    "test-package": Suite(
        0.5, (*MACHINES, PACKAGE_TESTS,
              *python("check_guide check_installer check_first_year check_team check_service_advice check_packages")),
        examples=GUIDES),
    "test-kubernetes": Suite(0.8, (*MACHINES, *KUBERNETES), examples=("docs/kubernetes.md",), is_local=True),
    "test-docker": Suite(1, (*MACHINES, PACKAGE_TESTS, "docs/docker.md", *python("check_docker check_docker_*")), is_local=True),
    "test-stores": Suite(
        0.17, (STORES, DASHBOARD_TESTS, "packaging/config.yml", *python("test_rule_setups")),
        examples=("docs/node-down.md", "docs/own-alerts.md", "docs/prometheus.md")),
    # It starts many nodes at once, and one site needs 4 s of a timeout of 5 s. So on two cores, no busy suite may join it.
    "test-fallbacks": Suite(
        1.4, (LOGGING_SERVERS,
              *python("check_mdns check_fallbacks check_names check_broken_zones check_server_logs check_replaced_server"),
              *python("test_connection_table"))),
    "test-databases": Suite(
        0.8, (DATABASE_SERVERS, LOGGING_SERVERS, *python("check_database_logs check_database_outages check_database_lockouts")),
        examples=("docs/databases.md", "docs/runbooks.md")),
    "test-receiver-faults-newest": Suite(
        0.5, python("check_peers check_receiver_faults test_receivers test_receiver_failures test_notify_flag test_setup_routes")),
    "test-receiver-faults": Suite(0.5, python("check_peers check_receiver_faults")),
    "test-page-waits": Suite(0.3, python("check_page_waits")),
    "test-rule-notifications": Suite(0.2, (MANIFEST, *SWIFT_TESTS)),
    "test-findings": Suite(0.1, python("check_findings")),
    "test-repairs": Suite(0.5, python("check_addresses check_advice check_restores check_supervised")),
    "test-large": Suite(1, python("check_large_site")),
    "test-mixed-versions": Suite(
        0.3, ("Tests/Consensus/LogStorageTests/Fixtures/store-c6657c6d.gz.txt",
              *python("check_membership check_spanning_outage check_former_rules check_former_warnings check_upgraded_lists test_sites"),
              *python("check_mixed_lists check_upgraded_names check_upgraded_requests check_mixed_histogram"),
              *python("check_mixed_response_times test_response_times"))),
    "test-tokens": Suite(0.2, python("check_tokens")),
    "test-returns": Suite(0.3, python("check_returns")),
    "test-returns-newest": Suite(0.3, python("check_returns")),
    "test-deploy": Suite(
        0.5, ("docs/installing.md", "docs/watching.md", *MACHINES, *KUBERNETES,
              *python("check_operator check_pod_updates check_pings")),
        examples=("docs/kubernetes.md",)),
    "test-openssl": Suite(0.5, (*MACHINES, *python("check_openssl"))),
    "test-conditions": Suite(0.7, python("check_conditions")),
    "test-arm64": Suite(1, (ARM64, PACKAGE_TESTS)),
    "test-prometheus3-pages": Suite(0.3, (MANIFEST, *SWIFT_TESTS)),
    "lint-workflows": Suite(0.1, (WORKFLOWS,)),
    "test-patches": Suite(0.1, (PLANTED_BUGS,)),
    "explore": Suite(IDLE, (MANIFEST, "Tests/Consensus/RaftCoreTests/RandomSchedules/*")),
    "simulate": Suite(IDLE, SIMULATOR),
    "test-fuzzers": Suite(IDLE, (FUZZERS, FIXTURES)),
    "test-prometheus3-rules": Suite(IDLE, (MANIFEST, *SWIFT_TESTS, "rules/README.md")),
    "test-rolling-upgrade": Suite(ALONE, (LAB,)),
    "soak": Suite(ALONE, (LAB,)),
    "test-c-ares": Suite(ALONE, (NEWER_LIBRARIES, MANIFEST, *SWIFT_TESTS, *SIMULATOR, "docs/options.md", *python("test_*"))),
    "test-mass-notification": Suite(ALONE, python("check_mass_notification bench_direct")),
    "test-dockerfile": Suite(
        ALONE, (*MACHINES, PACKAGE_TESTS, *python("check_image_build")), examples=("docs/docker.md",), is_local=True),
    "test-fresh": Suite(ALONE, (PACKAGE_TESTS, MANIFEST, *SWIFT_TESTS, "docs/metrics.md", *python("test_*")), examples=("README.md",)),
    # Last, because a fix for any other suite voids its result.
    "test-all": Suite(),
}


def suite(name: str) -> Suite:
    """Any other make target runs alone, and depends on all files."""
    return SUITES.get(name, Suite())


if __name__ == "__main__":
    print(json.dumps([name for name, one in SUITES.items() if not one.is_local] + sys.argv[1:]))
