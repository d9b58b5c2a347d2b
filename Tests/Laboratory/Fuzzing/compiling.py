"""Compiles one fuzz target with the modules that it imports. SwiftPM would instrument and optimise all of them."""

import hashlib
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
BUILD = ROOT / ".build-fuzz"
MODULES = {directory.name: directory for directory in [*ROOT.glob("Sources/*/*/"), *ROOT.glob("Tests/Laboratory/*/")]}
HEADERS = {header.name: header.parents[1].name for header in ROOT.glob("Sources/*/*/include/*.h")}
SWIFTC = ["swiftc", "-swift-version", "6", "-package-name", "quorum", "-parse-as-library", "-wmo", "-suppress-warnings",
          "-enable-upcoming-feature", "InternalImportsByDefault"]
SANITIZERS = "-sanitize=fuzzer,address"
CLANG = ["clang", "-O1", "-gline-tables-only", "-fPIC", "-fno-omit-frame-pointer", "-fsanitize=fuzzer-no-link,address"]
LIBRARIES = ["ssl", "crypto", "cares", "resolv", "re2", "stdc++"]


@dataclass(frozen=True, order=True)
class Module:
    """Compiled files in a directory that is named after all their inputs, and where to find their interface."""
    output: Path
    interface: Path


def program(name: str, files: list[Path], instrumented: tuple[str, ...], optimise: bool) -> Path:
    """Links a fuzzer. `files`, all C, and the Swift modules in `instrumented` are sanitized."""
    flags = ["-O" if optimise else "-Onone", "-gline-tables-only", SANITIZERS]
    modules = compile_swift(f"Fuzz_{name}", files, dict.fromkeys([f"Fuzz_{name}", *instrumented], flags), {})
    objects = [path for module in sorted(modules) for path in sorted(module.output.glob("*.o"))]
    libraries = [f"-l{library}" for library in LIBRARIES]
    return cached(name, objects, [["swiftc", SANITIZERS, "-use-ld=lld", *objects, *libraries, "-o", name]]) / name


def compile_all(names, instrumented, known):
    """These modules and all that they need."""
    for name in sorted(names):
        if name not in known:
            files = sorted(MODULES[name].rglob("*.swift"))
            known[name] = compile_swift(name, files, instrumented, known) if files else compile_c(name, known)
    return {module for name in names for module in known[name]}


def compile_swift(name, files, instrumented, known):
    needed = compile_all(matches(r"^(?:@?\w+ )*import (\w+)$", files) & MODULES.keys(), instrumented, known)
    flags = instrumented.get(name, ["-Onone"])
    output = cached(name, files, [[*SWIFTC, *flags, *includes(needed), "-module-name", name, "-emit-module", "-c", "-o", "all.o", *files]])
    return needed | {Module(output, output)}


def compile_c(name, known):
    files = sorted(path for path in MODULES[name].rglob("*") if path.is_file())
    needed = compile_all({HEADERS[header] for header in matches(r'^#include [<"](.+)[>"]', files) & HEADERS.keys()} - {name}, {}, known)
    interface = MODULES[name] if (MODULES[name] / "module.modulemap").exists() else MODULES[name] / "include"
    sources = [path for path in files if path.suffix in (".c", ".cpp")]
    output = cached(name, files, [[*CLANG, "-I", interface, *includes(needed), "-c", source] for source in sources])
    if not any((directory / "module.modulemap").exists() for directory in (interface, output)):
        (output / "module.modulemap").write_text(f'module {name} {{ umbrella "{interface}" export * }}')
    return needed | {Module(output, interface)}


def matches(pattern, files):
    return {match for path in files for match in re.findall(pattern, path.read_text(), re.MULTILINE)}


def includes(modules):
    return [f"-I{path}" for module in sorted(modules) for path in sorted({module.output, module.interface})]


def cached(name, inputs, commands):
    """The directory in which the commands have run on these inputs, now or before."""
    digest = hashlib.sha256(repr(commands).encode() + b"".join(path.read_bytes() for path in inputs)).hexdigest()[:12]
    output = BUILD / "modules" / f"{name}-{digest}"
    if not (output / "complete").exists():
        print(f"compiling {name}", flush=True)
        output.mkdir(parents=True, exist_ok=True)
        for command in commands:
            if subprocess.run(command, cwd=output).returncode != 0:
                raise SystemExit(f"{name} does not compile")
        (output / "complete").touch()
    return output
