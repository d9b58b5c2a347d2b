"""What rules/alertmanager.tmpl makes of descriptions, outcomes and runbooks, by Alertmanager's own engine."""

import json
import subprocess

import pytest
from generated import PAGE, down
from programs import ROOT

NAMES = ["QuorumServerDown", "QuorumServerWaiting", "QuorumServerSlow"]
GENERIC = f"What to do: {PAGE}runbooks#quorumserverdown"


@pytest.fixture
def render(tmp_path):
    def run(part, alerts, status="firing"):
        (tmp_path / "data.json").write_text(json.dumps({"status": status, "alerts": [one | {"status": status} for one in alerts]}))
        return subprocess.check_output(["amtool", "template", "render", f"--template.glob={ROOT}/rules/alertmanager.tmpl",
                                        "--template.data=data.json", f'--template.text={{{{ template "quorum.{part}" . }}}}'],
                                       cwd=tmp_path, text=True)
    return run


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("count", [1, 2])
@pytest.mark.parametrize(("before", "after"), [("", ""), ("", "\nAdvice."), ("This may be over.\n", "\nAdvice.")])
def test_the_summary_in_a_description_is_not_repeated(render, name, count, before, after):
    alerts = [down("c", f"{number} (a[*\\E$1 ü+?|^{{", labels={"alertname": name}, description=before + after.strip())
              for number in range(count)]
    plain = render("text", alerts)
    for texts in (one["annotations"] for one in alerts):
        texts["description"] = f"{before}{texts['summary']}.{after}"
    assert render("text", alerts) == plain and after.strip() in plain


@pytest.mark.parametrize("name", NAMES[:2])
@pytest.mark.parametrize(("outcomes", "title", "color"), [
    ("a:recovered b:down c:recovered d:recovered", "4 targets: 3 recovered, 1 still down", "warning"),
    ("a:removed b:maintenance c:unknown", "3 targets: 1 in maintenance, 1 removed, 1 without data", "good"),
    ("a:down a:recovered b:recovered", "2 targets recovered", "good"),
    ("a: b:recovered", "Resolved: the alerts of 2 targets", "good")])
def test_a_resolve_counts_the_last_outcome_of_each_target(render, name, outcomes, title, color):
    alerts = [down("c", one[0], labels={"alertname": name}, outcome=one[2:]) for one in outcomes.split()]
    assert [render(part, alerts, "resolved") for part in ["title", "color"]] == [title, color]


def runbooks(render, name, urls):
    text = render("text", [down("c", f"t{at}", labels={"alertname": name, "runbook_url": url}) for at, url in enumerate(urls)])
    return [line for line in text.splitlines() if line.startswith("What to do") or "https://wiki" in line]


@pytest.mark.parametrize("name", NAMES)
def test_a_target_links_its_own_runbook_if_that_is_a_web_address(render, name):
    assert runbooks(render, name, ["https://wiki/db#down"]) == ["What to do: https://wiki/db#down"]
    for url in ["", "wiki/db", "javascript:alert(1)", "http://", "http://a b", "http://a\nb", "http://" + 400 * "a"]:
        assert runbooks(render, name, [url]) == [GENERIC]


@pytest.mark.parametrize("name", NAMES[:2])
def test_a_runbook_is_not_given_for_targets_that_have_another(render, name):
    assert runbooks(render, name, 2 * ["https://wiki/a"]) == ["What to do: https://wiki/a"]
    assert runbooks(render, name, ["https://wiki/a", "", "https://wiki/b"]) == [
        "What to do for t0: https://wiki/a", "What to do for t2: https://wiki/b", GENERIC]
    long = [f"https://wiki/{number}/{250 * 'x'}" for number in range(9)]
    assert runbooks(render, name, long) == [f"What to do for t0: {long[0]}", GENERIC]
