#!/bin/sh
# Installs the files in etc/ beside this script, and starts, reloads or restarts the services that need it. Run it as root on the machine
# that it was written for, and again after each `quorum-exporter init --update`. It changes nothing unless all checks pass.
set -eu
version='@VERSION@'
host='@HOST@'
member='@MEMBER@'
members='@MEMBERS@'
# Another machine of the cluster, if there is one.
peer='@PEER@'
# The machine that has the target list.
list_host='@LIST_HOST@'
least_alertmanager='@LEAST_ALERTMANAGER@'
files='
@FILES@
'

etc=/etc/quorum-exporter
targets=$etc/targets.yml
store=/var/lib/quorum-exporter
# What an earlier run has installed counts as not edited.
record=$etc/installed.md5
remembered=$etc/installed.address
# What an interrupted run still owes the services.
pending=$etc/installed.pending
alertmanager=prometheus-alertmanager
flags=/etc/default/$alertmanager
drop_in=/etc/systemd/system/$alertmanager.service.d/quorum-exporter.conf
PATH=$PATH:/usr/sbin:/sbin
umask 022

usage() {
	cat <<END
Usage: $0 [--dry-run] [--replace] [--force] [--address IP]

  --dry-run     only report what would change
  --replace     replace files that were edited on this machine, and keep them as FILE.edited
  --force       restart the node even if it does not respond, or the cluster loses its quorum meanwhile
  --address IP  where the other machines reach this one. It is remembered; 'auto' returns to the address of $host
END
}

template() {
	cat <<'END'
@TEMPLATE@
END
}

refuse() {
	printf '%s\n' "$@" "Nothing was changed." >&2
	exit 1
}

# Follows each advice to remove a member.
without_quorum() {
	echo "A removal needs a quorum. Without one, start the other voters first. If too few of them can run, stop all nodes, and run"
	echo "'quorum-exporter recover --storage.path $store' on the one with the newest data (docs/recovery.md)."
}

has_alertmanager() { [ -d "$staged/etc/prometheus" ]; }
has_list() { [ -e "$staged$targets" ]; }
is_active() { systemctl --quiet is-active "$1"; }
# needs WORD: whether the plan has this step.
needs() { case " $plan " in *" $1 "*) true ;; *) false ;; esac }
ask() { NO_COLOR=1 quorum-exporter "$@" --storage.path $store; }
checksum() { md5sum <"$1" | cut -d ' ' -f 1; }

# A file without its comments and blank lines.
settings() { grep -vE '^[[:space:]]*(#|$)' "$@" || true; }

# --- Checks

check_packages() {
	[ -d /run/systemd/system ] || refuse "This machine does not run systemd."
	systemctl cat quorum-exporter.service >/dev/null 2>&1 || refuse "The service quorum-exporter is missing. Install the package first."
	found=$(quorum-exporter --version)
	is_at_least "${found%%+*}" "${version%.*}" || refuse "These files need quorum-exporter $version, and this is $found. Upgrade it first."
	has_alertmanager || return 0
	if [ ! -e $flags ] || ! command -v $alertmanager >/dev/null; then
		refuse "Alertmanager is missing. On Debian and Ubuntu: apt install $alertmanager" \
			"On other systems, run your own, and name it in 'quorum-exporter init --alertmanager URL'."
	fi
	found=$($alertmanager --version 2>&1 | sed -n 's/.*, version \([0-9][0-9.]*\).*/\1/p')
	is_at_least "${found:-0}" "$least_alertmanager" || refuse "This machine has Alertmanager ${found:-of an unknown version}." \
		"@TOO_OLD@" "Upgrade it, or run a later one yourself and name it under existing-alertmanagers in setup.yml."
}

is_at_least() { printf '%s\n' "$2" "$1" | sort --version-sort --check=quiet; }

# Each certificate of a file on one line.
certificates() { tr -d '\r\n' <"$1" | sed 's/-----END CERTIFICATE-----/\n/g' | grep -o 'BEGIN CERTIFICATE.*'; }
identity() { quorum-exporter certificates show "$1" 2>/dev/null | grep -o 'quorum://[^ ,]*' | head -n 1; }

