"""The panels of "Quorum cluster" that say what is up: members, alerts, targets and the other clusters."""

from panels import (
    ITS_PAGE, NAMES, NAMES_AND_VALUES, SINCE, UPTIME, Column, coloured, filled, first_tile, graph, link, listing, paint,
    properties, thresholds, tile, timeline, worded,
)
from words import GREY, MEMBER_REASONS, STATES, WAITS

TO_TARGETS = "/d/quorum-targets?${datasource:queryparam}&${cluster:queryparam}&${job:queryparam}&${label:queryparam}"
USAGE = {
    "unit": "percentunit", "min": 0, "max": 1, "custom.displayMode": "basic",
    "thresholds": thresholds({0: "blue", 0.8: "orange", 0.95: "red"}).build(),
}

members_down = paint(tile("Members down", "Members that a majority of the voters cannot reach. The table 'Members' says why.", {
    "{{member}}": """
        group by(member)(
          quorum_member_state{@cluster,@members,state="down"} == 1
          and on(instance) @leader
        )""",
    "none": """
        max(
          quorum_member_state{@cluster,@members,state=~"down|unknown"}
          and on(instance) @live_leader
        ) == 0""",
    "some unknown": 'max(quorum_member_state{@cluster,@members,state="unknown"}) == 1',
    "no view": "absent(@live_leader)",
}, {0: "green", 1: "red"}, text=NAMES), {"some unknown": "orange", "no view": GREY})

# A tile of names ignores its text for a missing value, so the query names that case too.
leader = tile("Leader", "The member that serves the view. Without one, check that enough voters run and reach each other.", {
    "{{member}}": """
        topk(1,
          quorum_node_info{@cluster}
          and on(instance) @live_leader
        )
        or on() label_replace(max(
          quorum_raft_has_leader{@cluster}
          and on(instance) @scraped
        ) == 0, "member", "no leader", "", "")
        or on() label_replace(vector(-1), "member", "no view", "", "")""",
}, {0: "red", 1: "blue"}, text=NAMES)

failure_tolerance = tile(
    "Failure tolerance",
    "Voters that can fail before the quorum is lost. A voter counts as failed if it lags by more than 10 s (ten election timeouts, "
    "and at most a minute). With only one or two voters, it is always 0. A broken link between voters can lower it too. "
    "At 0, run `quorum-exporter members can-stop` before you restart a node.", {
        "tolerance": "min(quorum_raft_failure_tolerance{@cluster} and on(instance) @live_leader)",
        "quorum lost": """
            max(
              quorum_raft_has_leader{@cluster}
              and on(instance) @scraped
            ) - 1 < 0""",
    }, {0: "red", 1: "green"}, {-1: ("quorum lost", "red")})

alert_count = paint(tile(
    "Alerts", "The alerts that fire in Prometheus or that the leader posts itself, with a count for each severity. "
    "Orange: not critical. 'No rules' means that Prometheus does not evaluate the alert QuorumWatchdog.", {"{{severity}}": """
        count by(severity)(
          group by(alertname,severity,member,instance,finding,probers)(
            ALERTS{@cluster,alertname=~"Quorum.+",alertname!="QuorumWatchdog",alertstate="firing"}
          )
          or on(alertname,member,finding,probers) group by(alertname,severity,member,finding,probers)(
            @posted
          )
        )
        or on() -absent(ALERTS{alertname="QuorumWatchdog"})
        or on() 0 * group(@live_leader)"""},
    {0: "green", 1: "red"}, {-1: ("no rules", GREY)}), {"(warning|info|none)": "orange"})

targets_down = tile("Targets down", "Targets that fail for a majority of the probers, outside maintenance. Click for the list.", {
    "down": """
        max(
          (
            quorum_targets{@cluster,state="down"} > 0
            or ignoring(state) 0 - sgn(quorum_targets{@cluster,state="unknown"})
              and on(instance) @scraped
          )
          and on(instance) @leader
        )
        or -2 * group(quorum_view_index{@cluster} unless on() quorum_targets{@cluster})""",
}, {0: "green", 1: "red"}, {-1: ("some unknown", "orange"), -2: ("no targets", GREY)},
).override_by_field_type("number", properties(link("Quorum targets", TO_TARGETS + "&${__url_time_range}")))

time_without_view = tile(
    "Time without a view",
    "How long the cluster had no view in the time range: by its own record, and by Prometheus's scrapes. Good: 0. It leaves out "
    "Prometheus's own downtime, and the first five minutes after a leader died together with its remote-write agent.", {
        "cluster": """
            max(max_over_time(quorum_unwatched_seconds_total{@cluster}[$__range]))
            - min(min_over_time(quorum_unwatched_seconds_total{@cluster}[$__range]))
            and on() quorum_view_index{@cluster}""",
        "Prometheus": "15 * sum_over_time((group(up{@cluster}) - (group(quorum_view_index{@cluster}) or vector(0)))[$__range:15s])",
    }, {0: "blue", 61: "orange"}, text=NAMES_AND_VALUES).unit("s").decimals(0)

