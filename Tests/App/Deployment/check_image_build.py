"""The Dockerfile at the root, for `make test-docker`.

The machines cannot pull Swift's image. Its stand-in is Debian 12 with this machine's toolchain, the packages of Swift's image, and
those that the Dockerfile would install.
"""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from conftest import SITE
from containers import run
from docker_hosts import DockerHost, images_of, section
from image_sources import BASE_IMAGE, BUILD_SECONDS, GIT, head

WITHOUT_OPTIMISER = """#!/bin/sh
exec /toolchain/usr/bin/swift "$@" -Xswiftc -Onone -Xswiftc -no-emit-module-separately-wmo
"""


def command(heading, start):
    return re.search(rf"(?m)^    ({start} .*)", section(heading))[1]


@pytest.fixture(scope="module")
def builder(swift_root, stack, lan, source):
    host = DockerHost(stack, lan, "a", images_of("compose.yaml"))
    toolchain = Path(json.loads(run("swiftc", "-print-target-info"))["paths"]["runtimeResourcePath"]).parents[1]
    more = lan.directory / "more"
    (more / "usr/local/bin").mkdir(parents=True)
    if os.environ.get("UNOPTIMISED_IMAGE") == "1":
        (more / "usr/local/bin/swift").write_text(WITHOUT_OPTIMISER)
        (more / "usr/local/bin/swift").chmod(0o755)
    os.mkfifo(lan.share / "swift.tar")
    # The toolchain is usually called usr, so only a leading dot keeps the other paths from being renamed.
    added = [f"./{path.relative_to(more)}" for path in more.glob("usr/local/bin/*")]
    parts = ["-C", swift_root, ".", "-C", more, *added, "-C", toolchain.parent,
             f"--transform=s,^{toolchain.name}/,toolchain/usr/,S", "--exclude=*lldb*", "--exclude=*sourcekit*",
             *(f"{toolchain.name}/{part}" for part in ["bin", "include", "lib", "share"])]
    with subprocess.Popen(["tar", "-cf", lan.share / "swift.tar", *parts]) as tar:
        host.sh(f"docker import --change 'ENV PATH=/usr/local/bin:/toolchain/usr/bin:/usr/sbin:/usr/bin' - {BASE_IMAGE} </share/swift.tar",
                seconds=BUILD_SECONDS)
    assert tar.returncode == 0
    assert host.sh(f"docker run --rm {BASE_IMAGE} sh -c 'command -v swift'").startswith("/usr/local/" if added else "/toolchain/")
    return host


@pytest.fixture
def host(builder, lan, request):
    request.node.stash[SITE] = lan
    return builder


def build(host, commands):
    """Returns how many times the build has compiled the program."""
    output = host.sh(f"cd /share/source; BUILDKIT_PROGRESS=plain {commands} 2>&1 | tee /share/build.log; exit ${{PIPESTATUS[0]}}",
                     seconds=BUILD_SECONDS)
    return len(set(re.findall(r"(?m)^#(\d+) .*Building for production", output)))


def test_the_commit_is_that_of_the_clone(host, source):
    def commit(options=""):
        build(host, f"docker build --target commit --tag commit {options} .")
        return host.sh("docker run --rm commit cat /commit").strip()
    assert commit() == head(source)
    assert commit("--build-arg QUORUM_COMMIT=given") == "given"
    run(*GIT, "pack-refs", "--all", cwd=source)
    with open(source / "Package.swift", "a") as manifest:
        manifest.write("\n")
    assert commit() == head(source) + ".dirty"
    run(*GIT, "checkout", "--detach", "--force", cwd=source)
    assert commit() == head(source)
    (source / ".git").rename(source / "git")
    assert commit() == ""
    (source / "git").rename(source / ".git")


def test_one_command_compiles_once_and_runs_the_trial(host, source):
    assert build(host, command("The Compose trial", "docker compose")) == 1
    targets = ["http://prometheus:9090/-/healthy", "http://grafana:3000/api/health", "alertmanager"]
    for port in (10310, 10320, 10330):
        host.wait_for_targets(dict.fromkeys(targets, "up"), port)
    assert host.sh("docker exec quorum-c-1 quorum-exporter --version").strip().endswith("+" + head(source))


def test_the_image_is_that_of_make_container(host, source):
    # This rewrites git's index.
    (source / "Makefile").touch()
    run(*GIT, "status", cwd=source)
    assert build(host, command("One container", "docker build")) == 0
    assert build(host, "docker build --target build --tag build .") == 0
    host.sh("""docker cp --quiet $(docker create build true):/source/.build-package/container .
        docker build --quiet --tag made --file container/Containerfile container""")

    def describe(image):
        host.sh(f"docker export $(docker create {image}) >image.tar")
        files = host.sh("""tar --numeric-owner -tvf image.tar | awk '{ $4 = $5 = "" } 1'""")
        content = host.sh("tar -xOf image.tar | sha256sum")
        return files, content, json.loads(host.sh(f"docker inspect --format '{{{{json .Config}}}}' {image}"))
    assert describe("quorum-exporter") == describe("made")


def test_a_ca_bundle_replaces_mozillas_without_another_compilation(host, lan, source):
    probe = "docker run --rm quorum-exporter probe https://shop.example/"
    assert "certificate" in host.sh(f"! {probe}")
    shutil.copy(lan.share / "outside.pem", source / "ca-bundle.crt")
    assert build(host, command("One container", "docker build")) == 0
    host.sh(probe)
    bundle = host.sh("docker cp $(docker create quorum-exporter):/etc/ssl/certs/ca-certificates.crt - | tar -xO")
    assert bundle == (source / "ca-bundle.crt").read_text()
