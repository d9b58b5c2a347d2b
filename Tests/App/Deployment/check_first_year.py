"""The tasks of docs/changing.md, beginning with the package in FORMER_PACKAGE. For `make test-package`; `-s` prints all commands."""

import json
import re
import socketserver

from containers import GATEWAY, wait_for_targets
from programs import eventually, fetch, login, request, serve
from guided_site import NOTIFY, PAGE_SECONDS, TARGETS, blocks, expect_refusal, install_former, section_of

MANUAL, UPDATE = "docs/changing.md", "Update and install"
DOWN, SHOP, ADDED = "db1.example:5432", "https://shop.example/", "shop.example:443"
LIST = f"- {{targets: ['{DOWN}'], labels: {{module: tcp_connect}}}}\n- {{targets: ['{SHOP}'], labels: {{module: http_2xx}}}}\n"
MODULES = "modules: {tcp_connect: {prober: tcp}, http_2xx: {prober: http}, port: {prober: tcp}}"
LOGIN = login("quorum", "secret")
PACKAGES = "cd; apt install ./quorum-exporter_*.deb prometheus-alertmanager"


def edit(admin, heading):
    """Puts the section's YAML into setup.yml. Settings are added, and other keys replaced."""
    snippet = re.search(r"```yaml\n(.*?)```", section_of(MANUAL, heading), re.DOTALL)[1]
    text = admin.sh("cat ~/setup/setup.yml")
    if snippet.startswith("settings:\n"):
        text = text.replace("\nsettings:\n", "\n" + snippet)
    else:
        for key in re.findall(r"(?m)^([a-z-]+):", snippet):
            text = re.sub(rf"(?m)^{key}:.*\n(  .*\n)*", "", text)
        text += snippet
    admin.sh("cat >~/setup/setup.yml", input=text)


def expect_voters(machine, names):
    def check():
        members = json.loads(machine.sh("quorum-exporter members list --json"))["members"]
        assert [(one["member"], one["role"], one["state"]) for one in members] == [(name, "voter", "up") for name in names]
    eventually(check)


def processes(site):
    return [site.machines[name].sh("systemctl show --property=MainPID quorum-exporter") for name in "abc"]


def test_each_task_has_at_most_five_commands():
    """With the edit, and with a loop that installs the packages."""
    for heading in [UPDATE, "Replacing a machine", "Replacing a machine under a new name", "Restoring", "Uninstalling"]:
        assert sum(len(commands.splitlines()) for _, _, commands in blocks(MANUAL, heading)) + 2 <= 5


