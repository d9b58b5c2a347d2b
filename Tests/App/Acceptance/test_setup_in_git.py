"""A set-up in a real git repository. Tests/App/Deployment/check_team.py deploys one."""

# What git tracks:
# - The generated `.gitignore` lists the files that git tracks, and says how to add more. One tracked file is `ca.fingerprints`. It stops
#   `init` from creating new CAs in a checkout that lacks the CAs' keys.

import json
import re
import shutil
import subprocess

import pytest
from test_init_update import NODE, ROUTES, WEB, Setup
from test_setup_routes import expect_routes

HOOK = "https://hooks.example/s3cret"
LIST = "- {targets: ['db.example:5432'], labels: {module: port, quorum_probers: a}}\n"
FILES = "\nsettings:\n  watch.file: []\n  probe.config-file: modules.yml\n  web.config.file: web.yml\n"


def git(setup, *words):
    return subprocess.check_output(["git", "-c", "user.name=a", "-c", "user.email=a@example", *words], cwd=setup.path, text=True)


def commit(setup):
    git(setup, "init", "--quiet")
    git(setup, "add", "-A")
    git(setup, "commit", "--quiet", "--message=change")
    return git(setup, "ls-files").split()


def copy(setup, directory, is_clone=False):
    other = Setup(setup.binary, directory)
    if is_clone:
        git(setup, "clone", "--quiet", ".", other.path)
    else:
        shutil.copytree(setup.path, other.path)
    return other


def check(setup):
    before, result = setup.files(), setup.attempt("init", "--update", "--check")
    assert setup.files() == before and "s3cret" not in result.stdout + result.stderr
    return result.returncode, result.stdout + result.stderr


@pytest.fixture(scope="module")
def original(binary, tmp_path_factory):
    setup = Setup(binary, tmp_path_factory.mktemp("original"))
    setup.run("init", "a", "b", "c", "--notify", HOOK, "--notify", "pagerduty:s3cret", "--heartbeat", HOOK + "/switch")
    for name, text in {"targets.yml": LIST, "modules.yml": "modules: {port: {prober: tcp}}", "web.yml": WEB}.items():
        (setup.path / name).write_text(text)
    setup.edit("setup.yml", "\nsettings:\n", FILES)
    setup.edit(".gitignore", "!/setup.yml", "!/setup.yml\n!/modules.yml")
    setup.said, setup.committed = setup.update(), commit(setup)
    return setup


@pytest.fixture
def whole(original, tmp_path):
    return copy(original, tmp_path)


@pytest.fixture
def checkout(original, tmp_path):
    return copy(original, tmp_path / "checkout", is_clone=True)


def test_git_takes_no_secret_and_no_machine_has_the_list(original):
    assert original.committed == [".gitignore", "ca.fingerprints", "modules.yml", "setup.yml", "targets.yml"]
    assert not any(re.search("s3cret|PRIVATE KEY", original.text(name)) for name in original.committed)
    assert "Warning" not in original.said and not list(original.path.glob("*/etc/*/targets.yml"))
    assert "watch.file" not in original.text(f"a/{NODE}/config.yml")
    printed = subprocess.check_output(["openssl", "x509", "-noout", "-fingerprint", "-sha256", "-in", "ca/gossip/authority.pem"],
                                      cwd=original.path, text=True)
    assert "ca/gossip " + printed.split("=")[1] in original.text("ca.fingerprints")


@pytest.mark.parametrize("only_certificates", [False, True])
def test_a_checkout_with_the_named_files_generates_the_same_bytes(original, checkout, only_certificates):
    named = " ".join(re.findall(r"(?m)^  [A-Za-z' ]+: +(.*)", original.said)).split()
    for path, content in original.files().items():
        is_left_out = only_certificates and re.match(r"\.generated|([abc]|prometheus)/.*(?<!\.pem)(?<!\.key)$", path)
        if path.split("/")[0] in named and not is_left_out:
            (checkout.path / path).parent.mkdir(parents=True, exist_ok=True)
            (checkout.path / path).write_bytes(content)
    checkout.update()
    made, kept = ({path: data for path, data in one.files().items() if not path.startswith(".git/")} for one in [checkout, original])
    assert made == kept


