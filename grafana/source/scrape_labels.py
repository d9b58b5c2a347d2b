"""Makes a query work where the scrape job sets a label that the exporter uses too.

Prometheus then renames the exporter's label, so that `role="target"` becomes `exported_role="target"`. A target's own `role` has that name
already, and then the exporter's becomes `exported_exported_role`.
"""

import itertools
import re
from pathlib import Path

from promql import NODE, NOT_TARGET, TARGET, copied, labelled, series

_MANUAL: str = (Path(__file__).resolve().parents[2] / "docs/metrics.md").read_text(encoding="utf-8")
# MetricDocumentationTests keeps this table equal to the catalogue. A scrape job must not set `member` or `alertname`.
_OWN_LABELS: dict[str, list[str]] = {
    name + "_bucket" * (kind == "histogram"): [label for label in re.findall(r"\w+", labels) if label not in ["member", "alertname"]]
    + ["le"] * (kind == "histogram")
    for name, kind, labels in re.findall(r"^\| `(\w+)` \| (\w+) \|(.*?)\|", _MANUAL, re.MULTILINE)
}
_WITH_TARGET_LABELS: set[str] = {"quorum_member_up", "quorum_member_down_info"}
# A selector, with the function around it if that needs a plain selector.
_READ: re.Pattern[str] = re.compile(
    r"(?P<call>\b(?:\w+_over_time|i?rate|timestamp)\()?\b(?P<name>quorum_\w+)\{(?P<matchers>[^}]*)\}(?P<rest>(?(call)[^()]*\)))")


def tolerant(query: str) -> str:
    """Selects by both names of each label, and restores the labels that the rest of the query names.

    Series with a target's own labels need `restored` instead, which is too long to repeat for each selector.
    """
    named: set[str] = {"le", *re.findall(r"\w+", re.sub(r"\{[^}]*\}|without \([^)]*\)", "", query))}

    def rewritten(read: re.Match[str]) -> str:
        own = _OWN_LABELS.get(read["name"], [])
        is_listed = read["name"] in _WITH_TARGET_LABELS
        matchers = re.findall(r'[\w$]+[=!~]+"[^"]*"', read["matchers"])
        choices = itertools.product(*(_spellings(matcher, own, is_listed) for matcher in matchers))
        reads = [f"{read['call'] or ''}{read['name']}{{{','.join(choice)}}}{read['rest']}" for choice in choices]
        result = reads[0] if len(reads) == 1 else f"({' or '.join(reads)})"
        if is_listed and NOT_TARGET not in matchers:
            return result
        for label in own:
            if label in named:
                result = copied(result, f"exported_{label}", label)
        # An aggregation drops the renamed labels, but `histogram_quantile` would take each bucket for a histogram.
        return labelled(result, "", "exported_le") if "le" in own else result

    return _READ.sub(rewritten, query)


def _spellings(matcher: str, own: list[str], is_listed: bool) -> list[str]:
    """A series matches if one of these matches."""
    label, operator = re.findall(r"([\w$]+)([=!])", matcher)[0]
    if label not in own:
        return [matcher]
    renamed = [f"exported_{matcher}", *[f"exported_exported_{matcher}"] * is_listed]
    if operator == "!":
        return [",".join([matcher, *renamed])]
    # Only a node's role is likely to be a scrape label's value too.
    return [f'{matcher},exported_role=""' if label == "role" and matcher != TARGET else matcher, *renamed]


def without_role(query: str) -> str:
    """Drops the exporter's `role` where it was renamed, and keeps a target's own."""
    return labelled(f'label_replace({query}, "exported_role", "", "exported_role", "target")', "", "exported_exported_role")


def restored(query: str, label: str) -> str:
    """`exported_NAME` is the target's own label, unless the node has NAME."""
    nodes = f"topk by ({NODE}) (1, group by ({NODE}, scraped) ({copied(series('up'), label, 'scraped')}))"
    both = f'label_join({query} * on ({NODE}) group_left (scraped) {nodes}, "scraped", ";", "scraped", "exported_{label}")'
    renamed = f'label_replace({both}, "{label}", "$1", "scraped", "[^;]+;(.+)")'
    return labelled(f'label_replace({renamed}, "exported_{label}", "", "scraped", "[^;]+;.+")', "", "scraped")
