#!/usr/bin/env bash
# Provides in DIRECTORY/bin those of Prometheus, Alertmanager, blackbox_exporter and nginx that are not on the PATH.
# It unpacks this system's packages, because installing them would start them as services. It needs no root.
#
# Usage: unpack-servers.sh DIRECTORY
set -euo pipefail

directory=$(realpath -m "$1")
support=$(realpath "$(dirname "$0")")
missing=()
for program in prometheus promtool prometheus-alertmanager amtool prometheus-blackbox-exporter nginx; do
    PATH=$PATH:$directory/bin command -v $program >/dev/null || missing+=("$program")
done
# Without apt, the test that needs a program reports it.
if [ ${#missing[@]} = 0 ] || ! command -v apt-get >/dev/null; then exit 0; fi
echo "Unpacking ${missing[*]} into $1"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial "$directory/bin"
chmod 755 .
# The system's package lists may be old or absent, and only root can update them.
options=(-qq -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work" -o Acquire::Languages=none)
apt-get "${options[@]}" update

# Prometheus's pages need scripts and fonts. From Debian 13 on, promtool is a package of its own.
parts=$(LC_ALL=C apt-cache "${options[@]}" depends prometheus | sed -nE 's/^ *\w+: (promtool|(libjs|fonts)-.*)$/\1/p' | sort -u)
[[ $parts != *libjs-rickshaw* ]] || parts+=$'\nlibjs-d3'
packages=()
for program in "${missing[@]}"; do
    case $program in
    prometheus | promtool) mapfile -t -O ${#packages[@]} packages <<<"prometheus${parts:+$'\n'}$parts" ;;
    amtool) packages+=(prometheus-alertmanager) ;;
    *) packages+=("$program") ;;
    esac
done
# apt downloads as its own user when it runs as root.
[ "$(id -u)" != 0 ] || chown _apt .
apt-get "${options[@]}" download "${packages[@]}"
for package in ./*.deb; do dpkg -x "$package" "$directory"; done

cd "$directory"
for program in "${missing[@]}"; do
    case $program in
    nginx) ln -sf ../usr/sbin/nginx bin/ ;;
    prometheus | prometheus-alertmanager | amtool) "$support/relocate-program.sh" . bin "$program" ;;
    *) ln -sf "../usr/bin/$program" bin/ ;;
    esac
done