def test_a_checkout_without_its_keys_makes_no_new_ca(original, checkout):
    for name in ["secrets", "web.yml"]:
        assert re.search(f"{name}.* does not exist|is missing", checkout.refusal())
        subprocess.run(["cp", "-r", original.path / name, checkout.path], check=True)
    assert re.search(r"(?s)ca/cluster/authority.pem or its key is missing.*Fetch setup/ca/cluster", checkout.refusal())
    shutil.copytree(original.path / "ca", checkout.path / "ca", ignore=shutil.ignore_patterns("gossip"))
    assert "Fetch setup/ca/gossip" in checkout.refusal()

    shutil.rmtree(checkout.path / "ca")
    (checkout.path / "ca.fingerprints").unlink()
    assert "Warning: this update made new CAs" in checkout.update()
    git(checkout, "checkout", "ca.fingerprints")
    assert re.search("(?s)is not the CA.*delete setup/ca.fingerprints", checkout.refusal())


def test_the_documented_rotation_works(original, whole):
    whole.run("certificates", "create-authority", "--folder=new", "--cluster.name=default")
    old, new = whole.text("ca/cluster/authority.pem"), (whole.path.parent / "new/authority.pem").read_text()
    for step, (text, count) in enumerate([(old + new, 2), (new + old, 2), (new, 1)]):
        (whole.path / "ca/cluster/authority.pem").write_text(text)
        if step == 1:
            shutil.copy(whole.path.parent / "new/authority.key", whole.path / "ca/cluster")
        said = whole.update()
        assert whole.text("ca.fingerprints").count("ca/cluster") == count and "Commit it" in said
        assert ("Issued 3 certificates" in said) == (step == 1)
        stale = copy(whole, whole.path.parent / str(step))
        shutil.copytree(original.path / "ca", stale.path / "ca", dirs_exist_ok=True)
        assert step == 0 or "is not the CA" in stale.refusal(), "a copy from before the rotation brings the old CA back"


def test_a_check_names_absent_secrets_and_with_them_the_machines_that_would_change(whole, checkout):
    status, said = check(checkout)
    assert status == 0 and all(name in said for name in ["ca/cluster", "secrets/notify-2.url", "heartbeat.url", "web.yml"])
    assert "Warning" not in said and "Checked the target list" in said
    assert "No machine would change" in check(whole)[1]
    whole.edit("setup.yml", "#machine-settings:", "machine-settings: {b: {log.level: debug}}")
    assert check(whole)[0] == 0 and "These machines would change: b\n" in check(whole)[1]


@pytest.mark.parametrize(("file", "old", "new", "message"), [
    ("setup.yml", "\nnotify:", "\nnotfy:", "did you mean notify"),
    ("setup.yml", "\nsettings:", "\nsettings:\n  watch.interval: soon", "watch.interval"),
    ("setup.yml", "file: modules.yml", "file: modlues.yml", "did you mean modules.yml"),
    ("setup.yml", "#owners:", "owners: [{name: web, matchers: [team='web'], notify: [{file: secrets/web.url}]}]", "will not match"),
    ("setup.yml", "file: secrets/notify-1.url", f"file: {HOOK}", "names no file"),
    ("modules.yml", "prober: tcp", "prober: tcp, timeuot: 1s", "modules.yml:1"),
    ("targets.yml", "module: port", "module: prot", "prot"),
    ("targets.yml", "quorum_probers: a", "quorum_probers: z", r"\bz\b"),
    ("targets.yml", "quorum_probers: a", "quorum_jsn: a", "quorum_jsn"),
    ("targets.yml", "targets:", "target:", "targets.yml:1"),
    ("targets.yml", "- {", "# - {", "the file holds nothing"),
    ("targets.yml", "- {", "[] # - {", "the list is empty"),
    ("setup.yml", "\n  watch.file: []", "", "a reads a target file of its own"),
])
def test_a_check_without_secrets_stops_an_error(checkout, file, old, new, message):
    checkout.edit(file, old, new)
    status, said = check(checkout)
    assert status == 2 and re.search(message, said), said


