"""A violation's only excuses: the limits that docs/rare-cases.md states under "Needless notifications", by the names in its comments."""

# What each limit allows:
# - `returning-machine`: When a machine returns, its Alertmanager can repeat a page, or send an outdated page or `QuorumNoLeader`. The
#   resolved notification that follows may not name each of the page's targets. `QuorumReceiverFailing` can fire too.
# - `forgotten-page`: When a machine returns, its Alertmanager can send an outdated notification that omits the newer alerts of the group.
#   That notification may even say that the group is resolved. You are paged about the newer alerts again within one `group_interval`.
# - `split-peers`: If the Alertmanagers cannot reach each other, each of them sends every notification. An Alertmanager that the leader
#   cannot reach does not learn that alerts have resolved. The node on its machine also pages you with `QuorumNoLeader`.
# - `refusing-receiver`: If a receiver refuses a notification, or takes longer than `--cluster.peer-timeout` to accept it, the receiver can
#   get one copy from each Alertmanager.
# - `simultaneous-peers`: After a power cut, a machine's Alertmanager can repeat a notification that a peer has sent in the last 2 s.
#   Without `--cluster.pushpull-interval=2s`, it repeats its peers' notifications for minutes.
# - `repeated-resolve`: A resolved notification can arrive a second time after a change of leader, or if an Alertmanager has restarted,
#   reloaded or failed since the outage began.
# - `restarted-peer`: After one Alertmanager has restarted or reloaded, its peers can report a recovered target as down again, a few seconds
#   after you were told that it has recovered. You still get a resolved notification for the group, but it may not name that target.
# - `overtaken-peer`: A notification can omit an alert that a peer has just paged you about, or say that the group is resolved. The next
#   notification then pages you about that alert again. You cannot prevent this after a machine has been away. To prevent it among healthy
#   peers, set `group_wait` above (peers − 1) × `--cluster.peer-timeout`, such as 12 s for three peers. That delays every page.
# - `unsaved-notification`: If all Alertmanagers are killed within 15 s after a notification, you can get that notification again, or no
#   resolved notification for it.
# - `unpaged-resolve`: If an alert starts and ends between two notifications of its group, the second notification can list it as resolved,
#   although you were never paged about it.
# - `changed-label`: If you edit a target's labels during its outage, you are notified again.
# - `unmuted`: When a silence or a maintenance ends during an outage, you can be notified about the alert's whole group again.
# - `replaced-target`: If one edit changes both a target's name and how it is probed, the target loses its history, silence and maintenance,
#   and pages again.

from collections.abc import Callable
from itertools import takewhile
from typing import NamedTuple

from .outlets import histories
from .pages import Mention, Violation, mentions, notifications
from .plan import TARGETS
from .truth import GROUP_INTERVAL, PEER_WAITS, Night, Record, Span, touch, widened

REPEATS: tuple[str, ...] = ("duplicate/page", "duplicate/resolve")
OUTDATED: tuple[str, ...] = ("duplicate/reopened", "false/over", "false/no-leader")
SAVE_INTERVAL: float = 15  # Alertmanager's `--data.maintenance-interval`
FEW_SECONDS: float = 15  # a post of the leader, and the waits of the peers


class Limit(NamedTuple):
    rules: tuple[str, ...]  # the beginnings of the rules that it can excuse
    applies: Callable[[Night, Violation], bool]


def of_mention(condition: Callable[[Night, Mention], bool]) -> Callable[[Night, Violation], bool]:
    return lambda night, violation: bool(violation.mention and condition(night, violation.mention))


def has_returned(spans: list[Span], ways: tuple[str, ...], time: float, within: float) -> bool:
    return any(span.how in ways and 0 <= time - span.end <= within for span in spans)


def earlier(night: Night, mention: Mention, within: float) -> list[Mention]:
    """What its receiver has just been told about the same thing."""
    return [other for other in mentions(night) if 0 < mention.time - other.time <= within
            and (other.hook["receiver"], other.name, other.who) == (mention.hook["receiver"], mention.name, mention.who)]


def is_copy_of_peer(night: Night, mention: Mention, within: float) -> bool:
    """Whether other Alertmanagers have sent it, and this one has not."""
    senders = {other.hook["node"] for other in earlier(night, mention, within) if other.fires == mention.fires}
    return bool(senders) and mention.hook["node"] not in senders


def earlier_in_group(night: Night, mention: Mention) -> list[Record]:
    key = mention.hook["body"]["groupKey"]
    return [hook for hook in notifications(night) if hook["body"]["groupKey"] == key and hook["t"] < mention.time]


def first_page(night: Night, violation: Violation) -> Mention | None:
    outage = night.outage_at(violation.who, violation.time)
    return next((mention for mention in mentions(night) if mention.outage is outage and mention.fires), None)


