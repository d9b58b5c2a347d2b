#!/usr/bin/env bash
# Unpacks packages of another Debian release into DIRECTORY. It installs nothing, runs no package's scripts, and needs no root.
#
# Usage: unpack-debian-packages.sh [--architecture NAME] [--with-dependencies] DIRECTORY SUITE PACKAGE...
#   DEBIAN_MIRROR   the mirror's URL; by default the one that apt uses on this machine
set -euo pipefail

architecture=$(dpkg --print-architecture)
action=download
while :; do
    case $1 in
    --architecture) architecture=$2; shift 2 ;;
    --with-dependencies) action=install; shift ;;
    *) break ;;
    esac
done

directory=$(realpath -m "$1")
# shellcheck disable=SC2016 # apt expands the field.
mirror=${DEBIAN_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)}
if [ -z "$mirror" ]; then
    echo "apt knows no Debian mirror: run apt-get update, or set DEBIAN_MIRROR" >&2
    exit 1
fi
keyring=/usr/share/keyrings/debian-archive-keyring.gpg
if [ ! -e $keyring ]; then
    echo "Debian's keys are missing: apt-get install debian-archive-keyring" >&2
    exit 1
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/{lists,archives}/partial "$directory"
chmod 755 "$work"
cd "$work/archives"
# apt downloads as its own user when it runs as root.
[ "$(id -u)" != 0 ] || chown _apt .
echo "deb [signed-by=$keyring] $mirror $2 main" >"$work/sources.list"
# With an empty status apt takes no package for installed, so `install` downloads every dependency.
options=(
    -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State=$work" -o Dir::State::status=/dev/null
    -o "Dir::Cache=$work" -o Acquire::Languages=none -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture"
    -o APT::Get::Download-Only=true -o APT::Install-Recommends=false
)
apt-get "${options[@]}" update
apt-get "${options[@]}" "$action" "${@:3}"
for package in ./*.deb; do dpkg -x "$package" "$directory"; done