def test_a_secret_module_file_is_skipped_and_the_list_is_still_checked(checkout):
    (checkout.path / "modules.yml").unlink()
    assert check(checkout)[0] == 2, "git should have it"
    checkout.edit(".gitignore", "!/modules.yml\n", "")
    assert check(checkout)[0] == 0 and re.search("(?s)mistyped module.*setup/modules.yml", check(checkout)[1])
    checkout.edit("targets.yml", "targets:", "target:")
    assert check(checkout)[0] == 2


def test_a_file_that_git_should_have_is_not_skipped(checkout):
    checkout.edit(".gitignore", "!/setup.yml", "!/setup.yml\n!/web.yml\n!/web.pem\n!/conf")
    (checkout.path / "web.yml").write_text("tls_server_config: {cert_file: web.pem, key_file: web.key}")
    (checkout.path / "web.pem").write_text("a certificate")
    assert check(checkout)[0] == 0 and "setup/web.key" in check(checkout)[1]
    (checkout.path / "targets.yml").unlink()
    assert "targets.yml does not exist" in check(checkout)[1]
    checkout.edit("setup.yml", "file: modules.yml", "file: conf/other.yml")
    assert "conf/other.yml does not exist" in check(checkout)[1]


def test_a_secret_file_reads_the_same_however_it_was_saved(whole):
    path, before = whole.path / "secrets/notify-1.url", whole.text(f"a/{ROUTES}")
    for saved in [HOOK.encode(), b"\xef\xbb\xbf " + HOOK.encode() + b"\r\n\r\n", f"# ours\n- {HOOK}".encode()]:
        path.write_bytes(saved)
        whole.update()
        assert whole.text(f"a/{ROUTES}") == before
    for encoding in ["utf-16", "utf-16-le"]:
        path.write_text(HOOK, encoding=encoding)
        assert "save the file as UTF-8" in whole.refusal()
    path.write_text("opsgenie_configs: [{api_key: s3cret}]")
    assert "opsgenie_configs" in whole.update()
    for text, message in [("", "is empty"), ("hooks.example/s3cret", "notify-1.url is not a URL")]:
        path.write_text(text)
        assert message in whole.refusal()


def test_urls_in_the_file_work_with_a_warning_if_git_would_take_them(whole):
    warning, before = "git would take setup/setup.yml", whole.text(f"a/{ROUTES}")
    header = "alertmanager: {global: {http_config: {http_headers: {Key: {secrets: [s3cret]}}}}}"
    whole.edit("setup.yml", "#alertmanager:", header)
    assert warning in check(whole)[1]
    whole.edit("setup.yml", header, "")
    whole.edit("setup.yml", "- file: secrets/notify-1.url", f"- {HOOK}")
    assert warning in whole.update() and warning in check(whole)[1] and whole.text(f"a/{ROUTES}") == before

    # A directory whose setup.yml is committed already.
    (whole.path / ".gitignore").unlink()
    assert warning in whole.update()
    shutil.rmtree(whole.path / ".git")
    assert "git would take" not in whole.update() and "setup.yml" not in commit(whole)

    (whole.path / ".gitignore").write_text("*.key\n")
    assert f"git would take setup/a/{ROUTES}" in whole.update() and whole.text(".gitignore") == "*.key\n"