# A store must stay with its cluster and its member.
check_identity() {
	if [ ! -e $store/quorum.sqlite ]; then
		if is_active quorum-exporter; then refuse "quorum-exporter is already running on this machine, without a store in $store."; fi
		return 0
	fi
	again="To start again without its targets and history, stop quorum-exporter and delete that directory."
	certificates "$staged$etc/authority.pem" >"$staged/authorities"
	[ -e $etc/authority.pem ] || refuse "This machine already has a store in $store, but no $etc/authority.pem that tells its cluster." \
		"If the store is $member's, in this cluster: install -m 640 -g quorum-exporter $directory$etc/authority.pem $etc/" "$again"
	if ! certificates $etc/authority.pem | grep -qxFf "$staged/authorities"; then
		refuse "This machine already has a store in $store, of a cluster with another CA." \
			"If this directory is for that cluster, it was generated without the cluster's CA. Fetch the former ca, put it beside" \
			"setup.yml, delete ca.fingerprints, and run 'quorum-exporter init --update' again." "This machine's copy of that CA is $etc/authority.pem." \
			"$again"
	fi
	found=$(identity $etc/member.pem)
	[ -z "$found" ] || [ "${found##*/}" = "$member" ] ||
		refuse "This directory is for $member, but the store in $store belongs to ${found##*/}." \
			"If this machine is ${found##*/}, run the install of that member's directory instead." "$again"
}

