"""Which targets the filters of quorum-targets.json select."""

from promql import MEMBER, TARGET, current, series

MOST_GRAPHED = 20
NAMED = 'member=~".*($search).*"'
# The graphs select by name, because a join would read every target at every step.
GRAPHED = 'member=~"$target"'
STEADY = 'member=~"$steady"'
# No series has the label `unset`. So the first matches all series while the value is "All", and the second at any other time.
# In VictoriaMetrics the second always matches, so it may save work, but no result may depend on it.
_UNFILTERED, _FILTERED = 'unset=~"$value"', 'unset!~"$value"'


def _labelled(own: str, renamed: str, *matchers: str) -> tuple[str, str]:
    """Targets by their label, which Prometheus renames if the node has one too. It looks back, because an unknown target has no labels."""
    def seen(*more: str) -> str:
        return f"last_over_time({series('quorum_member_up', *matchers, *more)}[$__range])"

    return seen(own, 'exported_$label_name=""'), seen(renamed, 'exported_$label_name!=""')


def _matching() -> str:
    """The targets with a chosen value."""
    return "(" + " or ".join(_labelled('$label_name=~"$value"', 'exported_$label_name=~"$value"', NAMED, _FILTERED)) + ")"


def values() -> str:
    """The values of the chosen label, in the label `value`."""
    own, renamed = _labelled('$label_name!=""', 'exported_$label_name=~".+"', TARGET)
    return (
        f'group by (value) (label_replace({own}, "value", "$1", "$label_name", "(.*)")'
        f' or label_replace({renamed}, "value", "$1", "exported_$label_name", "(.*)"))'
    )


def selected(name: str, *matchers: str, over: str = "") -> str:
    """A metric of the selected targets: its present value, or the function `over` of the time range."""
    def read(switch: str) -> str:
        return f"{over}({series(name, NAMED, switch, *matchers)}[$__range])"

    if over:
        return f"({read(_UNFILTERED)} or {read(_FILTERED)} and on ({MEMBER}) {_matching()})"
    # This form is shorter. Over a time range it would be slow, because it reads the series that `matchers` leave out.
    others = f"{series(name, NAMED, _FILTERED)} unless on ({MEMBER}) {_matching()} unless on () {series('quorum_build_info', _UNFILTERED)}"
    return f"({current(series(name, NAMED, *matchers))} unless on ({MEMBER}) ({others}))"


def in_state(states: str, over: str = "") -> str:
    return _of_targets(selected("quorum_member_state", f'state=~"{states}"', over=over))


def _of_targets(query: str) -> str:
    """Shorter than `TARGET`, which doubles each selector that also names a state."""
    return f"({query} unless on ({MEMBER}) last_over_time({series('quorum_member_info')}[$__range]))"


def maybe_unknown() -> str:
    """Unknown targets that may belong to the selection: one without a verdict in the time range has no labels to filter by."""
    unknown = _of_targets(current(series("quorum_member_state", NAMED, 'state="unknown"')))
    known = f"last_over_time({series('quorum_member_up', NAMED, _FILTERED)}[$__range])"
    return f"({unknown} unless on ({MEMBER}) ({known} unless on ({MEMBER}) {_matching()}))"


def worst() -> str:
    """The targets for the graphs: those with the most downtime, then those that are not up, then the slowest."""
    ranks = [
        f"2e6 + sum by (member) {in_state('down', 'count_over_time')}", f"1e6 * group by (member) {in_state('unknown|maintenance')}",
        f"max by (member) {selected('quorum_target_latency_seconds')}",
        f"0 * group by (member) {in_state('up|unknown|maintenance', 'count_over_time')}",
    ]
    return f"topk({MOST_GRAPHED}, {' or '.join(ranks)})"


def steady() -> str:
    """The slowest targets without downtime. In a large outage, `worst` has none of them."""
    failed = f"count_over_time({series('quorum_member_down_info', TARGET, NAMED)}[$__range])"
    return f"topk({MOST_GRAPHED}, max by (member) {selected('quorum_target_latency_seconds')} unless on (member) {failed})"
