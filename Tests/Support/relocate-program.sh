#!/usr/bin/env bash
# Makes an unpacked program of Prometheus find its files below DIRECTORY, when it is called as DIRECTORY/BIN/PROGRAM.
#
# Usage: relocate-program.sh DIRECTORY BIN PROGRAM
set -euo pipefail

cd "$1"
mkdir -p libexec
# Debian compiles in the path of Alertmanager's templates, and no flag changes it. The new path must be as long as the old one.
LC_ALL=C sed 's|/usr/share/prometheus|/proc/self/fd/9/././.|g' "usr/bin/$3" | install /dev/stdin "libexec/$3"
root="\${0%/*}/$(realpath --relative-to="$2" .)"
install /dev/stdin "$2/$3" <<END
#!/bin/sh
exec "$root/libexec/$3" "\$@" 9<"$root/usr/share/prometheus"
END
