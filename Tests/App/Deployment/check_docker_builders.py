"""The root's Dockerfile in BuildKit, in Docker's classic builder and in rootless Podman. They do not compile; check_image_build.py does.

The stand-in for Swift's image has no toolchain, and its `make build` copies the tested program.
"""

import json
import os
import re
import shutil

import pytest
from containers import run
from docker_hosts import DockerHost
from image_sources import BASE_IMAGE, SECRET, head

# The command, and who runs it.
BUILDERS = {"buildkit": ("DOCKER_BUILDKIT=1 docker", "root"), "classic": ("DOCKER_BUILDKIT=0 docker", "root"), "podman": ("podman", "pat")}
STAND_INS = {
    "bin/make": """#!/bin/sh
        [ "$1" = build ] || exec /usr/bin/make "$@"
        install -D /usr/local/program .build-release/release/quorum-exporter""",
    "bin/swiftc": """#!/bin/sh
        echo '"runtimeResourcePath": "/usr/local/lib/swift"'""",
    "share/swift/LICENSE.txt": "",
}


@pytest.fixture(scope="module")
def host(swift_root, stack, lan, source, binary):
    local = lan.directory / "usr/local"
    for name, text in STAND_INS.items():
        (local / name).parent.mkdir(parents=True, exist_ok=True)
        (local / name).write_text(text)
        (local / name).chmod(0o755)
    shutil.copy(binary, local / "program")
    # These are large, and only a compilation or a download reads them.
    unused = [f"--exclude=./{path}/*" for path in ["usr/include", "usr/lib/gcc", "usr/share/locale", "var/cache/apt/archives", "dev"]]
    # A debug build needs the toolchain's libraries.
    libraries = [path for path in re.findall(r"=> /(\S+)", run("ldd", binary)) if not os.path.lexists(f"{swift_root}/{path}")]
    for path in libraries:
        (lan.directory / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy("/" + path, lan.directory / path)
    added = libraries + [f"usr/local/{name}" for name in [*STAND_INS, "program"]]
    run("tar", "-cf", lan.share / "swift.tar", *unused, "--exclude=*.a", "-C", swift_root, ".", "-C", lan.directory, *added)
    host = DockerHost(stack, lan, "a")
    for engine, user in [BUILDERS["classic"], BUILDERS["podman"]]:
        host.sh(f"{engine} import --change 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin' /share/swift.tar {BASE_IMAGE}", user)
    host.sh("install -d -m 777 /share/contexts")
    return host


@pytest.mark.parametrize("builder", BUILDERS)
def test_all_sources_and_no_secret_enter_a_build(host, lan, source, builder):
    engine, user = BUILDERS[builder]
    host.sh(f"""cd /share/source; printf 'FROM scratch\\nCOPY . /context' | {engine} build --tag context --file - .
        {engine} cp $({engine} create context true):/context /share/contexts/{builder}""", user)
    context = lan.share / "contexts" / builder
    assert [path for path in context.rglob("*") if path.is_file() and SECRET.encode() in path.read_bytes()] == []

    embedder = source / "Sources/Support/CEmbeddedFiles/embedded_files.c"
    embedded = [os.path.relpath(embedder.parent / path, source) for path in re.findall(r'#embed "(.*)"', embedder.read_text())]
    compiled = run("git", "ls-files", "Sources", ":!*.md", ":!*.sh", cwd=source).splitlines()
    assert embedded and compiled and [name for name in embedded + compiled if not (context / name).is_file()] == []
    package = run("swift", "package", "describe", "--type=json", cwd=context, env=os.environ | {"QUORUM_TESTS": "none"})
    assert all(target["sources"] for target in json.loads(package)["targets"] if target["type"] != "system-target")


@pytest.mark.parametrize("builder", BUILDERS)
def test_the_steps_of_the_dockerfile_make_an_image_that_runs_a_node(host, source, builder):
    engine, user = BUILDERS[builder]
    host.sh(f"cd /share/source; {engine} build --tag quorum-exporter .; {engine} build --target commit --tag commit .", user)
    assert host.sh(f"{engine} run --rm commit cat /commit", user).strip() == head(source)
    host.sh(f"{engine} run --detach --name quorum --hostname quorum --publish 10310:10310 quorum-exporter", user)
    try:
        host.wait_for_targets({})
    finally:
        host.sh(f"{engine} rm --force quorum", user)
