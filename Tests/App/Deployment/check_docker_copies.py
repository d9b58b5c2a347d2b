"""The usual ways to copy a machine's directory to that machine while it runs. Each test continues with the machine of the one before."""

# After a copy:
# - If a copy has made the files unreadable for the services, run `docker compose up --attach-dependencies check` on that machine.

import time

import pytest
from conftest import SITE
from docker_hosts import NODE, TARGETS, DockerHost, images_of
from programs import eventually

INIT = "docker run --rm --user 1000:1000 --volume /home/pat:/mnt --workdir /mnt quorum-exporter init"
SETUP = "/home/pat/setup"
TLS = "a/etc/prometheus/alertmanager-tls"
START = "cd a; docker compose up --attach-dependencies check; docker compose up --detach --wait --force-recreate"
COPIES = {
    "scp": "scp -r a root@a.example:", "scp -p": "scp -rp a root@a.example:", "rsync": "rsync -rI a root@a.example:",
    "rsync -a": "rsync -aI a root@a.example:", "tar": "tar -c a | ssh root@a.example tar -x", "cp -a": "cp -a a ~",
}


@pytest.fixture(scope="module")
def machine(stack, lan, clone):
    """The set-up belongs to an ordinary user, so some copies change the owner on the machine."""
    host = DockerHost(stack, lan, "a", images_of("machine.yaml"))
    host.load_image()
    host.sh(f"""{INIT} a.example --docker --no-password --notify https://hooks.example/pager
        echo 'modules: {{first: {{prober: tcp}}}}' >{SETUP}/modules.yml
        sed -i 's/^settings:/&\\n  probe.config-file: modules.yml/' {SETUP}/setup.yml
        {INIT} --update; scp -r {SETUP}/a root@a.example:; ({START})
        echo '- {{targets: [a.example:22], labels: {{module: first}}}}' >>{TARGETS}""")
    host.wait_for_targets({"a.example:22": "up"})
    return host


@pytest.fixture
def host(machine, lan, request):
    request.node.stash[SITE] = lan
    return machine


def check_paging(host, lan):
    """Alertmanager reads its key for each connection."""
    name = f"Test_{time.monotonic_ns()}"
    host.sh(f"""cd a/etc/quorum-exporter
        request() {{ curl --silent --show-error --fail --cacert alertmanager-authority.pem --cert alertmanager-client.pem \\
            --key alertmanager-client.key "$@"; }}
        request --request POST https://localhost:9093/-/reload
        request https://localhost:9093/api/v2/alerts --json '[{{"labels": {{"alertname": "{name}", "severity": "critical"}}}}]'""")
    lan.webhook.wait_for("firing", name)


@pytest.mark.parametrize("copy", COPIES)
def test_a_copy_keeps_the_pages_the_list_and_the_secrets(host, lan, copy):
    started, targets = host.start_times(), host.sh(f"cat {TARGETS}")
    host.sh(f"cd {SETUP}; {COPIES[copy]}; {NODE} check-config")
    check_paging(host, lan)
    assert host.start_times() == started and host.sh(f"cat {TARGETS}") == targets
    # The mode of root's home directory does not count, because the user may keep the directory elsewhere.
    secrets = host.sh("grep -rlE 'PRIVATE KEY|hooks.example' a").split()
    assert len(secrets) == 4
    for secret in secrets:
        assert "Permission denied" in host.refuse(f"cd a; setpriv --reuid 65534 --regid 65534 --clear-groups cat {secret[2:]}")


def test_a_copied_list_module_file_and_certificate_need_no_restart(host, lan):
    started = host.start_times()
    host.sh(f"""echo 'modules: {{first: {{prober: tcp}}, second: {{prober: tcp}}}}' >{SETUP}/modules.yml
        rm {SETUP}/{TLS}/api.pem {SETUP}/a/etc/quorum-exporter/member.pem; {INIT} --update; rsync -a {SETUP}/a root@a.example:
        echo '- {{targets: [a.example:22, a.example:10310], labels: {{module: second}}}}' >list; rsync list root@a.example:{TARGETS}""")
    host.wait_for_targets({"a.example:22": "up", "a.example:10310": "up"})
    for port, file in [(9093, f"{TLS}/api.pem"), (10311, "a/etc/quorum-exporter/member.pem")]:
        serial = host.sh(f"openssl x509 -noout -serial -in {SETUP}/{file}").strip()
        eventually(lambda port=port, serial=serial: host.sh(
            f"openssl s_client -connect 127.0.0.1:{port} </dev/null 2>/dev/null | openssl x509 -noout -serial | grep -x {serial}"), pause=1)
    began = time.monotonic()
    assert "accepted and sent" in host.sh(f"{NODE} alerts test")
    lan.webhook.wait_for("firing", "QuorumTest", after=began)
    assert host.start_times() == started


def test_a_machine_pages_after_a_copy_that_deletes_and_after_the_next_boot(host, lan):
    states = {one["name"]: "up" for one in host.get("/api/v1/targets")["targets"]}
    host.sh(f"rsync -a --delete {SETUP}/a root@a.example:")
    check_paging(host, lan)
    eventually(lambda: host.sh("test -s a/dns/resolv.conf"), pause=1)
    host.cut_power()
    host.power_on()
    eventually(lambda: check_paging(host, lan), pause=1)
    host.wait_for_targets(states)
    host.follow("A lost target file")
    assert "a.example:22" in host.sh(f"{NODE} check-config >&2; cat {TARGETS}")
