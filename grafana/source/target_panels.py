"""The panels of "Quorum targets"."""

from panels import (
    ITS_PAGE, SINCE, UPTIME, UPTIME_STEPS, Column, Panel, coloured, first_tile, graph, listing, matrix, properties, tile, timeline, worded,
)
from words import GREY, STATES, TARGET_REASONS, WAITS, WARNINGS

TARGET = Column("Target", "member", style=ITS_PAGE)
CLUSTER = Column("Cluster", "cluster", 110)
ONLY_GRAPHED = "It covers the targets under 'In graphs'."


def count(title: str, state: str, colour: str) -> Panel:
    # Only good news needs a recent scrape.
    recent = "\n          and on(cluster,job,instance) @all_scraped" if state == "up" else ""
    return tile(title, f"Selected targets that are {title.lower()}, in the clusters that have a view.", {state: f"""
        count(
          @states
          and on(member,state) quorum_member_state{{state="{state}"}}{recent}
        )
        or 0 * group(quorum_view_index{{@clusters}})"""}, {0: GREY, 1: colour})


down = first_tile("Down", "Selected targets that are down, outside maintenance. It is green only if all selected clusters have a view.", {
    "down": """
        count(
          @states
          and on(member,state) quorum_member_state{state="down"}
        )""",
    "no view": """
        -group(
          @clusters_without_view
        )
        or -absent(quorum_build_info{@clusters})""",
    "unknown": """
        -2 * group(
          quorum_member_state{@clusters,@search,state="unknown"}
          and on(cluster,job,instance) quorum_targets{state="unknown"} > 0
          @filtered
        )""",
    "none": """
        0 * group(
          quorum_member_state{@clusters,@search,state=~"up|maintenance"}
          @filtered
        )""",
}, {0: "green", 1: "red"}, {-1: ("no view", GREY), -2: ("some unknown", "orange")}).no_value("no targets")

uptime = tile("Uptime", "Of all selected targets in the time range, without maintenance and the time without data.", {"uptime": """
    1 - (
      sum(
        count_over_time(quorum_member_state{@clusters,@search,state="down"}[$__range])
        @filtered_in_range
      ) or vector(0)
    ) / sum(
      count_over_time(quorum_member_state{@clusters,@search,state=~"up|down"}[$__range])
      @filtered_in_range
    )"""}, UPTIME_STEPS).unit("percentunit").decimals(3).no_value("no data")

time_without_data = tile(
    "Time without target data",
    "How long the average target was unknown or not scraped in the time range, in the worst cluster. Uptime leaves this time out.",
    {"time": """
        15 * max(sum_over_time((
          max by(cluster,job)(quorum_targets{@clusters,state="unknown"})
          / (sum by(cluster,job)(max by(cluster,job,state)(quorum_targets{@clusters})) > 0)
          or group by(cluster,job)(last_over_time(quorum_build_info{@clusters}[1d])) unless on(cluster,job) quorum_view_index
        )[$__range:15s]))"""}, {0: "blue", 30: "orange"}).unit("s").decimals(0).no_value("no data")

# The last two queries are limited, because Grafana compares each pair of rows when one query is empty.
down_now = listing(
    "Down now",
    "The last 200 selected targets that went down, with their labels. The name links to the target's page. "
    "With more than 1,000 down, filter by name to fill the columns 'Page waits' and 'Address'. "
    "Labels that Prometheus adds to the leader appear too. A target's label of the same name appears as exported_NAME.",
    TARGET._replace(width=340), CLUSTER, Column("Why", "reason", 280, worded(TARGET_REASONS)),
    Column("Since", "", 150, SINCE, """
        topk(200,
          topk by(cluster,job,member)(1, max without(address)(
            quorum_member_down_info{@clusters,@search}
            and on(cluster,job,instance,member) quorum_member_up{@clusters,$label_name=~"$value"} == 0
            and on(cluster,job,instance) @leaders
            unless on(cluster,job,member) quorum_member_info
          ))
          * on(cluster,job,member) group_left()
          max by(cluster,job,member)(1000 * quorum_member_state_since_timestamp_seconds{@clusters})
        )
        or on() label_replace(0 * group by(cluster,job)(@live_leaders), "member", "none", "", "")"""),
    Column("Page waits", "wait", 150, worded(WAITS), """
        topk(1000, group by(cluster,job,member,wait)(
          label_replace(quorum_page_waiting{@clusters,@search}, "wait", "$1", "reason", "(.+)")
        ))"""),
    # An imported target's name is ADDRESS#MODULE.
    Column("Address", "address", query="""
        topk(1000, group by(cluster,job,member,address)(
          quorum_member_down_info{@clusters,@search,$label_name=~"$value"}
          unless on(member,address) label_replace(
            group by(member)(quorum_member_down_info), "address", "$1", "member", "([^#]*).*"
          )
        ))"""),
    order=["-Value #A", "member"], only_first=True,
    hidden=["instance", "exported_instance", "role", "replica", "prometheus_replica", "__type__", "__unit__"],
)

