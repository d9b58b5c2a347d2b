"""docs/git.md on machines with systemd, and an Alertmanager with two teams' routes. For `make test-package`; `-s` prints the commands."""

import re

from check_first_year import expect_voters, processes
from containers import wait_for_targets
from guided_site import TARGETS, blocks, install_former, section_of
from programs import eventually

MANUAL, SHOP = "docs/git.md", "https://shop.example/"
DEAD = {"db1.example:5432": "db", "db1.example:5433": "db", "shop.example:8080": "web"}
# With these, most targets are up.
HEALTHY = dict.fromkeys([f"{SHOP}{page}" for page in ["cart", "help", "news"]], "web")
TEAMS = "".join(f"  - {{name: {name}, webhook_configs: [{{url: 'https://hooks.example/{name}'}}]}}\n" for name in ["ops", "db", "web"])


def run(machine, heading, before="cd", fails=False):
    """The first block of a section."""
    commands = blocks(MANUAL, heading)[0][2]
    said = machine.sh(f"exec 2>&1; export LC_ALL=C.UTF-8; {before}; {'! ' * fails}sh -es", input=f"{{\n{commands}}} </dev/null")
    print(f"== {heading}\n{commands}{said}")
    return said


def changes(said):
    return sum(map(int, re.findall(r" changed=(\d+)", said)))


def prepare(site):
    admin = site.machines["admin"]
    admin.sh("cd; dpkg --install *.deb; git config --global user.name a; git config --global user.email a@example")
    run(admin, "The repository")
    return admin


def start_alertmanager(admin, monitor):
    """With the manual's routes, and the rest of the addition."""
    addition = admin.sh("cat ~/setup/alertmanager/addition.yml")
    shown = re.search(r"```yaml\n(.*?)```", section_of(MANUAL, "Your own Alertmanager"), re.DOTALL)[1].splitlines()
    own = "\n".join(line for line in shown if "team=" in line)
    merged = addition.replace("\nroute:\n", "\nroute:\n  receiver: ops\n").replace("        # Your routes go here.", own)
    assert all(line in merged.splitlines() for line in shown if "#" not in line)
    monitor.sh("""cat >/etc/prometheus/alertmanager.yml; echo ARGS=--cluster.listen-address= >/etc/default/prometheus-alertmanager
        systemctl reset-failed; systemctl restart prometheus-alertmanager""",
               input=merged.replace("\nreceivers:\n", "\nreceivers:\n" + TEAMS))