members = listing(
    "Members",
    "The state is a majority's verdict. 'Responds' also works without a leader: it says whether Prometheus or any node hears from the "
    "member. 'No' can also mean a network fault. The leader has no 'Lag'. 'Why' shows only the last failure, and 'Since' needs a view.",
    Column("State", "state", 135, filled(STATES), """
        group by(member,state)(topk by(member)(1,
          quorum_member_state{@cluster,@members} == 1
          and on(instance) @leader
          unless (
            quorum_member_state{@cluster,@members,state="up"}
            unless on(instance) @scraped
          )
        ))"""),
    Column("Member", "member", style=ITS_PAGE),
    Column("Responds", "", 115, filled({0: ("✕ no", "red"), 1: ("only to peers", "orange"), 2: ("yes", "transparent")}), """
        2 * group by(member)(
          quorum_node_info{@cluster}
          and on(instance) @scraped
        )
        or group by(member)(label_replace(
          irate(quorum_transport_received_bytes_total{@cluster}[3m]) > 0
          and on(instance,peer) quorum_link_up{@cluster} == 1
          and on(instance) @scraped,
          "member", "$1", "peer", "(.+)"
        ))
        or 0 * group by(member)(
          quorum_member_info{@cluster} and on(instance) topk(1, quorum_raft_applied_index{@cluster})
          or on() last_over_time(quorum_member_info{@cluster}[7d])
        )"""),
    Column("Why", "reason", 160, worded(MEMBER_REASONS), """
        topk by(member)(1, group by(member,reason)(
          quorum_member_down_info{@cluster}
          and on(instance,member) quorum_member_state{@cluster,@members,state="up"} == 0
          and on(instance) @leader
        ))"""),
    Column("Page waits", "wait", 140, worded(WAITS), """
        topk by(member)(1, group by(member,wait)(
          label_replace(quorum_page_waiting{@cluster,@members}, "wait", "$1", "reason", "(.+)")
        ))"""),
    Column("Since", "", 145, SINCE, "1000 * max by(member)(quorum_member_state_since_timestamp_seconds{@cluster,@members})"),
    Column("Role", "role", 75, query="""
        topk by(member)(1, group by(member,role)(
          (
            label_replace(quorum_raft_leader_info{@cluster}, "role", "leader", "", "")
            or on(instance,member) label_replace(quorum_member_info{@cluster}, "role", "$1", "exported_role", "(.+)")
          )
          and on(instance) topk(1, quorum_raft_applied_index{@cluster})
        ))"""),
    Column("Term", "", 60, query="max by(member)(quorum_raft_term{@cluster} @with_name)"),
    Column("Lag", "", 90, {"unit": "s", **coloured({0: "text", 5: "orange", 60: "red"}), **worded({"-1": "–"})},
           "max by(member)(quorum_member_raft_lag_seconds{@cluster} or -quorum_member_info{@cluster})"),
    order=["state", "Value #B", "-Value #H", "member"],
)

clusters = listing(
    "Clusters", "Each cluster in this data source, with its worst problem. Click a name to open that cluster.",
    Column("Cluster", "name", style=link("Open this cluster", "/d/quorum-exporter?${datasource:queryparam}&${__url_time_range}"
           "&var-job=${__data.fields.job:percentencode}&var-cluster=${__data.fields.cluster:percentencode}")),
    Column("State", "", 135, filled({
        0: ("no view", "red"), 1: ("member not up", "red"), 2: ("targets down", "red"), 3: ("no tolerance", "orange"),
        4: ("targets unknown", "orange"), 5: ("healthy", "transparent"),
    }), """
        label_replace(label_replace(
          min by(cluster,job)(
            (
              quorum_member_state{@members,state!~"up|maintenance"} == 1
              or 2 * sgn(quorum_targets{state="down"} > 0)
              or 3 + (quorum_raft_failure_tolerance == 0)
              or 4 * sgn(quorum_targets{state="unknown"} > 0)
              or 5 * quorum_raft_is_leader
            )
            and on(cluster,job,instance) topk by(cluster,job)(1,
              quorum_view_index * quorum_raft_is_leader > 0 and on(cluster,job,instance) up * last_over_time(up[135s]) == 1
            )
          )
          or 0 * group by(cluster,job)(
            last_over_time(quorum_build_info[7d]) and on(cluster,job) up or last_over_time(quorum_build_info[$__range])
          ),
        "name", "$1", "job", "(.+)"), "name", "$1", "cluster", "(.+)")"""),
    # The link gets a cell's text, so an empty cell must not have a placeholder.
    Column("cluster", "cluster", style={"custom.hidden": True, "noValue": ""}), Column("job", "job", style={"custom.hidden": True}),
    order=["Value", "name"],
).no_value("no cluster is scraped")

