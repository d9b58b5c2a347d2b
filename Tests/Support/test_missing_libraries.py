"""A build without a library names its package, whichever file SwiftPM compiles first."""

import re
import subprocess

from programs import ROOT

PACKAGES = {
    "ares": "libc-ares-dev", "boost": "libboost-dev", "crypt": "libcrypt-dev", "nghttp2": "libnghttp2-dev", "openssl": "libssl-dev",
    "re2": "libre2-dev", "sqlite3": "libsqlite3-dev", "yaml": "libyaml-dev", "zlib": "zlib1g-dev",
}


def test_each_file_names_the_packages_that_it_needs():
    includes, named = [f"-I{path}" for path in ROOT.glob("Sources/*/*/include")], set()
    for source in (path for pattern in ["*.c", "*.cpp", "shim.h"] for path in ROOT.glob(f"Sources/*/*/{pattern}")):
        # No system header is found, and -MG lists each instead of stopping.
        result = subprocess.run(["clang", "-nostdinc", "-M", "-MG", *includes, source], capture_output=True, text=True)
        needed = {PACKAGES[name] for name in re.findall(r" (\w+)[./]", result.stdout) if name in PACKAGES}
        assert set(re.findall(r"error: .*apt install ([\w-]+)", result.stderr)) >= needed, source
        named |= needed
    assert named == set(re.findall(r"\S+-dev", re.search(r"BUILD_PACKAGES := .*", (ROOT / "make/settings.mk").read_text())[0]))