def copies(night: Night, mention: Mention) -> list[Record]:
    """The group's latest notifications in a row that have the same alerts in the same states."""
    def content(hook: Record) -> set[tuple[str, str]]:
        return {(alert["fingerprint"], alert["status"]) for alert in hook["body"]["alerts"]}

    return list(takewhile(lambda hook: content(hook) == content(mention.hook), reversed(earlier_in_group(night, mention))))


def returning_machine(night: Night, mention: Mention) -> bool:
    """While an outage's alert fires, an Alertmanager before 0.30 is not reloaded, and retries until its group's next turn.

    It has its old alerts until the leader reaches it, and a resolve does not cancel a notification that it has begun to send.
    """
    spans = night.spans("machine", mention.hook["node"])
    if mention.name == "QuorumReceiverFailing":
        return has_returned(spans, ("cut",), mention.time, 600)
    failures = [Span(outage.start, outage.up_by) for who in TARGETS for outage in night.outages[who]]
    within = GROUP_INTERVAL + PEER_WAITS if touch(failures, mention.time - GROUP_INTERVAL, mention.time) else FEW_SECONDS
    return has_returned(spans, ("cut", "freeze"), mention.time, within)


def outdated_or_repeated(night: Night, violation: Violation) -> bool:
    """An outdated page may be the last word about its target only if its group has resolved since."""
    mention = violation.mention
    if not mention or not returning_machine(night, mention):
        return False
    key = mention.hook["body"]["groupKey"]
    return violation.rule != "lost/resolve" or any(
        hook["body"]["groupKey"] == key and hook["t"] > mention.time and not firing_in(hook) for hook in notifications(night))


def forgotten_page(night: Night, violation: Violation) -> bool:
    """The peers remember only a group's last notification. If that was a returning machine's, a page that it lacked is new to them."""
    mention = violation.mention
    if not mention:
        return False
    if violation.rule == "false/group-resolved":
        first = first_page(night, violation)
        return bool(first and has_missed(night, mention.hook["node"], first.hook)) and returning_machine(night, mention)
    before = earlier_in_group(night, mention)
    if len(before) < 2:
        return False
    page, outdated = before[-2:]
    has_just_returned = returning_machine(night, next(other for other in mentions(night) if other.hook is outdated))
    return has_just_returned and has_missed(night, outdated["node"], page) and restores(mention.hook, page, outdated)


def has_missed(night: Night, machine: str, page: Record) -> bool:
    """Whether the machine was away then, or the leader may not have reached it again."""
    return touch(night.spans("machine", machine), page["t"] - FEW_SECONDS, page["t"])


def restores(hook: Record, page: Record, lacking: Record) -> bool:
    """Whether this notification is the group's next turn after `lacking`, and has an alert of `page` that was missing there."""
    return hook["t"] - lacking["t"] <= GROUP_INTERVAL + PEER_WAITS and bool(firing_in(hook) & firing_in(page) - firing_in(lacking))


def split_peers(night: Night, violation: Violation) -> bool:
    """Either side may repeat the other's notification once, but only the side without the leader is outdated."""
    mention = violation.mention
    if not mention or any(hook["node"] == mention.hook["node"] for hook in copies(night, mention)):
        return False
    if violation.rule in ("false/over", "false/no-leader"):
        return mention.is_apart(night)
    senders = {hook["node"] for hook in [mention.hook, *earlier_in_group(night, mention)]}
    splits = (span for node in senders for span in night.spans("machine", node) if span.how == "split")
    return touch(widened(splits, 0, GROUP_INTERVAL), violation.time, violation.time)


def refusing_receiver(night: Night, mention: Mention) -> bool:
    """A retrying Alertmanager does not check whether a peer has succeeded meanwhile."""
    has_refused = touch(night.spans("receiver", mention.hook["receiver"]), mention.time - GROUP_INTERVAL, mention.time)
    return has_refused and is_copy_of_peer(night, mention, GROUP_INTERVAL)


def simultaneous_peers(night: Night, mention: Mention) -> bool:
    return has_returned(night.absences, ("power", "kill"), mention.time, 2 * GROUP_INTERVAL) and is_copy_of_peer(night, mention, 3)


def repeated_resolve(night: Night, mention: Mention) -> bool:
    start = min(other.outage.start if other.outage else 0 for other in mentions(night) if other.hook is mention.hook)
    return touch(night.absences, start, mention.time)


def restarted_peer(night: Night, mention: Mention) -> bool:
    has_restarted = any(0 <= mention.time - span.end <= 2 * GROUP_INTERVAL for span in night.absences)
    return mention.fires and has_restarted and any(not other.fires for other in earlier(night, mention, FEW_SECONDS))


