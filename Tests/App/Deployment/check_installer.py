"""A machine's `install` on machines that are not as the guide assumes. For `make test-package`."""

import json
from pathlib import Path

from network import ip
from programs import eventually
from guided_site import NOTIFY, TARGETS, expect_refusal

ALERTMANAGER = "prometheus-alertmanager"
INIT = f"cd; dpkg --install *.deb; quorum-exporter init --notify https://{NOTIFY}"


def test_the_installer_overwrites_no_work(start_site):
    a = start_site("a").machines["a"]
    a.sh(f"cd; dpkg --install *.deb; quorum-exporter init a.example b.example c.example --notify https://{NOTIFY}")
    expect_refusal(a, "setup/c/install", "is for c.example.*--address 10.9.3.2")
    for file, line, reason in [
        ("/etc/prometheus/alertmanager.yml", "# ours", "edited Alertmanager's configuration.*--alertmanager URL"),
        ("/etc/default/prometheus-alertmanager", "ARGS=--log.level=debug", "edited Alertmanager's configuration"),
        ("/etc/quorum-exporter/config.yml", "log.level: debug", "edited /etc/quorum-exporter/config.yml"),
        ("/etc/default/quorum-exporter", "ARGS=--cluster.name=old", "would override"),
        ("/etc/systemd/system/quorum-exporter.service.d/ours.conf", "Environment=QUORUM_STORAGE_PATH=/data", "would override"),
        (TARGETS, "nonsense: 1", f"(?<!/a){TARGETS}:1"),
        ("~/setup/a/etc/quorum-exporter/config.yml", "nonsense: 1", "setup/a/etc/quorum-exporter/config.yml.*nonsense"),
        ("~/setup/a/etc/prometheus/alertmanager.yml", "nonsense: 1", "nonsense"),
    ]:
        a.sh(f"mkdir -p $(dirname {file}); [ ! -e {file} ] || cp {file} /tmp/before; echo '{line}' >>{file}")
        expect_refusal(a, "setup/a/install", reason)
        a.sh(f"rm {file}; [ ! -e /tmp/before ] || mv /tmp/before {file}")

    # Its own files are no obstacle, and an existing Alertmanager is left alone.
    a.sh("cd; setup/a/install --address 192.0.2.1; grep -e --cluster.advertise-address=192.0.2.1:9094 /etc/default/prometheus-alertmanager")
    a.sh("systemctl stop quorum-exporter; rm -r /var/lib/quorum-exporter; echo '# ours' >>/etc/prometheus/alertmanager.yml")
    a.sh("cd; quorum-exporter init a.example --alertmanager http://monitor.example:9093 --output second; second/a/install")
    a.sh("grep '# ours' /etc/prometheus/alertmanager.yml; grep monitor.example /etc/quorum-exporter/config.yml")


def test_a_second_run_changes_only_what_it_is_told_to(start_site):
    a = start_site("a").machines["a"]
    a.sh(f"{INIT} a.example b.example c.example; setup/a/install --address 192.0.2.1")
    assert "a is up to date" in a.sh("~/setup/a/install")
    a.sh(f"grep 192.0.2.1:9094 /etc/default/{ALERTMANAGER}; echo '# ours' >>/etc/quorum-exporter/config.yml")
    expect_refusal(a, "setup/a/install", "edited /etc/quorum-exporter/config.yml.*--replace")
    a.sh("~/setup/a/install --replace --dry-run; grep ours /etc/quorum-exporter/config.yml")
    assert "restart" not in a.sh("~/setup/a/install --replace; cd /etc/quorum-exporter; grep ours config.yml.edited")

    # Only a start shows that SSH has this port.
    a.sh("cd; sed -i 's/^settings:/&\\n  web.listen-address: \":22\"/' setup/setup.yml; quorum-exporter init --update")
    before = a.sh("cat /etc/quorum-exporter/config.yml")
    assert "The former files are back" in a.sh("! ~/setup/a/install 2>&1")
    assert a.sh("systemctl --quiet is-active quorum-exporter; cat /etc/quorum-exporter/config.yml") == before
    # The SSH connection is lost after the report.
    a.sh("~/setup/a/install 2>&1 | head -n 2")
    assert a.sh("systemctl --quiet is-active quorum-exporter; cat /etc/quorum-exporter/config.yml") == before


