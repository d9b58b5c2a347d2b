"""What `init` says about a set-up that would leak a secret, or that cannot work."""

import re
import shutil
from pathlib import Path

import pytest
from test_init_update import NODE, WEB, Setup
from test_setup_in_git import HOOK, check, commit, git


@pytest.fixture
def own(binary: Path, tmp_path: Path) -> Setup:
    setup = Setup(binary, tmp_path)
    setup.run("init", "a", "--notify", HOOK)
    git(setup, "init", "--quiet")
    return setup


def write(setup: Setup, files: dict[str, str]) -> None:
    for name, text in files.items():
        (setup.path / name).parent.mkdir(parents=True, exist_ok=True)
        (setup.path / name).write_text(text)


def leaks(said: str) -> set[str]:
    return set(re.findall(r"git would take setup/(\S+),", said))


def test_every_file_with_a_secret_is_named(own: Setup) -> None:
    own.edit("setup.yml", "\n  a: a\n", "\n  a: a\n  b: b\n  c: c\n")
    own.edit("setup.yml", "\nsettings:", "\nsettings:\n  probe.config-file: modules.yml\n  web.config.file: web.yml")
    options = f"bearer_token_file: /{NODE}/token, tls_config: {{ca_file: /{NODE}/own.pem}}"
    write(own, {".gitignore": "/a\n/ca/cluster\n", "modules.yml": f"modules: {{auth: {{prober: http, http: {{{options}}}}}}}",
                "token": "s3cret", "own.pem": "public", "web.yml": WEB, "secrets/former.url": HOOK,
                "targets.yml": "- targets: ['http://shop.example/?token=s3cret']"})
    named, password = leaks(own.update()), own.text("secrets/web.password").strip()
    assert named == {name for name in commit(own) if re.search(rf"s3cret|PRIVATE KEY-|\$2y\$04|{password}", own.text(name))}
    assert {"token", f"c/{NODE}/token", f"c/{NODE}/member.key"} < named


def test_the_lines_of_a_module_file_are_named_also_without_a_repository(own: Setup) -> None:
    secret = ["basic_auth: {username: a, password: s3cret}", "authorization: {credentials: s3cret}", "headers: {X-Api-Key: s3cret}",
              "http_headers: {Cookie: {values: [s3cret]}}", "proxy_url: 'http://a:s3cret@proxy.example'", "body: 'user=a&password=s3cret'"]
    harmless = ["headers: {Accept: text/html}", "body: AUTH TLS", "valid_http_versions: [HTTP/2]"]
    modules = "".join(f"  m{number}: {{prober: http, http: {{{one}}}}}\n" for number, one in enumerate(secret + harmless))
    write(own, {"modules.yml": "modules:\n" + modules})
    own.edit("setup.yml", "\nsettings:", "\nsettings:\n  probe.config-file: modules.yml")
    assert "Warning: git" not in own.update()
    own.edit(".gitignore", "!/setup.yml", "!/setup.yml\n!/modules.yml")
    warning = "modules.yml, which has a secret in lines 2, 3, 4, 5, 6, 7. "
    status, said = check(own)
    assert status == 0 and warning in said and "HTTP/2" in said
    shutil.rmtree(own.path / ".git")
    assert warning in own.update()


def test_a_url_in_a_comment_and_a_git_without_an_answer_are_named(own: Setup) -> None:
    own.edit("setup.yml", "#warnings:", f"# notify: [{HOOK}]")
    assert leaks(own.update()) == {"setup.yml"}
    write(own, {".git/config": "["})
    assert "git does not say" in own.update()


def test_a_link_to_the_secrets_hides_no_other_file(own: Setup) -> None:
    (own.path / "secrets").symlink_to((own.path / "secrets").rename(own.path.parent / "vault"))
    git(own, "add", "--force", "ca/gossip")
    assert leaks(own.update()) == {"ca/gossip/authority.key"}


def test_a_hook_of_a_linked_worktree_names_a_staged_secret(own: Setup, monkeypatch: pytest.MonkeyPatch) -> None:
    shutil.rmtree(own.path / ".git")
    git(own, "init", "--quiet", "../main")
    git(own, "-C", "../main", "commit", "--quiet", "--allow-empty", "--message=first")
    git(own, "-C", "../main", "worktree", "add", "--quiet", "../linked")
    linked = Setup(own.binary, own.path.parent / "linked")
    shutil.copytree(own.path, linked.path)
    git(linked, "add", "--force", ".gitignore", "setup.yml", "secrets")
    directory = git(linked, "rev-parse", "--absolute-git-dir").strip()
    monkeypatch.setenv("GIT_DIR", directory)
    monkeypatch.setenv("GIT_INDEX_FILE", f"{directory}/index")
    assert leaks(check(linked)[1]) == {"secrets/notify-1.url", "secrets/web.password"}