check_services() {
	for file in /etc/systemd/system/$alertmanager.service /etc/systemd/system/"$alertmanager".service.d/*.conf; do
		if has_alertmanager && [ -n "$adopts_alertmanager" ] && [ -e "$file" ] && [ "$file" != $drop_in ]; then
			refuse "Somebody has edited Alertmanager's service: $file" "$merge"
		fi
	done
	for file in /etc/default/quorum-exporter /etc/systemd/system/quorum-exporter.service /etc/systemd/system/quorum-exporter.service.d/*.conf; do
		if [ -e "$file" ] && settings "$file" | grep -v QUORUM_LOG_ | grep -qE 'QUORUM_|ARGS=.*-|ExecStart=|EnvironmentFile='; then
			[ -e $store/quorum.sqlite ] || refuse "$file has settings that would override the new configuration. Remove them first."
			echo "Warning: $file has settings that override the set-up. Move them to setup.yml, or a replacement will lack them." >&2
		fi
	done
}

is_as_packaged() { dpkg-query --show --showformat='${Conffiles}\n' $alertmanager 2>/dev/null | grep -qxF " $1 $(checksum "$1")"; }

is_replaceable() {
	if [ ! -e "$1" ] || grep -qsxF "$(checksum "$1")  $1" $record; then return 0; fi
	if [ "$1" = $etc/config.yml ]; then [ "$(settings "$1" | tr -d ' \n')" = "storage:path:$store" ]; else is_as_packaged "$1"; fi
}

# Sets `changed` and `edited`.
compare() {
	changed='' edited=''
	for file in $files; do
		if cmp -s "$staged$file" "$file"; then continue; fi
		changed="$changed $file"
		is_replaceable "$file" || edited="$edited $file"
	done
}

check_edits() {
	[ -n "$edited" ] && [ -z "$replace" ] || return 0
	advice="Move what you want to keep to setup.yml, and run 'quorum-exporter init --update'. Then: $0 --replace"
	for file in $edited; do
		case $file in
		/etc/prometheus/* | /etc/default/*)
			echo "Somebody has edited Alertmanager's configuration: $file"
			[ -z "$adopts_alertmanager" ] || advice=$merge
			;;
		*) echo "Somebody has edited $file" ;;
		esac
		echo "  To compare: diff $file $directory$file"
	done >&2
	refuse "$advice"
}

# Whether the output of `watch export` lists a target.
has_targets() { settings | grep -qvxF -e '- targets: []'; }

# Beside a store, a missing list or the template would count as an edit that removes all targets. Sets `fetched`.
fetch_list() {
	fetched=
	if ! has_list || [ ! -e $store/quorum.sqlite ] || ! is_template; then return 0; fi
	if runuser -u quorum-exporter -- quorum-exporter watch export --if-any --storage.path $store >"$staged/list" 2>"$staged/said"; then
		if has_targets <"$staged/list"; then mv "$staged/list" "$staged$targets" && fetched=yes; fi
	elif [ -z "$had_list" ]; then
		refuse "$targets is missing, and the active list cannot be read:" "$(cat "$staged/said")"
	fi
}

# Checks the node's files as they will be, beside those that only this machine has.
check_files() {
	# Directories behind links are copied too, or the trial would write through them.
	(cd $etc && find -L . -type d -exec mkdir -p "$staged/trial/{}" \; -o -type f -exec ln -s "$etc/{}" "$staged/trial/{}" \;) || true
	for file in $files; do
		case $file in $etc/*) install -D -m 600 "$staged$file" "$staged/trial${file#"$etc"}" ;; esac
	done
	sources=$directory$etc
	if has_list && [ -e $targets ]; then
		runuser -u quorum-exporter -- test -r $targets || refuse "The user quorum-exporter cannot read $targets."
	elif has_list; then
		cp --remove-destination "$staged$targets" "$staged/trial/"
	fi
	find "$staged/trial" -type f -exec sed -i "s|$etc/|$staged/trial/|g" {} +
	if ! said=$(quorum-exporter check-config --config.file "$staged/trial/config.yml" --storage.path "$staged/store" 2>&1); then
		[ ! -e $targets ] || said=$(echo "$said" | sed "s|$staged/trial/targets.yml|$targets|g")
		refuse "$(echo "$said" | sources=$sources awk -v trial="$staged/trial" '
			(at = index($0, trial)) { $0 = substr($0, 1, at - 1) ENVIRON["sources"] substr($0, at + length(trial)) } 1')"
	fi
	has_alertmanager || return 0
	said=$(cd "$staged" && amtool check-config etc/prometheus/alertmanager.yml 2>&1) || refuse "$said"
}

# --- This machine's address

# IPv4 first.
addresses_of() { { getent ahostsv4 "$1" || true; getent ahosts "$1" || true; } | awk '!seen[$1]++ { print $1 }'; }

# Prints the address. Alertmanager advertises only an IP address, and by itself would take any private one, such as a container bridge's.
find_address() {
	all=$(addresses_of "$host")
	[ -n "$all" ] || refuse "The name $host does not resolve here. Add it to the DNS or to /etc/hosts."
	own=$(hostname -I | tr ' ' '\n' | grep . || true)
	if outside=$(echo "$all" | grep -vE '^(127\.|::1$)'); then
		found=$(echo "$outside" | grep -xF "${own:-none}" | head -n 1)
		[ -n "$found" ] || refuse "This directory is for $host, but this machine does not have its address." \
			"If it is the right machine, behind NAT, add: --address $(echo "$outside" | head -n 1)"
	else
		# Debian's /etc/hosts gives a machine's own name a loopback address.
		found=$(ip route get "$(addresses_of "$peer" | head -n 1)" 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/\1/p')
		if [ -z "$found" ] && [ "$(echo "$own" | wc -w)" = 1 ]; then found=$own; fi
		[ -n "$found" ] || refuse "Here, $host is a loopback address. Give the one that the other machines reach: --address IP"
	fi
	echo "$found"
}

# Sets `given` to the --address of an earlier run, unless this run has one.
recall_address() {
	if [ "$given" = auto ]; then
		given=
	elif [ -z "$given" ] && [ -e $remembered ]; then
		given=$(awk -v host="$host" '$1 == host { print $2 }' $remembered)
	fi
}

use_address() {
	address=${given:-$(find_address)}
	gossip=$address:9094
	case $address in *:*)
		gossip="[$address]:9094"
		sed -i 's|^cluster.listen-address: ":|cluster.listen-address: "[::]:|' "$staged$etc/config.yml"
		;;
	esac
	if has_alertmanager; then sed -i "s|^ARGS=\"|&--cluster.advertise-address=$gossip \\\\\\n  |" "$staged$flags"; fi
}

# --- Alertmanager

# With this feature, the nodes can tell which receiver fails. An Alertmanager that lacks it would not start with the flag.
count_by_receiver() {
	feature='receiver-name-in-metrics'
	if ! $alertmanager --help 2>&1 | grep -qF $feature || grep -qF $feature "$staged$flags"; then return 0; fi
	if grep -qF -e --enable-feature= "$staged$flags"; then
		sed -i "s/--enable-feature=\([a-z]\)/--enable-feature=$feature,\1/" "$staged$flags"
	else
		sed -i "s|^ARGS=\"|&--enable-feature=$feature \\\\\\n  |" "$staged$flags"
	fi
}

# request_alertmanager PATH OPTION: succeeds if a probe with this option of a module does. amtool cannot make such a request.
request_alertmanager() {
	{
		printf '%s\n' 'modules:' ' own:' '  prober: http' '  timeout: 60s' '  http:' '   preferred_ip_protocol: ip4' "   $2"
		sed 's/^/   /' $etc/alertmanager-client.yml
	} >"$staged/request.yml" &&
		quorum-exporter probe "https://localhost:9093$1" --module own --probe.config-file "$staged/request.yml" --timeout 60s >/dev/null 2>&1
}

# Unlike a signal, this fails when Alertmanager refuses the files, for example because a receiver's ca_file is missing.
reload_alertmanager() { request_alertmanager /-/reload 'method: POST'; }
has_refused_reload() { request_alertmanager /metrics "fail_if_body_not_matches_regexp: ['config_last_reload_successful 0']" 2>/dev/null; }

# --- The cluster

# These two read the program's JSON, which has one key on each line, and two spaces for each level.
# value KEY: of the outermost object.
value() { sed -n "/^  \"$1\" *: */ { s///; s/,\$//; s/^\"//; s/\"\$//; p; }"; }

# rows LIST KEY...: a line for each object of a list, with these of its texts.
rows() {
	awk -F '"' -v words="$*" '
		BEGIN { count = split(words, word, " ") }
		/^  "/ { inside = $2 == word[1] }
		inside && /^      "/ { found[$2] = $4 }
		inside && /^    }/ { for (at = 2; at <= count; at++) printf "%s%s", found[word[at]], at < count ? " " : "\n" }'
}

member_names() { ask status --json 2>/dev/null | rows members member; }
is_voter() { ask status --json 2>/dev/null | rows members member role | grep -qxF "$member voter"; }
waiting_states() { ask status --json 2>/dev/null | rows waiting_for state; }

# A member that one other voter cannot reach stays suspect.
is_back() {
	ask members list --json >"$staged/view" 2>/dev/null && [ "$(value stale <"$staged/view")" = false ] &&
		rows members member state <"$staged/view" | grep -qxF -e "$member up" -e "$member suspect" -e "$member degraded" -e "$member maintenance"
}

# Sets `verdict` to the reason that `members can-stop` gives, and `had_quorum`.
may_restart() {
	quorum-exporter members can-stop --json --storage.path $store -- "$member" >"$staged/verdict" 2>/dev/null || true
	verdict=$(value reason <"$staged/verdict")
	if [ "$verdict" = no_quorum ]; then looks=$((looks + 1)); else looks=0; fi
	case $verdict in
	quorum_holds | too_few_voters) had_quorum=yes ;;
	needed) had_quorum=yes && [ -n "$force" ] ;;
	no_such_member) had_quorum='' ;;
	# For a moment, an election looks the same.
	no_quorum) had_quorum='' && [ $looks -gt 10 ] ;;
	*) had_quorum='' && { [ -n "$force" ] || ! is_active quorum-exporter; } ;;
	esac
}