def test_an_alertmanager_that_does_not_start_gets_its_former_files_back(start_site):
    a = start_site("a").machines["a"]
    a.sh(f"{INIT} a.example; setup/a/install")
    state = f"cat /etc/default/{ALERTMANAGER} /etc/prometheus/alertmanager.yml; systemctl show --property=MainPID quorum-exporter"
    before = a.sh(state)
    a.sh("cd; cat >>setup/setup.yml; quorum-exporter init --update", input="alertmanager: {flags: [--nonsense], route: {group_wait: 2m}}\n")
    said = a.sh("! ~/setup/a/install 2>&1")
    assert "--nonsense" in said and "The former files are back" in said and a.sh(state) == before
    eventually(lambda: a.sh("amtool cluster show"))


def test_a_refused_reload_fails_and_leaves_alertmanager_running(start_site):
    a = start_site("a").machines["a"]
    a.sh(f"{INIT} a.example; setup/a/install")
    state = f"cat /etc/prometheus/alertmanager.yml; amtool config show; systemctl show --property=MainPID {ALERTMANAGER}"
    before = a.sh(state)
    a.sh("cd; cat >>setup/setup.yml; quorum-exporter init --update",
         input="alertmanager: {global: {http_config: {tls_config: {ca_file: /etc/ssl/own.pem}}}}\n")
    said = a.sh("! ~/setup/a/install 2>&1")
    assert "own.pem" in said and "The former files are back" in said and a.sh(state) == before
    a.sh("cp /etc/ssl/certs/ca-certificates.crt /etc/ssl/own.pem; ~/setup/a/install; amtool config show | grep own.pem")

    # As an earlier installer could leave it: the files are in place, and Alertmanager has refused them.
    before = a.sh(state)
    a.sh(f"rm /etc/ssl/own.pem; systemctl reload {ALERTMANAGER}")
    a.expect("~/setup/a/install --dry-run", f"reload +{ALERTMANAGER}")
    assert "does not load its former files either" in a.sh("! ~/setup/a/install 2>&1") and a.sh(state) == before
    # A new flag needs a restart, which that Alertmanager would not survive.
    a.sh("cd; sed -i 's/^alertmanager: {/&flags: [--log.level=debug], /' setup/setup.yml; quorum-exporter init --update")
    assert "The former files are back" in a.sh("! ~/setup/a/install 2>&1") and a.sh(state) == before


def test_a_failed_or_interrupted_first_run_can_be_repeated(start_site):
    a = start_site("a").machines["a"]
    a.sh(f"{INIT} a.example; mv /etc/quorum-exporter /etc/linked; ln -s linked /etc/quorum-exporter")
    before = a.sh("ls /etc/linked; cat /etc/linked/config.yml")
    assert a.sh("~/setup/a/install --dry-run >&2; ls /etc/linked; cat /etc/linked/config.yml") == before
    said = a.sh("""cd; setup/a/install 2>&1 & timeout 120 sh -c 'until [ -e /etc/linked/member.key ]
        do sleep 0.01; done'; kill $!; ! wait $!""")
    assert "Interrupted" in said and "The former files are back" in said
    a.sh("cd; sed -i 's/^settings:/&\\n  web.listen-address: \":22\"/' setup/setup.yml; quorum-exporter init --update; ! setup/a/install")
    a.sh("cd; sed -i '/:22/d' setup/setup.yml; quorum-exporter init --update; setup/a/install")