def test_a_team_commits_deploys_fixes_and_reverts(start_site):
    site = start_site("admin", "monitor", "a", "b", "c")
    admin, webhook = prepare(site), site.webhook
    start_alertmanager(admin, site.machines["monitor"])
    run(admin, "The secrets")
    assert admin.sh("cd ~/setup; git grep -lE -e 'hooks.example|PRIVATE KEY' -f secrets/web.password || true") == ""

    def check_out(name):
        return f"rm -rf ~/{name}; git clone --quiet ~/setup ~/{name}/setup; cd ~/{name}"

    def commit(lines):
        admin.sh("cd ~/setup; cat >>targets.yml; git commit --all --message change", input="".join(lines))

    def expect(states, names="abc"):
        for name in names:
            wait_for_targets(site.hosts[name].address, states, site.login("admin"))

    assert "secrets/heartbeat.url" in run(admin, "The CI step", check_out("ci"))
    site.follow(MANUAL, "The CI step")
    assert "Fetch" in run(admin, "Deploying", check_out("deploy"), fails=True)
    with_secrets = check_out("deploy") + "; tar -C setup -xf ~/secrets.tar.gz"
    assert changes(run(admin, "Deploying", with_secrets)) > 0
    expect({SHOP: "up"})
    before = processes(site)
    assert changes(run(admin, "Deploying", with_secrets)) == 0 and processes(site) == before

    # The shell's directory has another list.
    admin.sh(check_out("other") + "; echo '- targets: [shop.example:1]' >setup/targets.yml")
    playbook = "env --chdir ~/setup LC_ALL=C.UTF-8 ansible-playbook /usr/share/quorum-exporter/ansible/playbook.yml </dev/null 2>&1"
    said = admin.sh(f"cd ~/other/setup; export PWD; {playbook} --tags targets --limit localhost,b.example")
    assert changes(said) == 0 and "ok: [b.example]" in said and "ok: [a.example]" not in said
    for flag, reason in [("--limit b.example", "localhost,HOST"), ("--limit localhost,b", "must name"), ("--check", "has no --check")]:
        assert reason in admin.sh(f"! {playbook} {flag}")
    admin.sh(f"{playbook} --syntax-check")

    commit(["- {targets: ['https://shop.example/api'], labels: {quorum_jsn: body.ok}}\n"])
    assert "quorum_jsn" in run(admin, "The CI step", check_out("ci"), fails=True)
    assert "quorum_jsn" in run(admin, "Deploying only the targets", check_out("ci"), fails=True)
    admin.sh("cd ~/setup; git reset --hard HEAD^")

    commit(f"- {{targets: ['{target}'], labels: {{team: {team}}}}}\n" for target, team in (DEAD | HEALTHY).items())
    run(admin, "The CI step", check_out("ci"))
    assert changes(run(admin, "Deploying only the targets", check_out("ci"))) == 1
    for target in DEAD:
        webhook.wait_for("firing", "QuorumServerDown", target)

    editor = """cd; mkdir -p bin; echo 'sed -i s/8080/443/ "$1"' >bin/editor; chmod +x bin/editor; PATH=~/bin:$PATH"""
    assert "remove  shop.example:8080" in run(site.machines["b"], "A hotfix", editor)
    expect(dict.fromkeys([SHOP, *HEALTHY, "shop.example:443"], "up") | {"db1.example:5432": "down", "db1.example:5433": "down"})
    for name in "abc":
        assert site.machines[name].sh(f"ls -d {TARGETS} /tmp/*.yml /var/lib/quorum-install.* 2>/dev/null || true") == ""

    # The revert replaces the hotfix too. With a machine dead, a whole run stops, and the targets alone are deployed.
    site.destroy("a")
    admin.sh("cd ~/setup; git revert --no-edit HEAD")
    assert "UNREACHABLE" in run(admin, "Deploying", with_secrets, fails=True)
    assert changes(run(admin, "Deploying only the targets", check_out("ci"))) == 1
    expect({SHOP: "up"}, "bc")
    for target in DEAD:
        webhook.wait_for("resolved", "QuorumServerDown", target)
    webhook.wait_for("firing", "QuorumNodeDown", "a")

    sent = [(one["path"], one) for one in webhook.notifications]
    heard = {(path, alert["labels"]["alertname"], alert["labels"].get("member")) for path, one in sent for alert in one["alerts"]}
    pages = {(f"/{team}", "QuorumServerDown", target) for target, team in DEAD.items()}
    assert heard == pages | {("/ops", "QuorumNodeDown", "a"), ("/switch", "QuorumLeaderAlive", None)}
    assert [len(one["alerts"]) for path, one in sent if path == "/db" and one["status"] == "firing"] == [2]

    site.destroy("c")
    eventually(lambda: site.machines["b"].sh("quorum-exporter members list --json | grep '\"stale\" *: true'"))
    assert "No node has a quorum" in run(admin, "Deploying only the targets", check_out("ci"), fails=True)


def test_an_upgrade_from_the_former_release_keeps_the_quorum(start_site):
    site = start_site("admin", "a", "b", "c")
    a, c, nodes = site.machines["a"], site.machines["c"], [site.machines[name] for name in "abc"]
    for machine in site.machines.values():
        install_former(machine)
    admin = site.machines["admin"]
    admin.sh(f"""cd; quorum-exporter init a.example b.example c.example --notify https://hooks.example/pager
        for name in a b c; do scp -r setup/$name $name.example: && ssh $name.example ./$name/install; done
        dpkg --install *.deb; sed -i 's/^settings:/&\\n  watch.file: []/' setup/setup.yml; echo '- targets: [{SHOP}]' >setup/targets.yml""")
    a.sh(f"echo '- targets: [{SHOP}]' >{TARGETS}")
    expect_voters(a, "abc")
    former, new = a.sh("quorum-exporter --version"), admin.sh("quorum-exporter --version")

    c.sh("systemctl stop quorum-exporter")
    before = processes(site)
    assert "the quorum needs it" in run(admin, "Deploying", fails=True)
    assert processes(site) == before and [node.sh("quorum-exporter --version") for node in nodes] == [former] * 3

    c.sh("systemctl start quorum-exporter")
    assert f"{TARGETS} is not read on this machine" in run(admin, "Deploying")
    assert [node.sh("quorum-exporter --version") for node in nodes] == [new] * 3 != [former] * 3
    expect_voters(a, "abc")
    wait_for_targets(site.hosts["a"].address, {SHOP: "up"}, site.login("admin"))
    assert changes(run(admin, "Deploying")) == 0
    before = processes(site)
    assert "does not downgrade" in run(admin, "Deploying", "cd; cp /tmp/former.deb quorum-exporter_*.deb", fails=True)
    assert processes(site) == before