# within SECONDS COMMAND...: repeats the command until it succeeds.
within() {
	deadline=$(($(date +%s) + $1))
	shift
	until "$@"; do
		[ "$(date +%s)" -lt $deadline ] || return 1
		sleep 0.5
	done
}

check_quorum() {
	needs restart-node && is_active quorum-exporter || return 0
	looks=0
	# A member that was restarted just now takes a moment to keep up.
	if within 20 may_restart || [ -n "$force" ]; then
		value warning <"$staged/verdict" | sed 's/.*/Warning: &. After this restart, check: quorum-exporter status/' >&2
		return 0
	fi
	case $verdict in
	needed | no_quorum)
		refuse "Restarting $member would end the quorum." "$(value message <"$staged/verdict")." \
			"Repair that first, or remove a voter that is gone for good: quorum-exporter members remove NAME" \
			"If a voter has a new address, install on that machine first." "$(without_quorum)" \
			"To restart anyway, without verdicts meanwhile: $0 --force"
		;;
	*) refuse "$member runs and does not respond, so a restart might end the quorum." "To restart anyway: $0 --force" ;;
	esac
}

# Whether the node votes, or only waits for machines that are absent or for an operator.
has_settled() {
	if is_back && is_voter; then return 0; fi
	states=$(waiting_states | grep .) || return 1
	case $states in *name_taken*) ;; *pending*) looks=0 ;; esac
	looks=$((looks + 1))
	[ $looks -gt 3 ]
}