warnings = listing(
    "Warnings",
    "Clusters without a view, impaired probers, unknown targets, and targets with a warning: at most 50 of each kind. "
    "The filters do not apply to clusters and probers.",
    Column("Name", "member"), CLUSTER,
    Column("Warning", "kind", 210, worded({
        **WARNINGS, "isolated": "prober is isolated", "overloaded": "prober is overloaded", "not_ready": "prober is not ready",
        "no view": "no view: see Quorum cluster",
    }), """
        topk by(kind)(50, max by(cluster,job,member,kind)(
          3 * quorum_prober_warning{@clusters}
          or (
            2 * label_replace(quorum_member_state{@clusters,@search,state="unknown"}, "kind", "unknown", "", "")
            or quorum_target_warning{@clusters,@search}
          )
          @filtered
        ))
        or 4 * label_replace(group by(cluster,job)(
          @clusters_without_view
        ), "kind", "no view", "", "")
        or on() label_replace(group(quorum_view_index{@clusters}), "kind", "none", "", "")"""),
    order=["-Value", "kind", "member"],
)

# The healthy targets are those of the range's two ends, because reading the range again would double the cost.
uptimes = listing(
    "Uptime by target", "The 200 lowest in the time range, without maintenance and the time without data.", TARGET, CLUSTER,
    Column("Uptime", "", 100, UPTIME, """
        bottomk(200,
          1 - sum by(cluster,job,member)(
            count_over_time(quorum_member_state{@clusters,state="down"}[$__range])
            or 0 * (quorum_member_state{@clusters} or quorum_member_state{@clusters} offset $__range)
          )
          / sum by(cluster,job,member)(count_over_time(quorum_member_state{@clusters,@search,state=~"up|down"}[$__range]))
          @filtered_in_range
        )"""),
    order=["Value", "member"],
).no_value("no data")

states = timeline("State over time", f"The worst state in each step. A gap: no data. {ONLY_GRAPHED}", {"{{member}} {{cluster}}": """
    max by(cluster,job,member)(
      (
        max_over_time(quorum_member_state{@clusters,member=~"$target"}[$__interval])
        or on(cluster,job,member) quorum_member_state{@clusters,member=~"$target"}
        and on(cluster,job,instance) @live_leaders
      )
      * on(state) group_left() (
        label_replace(vector(1), "state", "up", "", "")
        or label_replace(vector(2), "state", "maintenance", "", "")
        or label_replace(vector(3), "state", "unknown", "", "")
        or label_replace(vector(4), "state", "down", "", "")
      )
    )"""}, {code: STATES[state] for code, state in enumerate(["up", "maintenance", "unknown", "down"], 1)})

latency_by_target = graph(
    "Latency by target", f"Takes each prober's slowest successful probe in a step, and shows their median. {ONLY_GRAPHED}", "s",
    {"{{member}} {{cluster}}": """
        quantile by(cluster,job,member)(0.5, max by(cluster,job,member,instance)(
          max_over_time(quorum_target_latency_seconds{@clusters,member=~"$target"}[$__interval])
          or quorum_target_latency_seconds{@clusters,member=~"$target"}
        ))"""})

# The median would jump when dead targets leave it, so it covers only those that never do.
latency_by_prober = graph(
    "Latency by prober",
    "The median duration of each prober's successful probes of the targets under 'In graphs'. It leaves out targets that were down in the "
    "time range, unless all were.", "s", {"{{member}} {{cluster}}": """
        max by(cluster,job,member)(
          quantile by(cluster,job,instance)(0.5, max by(cluster,job,instance,member)(
            quorum_target_latency_seconds{@clusters,member=~"$target"}
            unless on(cluster,job,member)
              count_over_time(quorum_member_state{@clusters,member=~"$target",state="down"}[$__range] @ end())
            or on(cluster,job) quorum_target_latency_seconds{@clusters,member=~"$target"}
          ))
          * on(cluster,job,instance) group_left(member) topk by(cluster,job,instance)(1, quorum_node_info{@clusters})
        )"""})

