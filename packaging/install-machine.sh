#!/bin/sh
# Copies the files in etc/ beside this script to /etc, and starts the services. Run it as root, on the machine that it was written for.
#
# Usage: install [--address IP]    the address at which the other machines reach this one; by default that of its name
#
# `quorum-exporter init` writes this script for each machine. It changes nothing unless all checks pass.
set -eu
host='@HOST@'
# Another machine of the cluster, if there is one.
peer='@PEER@'

targets=/etc/quorum-exporter/targets.yml
store=/var/lib/quorum-exporter
# What an earlier run has installed counts as not edited.
record=/etc/quorum-exporter/installed.md5
alertmanager=prometheus-alertmanager
PATH=$PATH:/usr/sbin:/sbin
umask 022

refuse() {
	printf '%s\n' "$@" "Nothing was changed." >&2
	exit 1
}

has_alertmanager() { [ -d "$staged/etc/prometheus" ]; }

# A file without its comments and blank lines.
settings() { grep -vE '^[[:space:]]*(#|$)' "$1" || true; }

is_replaceable() {
	[ -e "$1" ] || return 0
	sum=$(md5sum <"$1" | cut -d ' ' -f 1)
	if grep -qsxF "$sum  $1" "$record"; then return 0; fi
	# The archive has no list of checksums.
	if [ "$1" = /etc/quorum-exporter/config.yml ]; then
		[ "$(settings "$1" | tr -d ' \n')" = "storage:path:$store" ]
	else
		dpkg-query --show --showformat='${Conffiles}\n' $alertmanager 2>/dev/null | grep -qxF " $1 $sum"
	fi
}

check_packages() {
	[ -d /run/systemd/system ] || refuse "This machine does not run systemd."
	systemctl cat quorum-exporter.service >/dev/null 2>&1 || refuse "The service quorum-exporter is missing. Install the package first."
	has_alertmanager || return 0
	if [ ! -e /etc/default/$alertmanager ] || ! command -v $alertmanager >/dev/null; then
		refuse "Alertmanager is missing. On Debian and Ubuntu: apt install $alertmanager" \
			"On other systems, run your own, and name it in 'quorum-exporter init --alertmanager URL'."
	fi
}

