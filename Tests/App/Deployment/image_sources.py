"""What the tests of the root's Dockerfile build from."""

import re
import shutil

from containers import run
from programs import ROOT

DOCKERFILE = (ROOT / "Dockerfile").read_text()
BASE_IMAGE = re.search(r"(?m)^FROM (\S+)", DOCKERFILE)[1]
# Source: the Dockerfile of Swift 6.3 for Debian 12, in github.com/swiftlang/swift-docker.
IN_SWIFT_IMAGE = ("binutils libicu-dev libcurl4-openssl-dev libedit-dev libsqlite3-dev libncurses-dev libpython3-dev libxml2-dev "
                  "pkg-config uuid-dev tzdata git gcc libstdc++-12-dev").split()
# Where the manual has users make keys and passwords, and where a file may be left by accident.
SECRETS = ["setup/ca/cluster/authority.key", "certificates/authority.key", "config/web.yml", "packaging/compose/config/password",
           "packaging/kubernetes/password", "rules/alertmanager.yml", "Sources/member.key", "Tests/Laboratory/member.pem", ".env",
           "member.key", "Token", "Sources/Token", "Sources/App/id_ed25519", "Sources/App/password", "Sources/App/SetupFiles/Member.KEY",
           "Sources/App/.env", "Sources/App/setup/secrets/notify-1.url", "Sources/App/quorum-exporter/Token", "Sources/Web/API_TOKEN",
           "Sources/Support/CTLS/include/Token", "Sources/Web/StatusPage/Resources/web.yml", "Tests/Laboratory/TestSupport/password",
           "Sources/App/Token", "Sources/Support/TLS/ServerKey"]
SECRET = "a secret of this test"
BUILD_SECONDS = 3 * 3600
GIT = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com"]


def system_with_packages():
    """A Debian 12 with the packages of Swift's image and of the Dockerfile."""
    named = re.search(r"(?s)--no-install-recommends(.*?[^\\])\n", DOCKERFILE)[1].replace("\\", "").split()
    return run(ROOT / "packaging/tests/base-system", "bookworm", *sorted({*IN_SWIFT_IMAGE, *named}), timeout=BUILD_SECONDS).strip()


def clone_with_secrets(lan):
    """A clone with one commit of this working tree, and with secrets."""
    clone = lan.share / "source"
    for name in run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", cwd=ROOT).split("\0"):
        if (ROOT / name).is_file():
            (clone / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, clone / name)
    for words in [["init"], ["add", "--all"], ["commit", "--message=All"], ["config", "http.extraHeader", SECRET]]:
        run(*GIT, *words, cwd=clone)
    for name in SECRETS:
        (clone / name).parent.mkdir(parents=True, exist_ok=True)
        (clone / name).write_text(SECRET)
    return clone


def head(source):
    return run("git", "rev-parse", "HEAD", cwd=source)[:7]