# --- The plan

# The settings that a reload does not apply. A line that begins with "#:" stands for those in other files.
read_at_start() { grep -svE '^(# |log\.level:|$)' "$1" || true; }

# Sets `plan`.
make_plan() {
	plan=$(cat $pending 2>/dev/null || true)
	for file in $changed; do
		case $file in
		"$etc"/*) plan="$plan reload-node" ;;
		/etc/prometheus/alertmanager-tls/* | /etc/default/* | /etc/systemd/*) plan="$plan restart-alertmanager" ;;
		/etc/prometheus/*) plan="$plan reload-alertmanager" ;;
		esac
	done
	if [ "$(read_at_start $etc/config.yml)" != "$(read_at_start "$staged$etc/config.yml")" ]; then plan="$plan restart-node"; fi
	is_active quorum-exporter || plan="$plan restart-node"
	if has_alertmanager && ! is_active $alertmanager; then plan="$plan restart-alertmanager"; fi
	if has_alertmanager && has_refused_reload; then plan="$plan reload-alertmanager try-alertmanager"; fi
}

# announce STEP UNIT
announce() {
	if needs "restart-$1"; then
		if is_active "$2"; then echo "restart  $2"; else echo "start    $2"; fi
	elif needs "reload-$1"; then
		echo "reload   $2"
	fi
}

report() {
	[ -n "$changed$plan$fetched" ] || echo "$member is up to date."
	[ -z "$fetched" ] || echo "fill     $targets with the active list"
	if [ -e $record ] || [ -n "$dry_run" ]; then
		for file in $changed; do
			if [ -e "$file" ]; then echo "replace  $file"; else echo "add      $file"; fi
		done
		if has_alertmanager; then announce alertmanager $alertmanager; fi
		announce node quorum-exporter
	fi
	awk '{ print $2 }' $record 2>/dev/null | sort -u | grep -vxF "$files$targets" | while read -r file; do
		[ ! -e "$file" ] || echo "$file is no longer part of the set-up. Delete it if nothing else uses it."
	done
	if [ -e $targets ] && ! grep -qF $targets "$staged$etc/config.yml"; then
		echo "$targets is not read on this machine. Delete it, so that nobody edits it."
	fi
}

# --- The change

# put SOURCE FILE: in one step, because the services follow their files.
put() {
	case $2 in
	"$etc"/*) install -D -m 640 -g quorum-exporter "$1" "$2.new" ;;
	/etc/prometheus/*) install -D -m 640 -g prometheus "$1" "$2.new" ;;
	*) install -D -m 644 "$1" "$2.new" ;;
	esac && mv "$2.new" "$2"
}

# Upgrades of Alertmanager's package then write FILE.distrib, and do not offer to replace the generated file.
divert() {
	if ! command -v dpkg-divert >/dev/null || [ -n "$(dpkg-divert --listpackage "$1")" ]; then return 0; fi
	if [ -e "$1" ] && is_as_packaged "$1"; then cp -p "$1" "$1.distrib"; fi
	dpkg-divert --quiet --package quorum-exporter --no-rename --add "$1"
}

keep_former_files() {
	for file in $changed $record $remembered; do
		if [ -e "$file" ]; then mkdir -p "$staged/former${file%/*}" && cp -p "$file" "$staged/former$file" || return; fi
	done
}

copy_files() {
	echo "$plan" >$pending || return
	if has_alertmanager; then divert $flags && divert /etc/prometheus/alertmanager.yml || return; fi
	for file in $edited; do cp -p --backup=numbered "$file" "$file.edited" || return; done
	for file in $changed; do
		(umask 077 && echo "$(checksum "$staged$file")  $file" >>$record) && put "$staged$file" "$file" || return
	done
	# The node watches when these expire.
	if has_alertmanager; then chmod 644 /etc/prometheus/alertmanager-tls/*.pem || return; fi
	if [ -n "$fetched" ] || { has_list && [ ! -e $targets ]; }; then put "$staged$targets" $targets || return; fi
	echo "$host $given" >$remembered
}

# The kernel refuses a range with groups that an unprivileged container lacks. A later file then has one that fits, and that covers the
# present range. Two lines in one file would not do, because systemd-sysctl tries only the last.
permit_pings() {
	narrower=/etc/sysctl.d/61-quorum-exporter-container.conf
	sysctl --quiet --load /etc/sysctl.d/60-quorum-exporter.conf 2>/dev/null || true
	last=$(sysctl --values net.ipv4.ping_group_range | awk -v group="$(id -g quorum-exporter)" '
		{ last = $2 > group ? $2 : group; print (last > 65535 ? last : 65535) }')
	if [ "$last" = 2147483647 ]; then
		rm -f $narrower
	elif sysctl --quiet --write "net.ipv4.ping_group_range=0 $last"; then
		(umask 022 && echo "net.ipv4.ping_group_range = 0 $last" >$narrower) || true
	fi
	if ! sysctl --values net.ipv4.ping_group_range | awk -v group="$(id -g quorum-exporter)" '{ exit !($1 <= group && group <= $2) }'; then
		echo "Warning: net.ipv4.ping_group_range cannot be set on this machine, so ICMP targets will be unknown." >&2 || true
	fi
}

# A unit that has failed often, as Debian's Alertmanager does without a private address, is otherwise not started.
restart() {
	systemctl reset-failed "$1" 2>/dev/null || true
	systemctl restart "$1"
}

query_alertmanager() { amtool --alertmanager.url=https://localhost:9093 --timeout=5s "$@"; }
alertmanager_responds() { query_alertmanager cluster show >/dev/null 2>&1; }
alertmanager_has_failed() { [ "$(systemctl show --value --property=Result $alertmanager)" != success ]; }
alertmanager_has_settled() { alertmanager_has_failed || alertmanager_responds; }

# The unit counts as started before Alertmanager has read its files. It then waits ten seconds for each peer that drops packets.
wait_for_alertmanager() { within 180 alertmanager_has_settled && alertmanager_responds; }

update_alertmanager() {
	if needs restart-alertmanager; then
		# An Alertmanager that has refused its files would not survive a restart, and a rollback would bring those files back.
		if needs try-alertmanager && is_active $alertmanager; then reloaded=yes && reload_alertmanager || return; fi
		touched=$alertmanager
		systemctl daemon-reload && restart $alertmanager && wait_for_alertmanager
	elif needs reload-alertmanager; then
		reloaded=yes
		wait_for_alertmanager && reload_alertmanager
	fi
}

update_node() {
	if needs restart-node; then
		touched="$touched quorum-exporter"
		restart quorum-exporter || return
		if [ -n "$had_quorum" ]; then
			within 120 is_back
		else
			looks=0
			case $were_active in *quorum-exporter*) ;; *) within 60 has_settled || true ;; esac
			is_active quorum-exporter
		fi
	elif needs reload-node; then
		systemctl reload quorum-exporter
	fi
}

# roll_back REASON [UNIT]
roll_back() {
	# Also when nobody reads the output any more.
	set +e
	trap '' INT TERM
	echo "$1" >&2
	[ $# = 1 ] || journalctl --quiet --no-pager --output=cat --lines=8 --unit="$2" | sed 's|\(://[^/ ]*/\)[^ "]*|\1…|g; s/^/  /' >&2
	for file in $changed $record $remembered; do
		if [ -e "$staged/former$file" ]; then
			cp -p "$staged/former$file" "$file.new" && mv "$file.new" "$file"
		elif [ ! -e $store/quorum.sqlite ] || { [ "$file" != $etc/authority.pem ] && [ "$file" != $etc/member.pem ]; }; then
			# Those two tell the next run whose store it is.
			rm -f "$file"
		fi
	done
	rm -f $pending
	systemctl daemon-reload
	# Not a restart, which Alertmanager would not survive if the former files are bad too.
	[ -z "$reloaded" ] || reload_alertmanager || echo "$alertmanager does not load its former files either. See: journalctl -u $alertmanager" >&2
	for unit in $touched; do
		case $were_active in
		*"$unit"*) restart "$unit" || echo "$unit does not start with its former files either. See: journalctl -u $unit" >&2 ;;
		*) systemctl stop "$unit" ;;
		esac
	done
	echo "The former files are back." >&2
	exit 1
}