firing_alerts = listing(
    "Firing alerts",
    "At most 20 of each kind, and the critical ones first. The name links to the runbook. "
    "If the cluster posts its own alerts, a warning or a lack of data is listed up to two minutes before it is posted.",
    Column("Alert", "alertname", 260, link("Runbook", "${page:raw}/runbooks#${__value.text}"), """
        topk by(alertname)(20,
          group by(alertname,severity,member,instance)(
            ALERTS{@cluster,alertname=~"Quorum.+",alertname!="QuorumWatchdog",alertstate="firing"}
          )
          or on(alertname,member) group by(alertname,severity,member)(
            @posted
          )
        )
        or on() label_replace(absent(ALERTS{alertname="QuorumWatchdog"}), "alertname", "no rules", "", "")
        or on() label_replace(group(@live_leader), "alertname", "none", "", "")"""),
    Column("Severity", "severity", 100, filled({"critical": ("critical", "red"), "warning": ("warning", "orange")})),
    Column("Name", "member"), Column("Address", "instance", 320), order=["severity", "alertname", "member"],
)

member_states = timeline(
    "Member states",
    "The worst state in each step. No verdict: no node served the view. A gap: Prometheus scraped no node. "
    "A loss of quorum that is shorter than a step may show only in 'Time without a view'.",
    {"{{member}}": """
        max by(member)(
          (
            max_over_time(quorum_member_state{@cluster,@members}[$__interval])
            or on(member) quorum_member_state{@cluster,@members} and on(instance) @live_leader
          )
          * on(state) group_left() (
            label_replace(vector(1), "state", "up", "", "")
            or label_replace(vector(2), "state", "maintenance", "", "")
            or label_replace(vector(3), "state", "unknown", "", "")
            or label_replace(vector(4), "state", "degraded", "", "")
            or label_replace(vector(5), "state", "suspect", "", "")
            or label_replace(vector(6), "state", "down", "", "")
          )
          or 0 * quorum_member_info{@cluster}
        )"""}, {0: ("◌ no verdict", "purple"), **dict(enumerate(STATES.values(), 1))})

machines = listing(
    "Machines", "Uptime leaves out maintenance and the time without a view.",
    Column("Member", "member"),
    Column("Uptime", "", 110, UPTIME, """
        1 - sum by(member)(sum_over_time(quorum_member_state{@cluster,@members,state="down"}[$__range]))
        / (sum by(member)(sum_over_time(quorum_member_state{@cluster,@members,state!~"maintenance|unknown"}[$__range])) > 0)
        and on(member) quorum_member_info{@cluster}"""),
    Column("Maintenance ends", "", 170, SINCE, "1000 * max by(member)(quorum_member_maintenance_end_timestamp_seconds{@cluster,@members})"),
    Column("Maintenance note", "reason", query="""
        topk by(member)(1, group by(member,reason)(quorum_member_maintenance_info{@cluster,@members}))"""),
    Column("CPU", "", 180, USAGE, "max by(member)(quorum_member_cpu_usage_ratio{@cluster})"),
    Column("Memory used", "", 180, USAGE, """
        max by(member)(1 - quorum_member_memory_available_bytes{@cluster} / quorum_member_memory_total_bytes)"""),
    Column("Disk used", "", 180, USAGE, """
        max by(member)(1 - quorum_member_filesystem_available_bytes{@cluster} / quorum_member_filesystem_size_bytes)"""),
    order=["member"],
)

probers_ready = paint(first_tile(
    "Probers ready",
    "Nodes that probe on time and reach enough targets. Good: all voters. With 0 and most targets down, check their shared uplink.", {
        "no targets": "-group(quorum_view_index{@cluster}) unless on() quorum_targets{@cluster}",
        "some": """
            sum(min by(instance)(
              quorum_place_fit{@cluster}
              and on(instance) @scraped
            ))
            < count(group by(member)(quorum_member_info{@cluster,role!="learner",exported_role!="learner"}))""",
        "all": """
            sum(min by(instance)(
              quorum_place_fit{@cluster}
              and on(instance) @scraped
            ))
            and on() @leader""",
    }, {0: "red", 2: "orange"}, {-1: ("no targets", GREY)}), {"all": "green"})

targets_not_up = paint(graph("Targets that are not up", "The most targets in each step. Good: 0.", "none", {"{{state}}": """
    max by(state)(
      max_over_time(quorum_targets{@cluster,state!="up"}[$__interval])
      or quorum_targets{@cluster,state!="up"}
    )"""}), {"down": "red", "unknown": GREY, "maintenance": "blue"}).decimals(0).fill_opacity(20).axis_soft_max(1)

worst_by_label = listing(
    "Worst by $label", "The ten values of a label with the most targets down. 'Target label' at the top chooses the label.",
    Column("Label value", "value"),
    Column("Down", "", 80, worded({"0": "none"}), """
        topk(10, count by(value)(group by(member,value)(
          label_replace(
            label_replace(quorum_member_down_info{@cluster}, "value", "(not set)", "", ""),
          "value", "$1", "$label_name", "(.+)")
          unless on(member) (quorum_member_info{@cluster} or quorum_member_maintenance_info{@cluster})
        )))
        or on() 0 * group(@live_leader)"""),
    order=["-Value", "value"],
)
