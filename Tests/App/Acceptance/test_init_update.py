"""`quorum-exporter init --update`. Tests/App/Deployment/check_first_year.py installs what it writes."""

# A changed cluster port:
# - If you change the port in `cluster.listen-address`, the other nodes connect to the new port.

import random
import re
import shutil
import subprocess

import pytest

NODE, ROUTES = "etc/quorum-exporter", "etc/prometheus/alertmanager.yml"
WEB = "basic_auth_users: {reader: '$2y$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW'}\n"
# A machine keeps the template of the version that set it up.
OLD_TEMPLATE = """\
# The targets to probe, in the format of Prometheus's file_sd_configs. A change reaches the whole cluster, without a restart.
#
# - targets: ["https://www.example.com/"]
#   labels: {module: http_2xx}
# - targets: ["db1.example:5432", "db2.example:5432"]
#   labels: {module: tcp_connect, team: db}
# - targets: ["router.example"]
#   labels: {module: icmp}
"""


class Setup:
    def __init__(self, binary, directory):
        self.binary, self.path = binary, directory / "setup"

    def attempt(self, *words):
        return subprocess.run([self.binary, *words], cwd=self.path.parent, capture_output=True, text=True, timeout=150)

    def run(self, *words):
        result = self.attempt(*words)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def update(self):
        return self.run("init", "--update")

    def files(self):
        return {str(path.relative_to(self.path)): path.read_bytes() for path in self.path.rglob("*") if path.is_file()}

    def text(self, path):
        return (self.path / path).read_text()

    def edit(self, pattern, old, new):
        paths = list(self.path.glob(pattern))
        assert paths and all(old in path.read_text() for path in paths)
        for path in paths:
            path.write_text(path.read_text().replace(old, new, 1))

    def refusal(self):
        before, result = self.files(), self.attempt("init", "--update")
        assert result.returncode == 1 and "s3cret" not in result.stderr and self.files() == before
        return result.stderr

    def receivers(self, *labels):
        command = ["amtool", "config", "routes", "test", f"--config.file=a/{ROUTES}", *labels]
        return subprocess.check_output(command, cwd=self.path, text=True).strip().removeprefix("nobody,")


@pytest.fixture
def new(binary, tmp_path):
    setup = Setup(binary, tmp_path)
    setup.run("init", "a.example", "--notify", "https://hooks.example/s3cret")
    return setup


def test_an_update_without_an_edit_changes_nothing_however_the_file_was_saved(new):
    before, text = new.files(), new.text("setup.yml")
    for saved in [text.encode(), b"\xef\xbb\xbf" + text.replace("\n", "\r\n").encode()]:
        (new.path / "setup.yml").write_bytes(saved)
        assert "up to date" in new.update() and new.files() == before | {"setup.yml": saved}
    (new.path / "setup.yml").write_text(text, encoding="utf-16")
    assert "save the file as UTF-8" in new.refusal()


@pytest.mark.parametrize("setting, wait", [("", "7s"), ("watch.url-interval: 5s", "7s"), ("watch.url-interval: 10m", "37s")])
def test_pages_wait_for_the_interval_of_urls(new, setting, wait):
    assert "watch.url-interval: 15s" in new.text(f"a/{NODE}/config.yml") and new.text(f"a/{ROUTES}").count("group_wait: 22s") == 2
    new.edit("setup.yml", "watch.url-interval: 15s", setting)
    new.update()
    assert new.text(f"a/{ROUTES}").count(f"group_wait: {wait}") == 2
    assert ("url-interval" in new.text(f"a/{NODE}/config.yml")) == bool(setting)