change() {
	# A lost SSH connection must not leave a service stopped.
	trap '' HUP PIPE
	touched='' reloaded='' were_active=''
	for unit in $alertmanager quorum-exporter; do
		if is_active "$unit"; then were_active="$were_active $unit"; fi
	done
	keep_former_files || refuse "The former files cannot be copied to $staged."
	trap 'roll_back Interrupted.' INT TERM
	copy_files || roll_back "The files cannot be written."
	permit_pings
	if has_alertmanager; then update_alertmanager || roll_back "$alertmanager does not run with the new files:" $alertmanager; fi
	update_node || roll_back "quorum-exporter does not run, or does not return to its cluster, with the new files:" quorum-exporter
	if has_alertmanager; then systemctl --quiet enable $alertmanager 2>/dev/null; fi
	systemctl --quiet enable quorum-exporter
	for file in $files; do echo "$(checksum "$staged$file")  $file"; done >$record
	rm $pending
	trap 'exit 130' INT TERM
}

# --- Afterwards

is_held() { ask status --json 2>/dev/null | grep -q '"target_list_held"'; }

# Before 1.5, the template's databases had the module tcp_connect.
is_template() { [ ! -s $targets ] || template | cmp -s - $targets || template | sed s/postgres_ping/tcp_connect/ | cmp -s - $targets; }