def test_an_old_alertmanager_is_refused_and_an_open_one_is_searched(start_site):
    a = start_site("a").machines["a"]
    a.sh(f"{INIT} a.example; cd /usr/bin; mv {ALERTMANAGER} real; install /dev/stdin {ALERTMANAGER}",
         input="#!/bin/sh\necho 'alertmanager, version 0.23.0 (branch: debian/sid)'\n")
    expect_refusal(a, "setup/a/install", r"Alertmanager 0\.23\.0.*0\.25 or later")
    a.sh(f"mv /usr/bin/real /usr/bin/{ALERTMANAGER}")
    eventually(lambda: a.sh("amtool --alertmanager.url=http://localhost:9093 silence add --author=x --comment=early severity=critical"))
    assert "early" in a.sh("~/setup/a/install")


def test_upgrades_of_the_packages_ask_nothing(start_site):
    a = start_site("a").machines["a"]
    a.sh(f"{INIT} a.example; setup/a/install")
    assert "config.yml" not in a.sh("dpkg-query --show --showformat='${Conffiles}' quorum-exporter")
    # A later version with other defaults. Without an answer, dpkg fails at a question.
    a.sh(f"""mkdir -p /tmp/next/DEBIAN; cd /tmp/next
        for file in $(dpkg -L {ALERTMANAGER} | grep ^/); do [ -d $file ] || [ ! -e $file ] || cp --parents $file .; done
        dpkg -s {ALERTMANAGER} | grep -E '^(Package|Architecture|Maintainer|Description):' | sed '1a Version: 99' >DEBIAN/control
        cp /var/lib/dpkg/info/{ALERTMANAGER}.conffiles DEBIAN/conffiles
        echo '# new' | tee etc/prometheus/alertmanager.yml >etc/default/{ALERTMANAGER}
        dpkg-deb -Znone --build . ../next.deb; dpkg --install ../next.deb </dev/null""")
    assert "a is up to date" in a.sh("~/setup/a/install")


def test_peers_that_drop_packets_and_a_unit_at_its_start_limit(start_site):
    site = start_site("a")
    a = site.machines["a"]
    # Nobody has these addresses on a's own link, so packets to them vanish.
    peers = [f"10.9.1.{number}" for number in range(11, 15)]
    site.hosts["a"].ip(*(f"neighbour add {peer} lladdr 02:00:00:00:00:01 dev uplink" for peer in peers))
    a.sh(f"{INIT} a.example {' '.join(peers)}")
    a.sh(f"for _ in $(seq 10); do systemctl restart {ALERTMANAGER} || exit 0; done; false")
    a.sh(f"~/setup/a/install; systemctl is-active quorum-exporter; systemctl is-enabled quorum-exporter {ALERTMANAGER}")
    a.sh(f"systemctl restart {ALERTMANAGER}; systemctl reload {ALERTMANAGER}")
    eventually(lambda: a.sh("amtool cluster show"), seconds=240)


def test_a_cluster_over_ipv6(start_site):
    Path("/proc/sys/net/ipv6/conf/all/forwarding").write_text("1")
    site = start_site("a", "b", "c")
    addresses = {name: f"fd00:{number}::2" for number, name in enumerate("abc", 1)}
    for number, name in enumerate("abc", 1):
        ip(f"address add fd00:{number}::1/64 dev host{number} nodad")
        site.hosts[name].ip(f"address add {addresses[name]}/64 dev uplink nodad", f"route add ::/0 via fd00:{number}::1")
        site.machines[name].sh(f"echo {addresses['c']} six.example >>/etc/hosts; dpkg --install ~/*.deb")
    a = site.machines["a"]
    a.sh(f"{INIT} a={addresses['a']} b={addresses['b']} c=six.example")
    a.sh("cd; for name in a b c; do scp -r setup/$name $name.example: && ssh $name.example ./$name/install; done")
    a.expect("quorum-exporter members list", "(?s)(voter.*){3}")

    def has_all_peers():
        assert len(json.loads(a.sh("amtool cluster show --output=json"))["peers"]) == 3
    eventually(has_all_peers)
