#!/usr/bin/env bash
# Unpacks packages of another Debian release into DIRECTORY. It installs nothing and needs no root.
#
# Usage: unpack-debian-packages.sh DIRECTORY SUITE PACKAGE...
#   DEBIAN_MIRROR   the mirror's URL; by default the one that apt uses on this machine
set -euo pipefail

directory=$(realpath -m "$1")
# shellcheck disable=SC2016 # apt expands the field.
mirror=${DEBIAN_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)}
if [ -z "$mirror" ]; then
    echo "apt knows no Debian mirror: run apt-get update, or set DEBIAN_MIRROR" >&2
    exit 1
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial "$directory"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $2 main" >sources.list
options=(
    -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
    -o "Dir::Cache=$work" -o Acquire::Languages=none
)
apt-get "${options[@]}" update
apt-get "${options[@]}" download "${@:3}"
for package in ./*.deb; do dpkg -x "$package" "$directory"; done
