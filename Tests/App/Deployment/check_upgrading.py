"""The changelog's "Upgrading", from the package in FORMER_PACKAGE and during an outage. For `make test-package`."""

import json
import re
import time

from alertmanagers import Target
from containers import GATEWAY, wait_for_targets
from guided_site import NOTIFY, PAGE_SECONDS, TARGETS, blocks, install_former, section_of
from programs import ROOT, eventually, fetch

STEPS = (ROOT / "CHANGELOG.md").read_text().split("\n### Upgrading\n")[1].split("\n### ")[0]
PORTS = {"dead": 5432, "returned": 5433, "late": 5434, "planned": 5435}
LIST = "".join(f"- {{targets: ['db1.example:{port}'], labels: {{module: tcp, member: {name}}}}}\n" for name, port in PORTS.items())
ROUTES = f"""cd /etc/prometheus; scp a.example:/usr/share/quorum-exporter/rules/alertmanager.* .
    sed 's|^  - name: pager$|&\\n    webhook_configs: [{{url: "https://{NOTIFY}"}}]|' alertmanager.example.yml >alertmanager.yml"""


def plain_commands(heading):
    return re.findall(r"(?s)```sh\n(.*?)```", section_of("docs/node-down.md", heading))


class Upgrade:
    """One target is down throughout, one has had an outage, one dies after the first machine's upgrade, and one has a plan."""

    def __init__(self, stack, site):
        self.site, self.a = site, site.machines["a"]
        self.servers = {name: Target(stack, f"{GATEWAY}:{port}") for name, port in PORTS.items()}
        self.states = dict.fromkeys(PORTS, "up")
        self.before = self.incident_end = None
        # The header with the web port's password, if the set-up has one.
        self.login = None

    def get(self, name, path):
        return fetch(f"http://{self.site.hosts[name].address}:10310{path}", headers=self.login)

    def document(self, name, route):
        return json.loads(self.get(name, f"/api/v1/{route}"))

    def kept(self, name):
        plans = [(plan["reason"], plan["start"], plan["end"]) for plan in self.document(name, "status")["planned_maintenance"]]
        histories = [self.document(name, f"target?name={target}")["history"] for target in ["dead", "returned"]]
        return plans, [[(outage["start"], outage.get("end")) for outage in history["outages"]] for history in histories]

    def set(self, state, *names):
        for name in names:
            self.servers[name].start() if state == "up" else self.servers[name].kill()
            self.states[name] = state

    def wait_for_states(self):
        for name in "abc":
            wait_for_targets(self.site.hosts[name].address, self.states, self.login)

    def begin_the_outage(self):
        self.a.sh(f"cat >{TARGETS}", input=LIST)
        self.wait_for_states()
        self.set("down", "returned")
        self.wait_for_states()
        self.set("up", "returned")
        self.wait_for_states()
        self.set("down", "dead")
        self.wait_for_states()
        # A target that dies within a minute joins the incident, whose next notification rightly lists both.
        self.incident_end = time.monotonic() + 65
        self.a.sh("quorum-exporter maintenance on planned --at \"$(date -u -d tomorrow +%FT%TZ)\" --for 1h --reason move")
        self.site.webhook.wait_for("firing", "QuorumServerDown", "dead", seconds=2 * PAGE_SECONDS)
        self.before = self.kept("a")
        assert len(self.before[0]) == 1 and list(map(len, self.before[1])) == [1, 1]

    def install_the_packages(self):
        (command,) = re.findall(r"\| the plain exporter \|.*? run `(.*?)`", STEPS)
        for name in "abc":
            self.site.machines[name].sh("cd; " + command.replace("NAME", name))
            if name == "a":
                time.sleep(max(0, self.incident_end - time.monotonic()))
                self.set("down", "late")

    def check(self):
        webhook = self.site.webhook
        webhook.wait_for("firing", "QuorumServerDown", "late", seconds=2 * PAGE_SECONDS)
        # A changed alert would notify within its group's interval.
        time.sleep(90)
        self.wait_for_states()
        version = self.a.sh("dpkg-deb --field /mnt/*.deb Version").strip()
        for name in "abc":
            assert self.site.machines[name].sh("dpkg-query --show --showformat='${Version}' quorum-exporter") == version
            metrics = self.get(name, "/metrics")
            assert version.startswith(re.search(r'(?m)^quorum_build_info.*[{,]version="([^"]+)"', metrics)[1])
            assert self.kept(name) == self.before
        assert "All 3 members are up" in self.a.sh("quorum-exporter status")
        assert self.document("a", "status").get("findings", []) == []
        assert [webhook.statuses("QuorumServerDown", name) for name in ["dead", "late"]] == [["firing"]] * 2

        self.set("up", "dead", "late")

        def is_resolved():
            for name in ["dead", "late"]:
                first, *others = webhook.statuses("QuorumServerDown", name)
                # Restarted Alertmanagers may repeat a recovery: "Needless notifications" in docs/rare-cases.md.
                assert (first, set(others)) == ("firing", {"resolved"})
        eventually(is_resolved, seconds=240)
        pages = {(alert["labels"]["alertname"], alert["labels"].get("member"))
                 for one in webhook.notifications for alert in one["alerts"] if alert["labels"]["severity"] == "critical"}
        assert pages == {("QuorumServerDown", "dead"), ("QuorumServerDown", "late")}


def test_the_plain_exporter(start_site, cleanup):
    site = start_site("admin", "a", "b", "c", "monitor")
    upgrade, monitor = Upgrade(cleanup, site), site.machines["monitor"]
    (certificates, members), (scraping,) = plain_commands("Start three nodes"), plain_commands("Scrape them")
    for name in ["admin", "a", "b", "c"]:
        install_former(site.machines[name])
    site.machines["admin"].sh("cd; " + certificates)
    upgrade.a.sh(f"echo [] >{TARGETS}; echo 'watch.file: {TARGETS}' >>/etc/quorum-exporter/config.yml")
    for name in "abc":
        site.machines[name].sh(members.replace("name=a", f"name={name}", 1))
    monitor.sh(f"{ROUTES}; systemctl restart prometheus-alertmanager prometheus")
    monitor.expect("curl --silent http://localhost:9090/-/ready || true", "is Ready")
    monitor.sh(scraping)
    upgrade.begin_the_outage()

    upgrade.install_the_packages()
    monitor.sh(scraping)
    monitor.sh(f"{ROUTES}; systemctl reload prometheus-alertmanager")
    assert monitor.sh("cat /etc/prometheus/quorum.rules.yml") == (ROOT / "rules/quorum.rules.yml").read_text()
    upgrade.check()


def test_a_generated_set_up(start_site, cleanup):
    site = start_site("a", "b", "c")
    upgrade = Upgrade(cleanup, site)
    for machine in site.machines.values():
        install_former(machine)
    upgrade.a.sh(f"""cd; quorum-exporter init a.example b.example c.example --notify https://{NOTIFY}
        for name in a b c; do scp -r setup/$name $name.example: && ssh $name.example ./$name/install; done""")
    upgrade.login = site.login("a")
    upgrade.begin_the_outage()

    upgrade.install_the_packages()
    ((_, _, commands),) = blocks("docs/changing.md", "Update and install")
    upgrade.a.sh("cd; " + commands)
    for name, machine in site.machines.items():
        assert f"{name} is up to date" in machine.sh(f"~/{name}/install")
    upgrade.a.expect("amtool cluster show --output=json", "(?s)(:9094.*){3}")
    upgrade.check()
