"""A worker pulls each tag only once, so a release that kept the former tag would never reach the pods."""

import re

from programs import ROOT


def test_the_manifests_and_their_page_name_the_image_of_this_version() -> None:
    (source,) = ROOT.glob("Sources/**/BuildInfo.swift")
    version = re.search(r'let release\b.*"(.*)"', source.read_text())[1]
    assert re.findall(r"newTag: (.*)", (ROOT / "packaging/kubernetes/kustomization.yaml").read_text()) == [version]
    assert set(re.findall(r"registry\.example/quorum-exporter:([\w.]+)", (ROOT / "docs/kubernetes.md").read_text())) == {version}


def test_the_base_leaves_the_tag_and_the_pull_policy_to_the_user() -> None:
    """An installation that keeps the tag `latest` needs Kubernetes's default, `Always`."""
    assert re.findall(r"(?m)^ *(image.*)", (ROOT / "packaging/kubernetes/base/statefulset.yaml").read_text()) == ["image: quorum-exporter"]