def test_the_teams_own_routes_decide(binary, tmp_path):
    setup = Setup(binary, tmp_path)
    assert "addition.yml" in setup.run("init", "a", "--alertmanager=http://am.example:9093", "--heartbeat", HOOK)
    addition = setup.text("alertmanager/addition.yml")
    assert len(addition.splitlines()) < 40 and addition.count("QuorumLeaderAlive") == 3
    path = setup.path / "merged.yml"
    path.write_text(addition.replace("\nroute:\n", "\nroute:\n  receiver: ops\n")
                    .replace("# Your routes go here.", "- {matchers: [team=db], receiver: db}")
                    .replace("\nreceivers:\n", "\nreceivers:\n  - name: ops\n  - name: db\n"))
    expect_routes(path, {"ServerDown team=db": "db", "ServerSlow team=db": "db", "NodeDown": "ops", "PagesAtRisk": "",
                         "LeaderAlive team=db": "quorum-heartbeat", "Watchdog": "quorum-watchdog"})
    subprocess.run(["amtool", "config", "routes", "test", f"--config.file={path}", "--verify.receivers=db", "alertname=Disk", "team=db"],
                   check=True)


def test_the_generated_routes_can_name_existing_receivers(binary, tmp_path):
    setup = Setup(binary, tmp_path)
    setup.run("init", "a", "--alertmanager=http://am.example:9093")
    keys = {"machines": {"a": "a"}, "initial-members": ["a"], "notify": [{"receiver": "on call"}], "heartbeat": {"receiver": "switch"},
            "owners": [{"name": "db", "matchers": ["team=db"], "notify": [{"receiver": "dba"}], "warnings": [{"receiver": "chat"}]}]}
    (setup.path / "setup.yml").write_text(json.dumps(keys))
    assert "needs existing-alertmanagers" in setup.refusal()
    keys["existing-alertmanagers"] = ["http://am.example:9093"]
    (setup.path / "setup.yml").write_text(json.dumps(keys | {"notify": [{"receiver": "on call"}, HOOK]}))
    assert "only entry" in setup.refusal()
    (setup.path / "setup.yml").write_text(json.dumps(keys))
    assert "go to: your receiver on call" in setup.update()
    path, own = setup.path / "alertmanager/merged.yml", "".join(f"  - name: {name}\n" for name in ["on call", "switch", "dba", "chat"])
    path.write_text(setup.text("alertmanager/routes.yml").replace("\nroute:\n", "\nroute:\n  receiver: quorum-nobody\n")
                    .replace("\nreceivers:\n", "\nreceivers:\n" + own))
    expect_routes(path, {"ServerDown": "on call", "ServerSlow": "on call", "ServerDown team=db": "dba", "ServerSlow team=db": "chat",
                         "LeaderAlive": "switch"})


def test_a_deployment_names_its_changes_and_needs_no_first_machine(start_cluster, tmp_path):
    cluster = start_cluster()

    def apply(targets, *flags, name="b"):
        (tmp_path / "list.json").write_text(json.dumps(
            [{"targets": [f"127.0.0.1:{port}"], "labels": {"member": member}} for member, port in targets.items()]))
        return cluster.succeed("watch", "apply", "list.json", *flags, name=name)
    first, second = {"db": 1, "old": 2, "web": 3}, {"db": 4, "new": 5, "web": 3}
    assert json.loads(apply(first, "--json", name="a"))["has_changes"]
    cluster.wait_for(dict.fromkeys(first, "down"), "b")
    cluster.kill("a")
    assert apply(second, "--dry-run") == ("adds 1, removes 1, changes 1\n  add     new\n  remove  old\n  change  db\n"
                                          "the history of old ends, because no target continues it\n")
    tried = json.loads(apply(second, "--dry-run", "--json"))
    assert tried["has_changes"] and tried["dry_run"] and tried["changes"]["names"]["removed"] == ["old"] and "old" in cluster.targets("b")
    apply(second)
    cluster.wait_for(dict.fromkeys(second, "down"), "c")
    assert [json.loads(apply(second, "--json", *flags, name="c"))["has_changes"] for flags in [["--dry-run"], []]] == [False, False]
