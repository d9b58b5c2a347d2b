"""The scrapes of a simulated cluster over time."""

from collections.abc import Sequence
from dataclasses import dataclass, field

RACK_SIZE = 24
STATES = ["up", "down", "suspect", "degraded", "unknown", "maintenance"]


def one_percent(at):
    return at / 100


def renamed(name: str, taken: dict[str, str]) -> str:
    return renamed(f"exported_{name}", taken) if name in taken else name


@dataclass
class Phase:
    """A state of the cluster that begins `minutes` before the end of the range and lasts until the next phase."""

    minutes: float
    targets: int = 2 * RACK_SIZE
    down: range = range(0)
    unknown: range = range(0)
    maintenance: range = range(0)
    slow: range = range(0)
    expiring: range = range(0)
    # With --watch.detail-metrics, the targets that fail 1 of 101 probes, and every other probe of the third node.
    lossy: range | None = None
    waits: dict = field(default_factory=dict)  # Reasons by member or target.
    target_name: str = "db{}"
    address: str = "db{}:5432"
    isolated: Sequence[str] = ""
    members: Sequence[str] = "abc"  # One name per instance.
    dead: Sequence[str] = ""
    frozen: Sequence[str] = ""  # Those of the dead that keep their connections.
    behind: Sequence[str] = ""
    lag: int = 265  # Of those behind, in seconds.
    unscraped: Sequence[str] = ""  # They run, but do not respond to Prometheus.
    own_agents: bool = False  # Each node's machine scrapes it, so a dead node has no `up`.
    leader: str = "a"
    term: int = 1
    states: dict = field(default_factory=dict)
    target_labels: dict = field(default_factory=dict)  # By target.
    node_labels: dict = field(default_factory=dict)
    # Prometheus marks no series as stale across its own restart.
    after_restart: bool = False
    unwatched: int = 0
    alerts: dict = field(default_factory=dict)  # Severities by name.
    due: Sequence[dict[str, str]] = ()  # The labels of each alert that the leader lists.
    posts: bool = False  # Whether the cluster posts those itself.

    def samples(self, cluster, since):
        """Values by label set. A value is a number, or a function of the time."""
        samples = {}
        for number, member in enumerate(self.members):
            if self.own_agents and member in self.dead:
                continue
            attached = {"cluster": cluster, "job": "quorum", "instance": f"node{number}:10310", **self.node_labels}
            attached = {name: value for name, value in attached.items() if value}
            for name, labels, value in [("up", {}, 0)] if member in [*self.dead, *self.unscraped] else self._scrape(number, member, since):
                exported = {renamed(key, labels) if key in attached else key: text for key, text in labels.items()}
                samples[tuple(sorted({"__name__": name, **exported, **attached}.items()))] = value
        for name, severity in self.alerts.items():
            alert = {"__name__": "ALERTS", "alertname": name, "alertstate": "firing", "severity": severity}
            attached = {"cluster": cluster, "job": "quorum", **self.node_labels}
            samples[tuple(sorted((name, value) for name, value in (alert | attached).items() if value))] = 1
        return samples

    def _scrape(self, number, member, since):
        clock = float if self.leader else since
        for name, value in {
            "up": 1, "quorum_build_info": 1, "quorum_node_ready": 1, "process_start_time_seconds": number, "quorum_raft_term": self.term,
            "quorum_raft_has_leader": bool(self.leader), "quorum_raft_is_leader": member == self.leader,
            "quorum_raft_applied_index": clock, "quorum_round_timestamp_seconds": clock, "process_resident_memory_bytes": 5e7,
            "quorum_raft_elections_started_total": self.term if member == self.leader else 0, "process_cpu_seconds_total": one_percent,
        }.items():
            yield name, {}, value
        yield "quorum_http_requests_total", {"handler": "other", "code": "404"}, float
        for histogram in ["quorum_raft_commit_duration_seconds", "quorum_storage_sync_duration_seconds"]:
            yield from ((f"{histogram}_bucket", {"le": bound}, float) for bound in ["0.01", "+Inf"])
        for peer in sorted(set(self.members) - {member}):
            yield "quorum_link_up", {"peer": peer}, peer not in self.dead or peer in self.frozen
            yield "quorum_transport_received_bytes_total", {"peer": peer}, since if peer in self.dead else float
        yield "quorum_node_info", {"member": member}, 1
        yield "quorum_web_info", {"url": f"http://node{number}:10310"}, 1
        yield "quorum_raft_role", {"role": "leader" if member == self.leader else "follower" if self.leader else "precandidate"}, 1
        for other in self.members:
            yield "quorum_member_info", {"member": other, "role": "voter", "address": f"{other}:10311"}, 1
        if self.targets:
            yield "quorum_place_fit", {}, len(self.down) + len(self.unknown) < self.targets
        for target in range(self.targets):
            if target not in self.down and target not in self.unknown:
                name = self.target_name.format(target)
                yield "quorum_target_latency_seconds", {"member": name}, (number + 1) * (target % 50 + 1) / 1000
        yield from self._details(number) if self.lossy is not None else []
        if self.leader:
            yield "quorum_raft_leader_info", {"member": self.leader}, 1
        if member == self.leader:
            yield from self._member_view(since)
            yield from self._target_view(since) if self.targets else []

    def _details(self, number):
        for target in range(self.targets):
            own, failures = {"member": self.target_name.format(target)}, float if number == 2 else one_percent
            yield "quorum_target_results_total", own | {"result": "success"}, float
            yield "quorum_target_results_total", own | {"result": "failure"}, failures if target in self.lossy else 0
            yield "quorum_target_phase_seconds", own | {"phase": "connect"}, 0.25
            yield "quorum_target_phase_seconds", own | {"phase": "processing"}, target
            if target in self.lossy:
                # The third node's responses all time out.
                for bound, count in {"0.1": 0, "0.2": 0 if number == 2 else float, "+Inf": float}.items():
                    yield "quorum_target_response_seconds_bucket", own | {"le": bound}, count

    def _member_view(self, since):
        yield "quorum_view_term", {}, self.term
        yield "quorum_view_index", {}, float
        if self.posts:
            yield "quorum_alerts_delivering", {}, 1
        yield from (("quorum_alert_due", labels | ({"quorum_posted": "true"} if self.posts else {}), float) for labels in self.due)
        yield "quorum_view_election_info", {"cause": "leader_exited" if self.dead else "start"}, 1
        failed = {*self.dead, *(self.behind if self.lag > 10 else [])}
        yield "quorum_raft_failure_tolerance", {}, max(0, (len(self.members) - 1) // 2 - len(failed))
        yield "quorum_unwatched_seconds_total", {}, self.unwatched
        for member in self.members:
            own, alive = {"member": member}, member not in self.dead
            state = self.states.get(member, "up" if alive else "down")
            yield from (("quorum_member_state", own | {"state": one}, one == state) for one in STATES)
            yield "quorum_member_state_since_timestamp_seconds", own, since
            yield "quorum_heartbeat_failures_total", own, 0 if alive else float
            if member in self.waits:
                yield "quorum_page_waiting", own | {"reason": self.waits[member]}, 1
            if state != "unknown":
                yield "quorum_member_up", own, alive
            if state == "maintenance":
                yield "quorum_member_maintenance_info", own | {"reason": "new disk"}, 1
                yield "quorum_member_maintenance_end_timestamp_seconds", own, since + 3600
            if not alive:
                yield "quorum_member_raft_lag_seconds", own, lambda at: at - since
            elif member != self.leader:
                yield "quorum_member_raft_lag_seconds", own, self.lag if member in self.behind else 0
            if alive:
                yield "quorum_member_cpu_usage_ratio", own, 0.9
                for other in sorted(set(self.members) - {member}):
                    yield "quorum_cluster_link_up", {"from": member, "to": other}, other not in self.dead
            else:
                yield "quorum_member_down_info", own | {"reason": "silent" if member in self.frozen else "refused"}, 1

    def _target_view(self, since):
        counts = dict.fromkeys(["up", "down", "unknown", "maintenance"], 0)
        for number in range(self.targets):
            state = next((name for name in ["maintenance", "unknown", "down"] if number in getattr(self, name)), "up")
            counts[state] += 1
            own, rack = {"member": self.target_name.format(number), "role": "target"}, {"rack": f"r{number // RACK_SIZE}"}
            rack |= self.target_labels.get(own["member"], {})
            yield "quorum_member_state", own | {"state": state}, 1
            if state != "unknown":
                yield "quorum_member_up", own | rack, number not in self.down
                yield "quorum_member_certificate_expiry_timestamp_seconds", own, since + 86400 * (number % 50)
            if state == "maintenance":
                yield "quorum_member_maintenance_info", own | {"reason": "new disk"}, 1
            else:
                yield "quorum_member_state_since_timestamp_seconds", own, since
            if number in self.slow:
                yield "quorum_target_warning", own | {"kind": "slow"}, 1
            if number in self.expiring:
                yield "quorum_target_warning", own | {"kind": "certificate"}, 1
            if own["member"] in self.waits:
                yield "quorum_page_waiting", own | {"reason": self.waits[own["member"]]}, 1
            if number in self.down:
                yield "quorum_member_down_info", own | rack | {"reason": "silent", "address": self.address.format(number)}, 1
        yield from (("quorum_targets", {"state": state}, count) for state, count in counts.items())
        yield from (("quorum_prober_warning", {"member": member, "kind": "isolated"}, 1) for member in self.isolated)
        yield "quorum_targets_blind", {}, counts["unknown"] == self.targets