check_nothing_is_lost() {
	if [ -e $store/quorum.sqlite ]; then
		refuse "This machine already has a store in $store, so it belongs to a cluster." \
			"To start again without its targets and history, stop quorum-exporter and delete that directory."
	fi
	if systemctl --quiet is-active quorum-exporter; then refuse "quorum-exporter is already running on this machine."; fi
	merge="To keep that Alertmanager, run 'quorum-exporter init --alertmanager URL', which writes routes to merge."
	while read -r file; do
		is_replaceable "/$file" && continue
		case $file in
		etc/prometheus/* | etc/default/*) refuse "Somebody has edited Alertmanager's configuration: /$file" "$merge" ;;
		*) refuse "Somebody has edited /$file. Move it away to have it replaced." ;;
		esac
	done <"$staged/files"
	for file in /etc/systemd/system/$alertmanager.service /etc/systemd/system/"$alertmanager".service.d/*.conf; do
		if has_alertmanager && [ -e "$file" ]; then refuse "Somebody has edited Alertmanager's service: $file" "$merge"; fi
	done
	for file in /etc/default/quorum-exporter /etc/systemd/system/quorum-exporter.service /etc/systemd/system/quorum-exporter.service.d/*.conf; do
		if [ -e "$file" ] && settings "$file" | grep -v QUORUM_LOG_ | grep -qE 'QUORUM_|ARGS=.*-|ExecStart=|EnvironmentFile='; then
			refuse "$file has settings that would override the new configuration. Remove them first."
		fi
	done
}

# IPv4 first.
addresses_of() { { getent ahostsv4 "$1" || true; getent ahosts "$1" || true; } | awk '!seen[$1]++ { print $1 }'; }

# Sets `address`. Alertmanager advertises only an IP address, and by itself would take any private one, such as a container bridge's.
find_address() {
	all=$(addresses_of "$host")
	[ -n "$all" ] || refuse "The name $host does not resolve here. Add it to the DNS or to /etc/hosts."
	own=$(hostname -I | tr ' ' '\n' | grep . || true)
	if outside=$(echo "$all" | grep -vE '^(127\.|::1$)'); then
		address=$(echo "$outside" | grep -xF "${own:-none}" | head -n 1)
		[ -n "$address" ] || refuse "This directory is for $host, but this machine does not have its address." \
			"If it is the right machine, behind NAT, add: --address $(echo "$outside" | head -n 1)"
		return
	fi
	# Debian's /etc/hosts gives a machine's own name a loopback address.
	address=$(ip route get "$(addresses_of "$peer" | head -n 1)" 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/\1/p')
	if [ -z "$address" ] && [ "$(echo "$own" | wc -w)" = 1 ]; then address=$own; fi
	[ -n "$address" ] || refuse "Here, $host is a loopback address. Give the one that the other machines reach: --address IP"
}

advertise() {
	case $address in *:*) gossip="[$address]:9094" ;; *) gossip=$address:9094 ;; esac
	sed -i "s|^ARGS=\"|&--cluster.advertise-address=$gossip \\\\\\n  |" "$staged/etc/default/$alertmanager"
}

# The files may have been edited since they were written.
check_files() {
	cp -R "$staged/etc/quorum-exporter" "$staged/trial"
	sed -i "s|/etc/quorum-exporter/|$staged/trial/|" "$staged"/trial/*.yml
	if [ -n "$kept" ]; then
		runuser -u quorum-exporter -- test -r $targets || refuse "The user quorum-exporter cannot read $targets."
		ln -sf $targets "$staged/trial/"
	fi
	said=$(quorum-exporter check-config --config.file "$staged/trial/config.yml" --storage.path "$staged/store" 2>&1) ||
		refuse "$(echo "$said" | sed "${kept:+s|$staged/trial/targets.yml|$targets|g;} s|$staged/trial|$directory/etc/quorum-exporter|g")"
	has_alertmanager || return 0
	said=$(cd "$staged" && amtool check-config etc/prometheus/alertmanager.yml 2>&1) || refuse "$said"
}

copy_files() {
	while read -r file; do
		case $file in
		etc/quorum-exporter/*) install -D -m 640 -g quorum-exporter "$staged/$file" "/$file" ;;
		etc/prometheus/*) install -D -m 640 -g prometheus "$staged/$file" "/$file" ;;
		*) install -D -m 644 "$staged/$file" "/$file" ;;
		esac
		(umask 077 && md5sum "/$file" >>$record)
	done <"$staged/files"
}

permit_pings() {
	sysctl --quiet --load /etc/sysctl.d/60-quorum-exporter.conf || true
	if ! sysctl --values net.ipv4.ping_group_range | awk -v group="$(id -g quorum-exporter)" '{ exit !($1 <= group && group <= $2) }'; then
		echo "Warning: net.ipv4.ping_group_range cannot be set on this machine, so ICMP targets will be unknown." >&2
	fi
}

not_started() {
	echo "The files are installed, but $1 has not started. See: journalctl -u $1" >&2
	exit 1
}

start_alertmanager() {
	systemctl --quiet enable $alertmanager 2>/dev/null || not_started $alertmanager
	systemctl restart $alertmanager || not_started $alertmanager
	# The unit counts as started before Alertmanager has read its files.
	for _ in $(seq 60); do
		if amtool --alertmanager.url=https://localhost:9093 --timeout=5s cluster show >/dev/null 2>&1; then return; fi
		if systemctl --quiet is-failed $alertmanager; then break; fi
		sleep 0.5
	done
	not_started $alertmanager
}

address=
if [ $# = 2 ] && [ "$1" = --address ] && echo "$2" | grep -qxE '([0-9]{1,3}\.){3}[0-9]{1,3}|[0-9a-fA-F]*:[0-9a-fA-F:]+'; then
	address=$2
elif [ $# != 0 ]; then
	echo "Usage: $0 [--address IP]" >&2
	exit 2
fi
[ "$(id -u)" = 0 ] || refuse "$0 needs root."
directory=$(dirname "$0")
staged=$(mktemp -d)
trap 'rm -rf "$staged"' EXIT
cp -R "$directory/etc" "$staged/"
kept=
if [ -e $targets ] && [ -e "$staged$targets" ]; then
	kept=yes
	rm "$staged$targets"
fi
(cd "$staged" && find etc -type f | sort) >"$staged/files"

check_packages
check_nothing_is_lost
if [ -n "$peer" ]; then
	[ -n "$address" ] || find_address
	if has_alertmanager; then advertise; fi
fi
check_files

copy_files
[ -z "$kept" ] || echo "$targets was there already, and stays as it is."
permit_pings
if has_alertmanager; then
	start_alertmanager
	echo "Alertmanager is running${peer:+, and its peers reach it at $address}."
fi
systemctl --quiet enable quorum-exporter
systemctl restart quorum-exporter || not_started quorum-exporter
echo "quorum-exporter is running.${peer:+ The cluster starts when all machines are installed.}"
cat <<'END'

@PORTS@

@TARGETS@
'quorum-exporter alerts test' sends a test page.
END