def test_a_file_in_a_submodule_is_judged_by_the_submodule(own: Setup) -> None:
    write(own, {"shared/modules.yml": "modules: {}"})
    for words in [["init", "--quiet"], ["add", "."], ["commit", "--quiet", "--message=first"]]:
        git(own, "-C", "shared", *words)
    git(own, "submodule", "--quiet", "add", "--force", "./shared", "shared")
    own.edit("setup.yml", "\nsettings:", "\nsettings:\n  probe.config-file: shared/modules.yml")
    assert "Warning: git" not in own.update()
    write(own, {"shared/modules.yml": "modules: {auth: {prober: http, http: {bearer_token: s3cret}}}"})
    assert leaks(own.update()) == {"shared/modules.yml"}


@pytest.mark.parametrize("link", ["https://discord.com/channels/1/2", "https://discord.gg/abc", "https://discord.com/invite/abc"])
def test_the_first_run_names_a_link_for_a_browser(binary: Path, tmp_path: Path, link: str) -> None:
    assert "link for a browser" in Setup(binary, tmp_path).run("init", "a", "--notify", link)


def test_git_takes_what_ci_needs_or_init_says_so(own: Setup) -> None:
    write(own, {".github/workflows/check.yml": "on: push", ".gitlab-ci.yml": "{}", "modules.yml": "modules: {}"})
    assert "Warning" not in own.update()
    own.edit("setup.yml", "\nsettings:", "\nsettings:\n  probe.config-file: modules.yml")
    own.edit(".gitignore", "!/.github\n", "")
    assert re.findall(r"git ignores .* add (\S+)", own.update()) == ["!/modules.yml", "!/.github"]
    own.edit(".gitignore", "!/setup.yml", "!*.yml")
    (own.path / "modules.yml").unlink()
    assert "modules.yml is absent, although git does not ignore it" in check(own)[1]


def test_git_would_take_a_key_in_an_address_but_a_link_is_no_secret(own: Setup) -> None:
    url = "https://a.example/v3/9aa3d95b3bc440fa88ea12eaa4456161"
    write(own, {"targets.yml": f"- targets: ['db:1']\n  labels: {{runbook: '{url}'}}\n"})
    assert "git would take" not in own.update()
    write(own, {"targets.yml": f"- targets: ['db:1']\n- targets: ['{url}']\n"})
    assert "targets.yml, which has a secret in line 2" in own.update()


def test_git_would_take_a_secret_in_a_header_or_a_body(own: Setup) -> None:
    labels = ['quorum_headers: "Accept: a/b\\nX-Api-Key: s3cret"', "quorum_request_body: user=a&password=s3cret",
              "quorum_headers: 'Accept: text/html'", "quorum_request_body: ping"]
    write(own, {"targets.yml": "".join(f"- {{targets: ['http://a/{number}'], labels: {{{one}}}}}\n" for number, one in enumerate(labels))})
    assert re.search(r"targets.yml, which has .* lines? 1(,| and) 2\b(?!,| and)", own.update())


@pytest.mark.parametrize(("keys", "warning"), [
    ('warnings: [{opsgenie_configs: [{api_key: "${KEY}"}]}]', r"setup.yml:\d+: a value looks like a variable"),
    ("heartbeat: https://hooks.example/$TOKEN", "looks like a variable"),
    ("warnings: [{telegram_configs: [{bot_token: a, chat_id: '@s3cret'}]}]", "amtool refuses.*chat_id"),
    ("warnings: [{webhook_configs: [{url: 'http://a b/s3cret'}]}]\nexisting-alertmanagers: ['http://am.example']", "amtool refuses"),
    ("warnings: ['https://discord.com/channels/1/2']", "link for a browser"),
    ("warnings: [{email_configs: [{to: a@b.example, from: a@b.example, smarthost: 'me:s3cret@b.example:587'}]}]", "amtool refuses.*xxxxx@"),
    ("warnings:", "warnings is left empty"),
    ("warnings: []", ""),
    ("warnings: [{opsgenie_configs: [{api_key: a$B, message: '{{ $NAME := 1 }}'}]}]", ""),
    ("warnings: [{opsgenie_configs: [{message: a}]}]\nexisting-alertmanagers: ['http://am.example']", ""),
])
def test_a_receiver_that_cannot_work_is_a_warning(own: Setup, keys: str, warning: str) -> None:
    write(own, {".gitignore": "*"})
    own.edit("setup.yml", "#warnings:", keys)
    for status, said in [check(own), (0, own.update())]:
        assert status == 0 and bool(re.search(f"Warning: .*{warning}", said)) == bool(warning), said


def test_a_copy_gets_its_modes_back(own: Setup) -> None:
    paths = [own.path / name for name in ["a/install", f"a/{NODE}/member.key", "ca/cluster/authority.key", "secrets/notify-1.url"]]
    for path in paths:
        path.chmod(0o644)
    assert "would restore" in check(own)[1] and "modes of 4 " in own.update() and "Restored" not in own.update()
    assert [path.stat().st_mode & 0o777 for path in paths] == [0o700, 0o600, 0o600, 0o600]


def test_empty_fingerprints_count_as_missing(own: Setup) -> None:
    for name in ["a", "ca", "prometheus"]:
        shutil.rmtree(own.path / name)
    write(own, {"ca.fingerprints": ""})
    assert "missing or empty" in check(own)[1] and "Warning: this update made new CAs" in own.update()