certificates = listing(
    "Certificates", "The 200 selected targets whose TLS chains expire first. 'Warnings' lists those to renew.", TARGET, CLUSTER,
    Column("Days left", "", 90, {"decimals": 1, **coloured({0: "text"}, "red"), **worded({"0": "–"})}, """
        bottomk(200,
          (min by(cluster,job,member)(quorum_member_certificate_expiry_timestamp_seconds{@clusters,@search}) - time()) / 86400
          @filtered
        )
        or on() label_replace(0 * group by(cluster,job)(quorum_view_index{@clusters}), "member", "none", "", "")"""),
    order=["Value", "member"],
)

slowest = matrix(
    "Slowest now",
    "The 20 slowest targets under 'In graphs', with a column for each prober. "
    "An empty cell: the probe failed, or the target names other probers.",
    Column("Target", "row", 400, query="""
        max by(row,prober)(label_join(
          (
            quorum_target_latency_seconds{@clusters,member=~"$target"}
            and on(cluster,job,member)
            topk(20, max by(cluster,job,member)(quorum_target_latency_seconds{@clusters,member=~"$target"}))
          )
          * on(cluster,job,instance) group_left(prober)
          label_replace(topk by(cluster,job,instance)(1, quorum_node_info{@clusters}), "prober", "$1", "member", "(.+)"),
        "row", " ", "member", "cluster"))"""),
    # No member has a space in its name.
    "prober", {"unit": "s"}, "At worst",
).override_by_name("At worst", properties({"custom.width": 100})).no_value("no data")

NO_DETAILS = "No data. Start the nodes with --watch.detail-metrics."
# Never green, because a probe without a result is not counted.
FAILED = {"unit": "percentunit", "decimals": 2, **coloured({0: "blue", 0.001: "orange", 0.01: "red"})}

failed_by_target = listing(
    "Failed probes by target", "The 200 highest shares in the time range, outside maintenance. Each is the median of the probers.",
    TARGET, CLUSTER,
    Column("Failed", "", 100, FAILED, """
        topk(200, quantile by(cluster,job,member)(0.5,
          sum by(cluster,job,member,prober)(
            increase(quorum_target_results_total{@clusters,@search,result="failure"}[$__range])
            @by_prober
          ) / (sum by(cluster,job,member,prober)(
            increase(quorum_target_results_total{@clusters,@search}[$__range])
            @by_prober
          ) > 0))
          @filtered_in_range
        )"""),
    order=["-Value", "member"],
).no_value(NO_DETAILS)

failed_by_prober = listing(
    "Failed probes by prober", "Each prober's share in the time range, for all selected targets. Filter by name to see one target.",
    Column("Prober", "prober"), CLUSTER,
    Column("Failed", "", 100, FAILED, """
        sum by(cluster,job,prober)(
          increase(quorum_target_results_total{@clusters,@search,result="failure"}[$__range])
          @by_prober
          @filtered
        ) / (sum by(cluster,job,prober)(
          increase(quorum_target_results_total{@clusters,@search}[$__range])
          @by_prober
          @filtered
        ) > 0)"""),
    order=["-Value", "prober"],
).no_value(NO_DETAILS)

phases = graph(
    "Phases", f"The median duration of each phase of the latest probes. TCP probes have no phases. {ONLY_GRAPHED}", "s",
    {"{{phase}} {{cluster}}": """
        quantile by(cluster,job,phase)(0.5,
          max by(cluster,job,instance,member,phase)(quorum_target_phase_seconds{@clusters,member=~"$target"})
        )"""})

# A prober without responses has the percentile NaN, which would count as the lowest value.
response_times = graph(
    "Response time, 95th percentile",
    "The median of the probers, for the 20 slowest selected targets with the label quorum_histogram. It is only as exact as the "
    "bounds. A line at the highest bound, which is 10 s by default, means that over 5 % of the responses were slower or timed out.", "s",
    {"{{member}} {{cluster}}": """
        topk(20,
          quantile by(cluster,job,member)(0.5, histogram_quantile(0.95,
            sum by(cluster,job,member,instance,le)(rate(quorum_target_response_seconds_bucket{@clusters,@search}[$__rate_interval]))
          ) >= 0)
          @filtered
        )"""}).no_value("No data. Give a target the label quorum_histogram: true.")