def test_later_machines_only_join_and_one_that_leaves_is_named(new):
    before = new.files()
    new.edit("setup.yml", "  a: a.example\n", "  a: a.example\n  b: b.example\n  c: c.example\n")
    new.update()
    assert all(new.files()[path] == content for path, content in before.items() if path.endswith((".pem", ".key")))
    for name in "abc":
        configuration = new.text(f"{name}/{NODE}/config.yml")
        assert "initial-members" not in configuration and "cluster.join" in configuration and "watch.protect: true" in configuration
        assert "watch.follow-redirects: true" in configuration and "events.responses: true" in configuration
    assert re.search(r"36\d\d days left", new.run("certificates", "show", f"setup/c/{NODE}/member.pem"))

    new.edit("setup.yml", "  a: a.example\n", "  d: d.example\n")
    assert re.search(r"(?s)members remove a.*Without a quorum.*recover.*\./d/install.*\./b/install", new.update())
    assert not (new.path / "a").exists() and [path.parts[-4] for path in new.path.rglob("targets.yml")] == ["d"]


def test_only_a_certificate_near_its_end_is_issued_again(new):
    for days, is_renewed in [(200, False), (40, True)]:
        new.run("certificates", "issue", "a", "--address=a.example", f"--days={days}", "--folder=setup/ca/cluster")
        for ending in ["pem", "key"]:
            shutil.move(new.path / f"ca/cluster/a.{ending}", new.path / f"a/{NODE}/member.{ending}")
        before = new.text(f"a/{NODE}/member.pem")
        new.update()
        assert (new.text(f"a/{NODE}/member.pem") != before) == is_renewed
    (new.path / "ca/cluster/authority.key").unlink()
    assert "is missing" in new.refusal()


def test_the_examples_in_the_comments_work(new):
    files = {"web.yml": WEB, "modules.yml": "modules: {a: {prober: tcp, tcp: {tls_config: {ca_file: /etc/quorum-exporter/own.pem}}}}",
             "own.pem": "ours", "windows.yml": "windows: []", "logo.svg": '<svg xmlns="http://www.w3.org/2000/svg"/>'}
    for name, text in files.items():
        (new.path / name).write_text(text)
    for name in ["pager", "chat", "db", "db-chat", "heartbeat"]:
        (new.path / f"secrets/{name}.url").write_text(f"https://hooks.example/{name}")
    examples = new.text("setup.yml").split("#existing-alertmanagers")[0]
    (new.path / "setup.yml").write_text(re.sub(r"(?m)^#(?=[a-z]|  [^ ]|    [^ ])", "", examples))
    new.edit("setup.yml", "\nweb-password:", "\n#web-password:")
    assert "quorum.password" in new.update()
    assert {name: new.text(f"a/{NODE}/{name}") for name in files} == files
    assert new.receivers("alertname=QuorumServerDown", "team=db") == "db" and "repeat_interval: 12h" in new.text(f"a/{ROUTES}")
    assert "--log.level=debug" in new.text("a/etc/default/prometheus-alertmanager")


@pytest.mark.parametrize(("file", "old", "text", "message"), [
    ("setup.yml", "\nnotify:", "\nnotfy:", r"setup.yml:\d+: .*did you mean notify"),
    ("setup.yml", "\nsettings:", "\nsettings:\n  watch.interval: soon", "watch.interval.*soon"),
    ("setup.yml", "\nsettings:", "\nsettings:\n  web.config.file: web.yml", "web.yml does not exist"),
    ("setup.yml", "\nsettings:", "\nsettings:\n  web.config.file: ca/cluster/authority.key", "cannot be copied"),
    ("setup.yml", "\nsettings:", "\nalertmanager: {route: {repeat_intervall: 1h}}\nsettings:", r"yml:\d+: .*did you mean repeat_interval"),
    ("setup.yml", "\nsettings:", "\nalertmanager: {route: {routes: [{matchers: [a=b], receiver: pagr}]}}\nsettings:", "no receiver.*pager"),
    ("setup.yml", "\nsettings:", "\nalertmanager: {receivers: [{name: x, slack_config: []}]}\nsettings:", "did you mean slack_configs"),
    ("setup.yml", "\nsettings:", "\nalertmanager: {inhibit_rules: [{equals: [a]}]}\nsettings:", "did you mean equal"),
    ("setup.yml", "  a: a.example", "  b: b.example", "no machine to join"),
    (f"a/{ROUTES}", "group_wait: 22s", "group_wait: 2s", f"(?s)edited.*a/{ROUTES}"),
])
def test_an_error_is_named_and_writes_nothing(new, file, old, text, message):
    new.edit(file, old, text)
    assert re.search(message, new.refusal())


