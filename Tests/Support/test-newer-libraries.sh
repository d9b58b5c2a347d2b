#!/usr/bin/env bash
# Compiles our C against Debian 13's headers, and runs the tests of c-ares, OpenSSL, nghttp2, SQLite and libyaml on its libraries.
#
# Usage, from the project's root: test-newer-libraries.sh DIRECTORY BUNDLE PROGRAM PYTHON
#   DIRECTORY   keeps the unpacked packages between runs
#   PYTHON      an interpreter with pytest and pytest-xdist
set -euo pipefail

directory=$(realpath -m "$1")
bundle=$2
program=$3
python=$4

packages=(
    libc6 libzstd1 libcares2 libc-ares-dev libssl3t64 libssl-dev libnghttp2-14 libnghttp2-dev libsqlite3-0 libsqlite3-dev
    libyaml-0-2 libyaml-dev libboost1.83-dev libre2-dev libabsl-dev
)
# One process each, so that those that compute delay no deadline.
targets=(
    'TLSTests|WebSecurityTests'
    'StreamsTests|ClusterTransportTests|MetricsServerTests|OperatorCommandsTests'
    'NameResolutionTests|ProbeHTTPTests|ProbeKindsTests|TargetProbesTests'
    'SQLiteTests|LogStorageTests|FaultyFileSystemTests|RealStoreSimulationTests|SavedStateTests'
    'ExporterConfigurationTests|ProbeOptionsTests|WatchListTests'
)
acceptance=(
    Tests/Probing/Acceptance/test_{name_resolution,tls_verdicts,odd_peers,transports,http_over_tls,http_faults,differential,module_files}.py
    Tests/Web/Acceptance/test_web_tls.py
)

if ! grep -qsxF "${packages[*]}" "$directory/packages"; then
    Tests/Support/unpack-debian-packages.sh "$directory" trixie "${packages[@]}"
    echo "${packages[*]}" >"$directory/packages"
fi
libraries=$(echo "$directory"/usr/lib/*-linux-gnu)

flags=(-fsyntax-only -Wall -Wextra -Werror -isystem "$directory/usr/include" -isystem "$directory/usr/include/${libraries##*/}")
for headers in Sources/*/*/include; do flags+=(-I "$headers"); done
clang "${flags[@]}" Sources/*/*/*.c Sources/*/*/shim.h
clang "${flags[@]}" -std=c++17 Sources/*/*/*.cpp

# The libraries need their release's C library, and so its loader. Copies that name both also work when a test starts them, and leave all
# other programs, such as curl, on this machine's libraries.
copy() {
    cp "$1" "$2"
    patchelf --set-interpreter "$libraries"/ld-linux* --force-rpath --set-rpath "$libraries:$(patchelf --print-rpath "$1")" "$2"
    local loaded name
    loaded=$(LD_TRACE_LOADED_OBJECTS=1 "$2")
    for name in cares ssl crypto nghttp2 sqlite3 yaml; do
        [[ $loaded == *"$libraries/lib$name"* ]] || { echo "$2 does not load Debian 13's lib$name" >&2 && exit 1; }
    done
}
copy "$bundle" "$directory/${bundle##*/}"
copy "$program" "$directory/quorum-exporter"

status=0
for names in "${targets[@]}"; do
    "$directory/${bundle##*/}" --testing-library swift-testing --filter "^($names)\\." || status=1
done
"$python" -B -m pytest -q --numprocesses=2 --dist=loadfile "${acceptance[@]}" --binary="$directory/quorum-exporter" || status=1
exit "$status"