# The cluster's list takes the place of the template, and of a list from this directory that has gone stale.
fill_list() {
	if ! is_template; then
		[ -z "$had_list" ] && [ -n "$peer" ] && within 3 is_held || return 0
	fi
	if ! is_back; then
		echo "Add your targets to $targets. If the cluster has some already, fetch those first, once $member has joined:"
		echo "  quorum-exporter watch export --output $targets"
	elif ! ask watch export 2>/dev/null | has_targets; then
		echo "Add your targets to $targets."
	elif ask watch export --output $targets >/dev/null; then
		echo "$targets now has the cluster's targets."
	else
		echo "Fetch the cluster's targets before you edit the list: quorum-exporter watch export --output $targets"
	fi
}

list_silences() {
	silences=$(query_alertmanager silence query 2>/dev/null) || return 0
	[ "$(echo "$silences" | wc -l)" -gt 1 ] || return 0
	echo "Warning: Alertmanager was open to anyone until now, and has these silences. End one with 'amtool silence expire ID'."
	echo "$silences" | tr -d '\000-\011\013-\037\177' | sed 's/^/  /'
}

describe_cluster() {
	if is_back; then
		echo "$member is running, in the cluster of $(member_names | awk '{ printf "%s%s", (NR > 1 ? ", " : ""), $1 }')."
	elif waiting_states | grep -qx name_taken; then
		echo "$member is running without its old store. First check that the disk for $store is mounted." \
			"If it is not, stop the node, mount the disk, and start the node."
		echo "Only if the store is gone, run this on another machine, and $member then joins:" \
			"quorum-exporter members remove $member"
		without_quorum
	else
		echo "$member is running, and waits for the other machines. 'quorum-exporter status' says for which."
		echo "If they are lost for good, 'quorum-exporter recover --help' has the way back."
	fi
	for name in $(member_names); do
		case " $members " in *" $name "*) continue ;; esac
		echo "$name is not in setup.yml. If that is intended, remove it: quorum-exporter members remove $name"
		is_back || without_quorum
	done
}