def test_a_damaged_file_is_read_or_refused(new):
    draw, lines = random.Random(1), [line for line in new.text("setup.yml").splitlines() if line and not line.startswith("# ")]
    statuses = set()
    for _ in range(12):
        damaged, at = list(lines), draw.randrange(len(lines))
        damaged[at] = draw.choice(["", "  ", "- ", "["]) + lines[at].lstrip("#")[:draw.randrange(1, 30)]
        (new.path / "setup.yml").write_text("\n".join(damaged))
        before, status = new.files(), new.attempt("init", "--update").returncode
        assert status == 0 or (status == 1 and new.files() == before)
        statuses.add(status)
    assert statuses == {0, 1}


def test_a_directory_without_its_description_is_refused(new):
    (new.path / "setup.yml").unlink()
    assert "has no setup.yml. Name the set-up with --output" in new.refusal()


def test_an_old_setup_keeps_its_one_ca_for_alertmanager(binary, tmp_path):
    setup = Setup(binary, tmp_path)
    setup.run("init", "a.example", "b.example", "c.example")
    shutil.rmtree(setup.path / "ca/gossip")
    (setup.path / "ca.fingerprints").unlink()
    for name in "abc":
        shutil.rmtree(setup.path / name)
    setup.update()
    copies = {path.read_text() for path in setup.path.glob("?/etc/prometheus/**/*authority.pem")}
    assert copies == {setup.text("ca/alertmanager/authority.pem")} and not (setup.path / "ca/gossip").exists()
    assert "up to date" in setup.update()


def test_the_machine_that_gets_the_target_file_is_named(new):
    new.edit("setup.yml", "\nmachines:\n", "\nmachines:\n  y: y.example\n  z: z.example\n")
    assert "targets.yml on y.example" in new.update()


def test_without_its_record_an_update_overwrites_nothing(new):
    (new.path / ".generated").unlink()
    new.edit(f"a/{ROUTES}", "group_wait: 22s", "group_wait: 2s")
    assert f"a/{ROUTES}" in new.refusal()


def test_a_moved_machine_is_installed_first(binary, tmp_path):
    setup = Setup(binary, tmp_path)
    setup.run("init", "a.example", "b.example", "c.example")
    setup.edit("setup.yml", "c.example", "moved.example")
    assert re.findall(r"ssh root@(\w+)", setup.update()) == ["moved", "a", "b"]
    setup.edit("setup.yml", "\nsettings:\n", "\nsettings:\n  log.level: debug\n")
    assert re.findall(r"ssh root@(\w+)", setup.update()) == ["a", "b", "moved"]


@pytest.mark.parametrize("addition, is_template", [("", True), ("# Nothing, on purpose.\n", False)])
@pytest.mark.parametrize("is_former", [True, False])
def test_the_template_of_each_release_is_no_list_of_the_users(new, is_former, addition, is_template):
    """An installer that took it for the user's list would remove all targets."""
    targets = new.path / f"a/{NODE}/targets.yml"
    if is_former:
        targets.write_text(OLD_TEMPLATE)
    targets.write_text(targets.read_text() + addition)
    functions = re.findall(r"(?ms)^template\(\) \{.*?^\}$|^is_template\(\) [^\n]*", new.text("a/install"))
    asked = subprocess.run(["sh", "-c", "\n".join([f"targets={targets}", *functions, "is_template"])], timeout=150)
    assert asked.returncode == (0 if is_template else 1)
    for machines in ["  a: a.example\n  b: b.example\n  c: c.example\n", "  d: d.example\n"]:
        new.edit("setup.yml", "  a: a.example\n", machines)
        new.update()
    assert targets.exists() != is_template