def overtaken_peer(night: Night, violation: Violation) -> bool:
    """Whether a notification lacks a page that another Alertmanager has sent just before it, or is the next one, which repeats it.

    Each Alertmanager waits for its peers before it sends a notification, so the notification can be out of date.
    """
    mention = violation.mention
    if not mention:
        return False
    before = earlier_in_group(night, mention)
    if violation.rule == "false/group-resolved":
        first = first_page(night, violation)
        return bool(first and is_overtaken(night, first.hook, mention.hook))
    if len(before) < 2:
        return False
    page, late = before[-2:]
    return is_overtaken(night, page, late) and restores(mention.hook, page, late)


def is_overtaken(night: Night, page: Record, late: Record) -> bool:
    return page["node"] != late["node"] and late["t"] - page["t"] <= PEER_WAITS and touch(night.absences, 0, page["t"])


def firing_in(hook: Record) -> set[str]:
    return {alert["fingerprint"] for alert in hook["body"]["alerts"] if alert["status"] == "firing"}


def unsaved_notification(night: Night, violation: Violation) -> bool:
    """Only a repetition must follow soon after the restart. A lost resolve stays lost."""
    killed = [span for span in night.absences if span.how in ("power", "kill")]
    gaps = [gap for gap in night.blind if touch(killed, gap.start, gap.start + 1)]
    own = [mention for mention in mentions(night) if mention.who == violation.who]
    if violation.rule in REPEATS:
        gaps = [gap for gap in gaps if gap.start < violation.time < gap.end + GROUP_INTERVAL]
    else:
        gaps = [gap for gap in gaps if sum(touch([span], gap.start + 1, gap.start + 1) for span in killed) == 3]
        own = [mention for mention in own if violation.mention and mention.outage is violation.mention.outage][:1]
    return any(0 < gap.start - mention.time < SAVE_INTERVAL for gap in gaps for mention in own)


def changed_label(night: Night, mention: Mention) -> bool:
    return touch(night.edits(mention.who, "label", "module"), mention.time - 2 * GROUP_INTERVAL, mention.time)


def unmuted(night: Night, mention: Mention) -> bool:
    """Each end of a silence or a maintenance excuses one notification."""
    last_copy = max((hook["t"] for hook in copies(night, mention)), default=0)
    for who in (other.who for other in mentions(night) if other.hook is mention.hook and other.fires):
        silences = night.spans("silence", who)
        for planned, longest in zip(silences + night.spans("maintenance", who), silences + night.excused(who), strict=True):
            if last_copy < max(planned.start, planned.end - FEW_SECONDS) <= mention.time <= longest.end + 2 * GROUP_INTERVAL:
                return True
    return False


def replaced_target(night: Night, violation: Violation) -> bool:
    """The cluster has taken it for a new target if its history begins after the rename."""
    who = violation.who
    return night.is_replaced(who) and all(entry.start > night.edits(who, "rename")[0].start for entry in histories(night).get(who, []))


LIMITS: dict[str, Limit] = {
    "returning-machine": Limit(
        REPEATS + OUTDATED + ("false/in-", "false/receiver", "false/former-group", "lost/resolve"), outdated_or_repeated),
    "forgotten-page": Limit(("duplicate/page", "false/group-resolved"), forgotten_page),
    "split-peers": Limit(REPEATS + OUTDATED, split_peers),
    "refusing-receiver": Limit(REPEATS, of_mention(refusing_receiver)),
    "simultaneous-peers": Limit(REPEATS, of_mention(simultaneous_peers)),
    "repeated-resolve": Limit(("duplicate/resolve",), of_mention(repeated_resolve)),
    "restarted-peer": Limit(("duplicate/reopened", "false/over", "lost/resolve"), of_mention(restarted_peer)),
    "overtaken-peer": Limit(("duplicate/page", "false/group-resolved"), overtaken_peer),
    "unsaved-notification": Limit(REPEATS + ("lost/resolve", "left/open-page"), unsaved_notification),
    "unpaged-resolve": Limit(("duplicate/unpaged",), lambda night, violation: True),
    "changed-label": Limit(("duplicate/other-alert",), of_mention(changed_label)),
    "unmuted": Limit(REPEATS, of_mention(unmuted)),
    "replaced-target": Limit(
        ("late/page", "false/outcome-removed", "false/in-", "duplicate/reopened", "duplicate/other-alert", "disagree/events-"),
        replaced_target),
}


def excuse(night: Night, violation: Violation) -> str | None:
    names = (name for name, limit in LIMITS.items() if violation.rule.startswith(limit.rules) and limit.applies(night, violation))
    return next(names, None)