# --- The run

dry_run='' replace='' force='' given=''
while [ $# != 0 ]; do
	case $1 in
	--dry-run) dry_run=yes ;;
	--replace) replace=yes ;;
	--force) force=yes ;;
	--address=*) given=${1#*=} && given=${given:-none} ;;
	--address) given=${2:-none} && shift $(($# > 1)) ;;
	-h | --help) usage && exit ;;
	*) usage >&2 && exit 2 ;;
	esac
	shift
done
echo "${given:-auto}" | grep -qxE 'auto|([0-9]{1,3}\.){3}[0-9]{1,3}|[0-9a-fA-F]*:[0-9a-fA-F:]+' || { usage >&2 && exit 2; }
[ "$(id -u)" = 0 ] || refuse "$0 needs root."
directory=$(dirname "$0")
staged=$(mktemp -d)
trap 'rm -rf "$staged"' EXIT
trap 'exit 130' INT TERM
# A copy over an earlier one can have files that no longer belong to the set-up.
for file in $files; do
	[ -f "$directory$file" ] || refuse "$directory$file is missing. Copy the whole directory again."
	install -D -m 600 "$directory$file" "$staged$file"
done
if [ "$list_host" = "$host" ]; then
	if [ -e "$directory$targets" ]; then cat "$directory$targets"; else template; fi >"$staged$targets"
fi
merge="To keep that Alertmanager, run 'quorum-exporter init --alertmanager URL', which writes routes to merge."
is_first=yes adopts_alertmanager=yes had_list='' had_quorum=''
[ ! -e $record ] || is_first=
if grep -qs " $flags\$" $record; then adopts_alertmanager=; fi
[ ! -e $targets ] || had_list=yes

check_packages
exec 9<$etc
flock --nonblock 9 || refuse "Another install is running on this machine."
check_identity
check_services
recall_address
[ -z "$peer" ] || use_address
if has_alertmanager; then count_by_receiver; fi
compare
check_edits
fetch_list
check_files
make_plan
report
check_quorum
if [ -n "$dry_run" ]; then
	echo "Nothing was changed."
	exit
fi

change
for file in $edited; do echo "The edited file is kept as $file.edited"; done
if has_alertmanager && [ -n "$adopts_alertmanager" ]; then
	echo "Alertmanager is running${peer:+, and its peers reach it at $address}."
	list_silences
fi
describe_cluster
if has_list; then fill_list; fi
if is_held; then echo "Warning: this machine's target file is not the active list, and is held. See: quorum-exporter status"; fi
[ -n "$is_first" ] || exit 0
if ! has_list && [ -n "$list_host" ]; then echo "The target list is $targets on $list_host."; fi
cat <<'END'
'quorum-exporter alerts test' sends a test page.

@PORTS@
END
