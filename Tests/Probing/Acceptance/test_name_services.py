"""Names that only the C library finds, with a name service that the test compiles. `check_mdns.py` has the real Avahi."""

# A container's name:
# - A target is down if systemd-resolved refuses a container's name, such as `webapp`.

import json
import subprocess

import pytest
from alertmanagers import Alertmanager, Target, Webhook
from programs import eventually
from scripted_dns import NXDOMAIN, start_name_server

# It notes each name in the file `asked`, hangs for `hung…`, does not know `off…` or a name that is a file, and otherwise gives 127.0.0.2.
SERVICE = r"""
#include <arpa/inet.h>
#include <netdb.h>
#include <nss.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
int LOOK_UP(char *name, struct gaih_addrtuple **found, char *buffer, size_t size, int *error, int *h_error, int *ttl) {
    FILE *asked = fopen("asked", "a");
    fprintf(asked, "%s\n", name);
    fclose(asked);
    if (strncmp(name, "hung", 4) == 0) for (int second = 0; second < 600; second++) sleep(1);
    if (strncmp(name, "off", 3) == 0 || access(name, F_OK) == 0) return *h_error = HOST_NOT_FOUND, NSS_STATUS_NOTFOUND;
    *found = (struct gaih_addrtuple *)buffer;
    **found = (struct gaih_addrtuple){.name = name, .family = AF_INET, .addr = {inet_addr("127.0.0.2")}};
    return NSS_STATUS_SUCCESS;
}
"""


@pytest.mark.parametrize("service", ["mdns4_minimal", "ldap"])
def test_any_service_finds_an_alertmanager_and_only_mdns_a_target(network, start_cluster, cleanup, tmp_path, service):
    subprocess.run(["clang", "-shared", "-fPIC", f"-DLOOK_UP=_nss_{service}_gethostbyname4_r", "-o", f"libnss_{service}.so.2", "-xc", "-"],
                   input=SERVICE, text=True, cwd=tmp_path, check=True)
    (tmp_path / "nsswitch.conf").write_text(f"hosts: files {service} [NOTFOUND=return] dns\n")
    script = 'mount --bind "$0/nsswitch.conf" /etc/nsswitch.conf && LD_LIBRARY_PATH="$0" exec "$@"'
    start_name_server(cleanup, lambda query: [query.response(code=NXDOMAIN)])
    webhook = Webhook(cleanup)
    Alertmanager(cleanup, tmp_path / "alertmanager", webhook, address="127.0.0.2:9093")
    target = Target(cleanup, "127.0.0.2:80")
    local = {"nas.local": "up", "Printer.LOCAL.": "up", "off.local": "down", "hung.local": "unknown"}
    states = (local if service == "mdns4_minimal" else dict.fromkeys(local, "down")) | {"nas.test": "down", "127.0.0.2": "up"}
    (tmp_path / "targets.json").write_text(json.dumps([{"targets": [f"{host}:80"], "labels": {"member": host}} for host in states]))
    node = start_cluster("--watch.file=tcp=targets.json", "--watch.interval=1s", "--alert.for=0s",
                         "--alert.alertmanager=http://hung.test:9093", "--alert.alertmanager=http://pager.test:9093",
                         names="a", launcher=lambda name: [*network.launcher, "sh", "-c", script, tmp_path])
    node.wait_for(states)
    webhook.wait_for("firing", "QuorumServerDown", "off.local")

    def times_asked(name):
        return (tmp_path / "asked").read_text().split().count(name)

    # An Alertmanager keeps its address when the service forgets it. Changing the hosts file expires the cache.
    (tmp_path / "pager.test").touch()
    before = times_asked("pager.test")
    (network.directory / "hosts").write_text(f"127.0.0.1 localhost {service}\n")

    def is_denied():
        assert times_asked("pager.test") > before
    eventually(is_denied, pause=0.1)
    target.kill()
    webhook.wait_for("firing", "QuorumServerDown", "127.0.0.2")
    assert [times_asked(name) for name in ["nas.test", "hung.test", "hung.local"]] == [0, 1, service == "mdns4_minimal"]
    # The threads that hang do not hold up the exit.
    node.running["a"].terminate()
    assert node.running["a"].wait(150) == 0
