"""The password that `init` generates for the web port."""

import re
import shutil
import ssl
import stat
import subprocess
import urllib.request
from contextlib import ExitStack
from pathlib import Path

import pytest
from programs import HOST, ROOT, Prometheus, eventually, free_addresses, login, request, start
from test_init import relocate
from test_init_update import NODE, WEB, Setup

LINE, FILE = "web-password: {file: secrets/web.password}", "secrets/web.password"


def create(binary: Path, directory: Path, *flags: str) -> tuple[Setup, str]:
    setup = Setup(binary, directory)
    return setup, setup.run("init", f"a={HOST}", *flags)


@pytest.fixture
def new(binary, tmp_path):
    return create(binary, tmp_path)[0]


def serve(stack: ExitStack, setup: Setup, *settings: str) -> str:
    """Runs the node of `a`, on free ports and without an Alertmanager. Returns its web address."""
    web, peer = free_addresses(2)
    lines = [f"web.listen-address: '{web}'", f"cluster.listen-address: '{peer}'", "alert.alertmanager: []", "alert.label: []",
             "alert.alertmanager-config-file: []", "alert.warnings: []", *settings]
    setup.edit("setup.yml", "  alert.reload-on-return: true\n", "".join(f"  {line}\n" for line in lines))
    setup.update()
    machine = shutil.copytree(setup.path / "a", setup.path.parent / "machine")
    start(stack, machine, "node", setup.binary, "serve", relocate(machine), "--admin.socket=node.socket")
    return web


def expect_a_scrape(stack: ExitStack, setup: Setup) -> None:
    directory = shutil.copytree(setup.path / "prometheus", setup.path.parent / "monitor")
    configuration = setup.text("prometheus/prometheus.yml").partition("\nalerting:")[0].replace("15s", "1s")
    prometheus = Prometheus(stack, directory, configuration)

    def check() -> None:
        assert prometheus.ask("query", query="quorum_build_info")
    eventually(check, seconds=60)


def test_only_the_generated_password_opens_the_port_and_the_generated_clients_get_in(binary, tmp_path, cleanup):
    setup, said = create(binary, tmp_path, "--docker")
    password, web = setup.text(FILE).strip(), serve(cleanup, setup)
    assert f"setup/{FILE}" in said and "clear text" in said and password not in said and re.fullmatch(r"\w{24}", password)
    assert eventually(lambda: request(f"http://{web}/", login("quorum", password)), seconds=60)[0] == 200
    for path in ["", "metrics", "api/v1/targets", "api/v1/events"]:
        assert [request(f"http://{web}/{path}", one)[0] for one in [None, login("quorum", ""), login("quorum", password[:-1])]] == [401] * 3
    copies = [name for name, content in setup.files().items() if password.encode() in content]
    assert sorted(copies) == ["prometheus/quorum-web.password", FILE]
    assert [stat.S_IMODE((setup.path / name).stat().st_mode) for name in copies] == [0o600] * 2
    setup.run("probe", re.search(r"HEALTH_CHECK:-(.*?)}", setup.text("a/compose.yaml"))[1])
    expect_a_scrape(cleanup, setup)


def test_the_manuals_tls_and_a_further_user_keep_the_password(new, cleanup):
    tls = re.search(r"(?m)^    (tls_server_config: .*)", (ROOT / "docs/changing.md").read_text())[1]
    (new.path / "web.yml").write_text(f"{tls}\n{WEB}")
    (new.path / FILE).write_text("  my own: #password\r\n")
    web = serve(cleanup, new, "web.config.file: web.yml")
    context = ssl.create_default_context(cafile=new.path / "ca/cluster/authority.pem")
    client = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))

    def visit(headers: dict[str, str]) -> None:
        client.open(urllib.request.Request(f"https://{web}/metrics", headers=headers), timeout=150).close()
    eventually(lambda: visit(login("quorum", "my own: #password")), seconds=60)
    visit(login("reader", "secret"))
    with pytest.raises(OSError, match="401"):
        visit({})
    expect_a_scrape(cleanup, new)


def test_the_flag_turns_it_off_and_an_update_adds_none(binary, tmp_path, cleanup):
    setup, said = create(binary, tmp_path, "--no-password", "--docker")
    web = serve(cleanup, setup)
    assert "open to anyone" in said and not [name for name in setup.files() if "password" in name]
    assert "basic_auth" not in setup.text("prometheus/prometheus.yml") and f"http://{web}/-/healthy" in setup.text("a/compose.yaml")
    assert eventually(lambda: request(f"http://{web}/metrics"), seconds=60)[0] == 200
    assert "remove web-password" in setup.attempt("init", "--update", "--no-password").stderr


def test_each_set_up_has_its_own_and_an_update_follows_only_an_edit(new, binary, tmp_path):
    (tmp_path / "other").mkdir()
    assert create(binary, tmp_path / "other")[0].text(FILE) != new.text(FILE)
    before = new.files()
    assert "up to date" in new.update() and new.files() == before
    (new.path / FILE).write_text("another")
    assert "If you use Prometheus" in new.update()
    changed = {name for name, content in new.files().items() if before[name] != content}
    assert changed == {FILE, "prometheus/quorum-web.password", f"a/{NODE}/web-password.yml", ".generated"}
    new.edit("setup.yml", LINE, "")
    new.update()
    assert [name for name in new.files() if "password" in name] == [FILE] and "web.config.file" not in new.text(f"a/{NODE}/config.yml")


def test_git_takes_no_password_and_a_checkout_without_it_is_checked_but_not_updated(new):
    subprocess.run("git init --quiet && git add --all", shell=True, cwd=new.path, check=True)
    assert subprocess.run(["git", "grep", "--cached", "-e", r"\$2y\$10\$\w", "-f", FILE], cwd=new.path).returncode == 1
    (new.path / FILE).unlink()
    assert f"absent: setup/{FILE}" in new.run("init", "--update", "--check")
    assert "Fetch it" in new.refusal()


@pytest.mark.parametrize(("file", "old", "text", "message"), [
    ("setup.yml", LINE, "web-password: s3cret", "names no file"), ("setup.yml", LINE, "web-password:", "remove the key"),
    ("setup.yml", "\nsettings:", "\nsettings:\n  web.config.file: /srv/web.yml", "no file beside setup.yml"),
    ("setup.yml", "\nsettings:", "\nmachine-settings: {a: {web.config.file: []}}\nsettings:", "no file beside setup.yml"),
    ("setup.yml", "\nsettings:", "\nsettings:\n  web.config.file: web.yml", "web.yml:1: .*already makes the user quorum"),
    (FILE, None, " \n", "is empty"), (FILE, None, "s3cret\ns3cret", "one line"), (FILE, None, "s3cret" * 13, "72 bytes"),
])
def test_a_password_that_would_not_protect_the_port_is_refused(new, file, old, text, message):
    (new.path / "web.yml").write_text(WEB.replace("reader", "quorum"))
    new.edit(file, old or new.text(file), text)
    assert re.search(message, new.refusal())