def test_the_first_year(start_site, cleanup):
    site = start_site("admin", "a", "b", "c", "d")
    machines, admin, states = site.machines, site.machines["admin"], {DOWN: "down", SHOP: "up"}

    def check(names):
        expect_voters(machines[names[0]], names)
        for name in names:
            wait_for_targets(site.hosts[name].address, states, LOGIN)
            assert outage_starts(name) == starts

    def outage_starts(name):
        detail = json.loads(fetch(f"http://{site.hosts[name].address}:10310/api/v1/target?name={DOWN}", headers=LOGIN))
        return [outage["start"] for outage in detail["history"]["outages"]]

    for name in ["admin", "a"]:
        install_former(machines[name])
    # The password is one of the later tasks.
    admin.sh(f"""cd; quorum-exporter init a.example --no-password --notify https://{NOTIFY}
        scp -r setup/a a.example:; ssh a.example ./a/install""")
    machines["a"].sh(f"cat >{TARGETS}", input=LIST)
    site.webhook.wait_for("firing", "QuorumServerDown", DOWN, seconds=PAGE_SECONDS)
    starts = outage_starts("a")
    assert len(starts) == 1

    for machine in machines.values():
        machine.sh(PACKAGES)
    admin.sh("cd; quorum-exporter init --update; scp -r setup/a a.example:; ssh a.example ./a/install")
    machines["a"].sh("grep -x 'watch.protect: true' /etc/quorum-exporter/config.yml")
    check("a")

    admin.sh("cat >~/setup/modules.yml", input=MODULES)
    admin.sh("echo secret >~/setup/secrets/web.password")
    for heading in ["More machines", "Modules and other settings", "A password"]:
        edit(admin, heading)
        site.follow(MANUAL, UPDATE)
        check("abc")

    # Neither a certificate nor a receiver needs a restart.
    before = processes(site)
    admin.sh("""cd ~/setup; quorum-exporter certificates issue b --address b.example --days 40 --folder ca/cluster
        for ending in pem key; do mv ca/cluster/b.$ending b/etc/quorum-exporter/member.$ending; done
        scp -r b b.example:; ssh b.example ./b/install""")
    site.follow(MANUAL, UPDATE)
    machines["b"].expect("quorum-exporter certificates show /etc/quorum-exporter/member.pem", r"36\d\d days left")
    assert site.webhook.statuses("QuorumServerDown") == ["firing"]
    admin.sh("cd ~/setup; mkdir -p secrets; for name in second db; do echo https://hooks.example/$name >secrets/$name.url; done")
    admin.sh(f"echo https://{NOTIFY} >~/setup/secrets/notify-1.url")
    edit(admin, "Receivers")
    site.follow(MANUAL, UPDATE)
    assert processes(site) == before

    site.destroy("a")
    site.boot("a").sh(PACKAGES)
    site.follow(MANUAL, "Replacing a machine")
    machines["a"].sh(f"cat >>{TARGETS}", input=f"- {{targets: ['{ADDED}'], labels: {{module: port}}}}\n")
    states[ADDED] = "up"
    check("abc")
    assert request(f"http://{site.hosts['a'].address}:10310/metrics")[0] == 401

    site.destroy("c")
    edit(admin, "Replacing a machine under a new name")
    admin.sh("cd; cp -r setup trial; quorum-exporter init --update --output trial; scp -r trial/a a.example:")
    machines["a"].expect("quorum-exporter members list", r"(?m)^c +voter +down")
    expect_refusal(machines["a"], "a/install", "would end the quorum.*members remove.*needs a quorum.*recover")
    machines["a"].sh("cd /var/lib/quorum-exporter; mv admin.sock away.sock")
    expect_refusal(machines["a"], "a/install", "does not respond.*--force")
    machines["a"].sh("cd /var/lib/quorum-exporter; mv away.sock admin.sock")
    site.follow(MANUAL, "Replacing a machine under a new name")
    check("abd")
    site.check_secrets("a", "b", "d")

    # One page and its resolve for each of the two receivers. Only the machines that died may have paged too.
    serve(cleanup, socketserver.TCPServer((GATEWAY, 5432), socketserver.BaseRequestHandler))
    states[DOWN] = "up"

    def is_resolved():
        for path in ["/pager", "/second"]:
            told = [alert["status"] for one in list(site.webhook.notifications) if one["path"] == path
                    for alert in one["alerts"] if alert["labels"]["alertname"] == "QuorumServerDown"]
            # The Alertmanagers have restarted during the outage: "Needless notifications" in docs/rare-cases.md.
            assert told[:1] == ["firing"] and set(told[1:]) == {"resolved"}, told
    eventually(is_resolved, seconds=240)
    assert {one["path"] for one in site.webhook.notifications} == {"/pager", "/second"}
    pages = {(alert["labels"]["alertname"], alert["labels"].get("member"))
             for one in site.webhook.notifications for alert in one["alerts"] if alert["labels"]["severity"] == "critical"}
    assert pages <= {("QuorumServerDown", DOWN), ("QuorumNodeDown", "a"), ("QuorumNodeDown", "c")}

    admin.sh("ssh b.example quorum-exporter backup - >~/quorum.backup")
    for name in "abd":
        site.destroy(name)
    for name in "abd":
        site.boot(name).sh(PACKAGES)
    site.follow(MANUAL, "Restoring")
    check("abd")
    machines["a"].sh(f"grep -F {ADDED} {TARGETS}")

    ((_, _, purge),) = blocks(MANUAL, "Uninstalling")
    said = machines["a"].sh(purge)
    left = machines["a"].sh(f"grep -rlE '{NOTIFY}|PRIVATE KEY' /etc/quorum-exporter /etc/prometheus /etc/default || true").split()
    assert left and all(path in said or path.startswith("/etc/quorum-exporter/") for path in left) and " /etc/quorum-exporter" in said
