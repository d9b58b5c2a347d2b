# Recording rules and alerts for quorum-exporter. They need Prometheus 2.42 or later, and every node has to be scraped.
#
# A failed target, a failed member or a lost quorum notifies within 90 seconds, at scrape intervals up to 30 s and with the routing of
# alertmanager.example.yml.
#
# SLOWER SCRAPES. Replace every `35s` in this file by your scrape interval plus 5 s: at 60 s, write `65s`. A notification then takes
# longer by twice the difference.
#
# RUNBOOKS. Every node serves them at /runbooks, and each alert links to a node that responds. To host them elsewhere, change the first
# rule, and nothing else.
#
# TARGETS are what the cluster probes. Their series have the label `role="target"`, and their rules have `server` in their names. If your
# scrape configuration gives the nodes labels of their own, see the rule server:quorum_server_labels:checksum.
#
# ALERTS FROM THE CLUSTER. With --alert.alertmanager, the nodes post QuorumNoLeader, QuorumNodeDown, QuorumServerDown,
# QuorumMostServersDown, QuorumServerWaiting, QuorumServersUnwatched and QuorumProbersMissing themselves, and with --alert.warnings also
# the other warnings and all findings. While they deliver, these rules start none of those, and end none early.
#
# MISSING DATA RESOLVES NOTHING. Only the leader serves the view, so its `instance` changes, and at times there is none. The records drop
# `instance`, and a record that reads itself holds its last value while the data is missing.
#
# OLD SAMPLES PROVE NOTHING. Behind federation, and after a restart of Prometheus, a series that has ended stays visible for five minutes.
# The records instance:quorum_node:outdated and instance:quorum_servers:settled tell such samples from new ones.
#
# SCRAPE LABELS. Where the nodes have a label such as `role` or `state`, Prometheus renames the exporter's own to `exported_NAME`. So the
# rules look for such labels under both names. A target's own `role` is `exported_role` already, and then ours gets a second prefix.
#
# TEXTS. Each description begins with its summary, because many receivers print nothing else. `{{ "" -}}` continues a line.
#
# Everything is grouped by `cluster, job`. One job may scrape several clusters when each has its own label `cluster`.

groups:
  - name: quorum
    # The times below count on it, whatever the global evaluation_interval is. The rules run in order: each reads what those above it have
    # just recorded. vmalert writes recorded series too late for that.
    interval: 5s
    rules:
      # --- Where the runbooks are: the node that has run longest. For a page of your own, write `expr: vector(1)` and, below it,
      # `labels: {url: "https://wiki.example/quorum"}`. A link adds `#` and the alert's name in lower case.
      # If the scrape job drops process_start_time_seconds, this rule and job:quorum_page:info take any node that responds.
      - record: quorum:runbooks:info
        expr: |
          bottomk(1, max by (url) (
            label_replace(label_replace(quorum_web_info, "url", "$1", "exported_url", "(.+)"), "url", "$1/runbooks", "url", "(.*?)/?")
            * on (cluster, job, instance) group_left ()
            max by (cluster, job, instance) (process_start_time_seconds or quorum_web_info)
            unless on (cluster, job, instance) instance:quorum_node:outdated
          ))

      # --- Nodes that no longer respond, and whose last samples are still visible.
      - record: instance:quorum_node:outdated
        expr: group by (cluster, job, instance) (up == 0 and on (cluster, job, instance) quorum_raft_has_leader)

      # --- Where a cluster's status page is: the node that has run longest, among those with a leader if there are any. Alerts have the
      # link as an annotation, because a label that changes would restart them.
      - record: job:quorum_page:info
        expr: |
          bottomk by (cluster, job) (1, max by (cluster, job, url) (
            label_replace(label_replace(
              quorum_web_info and on (cluster, job, instance) quorum_raft_has_leader == 1
              unless on (cluster, job, instance) instance:quorum_node:outdated
              or on (cluster, job) quorum_web_info,
              "url", "$1", "exported_url", "(.+)"), "url", "$1", "url", "(.*?)/?")
            * on (cluster, job, instance) group_left ()
            max by (cluster, job, instance) (process_start_time_seconds or quorum_web_info)
            unless on (cluster, job, instance) instance:quorum_node:outdated
          ))

      # --- Jobs that have delivered this exporter's metrics, for as long as they have scrape targets. It reads its own previous value.
      - record: job:quorum_job:seen
        expr: |
          group by (cluster, job) (quorum_build_info)
          or
          (job:quorum_job:seen and on (cluster, job) up)

      # --- The same, for another hour after service discovery has lost them. Nothing is held beyond that, or for a cluster that is now
      # scraped under other labels.
      - record: job:quorum_job:recent
        expr: |
          group by (cluster, job) (last_over_time(job:quorum_job:seen[1h]))
          unless on (cluster, job)
          (last_over_time(quorum_cluster_info[1h]) and on (id, exported_id) quorum_cluster_info unless on (cluster, job) up)

      # --- The cluster ID of each node, and how many different ones a job has.
      - record: instance:quorum_cluster_info:latest
        expr: |
          group by (cluster, job, instance, id) (
            label_replace(topk by (cluster, job, instance) (1, timestamp(quorum_cluster_info)), "id", "$1", "exported_id", "(.+)")
            unless on (cluster, job, instance) instance:quorum_node:outdated
          )
      - record: job:quorum_cluster_ids:count
        expr: count by (cluster, job) (group by (cluster, job, id) (instance:quorum_cluster_info:latest))

      # --- The member behind each scrape target, held while scrapes fail.
      - record: instance:quorum_node:member
        expr: |
          group by (cluster, job, instance, member) (quorum_node_info)
          or
          (instance:quorum_node:member and on (cluster, job, instance) up == 0)

      # --- The instance whose view counts: the one that serves the highest term. A deposed leader that still responds is not it.
      # The terms of different clusters cannot be compared, so each of their views counts.
      - record: instance:quorum_view:newest
        expr: |
          group by (cluster, job, instance) (
            (
              quorum_view_term == on (cluster, job) group_left () max by (cluster, job) (quorum_view_term)
              or quorum_view_term and on (cluster, job) job:quorum_cluster_ids:count > 1
            )
            unless on (cluster, job, instance) (instance:quorum_node:outdated or quorum_raft_is_leader == 0)
          )

      # --- 1 while the cluster posts its own alerts to Alertmanager: the leader, or without one any node. Held while no node responds.
      - record: job:quorum_alerts:delivering
        expr: |
          max by (cluster, job) (
            quorum_alerts_delivering and on (cluster, job, instance) instance:quorum_view:newest
            or on (cluster, job) 0 * instance:quorum_view:newest
            or on (cluster, job) quorum_alerts_delivering
            unless on (cluster, job, instance) instance:quorum_node:outdated
          )
          or
          (job:quorum_alerts:delivering and job:quorum_job:recent unless on (cluster, job) up == 1)

      # --- The members, by the node that has applied most: a cut-off or removed node still names former ones. While no node responds, the
      # last list stays.
      - record: member:quorum_member_info:newest
        expr: |
          group by (cluster, job, member, role, address) (
            label_replace(label_replace(quorum_member_info, "role", "$1", "exported_role", "(.+)"),
              "address", "$1", "exported_address", "(.+)")
            and on (cluster, job, instance)
            (
              quorum_raft_applied_index
              == on (cluster, job) group_left ()
              max by (cluster, job) (quorum_raft_applied_index)
              or instance:quorum_view:newest and on (cluster, job) job:quorum_cluster_ids:count > 1
            )
          )
          or on (cluster, job)
          (member:quorum_member_info:newest and on (cluster, job) job:quorum_job:recent)

      # --- Present while the leader also posts all findings, which needs version 0.5.0 on all members. Held while no node serves the view.
      - record: job:quorum_findings:delivering
        expr: |
          (
            max by (cluster, job) (quorum_alert_findings_enabled and on (cluster, job, instance) instance:quorum_view:newest) == 1
            or
            (job:quorum_findings:delivering unless on (cluster, job) instance:quorum_view:newest)
          )
          and job:quorum_alerts:delivering == 1
      - record: member:quorum_findings:delivering
        expr: group by (cluster, job, member) (member:quorum_member_info:newest and on (cluster, job) job:quorum_findings:delivering)

      # --- Scrape targets that a replacement left behind: they do not respond, and their member was removed or responds elsewhere.
      - record: instance:quorum_node:former
        expr: |
          (instance:quorum_node:member and on (cluster, job, instance) up == 0)
          and on (cluster, job) member:quorum_member_info:newest
          unless on (cluster, job, member)
          (
            member:quorum_member_info:newest
            unless on (cluster, job, member) (instance:quorum_node:member and on (cluster, job, instance) up == 1)
          )

      # --- Whether Prometheus reaches a node. The label `name` is for people: "c at 10.0.0.3:10310".
      - record: instance:quorum_node:up
        expr: |
          (
            label_join(
              topk by (cluster, job, instance) (1, up) * on (cluster, job, instance) group_left (member) instance:quorum_node:member,
              "name", " at ", "member", "instance")
            or on (cluster, job, instance)
            label_replace(
              topk by (cluster, job, instance) (1, up and on (cluster, job) job:quorum_job:seen), "name", "$1", "instance", "(.*)")
          )
          unless on (cluster, job, instance) instance:quorum_node:former

      # --- The metrics of single nodes that alerts read, with the label `member`. Held while the node is not scraped.
      - record: instance:quorum_node_metric:last
        expr: |
          label_replace(
            {__name__=~"quorum_(node_ready|place_fit|config_last_reload_successful|target_list_(differs|refused|held))"},
            "metric", "$1", "__name__", "(.*)")
          * on (cluster, job, instance) group_left (member) group by (cluster, job, instance, member) (quorum_node_info)
          or
          label_replace(
            {__name__=~"quorum_((module|maintenance)_file_refused|(modules|maintenance_files|alert_settings)_differ|resolver_failing)"},
            "metric", "$1", "__name__", "(.*)")
          * on (cluster, job, instance) group_left (member) group by (cluster, job, instance, member) (quorum_node_info)
          or
          label_replace(
            {__name__=~"quorum_((tls|web)_certificate_(expiry|warning)|replica_diverged)_timestamp_seconds"},
            "metric", "$1", "__name__", "(.*)")
          * on (cluster, job, instance) group_left (member) group by (cluster, job, instance, member) (quorum_node_info)
          or on (cluster, job, instance)
          (instance:quorum_node_metric:last and on (cluster, job, instance) instance:quorum_node:up)
          or on (cluster, job)
          (instance:quorum_node_metric:last and on (cluster, job) job:quorum_job:recent)

      # --- Whether a source of targets is stale. A node without a leader may have an old copy. Held while no node has one.
      - record: source:quorum_target_source_stale:last
        expr: |
          max by (cluster, job, source) (
            label_replace(quorum_target_source_stale, "source", "$1", "exported_source", "(.+)")
            and on (cluster, job, instance) quorum_raft_has_leader == 1
            unless on (cluster, job, instance) instance:quorum_node:outdated
          )
          or
          (
            source:quorum_target_source_stale:last and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_raft_has_leader == 1 unless on (cluster, job, instance) instance:quorum_node:outdated)
          )

      # --- Voters that Prometheus does not scrape. None while a scrape target has yet to respond, because that one may be the voter.
      - record: member:quorum_node:untargeted
        expr: |
          group by (cluster, job, member) (member:quorum_member_info:newest{role="voter"})
          unless on (cluster, job, member) instance:quorum_node:member
          unless on (cluster, job) (up unless on (cluster, job, instance) instance:quorum_node:member)

      # --- instance:quorum_node:up, and those voters as 0, because service discovery may drop a dead node.
      - record: node:quorum_node:up
        expr: instance:quorum_node:up or label_replace(0 * member:quorum_node:untargeted, "name", "$1 (not scraped)", "member", "(.*)")

      # --- Whether a member is reachable: 0 or 1, also in maintenance. Absent while unknown, and while no node serves the view.
      - record: member:quorum_member_up
        expr: |
          min by (cluster, job, member) (
            quorum_member_up{role!="target",exported_role!="target",exported_exported_role!="target"}
            and on (cluster, job, instance) instance:quorum_view:newest
          )

      # --- The state of each member, as a label.
      - record: member:quorum_member_state:newest
        expr: |
          group by (cluster, job, member, state) (
            label_replace(quorum_member_state{role!="target",exported_role!="target"} == 1, "state", "$1", "exported_state", "(.+)")
            and on (cluster, job, instance) instance:quorum_view:newest
            unless ignoring (state, exported_state)
            timestamp(quorum_member_state{role!="target",exported_role!="target"})
            < on (cluster, job, instance) group_left () instance:quorum_servers:settled
          )

      # --- The state as a number: 0 down, 1 up, 2 suspect, 3 maintenance, 4 unknown, 5 degraded. Absent while no node serves the view.
      - record: member:quorum_member_state:code
        expr: |
          min by (cluster, job, member) (
            0 * member:quorum_member_state:newest{state="down"}
            or 1 * member:quorum_member_state:newest{state="up"}
            or 2 * member:quorum_member_state:newest{state="suspect"}
            or 3 * member:quorum_member_state:newest{state="maintenance"}
            or 4 * member:quorum_member_state:newest{state="unknown"}
            or 5 * member:quorum_member_state:newest{state="degraded"}
          )

      # --- The same, with the last verdict held while no node serves the view. A member that was removed ends, after 15 s,
      # because its series may only be late.
      - record: member:quorum_member_state:last
        expr: |
          member:quorum_member_state:code
          or
          (member:quorum_member_state:last and last_over_time(member:quorum_member_state:code[15s]))
          or
          (
            member:quorum_member_state:last and on (cluster, job, member) last_over_time(member:quorum_member_info:newest[15s])
            unless on (cluster, job) (member:quorum_member_state:code and member:quorum_member_state:code offset 15s)
          )

      # --- How long a member has been down, as of the last view. Both times are by the leader's clock, so one scrape proves it. Held like
      # the state.
      - record: member:quorum_member_down:seconds
        expr: |
          (
            max by (cluster, job, member) (
              (
                max by (cluster, job, instance) (quorum_round_timestamp_seconds)
                - on (cluster, job, instance) group_right ()
                quorum_member_state_since_timestamp_seconds{role!="target",exported_role!="target"}
              )
              and on (cluster, job, instance) instance:quorum_view:newest
            )
            and on (cluster, job, member) member:quorum_member_state:code == 0
          )
          or
          (member:quorum_member_down:seconds and member:quorum_member_state:last == 0)

      # --- Members whose warnings are suppressed: QuorumNodeDown covers them, or they are in maintenance.
      - record: member:quorum_member:excused
        expr: |
          group by (cluster, job, member) (member:quorum_member_state:last == 0)
          or
          group by (cluster, job, member) (member:quorum_member_state:last == 3)

      # --- Members that were shut down, while --alert.stopped-for lasts. Held while no node serves the view.
      - record: member:quorum_member_stopped:held
        expr: |
          group by (cluster, job, member) (
            (quorum_page_waiting{reason="stopped"} or quorum_page_waiting{exported_reason="stopped"})
            and on (cluster, job, instance) instance:quorum_view:newest
            unless
            (timestamp(quorum_page_waiting{reason="stopped"}) or timestamp(quorum_page_waiting{exported_reason="stopped"}))
            < on (cluster, job, instance) group_left () instance:quorum_servers:settled
          )
          or
          (member:quorum_member_stopped:held and member:quorum_member_down:seconds unless on (cluster, job) member:quorum_member_state:code)

      # --- 1 when no node that responds has applied a log entry between two scrapes. A healthy cluster applies one a second. A node that
      # restarts goes back, which is not the same as standing still. While no node responds, it is held. When samples are late, `offset`
      # finds the latest one again. So the last two must be equal too. Beside a leader, a standstill begins only when the samples that
      # prove it span more time than has passed since.
      - record: job:quorum_log:standstill
        expr: |
          min by (cluster, job) (
            (quorum_raft_applied_index == bool quorum_raft_applied_index offset 35s) * (idelta(quorum_raft_applied_index[5m]) == bool 0)
            unless on (cluster, job, instance) instance:quorum_node:outdated
          )
          *
          max by (cluster, job) (
            timestamp(quorum_raft_applied_index) - timestamp(quorum_raft_applied_index offset 35s)
            >= bool time() - timestamp(quorum_raft_applied_index)
            or (job:quorum_raft_has_leader:max == 0) + 1
            or job:quorum_log:standstill
          )
          or
          (job:quorum_log:standstill and job:quorum_job:recent unless on (cluster, job) up == 1)

      # --- Whether any node that responds knows a leader. Held like the one above.
      - record: job:quorum_raft_has_leader:max
        expr: |
          max by (cluster, job) (quorum_raft_has_leader unless on (cluster, job, instance) instance:quorum_node:outdated)
          or
          (job:quorum_raft_has_leader:max and job:quorum_job:recent)

      # --- The highest term that any node knows. It rises by one or a little more with each election.
      - record: job:quorum_raft_term:max
        expr: |
          max by (cluster, job) (quorum_raft_term)
          or
          (job:quorum_raft_term:max and job:quorum_job:recent)

      # --- Leaders of the last 15 minutes that were elected without a handover. Nodes before 0.5.0 do not count them, so their terms
      # stand in, without the two of the bootstrap. Leaders before 0.4.0 count no handovers either.
      - record: job:quorum_view_unplanned_elections:max
        expr: max by (cluster, job) (quorum_view_unplanned_elections_total)
      - record: job:quorum_view_handovers:max
        expr: max by (cluster, job) (quorum_view_handovers_total)
      - record: job:quorum_raft_elections:unplanned15m
        expr: |
          last_over_time(job:quorum_view_unplanned_elections:max[15m]) - min_over_time(job:quorum_view_unplanned_elections:max[15m])
          or
          clamp_min(job:quorum_raft_term:max, 2) - clamp_min(min_over_time(job:quorum_raft_term:max[15m]), 2)
          - (
            last_over_time(job:quorum_view_handovers:max[15m]) - min_over_time(job:quorum_view_handovers:max[15m])
            or 0 * job:quorum_raft_term:max
          )

      # --- Voters, those that were up in the last view of the past two minutes, and how many more may fail.
      - record: job:quorum_voters:count
        expr: count by (cluster, job) (member:quorum_member_info:newest{role="voter"})
      - record: job:quorum_voters_up:count
        expr: |
          count by (cluster, job) (
            member:quorum_member_info:newest{role="voter"}
            and on (cluster, job, member) last_over_time(member:quorum_member_up[2m]) == 1
          )
      - record: job:quorum_raft_failure_tolerance:newest
        expr: |
          max by (cluster, job) (
            quorum_raft_failure_tolerance and on (cluster, job, instance) instance:quorum_view:newest
          )

      # --- How many more voters have to run for a majority.
      - record: job:quorum_voters:missing
        expr: |
          floor(job:quorum_voters:count / 2) + 1
          - on (cluster, job)
          count by (cluster, job) (
            instance:quorum_node:up == 1
            unless on (cluster, job, member) member:quorum_member_info:newest{role="learner"}
          )

      # --- What else the newest view says about its members.
      - record: member:quorum_member_raft_lag_seconds:newest
        expr: |
          max by (cluster, job, member) (
            quorum_member_raft_lag_seconds and on (cluster, job, instance) instance:quorum_view:newest
          )
      - record: member:quorum_member_flapping:newest
        expr: |
          max by (cluster, job, member) (
            quorum_member_flapping{role!="target",exported_role!="target"} and on (cluster, job, instance) instance:quorum_view:newest
          )

      # --- Why a member is down, and the same in words.
      - record: member:quorum_member_down_info:newest
        expr: |
          group by (cluster, job, member, reason) (
            label_replace(
              quorum_member_down_info{role!="target",exported_role!="target",exported_exported_role!="target"},
              "reason", "$1", "exported_reason", "(.+)")
            and on (cluster, job, instance) instance:quorum_view:newest
          )
      - record: member:quorum_member_down:reason
        expr: |
          group by (cluster, job, member, words) (
            label_replace(member:quorum_member_down_info:newest, "words", "it is flapping, and responds again", "", "")
            and on (cluster, job, member) member:quorum_member_flapping:newest == 1
            and on (cluster, job, member) (quorum_member_observers_reaching > 0 and on (cluster, job, instance) instance:quorum_view:newest)
            or on (cluster, job, member) (
              label_replace(member:quorum_member_down_info:newest{reason="refused"}, "words", "connection refused", "", "")
              or label_replace(member:quorum_member_down_info:newest{reason="silent"}, "words", "heartbeats timed out", "", "")
              or label_replace(member:quorum_member_down_info:newest{reason="closed"}, "words", "its connections closed", "", "")
              or label_replace(member:quorum_member_down_info:newest{reason="stopped"}, "words", "it was shut down", "", "")
            )
          )

      # --- The total time without a view, as the cluster has recorded it.
      - record: job:quorum_unwatched_seconds:last
        expr: |
          max by (cluster, job) (quorum_unwatched_seconds_total and on (cluster, job, instance) instance:quorum_view:newest)
          or
          (job:quorum_unwatched_seconds:last and job:quorum_job:recent)

      # --- Firing alerts whose data is missing. They keep firing, but none starts on old data. The cases, in order: there is no view; a
      # new leader has yet to measure its followers; the node is not scraped; scrapes of some node began to fail within five minutes; no
      # node has two scrapes.
      - record: alert:quorum_alerts:held
        expr: |
          group without (alertstate, severity) (
            ALERTS{alertstate="firing",alertname=~"Quorum(NoView|NoSpare|AtRisk|Member(Flapping|Behind)|NodeNot(Ready|Scraped))"}
              unless on (cluster, job) instance:quorum_view:newest
            or
            ALERTS{alertstate="firing",alertname=~"QuorumNoSpare|QuorumMemberBehind"}
              and on (cluster, job) changes(job:quorum_raft_term:max[2m]) > 0
            or
            ALERTS{alertstate="firing",alertname=~"QuorumServersNotProbed|QuorumProberOverloaded|QuorumLogLinesDropped"}
              and on (cluster, job, instance) instance:quorum_node_metric:last
              unless on (cluster, job, instance) (up == 1 and up offset 35s == 1)
            or
            ALERTS{alertstate="firing",alertname=~"QuorumTwoLeaders|QuorumMixedClusters"}
              and on (cluster, job) (last_over_time(quorum_node_info[5m]) unless quorum_node_info)
            or
            ALERTS{alertstate="firing",alertname=~"QuorumTwoLeaders|QuorumMixedClusters|QuorumViewStale"}
              unless on (cluster, job) (quorum_raft_applied_index and quorum_raft_applied_index offset 35s)
          )
          and on (cluster, job) job:quorum_job:recent

      # --- The cluster as a whole.
      - alert: QuorumNoLeader
        # No `for`: two scrapes already prove it. The two minutes bridge restarts of the survivors.
        expr: |
          max_over_time(job:quorum_log:standstill[2m]) == 1
          and on (cluster, job)
          job:quorum_raft_has_leader:max == 0
          unless on (cluster, job) (job:quorum_alerts:delivering == 1 unless on (cluster, job) ALERTS{alertname="QuorumNoLeader"})
        labels:
          severity: critical
        annotations:
          summary: >-
            Cluster {{ or $labels.cluster $labels.job }} has lost its quorum:
            {{ $up := printf "count(instance:quorum_node:up{cluster=%q,job=%q} == 1) or vector(0)" $labels.cluster $labels.job
            | query | first | value -}}
            {{ $up }} of
            {{ printf "count(node:quorum_node:up{cluster=%q,job=%q}) or vector(0)" $labels.cluster $labels.job
            | query | first | value }} nodes
            {{ if eq $up 1.0 }}responds{{ else }}respond{{ end }}
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} has lost its quorum: {{ "" -}}
            {{ $up := printf "count(instance:quorum_node:up{cluster=%q,job=%q} == 1) or vector(0)" $labels.cluster $labels.job
            | query | first | value -}}
            {{ $up }} of {{ printf "count(node:quorum_node:up{cluster=%q,job=%q}) or vector(0)" $labels.cluster $labels.job
            | query | first | value }} nodes {{ if eq $up 1.0 }}responds{{ else }}respond{{ end }}.
            No response:
            {{- range $at, $_ := printf "node:quorum_node:up{cluster=%q,job=%q} == 0" $labels.cluster $labels.job
              | query | sortByLabel "name" }}
            {{- if $at }},{{ end }} {{ .Labels.name }}
            {{- else }} none
            {{- end }}.
            Responding:
            {{- range $at, $_ := printf "instance:quorum_node:up{cluster=%q,job=%q} == 1" $labels.cluster $labels.job
              | query | sortByLabel "instance" }}
            {{- if $at }},{{ end }} {{ .Labels.name }}
            {{- else }} none
            {{- end }}.
            {{ $gone := printf "count(node:quorum_node:up{cluster=%q,job=%q} == 0) or vector(0)" $labels.cluster $labels.job
              | query | first | value -}}
            {{ $missing := printf "job:quorum_voters:missing{cluster=%q,job=%q} or vector(0)" $labels.cluster $labels.job
              | query | first | value -}}
            {{ if le $missing 0.0 -}}
            Enough nodes run for a majority, so they do not reach each other or have lost their data: see `quorum-exporter status`.
            {{- else -}}
            Start {{ if eq $gone 1.0 }}it{{ else if eq $missing $gone }}all of them{{ else if eq $gone 2.0 }}either of them
            {{- else }}any {{ $missing }} of them{{ end }}: the cluster then goes on by itself. Do not empty a storage path.
            {{ if printf "member:quorum_member_info:newest{cluster=%q,job=%q,address=~%q}" $labels.cluster $labels.job
              `([^.]+\.){3}svc(\.cluster\.local)?\.?:\d+` | query }}`kubectl describe pod` says why a pod does not run.
            {{- else }}A process that hangs needs `systemctl restart quorum-exporter`.{{ end }}
            {{- end }}
            If most machines or their disks are lost for good, `quorum-exporter recover` restores the cluster from one survivor.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumnoleader{{ end }}'

      - alert: QuorumViewStale
        # The leader has to be there for a while: a cluster that has just found one is well before the next scrape shows it.
        expr: |
          job:quorum_log:standstill == 1
          and on (cluster, job)
          min_over_time(job:quorum_raft_has_leader:max[35s]) == 1
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumViewStale"}
        labels:
          severity: critical
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} has a leader, but stores nothing new
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} has a leader, but stores nothing new.
            The states of all members are old, and a member that dies now is not noticed.
            Most likely the disks of a majority are full or hang. Check the storage path on each node.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumviewstale{{ end }}'

      - alert: QuorumNoView
        expr: |
          group by (cluster, job) (quorum_build_info unless on (cluster, job, instance) instance:quorum_node:outdated)
          unless on (cluster, job) instance:quorum_view:newest
          unless on (cluster, job) job:quorum_log:standstill == 1
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumNoView"}
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Prometheus does not see the members of cluster {{ or $labels.cluster $labels.job }}
          description: |-
            Prometheus does not see the members of cluster {{ or $labels.cluster $labels.job }}.
            The cluster works, but no node that Prometheus reaches serves the view.
            {{- if printf "quorum_view_term{cluster=%q,job!=%q}" $labels.cluster $labels.job | query }}
            Is its leader in another scrape job? All nodes of a cluster must be in one.{{ end }}
            {{ with printf "count by (member) (quorum_raft_leader_info{cluster=%q,job=%q})" $labels.cluster $labels.job | query -}}
            {{ $leader := . | first | label "member" -}}
            The leader is {{ $leader }}
            {{- if printf "member:quorum_node:untargeted{cluster=%q,job=%q,member=%q}" $labels.cluster $labels.job $leader | query -}}
            , which is not scraped: add it to the scrape configuration{{ end }}. {{ end -}}
            No response:
            {{- range $at, $_ := printf "instance:quorum_node:up{cluster=%q,job=%q} == 0" $labels.cluster $labels.job
              | query | sortByLabel "instance" }}
            {{- if $at }},{{ end }} {{ .Labels.name }}
            {{- else }} none
            {{- end }}.
            An outage adds samples and labels to the leader's scrape, so check the job's `sample_limit`, label limits and `body_size_limit`.
            Each node needs a distinct `instance`, so relabel an address such as localhost.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumnoview{{ end }}'

      - alert: QuorumNoSpare
        # Clusters of one and two voters have no failure tolerance. A voter that is down or in maintenance explains the loss by itself.
        expr: |
          last_over_time(job:quorum_raft_failure_tolerance:newest[2m]) == 0
          and on (cluster, job) job:quorum_voters:count > 2
          unless on (cluster, job)
          (member:quorum_member:excused and on (cluster, job, member) member:quorum_member_info:newest{role="voter"})
          unless (job:quorum_findings:delivering unless on (cluster, job) ALERTS{alertname="QuorumNoSpare",alertstate="firing"})
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumNoSpare"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} has no failure tolerance, although no voter is down
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} has no failure tolerance, although no voter is down.
            One more failure can end the quorum. Either two voters cannot reach each other, or a voter that seems up is far behind, or
            its store went back.
            `quorum-exporter status` names the cause. Ask `quorum-exporter members can-stop NAME` before you restart a voter.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumnospare{{ end }}'

      - alert: QuorumAtRisk
        # QuorumNodeDown says the same in its description, so the example routing sends this one nowhere.
        expr: |
          job:quorum_voters_up:count <= floor(job:quorum_voters:count / 2) + 1
          and job:quorum_voters:count > 2
          unless on (cluster, job)
          (member:quorum_member_stopped:held unless on (cluster, job) ALERTS{alertname="QuorumAtRisk",alertstate="firing"})
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumAtRisk"}
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} cannot lose another voter
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} cannot lose another voter.
            Only a bare majority of its voters is up. With one fewer there is no leader and no view.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumatrisk{{ end }}'

      - alert: QuorumUnwatched
        # For a day after it happened. The cluster records such a time itself, also when Prometheus did not run. A cluster of one is not
        # watched whenever its only node is off.
        expr: |
          job:quorum_unwatched_seconds:last
          - min by (cluster, job) (min_over_time(quorum_unwatched_seconds_total[1d])) > 0
          and on (cluster, job) job:quorum_voters:count > 1
        labels:
          severity: warning
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} had no view for {{ humanizeDuration $value }}
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} had no view for {{ humanizeDuration $value }}.
            Too few nodes were in contact to agree on the members' states. What happened to the members in this time is not known.
            The status page shows when it was.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumunwatched{{ end }}'

      - alert: QuorumTwoLeaders
        # Leaders of one and the same cluster id. Two ids under one name are QuorumMixedClusters.
        expr: |
          count by (cluster, job, id) (
            instance:quorum_cluster_info:latest
            and on (cluster, job, instance) (quorum_raft_is_leader == 1 and min_over_time(quorum_raft_is_leader[3m]) == 1)
          ) > 1
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumTwoLeaders"}
        for: 90s
        labels:
          severity: critical
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} has more than one leader
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} has more than one leader.
            Each has called itself leader for minutes. A leader without its quorum steps down within one election timeout.
            Restart the one with the lower `quorum_raft_term`, and report this as a bug.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumtwoleaders{{ end }}'

      - alert: QuorumMixedClusters
        expr: |
          job:quorum_cluster_ids:count > 1
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumMixedClusters"}
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Different clusters are scraped as {{ or $labels.cluster $labels.job }}
          description: |-
            Different clusters are scraped as {{ or $labels.cluster $labels.job }}.
            Other alerts about them may mislead. Do two clusters share a job? Then each needs its own label `cluster`.
            Or was a node started with an empty storage path? Then it bootstrapped a cluster of its own.
            Or did former members return after `quorum-exporter recover`? Then stop them.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummixedclusters{{ end }}'

      - alert: QuorumLeaderFlapping
        # A restart of every voter changes the leader at most once for each voter.
        expr: |
          job:quorum_raft_elections:unplanned15m
          > on (cluster, job) clamp_min(job:quorum_voters:count, 3)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The leader of cluster {{ or $labels.cluster $labels.job }} keeps changing
          description: |-
            The leader of cluster {{ or $labels.cluster $labels.job }} keeps changing.
            {{ $value }} elections in 15 minutes that were no handovers, more than restarts explain.
            Look for an overloaded leader, slow disks, or a network that loses packets.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumleaderflapping{{ end }}'

      # --- Single members.
      - alert: QuorumNodeDown
        # Half a minute, so that restarts are quiet. No `for`: the leader's own clock proves it, whichever scrapes fail. Below zero the new
        # leader's clock is behind the former one's, and proves nothing. A new verdict waits 15 s for the rest of its scrape.
        expr: |
          member:quorum_member_down:seconds
          unless
          (
            (
              member:quorum_member_down:seconds >= 0 < 30
              or member:quorum_member_down:seconds unless member:quorum_member_down:seconds offset 15s
              or last_over_time(member:quorum_member_stopped:held[15s])
              or member:quorum_member_down:seconds and on (cluster, job) job:quorum_alerts:delivering == 1
            )
            unless on (cluster, job, member) ALERTS{alertname="QuorumNodeDown"}
          )
        labels:
          severity: critical
        annotations:
          summary: >-
            Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is down
            {{- $words := "" }}
            {{- with printf "member:quorum_member_down:reason{cluster=%q,job=%q,member=%q}" $labels.cluster $labels.job $labels.member
              | query }}{{ $words = . | first | label "words" }}: {{ $words }}{{ end }}
          description: |-
            Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is down
            {{- $words := "" }}
            {{- with printf "member:quorum_member_down:reason{cluster=%q,job=%q,member=%q}" $labels.cluster $labels.job $labels.member
              | query }}{{ $words = . | first | label "words" }}: {{ $words }}{{ end }}.
            {{ $address := "" -}}
            {{ with printf "member:quorum_member_info:newest{cluster=%q,job=%q,member=%q}" $labels.cluster $labels.job $labels.member
              | query }}{{ $address = . | first | label "address" }}Its address is {{ $address }}.
            {{ end -}}
            {{ $pod := reReplaceAll `^([^.]+)\.[^.]+\.([^.]+)\.svc(\.cluster\.local)?\.?:\d+$` "--namespace $2 $1" $address -}}
            {{ with printf "last_over_time(job:quorum_raft_failure_tolerance:newest{cluster=%q,job=%q}[2m])" $labels.cluster $labels.job
              | query }}{{ $tolerance := . | first | value -}}
            {{ if eq $tolerance 0.0 }}The failure tolerance is 0: if one more voter fails, the quorum is lost.
            {{- else }}{{ $tolerance }} more {{ if eq $tolerance 1.0 }}voter{{ else }}voters{{ end }} may fail before the quorum is lost.
            {{- end }}
            {{ end -}}
            {{ if match "responds again" $words -}}
            It runs, and will soon count as up, unless it fails again.
            {{ if ne $pod $address }}`kubectl describe pod {{ $pod }}`{{ else }}`journalctl -u quorum-exporter` on its machine
            {{- end }} says whether the process has exited. If not, check its network.
            {{- else if ne $pod $address -}}
            `kubectl describe pod {{ $pod }}` says why the pod does not run.
            `kubectl logs {{ $pod }}` says why the process exited. It catches up unless its volume was replaced.
            {{- else -}}
            If its machine runs, `journalctl -u quorum-exporter` there says why the process exited.
            `systemctl restart quorum-exporter` starts it, also when it hangs. It catches up unless its disk was replaced.
            {{- end }}
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumnodedown{{ end }}'

      - alert: QuorumMemberStatusUnknown
        expr: |
          member:quorum_member_state:last == 4
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumMemberStatusUnknown",alertstate="firing"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} has never reported
          description: |-
            Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} has never reported.
            It belongs to the cluster, but its state is not known. Was it started, with the right cluster name and addresses?
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummemberstatusunknown{{ end }}'

      - alert: QuorumMemberFlapping
        expr: |
          last_over_time(member:quorum_member_flapping:newest[2m]) == 1
          unless on (cluster, job, member) member:quorum_member:excused
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumMemberFlapping",alertstate="firing"})
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumMemberFlapping"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is flapping
          description: |-
            Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is flapping.
            Each time is too short for QuorumNodeDown. Does its process exit again and again, or does its network lose packets?
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummemberflapping{{ end }}'

      - alert: QuorumMemberBehind
        expr: |
          last_over_time(member:quorum_member_raft_lag_seconds:newest[2m]) > 60
          unless on (cluster, job, member) member:quorum_member:excused
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumMemberBehind",alertstate="firing"})
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumMemberBehind"}
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: >-
            Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is
            {{ if gt $value 60.0 }}{{ humanizeDuration $value }} {{ end }}behind
          description: |-
            Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is {{ "" -}}
            {{ if gt $value 60.0 }}{{ humanizeDuration $value }} {{ end }}behind.
            It is up, but does not store what the leader sends, so it adds no failure tolerance.
            Check its disk, then its connection to the leader.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummemberbehind{{ end }}'

      - alert: QuorumMemberDegraded
        # Of a disk that hangs, QuorumMemberBehind tells more.
        expr: |
          member:quorum_member_state:last == 5
          unless on (cluster, job, member) last_over_time(member:quorum_member_raft_lag_seconds:newest[2m]) > 60
          unless on (cluster, job, member) alert:quorum_alerts:held{alertname="QuorumMemberBehind"}
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumMemberDegraded",alertstate="firing"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} has trouble with its disk
          description: |-
            Member {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} has trouble with its disk.
            It is up, but the disk of its storage path is slow or hangs, or its data was deleted while it runs. Its log says which.
            Do not restart it before you have read that.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummemberdegraded{{ end }}'

      - alert: QuorumNodeNotReady
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_node_ready"}) == 0
          unless on (cluster, job, member) member:quorum_member:excused
          and on (cluster, job) last_over_time(instance:quorum_view:newest[2m])
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumNodeNotReady",alertstate="firing"})
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumNodeNotReady"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} runs, but is not ready
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} runs, but is not ready.
            It responds at {{ $labels.instance }}, but has not caught up with the cluster for minutes, so it adds no failure tolerance.
            `quorum-exporter status` on its machine says what it waits for.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumnodenotready{{ end }}'

      - alert: QuorumReplicaDiverged
        # For a day after it happened.
        expr: |
          time() - max without (metric) (instance:quorum_node_metric:last{metric="quorum_replica_diverged_timestamp_seconds"}) < 86400
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumReplicaDiverged",alertstate="firing"})
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} stopped, because its replica diverged
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} stopped, because its replica diverged.
            It came to another result than the other nodes, {{ humanizeDuration $value }} ago. Its memory or disk is faulty, or this
            is a bug. Keep its log, check the machine, and report the lines from before the stop.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumreplicadiverged{{ end }}'

      - alert: QuorumCertificateEnds
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_tls_certificate_expiry_timestamp_seconds"})
          - time() < 14 * 86400
          unless max without (metric) (instance:quorum_node_metric:last{metric="quorum_tls_certificate_warning_timestamp_seconds"}) > time()
          unless on (cluster, job, member)
          (
            quorum_node_info and on (cluster, job) job:quorum_setup_warnings:delivering
            unless on (cluster, job, member) ALERTS{alertname="QuorumCertificateEnds",alertstate="firing"}
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            The certificate of node {{ $labels.member }} in cluster {{ or $labels.cluster $labels.job }} expires in
            {{ humanizeDuration $value }}
          description: |-
            The certificate of node {{ $labels.member }} in cluster {{ or $labels.cluster $labels.job }} expires in {{ "" -}}
            {{ humanizeDuration $value }}.
            After that the other members refuse it. Renew the certificate.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumcertificateends{{ end }}'

      - alert: QuorumWebCertificateEnds
        # One certificate may serve both: then QuorumCertificateEnds covers it.
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_web_certificate_expiry_timestamp_seconds"})
          - time() < 14 * 86400
          unless max without (metric) (instance:quorum_node_metric:last{metric="quorum_web_certificate_warning_timestamp_seconds"}) > time()
          unless
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_web_certificate_expiry_timestamp_seconds"})
          == max without (metric) (instance:quorum_node_metric:last{metric="quorum_tls_certificate_expiry_timestamp_seconds"})
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumWebCertificateEnds",alertstate="firing"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            The certificate of the web port of node {{ $labels.member }} in cluster {{ or $labels.cluster $labels.job }} expires in
            {{ humanizeDuration $value }}
          description: |-
            The certificate of the web port of node {{ $labels.member }} in cluster {{ or $labels.cluster $labels.job }} {{ "" -}}
            expires in {{ humanizeDuration $value }}.
            After that Prometheus cannot scrape the node, and browsers warn. Renew the certificate.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumwebcertificateends{{ end }}'

      - alert: QuorumReloadFailed
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_config_last_reload_successful"}) == 0
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumReloadFailed",alertstate="firing"})
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} could not read its changed configuration
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} could not read its changed configuration.
            It keeps the previous one. Its log names the error.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumreloadfailed{{ end }}'

      - alert: QuorumLogLinesDropped
        expr: |
          increase(quorum_log_dropped_lines_total[15m])
          * on (cluster, job, instance) group_left (member) instance:quorum_node:up
          > 0
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumLogLinesDropped"}
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} loses log lines
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} loses log lines.
            Its output cannot be written: the disk is full, or the program that reads it is slow or gone. The node itself goes on.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumloglinesdropped{{ end }}'

      # --- Single probers, and their target lists.
      - alert: QuorumResolverFailing
        # One for the cluster, because nodes share their resolver. It does not start after QuorumServersUnwatched, which names the cause.
        expr: |
          max by (cluster, job) (
            instance:quorum_node_metric:last{metric="quorum_resolver_failing"}
            unless on (cluster, job, member) member:quorum_member:excused
          ) == 1
          unless on (cluster, job)
          (
            ALERTS{alertname="QuorumServersUnwatched"}
            unless on (cluster, job) ALERTS{alertname="QuorumResolverFailing",alertstate="firing"}
          )
          unless (job:quorum_findings:delivering unless on (cluster, job) ALERTS{alertname="QuorumResolverFailing",alertstate="firing"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: DNS lookups fail in cluster {{ or $labels.cluster $labels.job }}
          description: |-
            DNS lookups fail in cluster {{ or $labels.cluster $labels.job }}.
            Targets are probed at their last known addresses, and those without one are unknown. Check the resolver of:
            {{- range $at, $_ := printf "instance:quorum_node_metric:last{metric='quorum_resolver_failing',cluster=%q,job=%q} == 1"
              $labels.cluster $labels.job | query | sortByLabel "member" }}
            {{- if $at }},{{ end }} {{ .Labels.member }}
            {{- end }}.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumresolverfailing{{ end }}'

      # Probers that the cluster itself names. Held while no node serves the view.
      - record: member:quorum_prober_warning:held
        expr: |
          group by (cluster, job, member, kind) (
            label_replace(
              quorum_prober_warning and on (cluster, job, instance) instance:quorum_view:newest
              unless timestamp(quorum_prober_warning) < on (cluster, job, instance) group_left () instance:quorum_servers:settled,
              "kind", "$1", "exported_kind", "(.+)")
          )
          or
          (
            member:quorum_prober_warning:held and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_view:newest)
          )

      - alert: QuorumProberImpaired
        expr: |
          group by (cluster, job, member) (member:quorum_prober_warning:held) unless member:quorum_member:excused
          unless on (cluster, job, member)
          (
            member:quorum_prober_warning:held and on (cluster, job) job:quorum_warnings:delivering == 1
            unless on (cluster, job, member) ALERTS{alertname="QuorumProberImpaired",alertstate="firing"}
          )
        for: 2m
        labels:
          severity: warning
        annotations:
          title: "{{ $labels.member }}"
          summary: >-
            Prober {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is
            {{ with printf "member:quorum_prober_warning:held{cluster=%q,job=%q,member=%q}" $labels.cluster $labels.job $labels.member
            | query }}{{ . | first | label "kind" | reReplaceAll "_" " " }}{{ else }}impaired{{ end }}
          description: |-
            Prober {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is {{ "" -}}
            {{ with printf "member:quorum_prober_warning:held{cluster=%q,job=%q,member=%q}" $labels.cluster $labels.job $labels.member
            | query }}{{ . | first | label "kind" | reReplaceAll "_" " " }}{{ else }}impaired{{ end }}.
            It reaches almost no targets, or almost none of a private network, or cannot keep up with its probes.
            If one more prober fails, there may be no data about the targets.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumproberimpaired{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/{{ end }}

      - alert: QuorumProberOverloaded
        expr: |
          (increase(quorum_target_probes_overloaded_total[5m]) > 0)
          * on (cluster, job, instance) group_left (member) instance:quorum_node:up
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumProberOverloaded"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Prober {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is overloaded
          description: |-
            Prober {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is overloaded.
            Some of its probes have no result, so failures are noticed late or not at all.
            Give it more CPU, or probe less often.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumproberoverloaded{{ end }}'

      # Probers whose trouble one of these two alerts explains. The next two do not start for them.
      - record: instance:quorum_prober:explained
        expr: |
          group by (cluster, job, instance) (
            ALERTS{alertname="QuorumProberOverloaded",alertstate="firing"}
            or
            quorum_resolver_failing == 1
              and on (cluster, job) ALERTS{alertname=~"QuorumResolverFailing|QuorumServersUnwatched",alertstate="firing"}
          )

      - alert: QuorumPlaceUnfit
        # It starts only while another prober is ready. When none is, the targets are down or there is no data, and both have alerts.
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_place_fit"}) == 0
          unless on (cluster, job, member) member:quorum_member:excused
          and on (cluster, job, instance)
          (
            instance:quorum_node:up and on (cluster, job) last_over_time(quorum_place_fit[2m]) == 1
            unless on (cluster, job) job:quorum_servers:blind == 1
            unless on (cluster, job, instance) instance:quorum_prober:explained
            or ALERTS{alertname="QuorumPlaceUnfit",alertstate="firing"}
          )
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumPlaceUnfit",alertstate="firing"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Prober {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is not ready
          description: |-
            Prober {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is not ready.
            It reaches almost no targets, or lacks the CPU for its probes.
            The others decide without it. If one more is not ready, there may be no data about the targets.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumplaceunfit{{ end }}'

      - alert: QuorumServersNotProbed
        expr: |
          (
            sum without (result, exported_result) (
              increase(quorum_target_probes_total{result=~"none|name server silent"}[10m])
              or increase(quorum_target_probes_total{exported_result=~"none|name server silent"}[10m])
            ) > 0
          )
          * on (cluster, job, instance) group_left (member) instance:quorum_node:up
          unless on (cluster, job, instance)
          (
            instance:quorum_prober:explained
            unless on (cluster, job, instance) ALERTS{alertname="QuorumServersNotProbed",alertstate="firing"}
          )
          or ignoring (alertname, severity) alert:quorum_alerts:held{alertname="QuorumServersNotProbed"}
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} cannot probe some targets
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} cannot probe some targets.
            Its log says why: a module may be missing or unusable, ping may not be permitted, or no CA certificates are installed.
            A target that no node can probe is unknown, and its failure is not noticed.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumserversnotprobed{{ end }}'

      - alert: QuorumModuleFileRefused
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_module_file_refused"}) == 1
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumModuleFileRefused",alertstate="firing"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} refuses its module file
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} refuses its module file.
            The file of `--probe.config-file` has an error. Its changes are not active, and the node would not start with it.
            `quorum-exporter status` on that node names the line.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummodulefilerefused{{ end }}'

      - alert: QuorumModulesDiffer
        # It does not start while a refused file explains the difference.
        expr: |
          max by (cluster, job) (
            instance:quorum_node_metric:last{metric="quorum_modules_differ"}
            unless on (cluster, job, member) member:quorum_member:excused
          ) == 1
          unless on (cluster, job)
          (
            ALERTS{alertname="QuorumModuleFileRefused",alertstate="firing"}
            unless on (cluster, job) ALERTS{alertname="QuorumModulesDiffer",alertstate="firing"}
          )
          unless (job:quorum_findings:delivering unless on (cluster, job) ALERTS{alertname="QuorumModulesDiffer",alertstate="firing"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The nodes of cluster {{ or $labels.cluster $labels.job }} have different probe modules
          description: |-
            The nodes of cluster {{ or $labels.cluster $labels.job }} have different probe modules.
            They vote on the same targets by different checks. `quorum-exporter status` names the nodes.
            The file of `--probe.config-file` should be the same on all of them.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummodulesdiffer{{ end }}'

      - alert: QuorumMaintenanceFileRefused
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_maintenance_file_refused"}) == 1
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumMaintenanceFileRefused",alertstate="firing"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} refuses its maintenance file
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} refuses its maintenance file.
            The file of `--maintenance.file` has an error. Its changes are not active, and the node would not start with it.
            `quorum-exporter status` on that node names the line.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummaintenancefilerefused{{ end }}'

      - alert: QuorumMaintenanceFilesDiffer
        # It does not start while a refused file explains the difference.
        expr: |
          max by (cluster, job) (
            instance:quorum_node_metric:last{metric="quorum_maintenance_files_differ"}
            unless on (cluster, job, member) member:quorum_member:excused
          ) == 1
          unless on (cluster, job)
          (
            ALERTS{alertname="QuorumMaintenanceFileRefused",alertstate="firing"}
            unless on (cluster, job) ALERTS{alertname="QuorumMaintenanceFilesDiffer",alertstate="firing"}
          )
          unless (job:quorum_findings:delivering unless on (cluster, job) ALERTS{alertname="QuorumMaintenanceFilesDiffer",alertstate="firing"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The nodes of cluster {{ or $labels.cluster $labels.job }} have different maintenance windows
          description: |-
            The nodes of cluster {{ or $labels.cluster $labels.job }} have different maintenance windows.
            The windows change with the leader. `quorum-exporter status` names the nodes.
            The file of `--maintenance.file` should be the same on all of them.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummaintenancefilesdiffer{{ end }}'

      - alert: QuorumWatchListRefused
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_target_list_refused"}) == 1
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumWatchListRefused",alertstate="firing"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} refuses its target list
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} refuses its target list.
            A file of `--watch.file` has an error, so its changes are not active.
            `quorum-exporter status` on that node names the file and the line.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumwatchlistrefused{{ end }}'

      - alert: QuorumWatchListHeld
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_target_list_held"}) == 1
          unless on (cluster, job, member)
          (
            quorum_node_info and on (cluster, job) job:quorum_setup_warnings:delivering
            unless on (cluster, job, member) ALERTS{alertname="QuorumWatchListHeld",alertstate="firing"}
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} holds back its target list
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} holds back its target list.
            Its file is no edit of the active list. On that node, `quorum-exporter watch export --output FILE` gets the active list back,
            and `quorum-exporter watch apply FILE` replaces it.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumwatchlistheld{{ end }}'

      - alert: QuorumTargetSourceStale
        expr: |
          source:quorum_target_source_stale:last == 1
          unless on (cluster, job, source)
          (
            source:quorum_target_source_stale:last and on (cluster, job) job:quorum_findings:delivering
            unless on (cluster, job, source) ALERTS{alertname="QuorumTargetSourceStale",alertstate="firing"}
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} gets no targets from {{ $labels.source }}
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} gets no targets from {{ $labels.source }}.
            The last good list is still probed, but new targets are not. `quorum-exporter status` names the cause.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumtargetsourcestale{{ end }}'

      - alert: QuorumWatchListDiffers
        expr: |
          max without (metric) (instance:quorum_node_metric:last{metric="quorum_target_list_differs"}) == 1
          unless max without (metric) (instance:quorum_node_metric:last{metric="quorum_target_list_refused"}) == 1
          unless max without (metric) (instance:quorum_node_metric:last{metric="quorum_target_list_held"}) == 1
          unless on (cluster, job, member)
          (member:quorum_findings:delivering unless on (cluster, job, member) ALERTS{alertname="QuorumWatchListDiffers",alertstate="firing"})
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} has a different target list
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} has a different target list.
            The active list is the one that changed last. The files of `--watch.file` should be the same on all nodes.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumwatchlistdiffers{{ end }}'

      # --- Findings without an alert of their own, once a node says that they are due. A node that has restarted waits for the hold again,
      # so a finding stays for as long as a node with a leader shows it. Held while no node has a leader.
      - record: finding:quorum_finding:due
        expr: |
          group by (cluster, job, kind, subject, finding, member) (
            label_replace(label_replace(label_replace(
              quorum_finding_due and on (cluster, job, instance) quorum_raft_has_leader == 1
              unless timestamp(quorum_finding_due)
              < on (cluster, job) group_left () max by (cluster, job) (instance:quorum_servers:settled),
              "kind", "$1", "exported_kind", "(.+)"), "subject", "$1", "exported_subject", "(.+)"),
              "finding", "$1", "exported_finding", "(.+)")
          )
          or
          (
            finding:quorum_finding:due and on (cluster, job, kind, subject)
            label_replace(label_replace(
              last_over_time(quorum_finding[90s]) and on (cluster, job, instance) max_over_time(quorum_raft_has_leader[90s]) == 1,
              "kind", "$1", "exported_kind", "(.+)"), "subject", "$1", "exported_subject", "(.+)")
          )
          or
          (
            finding:quorum_finding:due and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_raft_has_leader == 1 and last_over_time(quorum_raft_has_leader[35s]))
          )

      - alert: QuorumFinding
        # The nodes apply each kind's hold. This one only lets a Prometheus that has just started scrape the leader first.
        expr: |
          finding:quorum_finding:due
          unless
          (
            finding:quorum_finding:due and on (cluster, job) job:quorum_findings:delivering
            unless on (cluster, job, finding) ALERTS{alertname="QuorumFinding",alertstate="firing"}
          )
        for: 35s
        labels:
          severity: warning
        annotations:
          summary: >-
            Cluster {{ or $labels.cluster $labels.job }}:
            {{ with or
            (printf "last_over_time(quorum_finding_due{cluster=%q,job=%q,finding=%q}[5m])" $labels.cluster $labels.job
            $labels.finding | query)
            (printf "last_over_time(quorum_finding_due{cluster=%q,job=%q,exported_finding=%q}[5m])" $labels.cluster $labels.job
            $labels.finding | query) }}{{ or (. | first | label "exported_summary") (. | first | label "summary") }}
            {{- else }}{{ $labels.finding }}{{ end }}
          description: |-
            Cluster {{ or $labels.cluster $labels.job }}: {{ with or
            (printf "last_over_time(quorum_finding_due{cluster=%q,job=%q,finding=%q}[5m])" $labels.cluster $labels.job
            $labels.finding | query)
            (printf "last_over_time(quorum_finding_due{cluster=%q,job=%q,exported_finding=%q}[5m])" $labels.cluster $labels.job
            $labels.finding | query) }}{{ or (. | first | label "exported_summary") (. | first | label "summary") }}
            {{- else }}{{ $labels.finding }}{{ end }}.
            `quorum-exporter status` has the details, and the runbook has a section on {{ $labels.kind }}.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumfinding{{ end }}'

      # --- Scrapes of the nodes.
      - alert: QuorumAllTargetsGone
        # A job that has never delivered counts when its name says what it should deliver.
        expr: |
          (
            job:quorum_job:seen
            or max by (cluster, job) (up{job=~".*quorum.*"}) == 0
            or job:quorum_job:recent and on (cluster, job) ALERTS{alertname="QuorumAllTargetsGone",alertstate="firing"}
          )
          unless on (cluster, job) (quorum_build_info unless on (cluster, job, instance) instance:quorum_node:outdated)
        for: 35s
        labels:
          severity: critical
        annotations:
          summary: No node of cluster {{ or $labels.cluster $labels.job }} responds to Prometheus
          description: |-
            No node of cluster {{ or $labels.cluster $labels.job }} responds to Prometheus.
            Tried:
            {{- range $at, $_ := printf "up{cluster=%q,job=%q}" $labels.cluster $labels.job
              | query | sortByLabel "instance" }}
            {{- if $at }},{{ end }} {{ .Labels.instance }}
            {{- else }} none
            {{- end }}. The error of each is at {{ $externalURL }}/targets.
            Either Prometheus cannot reach them, or all are down. Then start a majority: the cluster goes on by itself.
          runbook_url: >-
            {{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumalltargetsgone{{ else -}}
            {{ $externalURL }}/targets{{ end }}

      - alert: QuorumNoTargets
        # A cluster that vanished from discovery within the hour, or no scrape target of this exporter anywhere.
        expr: |
          (job:quorum_job:recent unless on (cluster, job) up)
          or on ()
          (absent(quorum_build_info) unless on () (up{job=~".*quorum.*"} or job:quorum_job:seen))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Prometheus has no scrape targets of {{ with $labels.cluster }}cluster {{ . }}{{ else }}quorum-exporter{{ end }}
          description: |-
            Prometheus has no scrape targets of {{ with $labels.cluster }}cluster {{ . }}{{ else }}quorum-exporter{{ end }}.
            No alert about it can fire. Check the scrape configuration and service discovery.
            If you removed the cluster on purpose, this alert resolves after an hour.
          runbook_url: >-
            {{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumnotargets{{ else -}}
            {{ $externalURL }}/targets{{ end }}

      - alert: QuorumNodeNotScraped
        # Only while there is a view: otherwise a more important alert says more.
        expr: |
          (instance:quorum_node:up == 0 or member:quorum_node:untargeted)
          unless on (cluster, job, member) member:quorum_member:excused
          and on (cluster, job) last_over_time(instance:quorum_view:newest[2m])
          or ignoring (alertname, severity)
          (alert:quorum_alerts:held{alertname="QuorumNodeNotScraped"} unless on (cluster, job, instance) up == 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Prometheus {{ if $labels.instance }}cannot reach{{ else }}does not scrape{{ end }}
            node {{ or $labels.name $labels.member }} of cluster {{ or $labels.cluster $labels.job }}
          description: |-
            Prometheus {{ if $labels.instance }}cannot reach{{ else }}does not scrape{{ end }} {{ "" -}}
            node {{ or $labels.name $labels.member }} of cluster {{ or $labels.cluster $labels.job }}.
            {{ if not $labels.instance -}}
            It is not a scrape target. Add it to the scrape configuration: it may become the leader, and only the leader serves the view.
            {{- else if $labels.member -}}
            The cluster itself reaches the member, so only its web port is cut off: by a firewall, a wrong
            `--web.listen-address`, TLS or a password.
            {{- else -}}
            This scrape target has never responded. If its node was removed from the cluster, remove it, too.
            Otherwise check its address, the firewall, TLS and the password.
            {{- end }}
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumnodenotscraped{{ end }}'

      # --- Alerts from the cluster.
      - record: instance:quorum_alertmanager_up:recent
        expr: |
          min by (cluster, job, instance, alertmanager) (
            label_replace(last_over_time(quorum_alertmanager_up[2m]), "alertmanager", "$1", "exported_alertmanager", "(.+)")
          )
      - alert: QuorumAlertmanagerFailing
        # A leader of version 0.4 warns only of its own failures. A machine that was shut down may have had the Alertmanager.
        expr: |
          min by (cluster, job, alertmanager) (instance:quorum_alertmanager_up:recent) == 0
          unless
          (
            group by (cluster, job, alertmanager) (instance:quorum_alertmanager_up:recent)
            and on (cluster, job) member:quorum_member_stopped:held
            unless on (cluster, job, alertmanager) ALERTS{alertname="QuorumAlertmanagerFailing",alertstate="firing"}
          )
          unless on (cluster, job, alertmanager)
          (
            label_replace(quorum_alertmanager_up == 0, "alertmanager", "$1", "exported_alertmanager", "(.+)")
            and on (cluster, job, instance) instance:quorum_servers:view
            and on (cluster, job) job:quorum_setup_warnings:delivering
            unless on (cluster, job, alertmanager) ALERTS{alertname="QuorumAlertmanagerFailing",alertstate="firing"}
          )
          unless on (cluster, job, alertmanager)
          (
            instance:quorum_alertmanager_up:recent and on (cluster, job) job:quorum_findings:delivering
            unless on (cluster, job, alertmanager) ALERTS{alertname="QuorumAlertmanagerFailing",alertstate="firing"}
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Alerts of cluster {{ or $labels.cluster $labels.job }} fail at Alertmanager {{ $labels.alertmanager }}
          description: |-
            Alerts of cluster {{ or $labels.cluster $labels.job }} fail at Alertmanager {{ $labels.alertmanager }}.
            At least one node cannot use it. `quorum-exporter status` on each node says why.
            While they fail at every Alertmanager, pages depend on Prometheus.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumalertmanagerfailing{{ end }}'

      - alert: QuorumAlertsUnconfirmed
        expr: |
          min by (cluster, job, alertmanager) (
            label_replace(last_over_time(quorum_alertmanager_confirmed[2m]), "alertmanager", "$1", "exported_alertmanager", "(.+)")
          ) == 0
          unless
          min by (cluster, job, alertmanager) (instance:quorum_alertmanager_up:recent) == 0
          unless on (cluster, job, alertmanager)
          (
            instance:quorum_alertmanager_up:recent and on (cluster, job) job:quorum_findings:delivering
            unless on (cluster, job, alertmanager) ALERTS{alertname="QuorumAlertsUnconfirmed",alertstate="firing"}
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Alertmanager {{ $labels.alertmanager }} does not confirm all alerts of cluster {{ or $labels.cluster $labels.job }}
          description: |-
            Alertmanager {{ $labels.alertmanager }} does not confirm all alerts of cluster {{ or $labels.cluster $labels.job }}.
            Pages still leave. But it cannot be read, or it lacks warnings or resolves. `quorum-exporter status` on each node says which.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumalertsunconfirmed{{ end }}'

      - alert: QuorumAlertSettingsDiffer
        # A node without --alert.alertmanager lacks the metric.
        expr: |
          group by (cluster, job) (
            instance:quorum_node_metric:last{metric="quorum_alert_settings_differ"} == 1
            or
            instance:quorum_node_metric:last{metric="quorum_node_ready"}
            and on (cluster, job) instance:quorum_node_metric:last{metric="quorum_alert_settings_differ"}
            unless on (cluster, job, instance) instance:quorum_node_metric:last{metric="quorum_alert_settings_differ"}
          )
          unless (job:quorum_findings:delivering unless on (cluster, job) ALERTS{alertname="QuorumAlertSettingsDiffer",alertstate="firing"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The nodes of cluster {{ or $labels.cluster $labels.job }} have different alert settings
          description: |-
            The nodes of cluster {{ or $labels.cluster $labels.job }} have different alert settings.
            A leader change can then repeat a page, or send it elsewhere. All nodes need the same `--alert` flags.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumalertsettingsdiffer{{ end }}'

      - alert: QuorumWatchdog
        # Always fires, to prove that the way to the receiver works. Send it to a service that notifies you when it stops coming.
        expr: vector(1)
        labels:
          severity: none
        annotations:
          summary: Notifications about quorum-exporter work
          description: |-
            Notifications about quorum-exporter work.
            This alert always fires. If it stops arriving, Prometheus, Alertmanager or the way between them is broken.
          runbook_url: >-
            {{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumwatchdog{{ else }}{{ $externalURL }}/alerts{{ end }}

  # Targets have a group of their own, so that thousands of their alerts do not delay the one about a lost quorum.
  - name: quorum-targets
    interval: 5s
    rules:
      # --- Like instance:quorum_view:newest, which could change between two rules of this group.
      - record: instance:quorum_servers:view
        expr: |
          group by (cluster, job, instance) (
            (
              quorum_view_term == on (cluster, job) group_left () max by (cluster, job) (quorum_view_term)
              or quorum_view_term and on (cluster, job) job:quorum_cluster_ids:count > 1
            )
            unless on (cluster, job, instance) (instance:quorum_node:outdated or quorum_raft_is_leader == 0)
          )

      # --- When that view was scraped, or the oldest of several.
      - record: job:quorum_view:scraped
        expr: min by (cluster, job) (timestamp(quorum_view_term) and on (cluster, job, instance) instance:quorum_servers:view)

      # --- The same as it was 15 s ago, because remote write may deliver a scrape in parts. A series of the view whose last sample is older
      # has ended. So `timestamp(…) >= instance:quorum_servers:settled` selects the series that the newest view has.
      - record: instance:quorum_servers:settled
        expr: |
          instance:quorum_servers:view * on (cluster, job) group_left ()
          (last_over_time(job:quorum_view:scraped[5m] offset 15s) <= job:quorum_view:scraped or job:quorum_view:scraped)

      # --- Like job:quorum_alerts:delivering, which may not exist yet when this group first runs.
      - record: job:quorum_servers:delivering
        expr: |
          max by (cluster, job) (
            quorum_alerts_delivering and on (cluster, job, instance) instance:quorum_servers:view
            or on (cluster, job) 0 * instance:quorum_servers:view
            or on (cluster, job) quorum_alerts_delivering
            unless on (cluster, job, instance) instance:quorum_node:outdated
          )
          or
          (job:quorum_servers:delivering and job:quorum_job:recent unless on (cluster, job) up == 1)

      # --- 1 while the leader delivers warnings, and 0 while it delivers only its other alerts. Absent when it delivers nothing, and for
      # version 0.2.0, which does not post QuorumServersUnwatched either. Held while no node serves the view.
      - record: job:quorum_warnings:delivering
        expr: |
          (
            max by (cluster, job) (quorum_alert_warnings_enabled and on (cluster, job, instance) instance:quorum_servers:view)
            or
            (
              job:quorum_warnings:delivering
              unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
            )
          )
          and job:quorum_servers:delivering == 1

      # --- Present while the leader also warns of held lists, certificates and Alertmanagers. That needs version 0.4.0 on all members.
      - record: job:quorum_setup_warnings:delivering
        expr: |
          job:quorum_warnings:delivering == 1
          unless on (cluster, job)
          (
            quorum_build_info{version=~"0[.][0-3][.].*",exported_version=""}
            or quorum_build_info{exported_version=~"0[.][0-3][.].*"}
          )

      # --- Whether too few probers are ready for a verdict. Held while no node serves the view.
      - record: job:quorum_servers:blind
        expr: |
          max by (cluster, job) (
            quorum_targets_blind and on (cluster, job, instance) instance:quorum_servers:view
          )
          or
          (
            job:quorum_servers:blind and job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
          )

      # --- When the newest view was scraped, for each target that it calls down. With honor_labels, a target's own `job` or `instance`
      # replaces the node's, which the last operand puts back.
      - record: server:quorum_member_down_info:newest
        expr: |
          max without (role, exported_exported_role) (
            label_replace(
              topk by (cluster, job, member) (1,
                (
                  timestamp(quorum_member_down_info{role="target"}) or timestamp(quorum_member_down_info{exported_role="target"})
                  or timestamp(quorum_member_down_info{exported_exported_role="target"})
                  or
                  (timestamp(quorum_member_down_info) unless on (cluster, job, instance) quorum_build_info)
                  * on (cluster, member) group_left (job, instance)
                  topk by (cluster, member) (1, quorum_target_routing_checksum and on (cluster, job, instance) instance:quorum_servers:view)
                  ^ 0
                )
                >= on (cluster, job, instance) group_left () instance:quorum_servers:settled
              ),
              "exported_role", "", "exported_role", "target")
          )

      # --- When each target that is down went down. Absent in maintenance. It precedes the counts, so that they are never older
      # when a scrape arrives between two rules.
      - record: server:quorum_server_down:newest
        expr: |
          max without (instance) (
            (
              # exported_reason and exported_address may be a target's own, so they count only where the nodes have those labels.
              label_replace(label_replace(
                server:quorum_member_down_info:newest{exported_reason!=""} and on (instance, reason, address) quorum_view_term,
                "reason", "$1", "exported_reason", "(.+)"), "address", "$1", "exported_address", "(.+)")
              or on (cluster, job, member) label_replace(
                server:quorum_member_down_info:newest{exported_reason!=""} and on (instance, reason) quorum_view_term,
                "reason", "$1", "exported_reason", "(.+)")
              or on (cluster, job, member) label_replace(
                server:quorum_member_down_info:newest{exported_address!=""} and on (instance, address) quorum_view_term,
                "address", "$1", "exported_address", "(.+)")
              or on (cluster, job, member) server:quorum_member_down_info:newest
            ) ^ 0
            * on (cluster, job, instance, member) group_left ()
            max by (cluster, job, instance, member) (
              quorum_member_state_since_timestamp_seconds and on (member) server:quorum_member_down_info:newest
            )
            unless on (cluster, job, member)
            timestamp(quorum_member_maintenance_info) >= on (cluster, job, instance) group_left () instance:quorum_servers:settled
          )

      # --- The view's own counts.
      - record: instance:quorum_targets:newest
        expr: |
          max by (cluster, job, instance, state) (
            label_replace(quorum_targets, "state", "$1", "exported_state", "(.+)")
            and on (cluster, job, instance) instance:quorum_servers:view
          )

      # --- Present while fewer targets are down than the view counts, as when a scrape arrives in parts. No alert then ends for 15 s.
      - record: job:quorum_servers:incomplete
        expr: |
          group by (cluster, job) (
            instance:quorum_servers:view unless on (cluster, job, instance)
            (
              instance:quorum_targets:newest{state="down"} == 0
              or instance:quorum_targets:newest{state="down"}
              <= on (cluster, job) group_left () count by (cluster, job) (server:quorum_server_down:newest)
            )
          )

      # --- Targets that alert, and have no data now.
      - record: server:quorum_server_unknown:newest
        expr: |
          group by (cluster, job, instance, member) (
            (timestamp(quorum_member_state{state="unknown"}) or timestamp(quorum_member_state{exported_state="unknown"}))
            >= on (cluster, job, instance) group_left () instance:quorum_servers:settled
            and on (cluster, job, member) server:quorum_server_down:held
          )

      # --- How many targets there are, without those in maintenance.
      - record: job:quorum_servers:count
        expr: |
          sum by (cluster, job) (
            max by (cluster, job, state) (instance:quorum_targets:newest{state!="maintenance"})
          )
          or
          (job:quorum_servers:count and job:quorum_servers:blind)

      # --- How many name their probers. Held while no node serves the view.
      - record: job:quorum_targets_with_named_probers:held
        expr: |
          max by (cluster, job) (quorum_targets_with_named_probers and on (cluster, job, instance) instance:quorum_servers:view)
          or
          (
            job:quorum_targets_with_named_probers:held and job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
          )

      # --- How many are up, and how many down. One that was down still counts while it has no data. Held while there are no verdicts.
      - record: state:quorum_servers:last
        expr: |
          max by (cluster, job, state) (
            sum by (cluster, job, instance, state) (
              instance:quorum_targets:newest{state=~"up|down"}
              or label_replace(server:quorum_server_unknown:newest, "state", "down", "", "")
            )
            and on (cluster, job, instance) instance:quorum_servers:view
            unless on (cluster, job, instance) quorum_targets_blind == 1
          )
          or
          (state:quorum_servers:last and on (cluster, job) job:quorum_servers:blind)

      # --- How many targets are down, while that is most of them: at least 55 %, and more than two. A common cause is then likely.
      # Kubernetes draws the same line for its nodes. With named probers, the unknown ones count too, because a whole site's may be.
      - record: job:quorum_servers:most_down
        expr: |
          sum by (cluster, job) (state:quorum_servers:last{state="down"}) > 2
          >= 0.55 *
          (job:quorum_servers:count and job:quorum_targets_with_named_probers:held or sum by (cluster, job) (state:quorum_servers:last))

      # --- The time of the leader's last round. The times above are by the same clock, so one scrape proves how long a target is down.
      - record: job:quorum_round_timestamp_seconds:newest
        expr: |
          max by (cluster, job) (
            quorum_round_timestamp_seconds and on (cluster, job, instance) instance:quorum_servers:view
          )

      # --- Targets in maintenance, as 0. Afterwards, the time of the first scrape without it, for 25 seconds: it has ended
      # before that scrape. Held while no node serves the view.
      - record: server:quorum_server_maintenance:recent
        expr: |
          0 * group by (cluster, job, member) (
            (timestamp(quorum_member_maintenance_info{role="target"}) or timestamp(quorum_member_maintenance_info{exported_role="target"}))
            >= on (cluster, job, instance) group_left () instance:quorum_servers:settled
          )
          or
          (server:quorum_server_maintenance:recent == 0) + on (cluster, job) group_left () job:quorum_round_timestamp_seconds:newest
          or
          (
            server:quorum_server_maintenance:recent > on (cluster, job) group_left () (job:quorum_round_timestamp_seconds:newest - 25)
            <= on (cluster, job) group_left () job:quorum_round_timestamp_seconds:newest
          )
          or
          (
            server:quorum_server_maintenance:recent and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) job:quorum_round_timestamp_seconds:newest
          )

      # --- The incident in which most targets were lost, or later the last of them. A target that has moved while down is no later one.
      - record: job:quorum_servers:most_down_incident
        expr: |
          (
            job:quorum_servers:most_down_incident unless on (cluster, job)
            (
              max by (cluster, job) (
                quorum_target_incident_timestamp_seconds unless on (cluster, job, member) server:quorum_server_down:held
              ) > job:quorum_servers:most_down_incident
              and on (cluster, job) state:quorum_servers:last{state="up"} == 0
            )
            or
            max by (cluster, job) (
              quorum_target_incident_timestamp_seconds unless on (cluster, job, member) quorum_member_maintenance_info
              or on (cluster, job) server:quorum_server_down:newest
            )
            or job:quorum_servers:most_down_incident
          )
          and job:quorum_servers:most_down

      # --- When the incident of each target began. An older leader exports no incidents: then five minutes around the start of a mass
      # failure are one, and every other verdict is its own.
      - record: server:quorum_server_down:incident
        expr: |
          max by (cluster, job, member) (
            quorum_target_incident_timestamp_seconds and on (cluster, job, instance) instance:quorum_servers:view
            and on (cluster, job, member) server:quorum_server_down:newest
            or on (cluster, job)
            (
              0 * (abs(server:quorum_server_down:newest - on (cluster, job) group_left () job:quorum_servers:most_down_incident) < 300)
              + on (cluster, job) group_left () job:quorum_servers:most_down_incident
              or server:quorum_server_down:newest
            )
          )

      # --- Targets whose alert must not start: the cluster lets their page wait, or their state has changed and the latest scrape does not
      # call them down. The next rule looks back 15 s, because the scrape with a recovery can arrive between two rules. Held while no
      # node serves the view, because remote write may deliver the next view before its waits.
      - record: server:quorum_server_down:withheld
        expr: |
          group by (cluster, job, member) (
            (
              timestamp(quorum_page_waiting{reason=~"recovering|dependency"})
              or timestamp(quorum_page_waiting{exported_reason=~"recovering|dependency"})
              or timestamp(quorum_page_own_hold)
            )
            >= on (cluster, job, instance) group_left () instance:quorum_servers:settled
            or
            server:quorum_server_down:newest != server:quorum_server_down:newest offset 15s
            unless on (cluster, job, member) timestamp(quorum_member_down_info) >= on (cluster, job) group_left () job:quorum_view:scraped
          )
          or
          (
            server:quorum_server_down:withheld and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
          )

      # --- Targets that have been down outside maintenance for half a minute; flapping ones, for five minutes. Value and labels then stay
      # as they are until the target is up, in maintenance or removed, also when it gets another address. In a mass failure `since` is the
      # start of the incident, for routes that group by it, unless the target has alerted in that incident before.
      #
      # A verdict counts once Prometheus has had it for 15 s, because remote write may deliver the time of its round later. After that, a
      # verdict that is newer than the round means that the leader's clock has stepped back, and the alert starts.
      - record: server:quorum_server_down:held
        expr: |
          (server:quorum_server_down:held and on (cluster, job, member) server:quorum_server_down:newest)
          or
          (server:quorum_server_down:held and on (cluster, job, member) server:quorum_server_unknown:newest)
          or
          (server:quorum_server_down:held and on (cluster, job) (job:quorum_servers:incomplete unless job:quorum_servers:incomplete offset 15s))
          or
          (
            server:quorum_server_down:held and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
          )
          or on (cluster, job, member)
          max by (cluster, job, member, address, reason) (
            server:quorum_server_down:newest == last_over_time(server:quorum_server_down:newest[5m] offset 15s)
            unless
            (
              server:quorum_server_down:newest > on (cluster, job) group_left () (job:quorum_round_timestamp_seconds:newest - 30)
              <= on (cluster, job) group_left () job:quorum_round_timestamp_seconds:newest
            )
            unless on (cluster, job, member)
            (
              server:quorum_server_down:newest > on (cluster, job) group_left () (job:quorum_round_timestamp_seconds:newest - 300)
              and on (cluster, job, member)
              timestamp(quorum_member_flapping) >= on (cluster, job, instance) group_left () instance:quorum_servers:settled
            )
            unless on (cluster, job, member) server:quorum_server_maintenance:recent
            unless on (cluster, job, member) last_over_time(server:quorum_server_down:withheld[15s])
          )
          * on (cluster, job, member) group_left (incident, since)
          (
            label_replace(
              count_values by (cluster, job, member) ("incident", server:quorum_server_down:incident), "since", "$1", "incident", "(.*)")
            and on (cluster, job) job:quorum_servers:most_down
            unless on (cluster, job, member) server:quorum_server_down:incident == server:quorum_server_down:last_incident
            or on (cluster, job, member)
            count_values by (cluster, job, member) ("incident", server:quorum_server_down:incident)
          )

      # --- The incident of each target's latest alert, until no outage can join it and outlast its hold any more.
      - record: server:quorum_server_down:last_incident
        expr: |
          (server:quorum_server_down:incident and on (cluster, job, member) server:quorum_server_down:held)
          or
          (
            server:quorum_server_down:last_incident and on (cluster, job) job:quorum_job:recent
            unless
            server:quorum_server_down:last_incident < on (cluster, job) group_left () (job:quorum_round_timestamp_seconds:newest - 900)
          )

      # --- Targets that are flapping, outside maintenance. Held while no node serves the view.
      - record: server:quorum_server_flapping:held
        expr: |
          group by (cluster, job, member) (
            (timestamp(quorum_member_flapping{role="target"}) or timestamp(quorum_member_flapping{exported_role="target"}))
            >= on (cluster, job, instance) group_left () instance:quorum_servers:settled
            unless on (cluster, job, member) server:quorum_server_maintenance:recent == 0
          )
          or
          (
            server:quorum_server_flapping:held and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
          )

      # --- Targets with a warning. Held like those.
      - record: server:quorum_server_warning:held
        expr: |
          group by (cluster, job, member, kind) (
            label_replace(timestamp(quorum_target_warning), "kind", "$1", "exported_kind", "(.+)")
            >= on (cluster, job, instance) group_left () instance:quorum_servers:settled
          )
          or
          (
            server:quorum_server_warning:held and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
          )

      # --- How many targets are unknown because too few of the probers that they name are left. Held like those.
      - record: probers:quorum_targets_without_probers:held
        expr: |
          max by (cluster, job, probers, missing, titles, planned) (
            label_replace(label_replace(label_replace(label_replace(
              quorum_targets_without_probers and topk by (cluster, job, probers, exported_probers) (1,
                timestamp(quorum_targets_without_probers) >= on (cluster, job, instance) group_left () instance:quorum_servers:settled),
              "probers", "$1", "exported_probers", "(.+)"), "missing", "$1", "exported_missing", "(.+)"),
              "titles", "$1", "exported_titles", "(.+)"), "planned", "$1", "exported_planned", "(.+)")
          )
          or
          (
            probers:quorum_targets_without_probers:held and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
          )

      # --- Targets that have waited long for their parent. Held like those. quorum_alert_due may have the target's own `job`.
      - record: server:quorum_server_waiting:held
        expr: |
          group by (cluster, job, member) (
            timestamp(quorum_page_waiting) >= on (cluster, job, instance) group_left () instance:quorum_servers:settled
            unless on (cluster, job, member) server:quorum_server_maintenance:recent == 0
          )
          * on (cluster, member) group_left (quorum_summary)
          topk by (cluster, member) (1,
            timestamp(quorum_alert_due{alertname="QuorumServerWaiting"})
            or timestamp(quorum_alert_due{exported_alertname="QuorumServerWaiting"})
          ) ^ 0
          or
          (
            server:quorum_server_waiting:held and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
          )

      # --- Targets that an alert is about.
      - record: server:quorum_server:alerting
        expr: |
          group by (cluster, job, member) (
            server:quorum_server_down:held or server:quorum_server_flapping:held or server:quorum_server_certificate:held
            or server:quorum_server_warning:held or server:quorum_server_waiting:held
          )

      # --- Their latest series with labels. Each selector reads all targets, so the rule below shares these.
      - record: server:quorum_member_up:scraped
        expr: |
          label_replace(
            timestamp(quorum_member_up) and on (member) server:quorum_server:alerting, "exported_role", "", "exported_role", "target")
      - record: server:quorum_member_up:alerting
        expr: |
          topk by (cluster, job, member) (1,
            (
              server:quorum_member_up:scraped and on (cluster, job, instance) instance:quorum_servers:view
              or
              (server:quorum_member_up:scraped unless on (cluster, job, instance) quorum_build_info)
              * on (cluster, member) group_left (job, instance)
              topk by (cluster, member) (1, quorum_target_routing_checksum and on (cluster, job, instance) instance:quorum_servers:view) ^ 0
            )
            and on (cluster, job, member) server:quorum_server:alerting
          )
      - record: server:quorum_target_labels_checksum:alerting
        expr: |
          quorum_target_labels_checksum and topk by (cluster, job, member) (1,
            timestamp(quorum_target_labels_checksum) and on (cluster, job, member) server:quorum_server:alerting
            and on (cluster, job, instance) instance:quorum_servers:view
          )

      # --- Their labels. These change only with the target list, whichever node leads. The last operand serves an older leader.
      #
      # Prometheus adds a node's labels to all its series, and renames a target's label of the same name to `exported_…`. PromQL can undo
      # that only by name. Where a target lacks the label, "(.*)" drops the node's, and "(.+)" keeps it. To add a name, write it in both
      # lists, with one more `label_replace(`.
      #
      # `quorum_display_name` is for the texts. Each alert drops it, because a label that changes would restart the alert.
      - record: server:quorum_server_labels:checksum
        expr: |
          max without (instance, role, exported_exported_role) (
            0 * server:quorum_member_up:alerting
            + on (cluster, job, instance, member) group_left (
              rack, exported_rack, team, exported_team, severity, exported_severity, zone, exported_zone, region, exported_region,
              datacenter, exported_datacenter, pod, exported_pod, node, exported_node, host, exported_host,
              env, exported_env, service, exported_service, owner, exported_owner, quorum_display_name
            )
            label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
            label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
              server:quorum_target_labels_checksum:alerting
              unless server:quorum_target_labels_checksum:alerting == on (cluster, job, member) group_left ()
                avg by (cluster, job, member) (server:quorum_server_labels:checksum),
              "rack", "$1", "label_rack", "(.*)"),
              "team", "$1", "label_team", "(.*)"),
              "severity", "$1", "label_severity", "(.*)"),
              "zone", "$1", "label_zone", "(.*)"),
              "region", "$1", "label_region", "(.*)"),
              "datacenter", "$1", "label_datacenter", "(.*)"),
              "pod", "$1", "label_pod", "(.*)"),
              "node", "$1", "label_node", "(.*)"),
              "host", "$1", "label_host", "(.*)"),
              "env", "$1", "label_env", "(.+)"),
              "service", "$1", "label_service", "(.+)"),
              "owner", "$1", "label_owner", "(.+)")
          )
          or on (cluster, job, member)
          (server:quorum_server_labels:checksum and on (cluster, job, member) server:quorum_server:alerting)
          or on (cluster, job, member)
          0 * group without (instance, role, exported_exported_role, address, reason) (
            server:quorum_member_up:alerting
            or on (cluster, job, member) server:quorum_server_down:newest and on (cluster, job, member) server:quorum_server:alerting
          )

      # --- When each target that stays down went down, with its labels. Its settings stay as they were at the start, because a label that
      # changes would restart the alert.
      - record: server:quorum_server_down:lasting
        expr: |
          (
            0 * server:quorum_server_labels:checksum
            * on (cluster, job, member) group_left (
              quorum_title, quorum_public, quorum_group, quorum_key, quorum_probers, quorum_depends_on, quorum_alert_for,
              quorum_unreliable_failures, quorum_slow_above, quorum_partial_after, quorum_certificate_within, quorum_fallback_warning
            )
            topk by (cluster, job, member) (1, server:quorum_server_down:lasting)
            or on (cluster, job, member)
            0 * server:quorum_server_labels:checksum
          )
          + on (cluster, job, member) group_left (address, reason) server:quorum_server_down:held

      # --- Alerts about targets carry the labels of the target list, such as `team`, for the routes of Alertmanager.
      - alert: QuorumMostServersDown
        # It starts when most targets alert, one of them in its incident, so that they share a notification. It is a warning if all are.
        expr: |
          job:quorum_servers:most_down
          * on (cluster, job) group_left (incident) count_values by (cluster, job) ("incident", job:quorum_servers:most_down_incident)
          * on (cluster, job) group_left (severity)
          (
            group by (cluster, job) (server:quorum_server_down:lasting{severity!~"warning|info|none"})
            or on (cluster, job)
            label_replace(group by (cluster, job) (server:quorum_server_down:lasting), "severity", "warning", "", "")
          )
          and on (cluster, job)
          (
            max by (cluster, job) (server:quorum_server_down:lasting) >= job:quorum_servers:most_down_incident
            and
            count by (cluster, job) (server:quorum_server_down:lasting) > 2
            >= 0.55 *
            (job:quorum_servers:count and job:quorum_targets_with_named_probers:held or sum by (cluster, job) (state:quorum_servers:last))
            unless job:quorum_servers:delivering == 1
            or ALERTS{alertname="QuorumMostServersDown"}
          )
        labels:
          severity: '{{ or $labels.severity "critical" }}'
          incident: '{{ ($labels.incident | toTime).Format "2006-01-02 15:04:05 UTC" }}'
        annotations:
          summary: >-
            {{ $all := printf "job:quorum_servers:count{cluster=%q,job=%q}" $labels.cluster $labels.job | query | first | value -}}
            {{ if eq $value $all }}All{{ else }}{{ $value }} of{{ end }} {{ $all }} targets
            of cluster {{ or $labels.cluster $labels.job }} are down
          description: |-
            {{ $all := printf "job:quorum_servers:count{cluster=%q,job=%q}" $labels.cluster $labels.job | query | first | value -}}
            {{ if eq $value $all }}All{{ else }}{{ $value }} of{{ end }} {{ $all }} targets {{ "" -}}
            of cluster {{ or $labels.cluster $labels.job }} are down.
            A common cause is likely: a shared uplink of the probers, power, or DNS.
            First causes:
            {{- range $at, $_ := printf "topk(3, count by (reason) (server:quorum_server_down:lasting{cluster=%q,job=%q}))"
              $labels.cluster $labels.job | query }}
            {{- if $at }},{{ end }} {{ reReplaceAll "^silent$" "timed out" .Labels.reason }} ({{ .Value }})
            {{- end }}. Some of them:
            {{- range $at, $_ := printf "topk(5, server:quorum_server_down:lasting{cluster=%q,job=%q})"
              $labels.cluster $labels.job | query | sortByLabel "member" }}
            {{- if $at }},{{ end }} {{ or .Labels.quorum_display_name .Labels.member }}
            {{- end }}.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorummostserversdown{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?state=down{{ end }}

      - alert: QuorumServerDown
        expr: |
          label_replace(0 * server:quorum_server_down:lasting, "exported_incident", "$1", "incident", "(.+)")
          + on (cluster, job, member) group_left (incident, since) server:quorum_server_down:held
          unless on (cluster, job, member)
          (
            server:quorum_server_down:held and on (cluster, job) job:quorum_servers:delivering == 1
            unless on (cluster, job, member) ALERTS{alertname="QuorumServerDown"}
          )
        labels:
          severity: '{{ or $labels.severity "critical" }}'
          since: '{{ (or $labels.since $value | toTime).Format "2006-01-02 15:04:05 UTC" }}'
          # Targets that fail one after another have the same one, so that they can share a notification.
          incident: '{{ ($labels.incident | toTime).Format "2006-01-02 15:04:05 UTC" }}'
          quorum_display_name: ""
        annotations:
          title: '{{ or $labels.quorum_display_name $labels.member }}'
          summary: >-
            {{ $name := or $labels.quorum_display_name $labels.member -}}
            {{ if or (match "://" $name) (eq (reReplaceAll " [(].*" "" $name) $labels.address) -}}
            {{ or $labels.quorum_display_name $labels.address }}{{ else }}{{ $name }} at {{ $labels.address }}{{ end }} is down:
            {{ if eq $labels.reason "silent" }}the probe timed out
            {{- else if eq $labels.reason "refused" }}connection refused
            {{- else if eq $labels.reason "closed" }}connection closed without a response
            {{- else if eq $labels.reason "unreachable" }}host unreachable
            {{- else if eq $labels.reason "name not found" }}its DNS name does not exist
            {{- else if eq $labels.reason "name blocked" }}its DNS name is blocked
            {{- else if eq $labels.reason "name server silent" }}the DNS lookup failed
            {{- else if eq $labels.reason "certificate" }}its certificate is not valid
            {{- else if eq $labels.reason "no HTTP" }}its response is not HTTP
            {{- else if match "^status " $labels.reason }}it responds with {{ $labels.reason }}
            {{- else }}{{ $labels.reason }}{{ end }}
          description: |-
            {{ $name := or $labels.quorum_display_name $labels.member -}}
            {{ if or (match "://" $name) (eq (reReplaceAll " [(].*" "" $name) $labels.address) -}}
            {{ or $labels.quorum_display_name $labels.address }}{{ else }}{{ $name }} at {{ $labels.address }}{{ end }} is down: {{ "" -}}
            {{ if eq $labels.reason "silent" }}the probe timed out.
            Check the machine and the network, including a shared uplink of the probers.
            {{- else if eq $labels.reason "refused" }}connection refused.
            Start the service.
            {{- else if eq $labels.reason "unreachable" }}host unreachable.
            Check the routes and the network, including a shared uplink of the probers.
            {{- else if eq $labels.reason "name not found" }}its DNS name does not exist.
            Check the name in the list, and then DNS.
            {{- else if eq $labels.reason "name blocked" }}its DNS name is blocked.
            Allow the name in your DNS filter, or remove it from the nodes' hosts file.
            {{- else if eq $labels.reason "name server silent" }}the DNS lookup failed.
            Check the DNS resolvers of the nodes.
            {{- else if eq $labels.reason "certificate" }}its certificate is not valid.
            Renew it, correct the address in the list, or install its CA on the nodes.
            `curl` on a node says which.
            {{- else if eq $labels.reason "no HTTP" }}its response is not HTTP.
            Check the address in the list.
            {{- else }}{{ if match "^status " $labels.reason }}it responds with {{ end -}}
            {{ if eq $labels.reason "closed" }}connection closed without a response{{ else }}{{ $labels.reason }}{{ end }}.
            The log of the service says why.{{ end }}
            This was the first cause. The status page has the present one.
          # Empty without external labels. alertmanager.tmpl leaves these out of titles.
          external_labels: '{{ range $name, $_ := $externalLabels }}{{ if not (index $labels $name) }}{{ $name }} {{ end }}{{ end }}'
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumserverdown{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?target=
            {{- or (and (match "=" $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}{{ end }}

      - alert: QuorumServersUnwatched
        # Too few probers are ready, or most targets are unknown because their probes have no result. Lost probers have the next alert.
        # Targets without a token are down after five minutes, and page then.
        expr: |
          (
            job:quorum_servers:blind == 1
            unless sum by (cluster, job) (probers:quorum_targets_without_probers:held) >= job:quorum_servers:count
            or
            job:quorum_servers:count > 2 * sum by (cluster, job) (
              state:quorum_servers:last or probers:quorum_targets_without_probers:held
              or max by (cluster, job, subject) (
                (quorum_finding{subject="token"} or quorum_finding{exported_subject="token"})
                and (quorum_finding{kind="targets_unknown"} or quorum_finding{exported_kind="targets_unknown"})
              )
            )
            and on (cluster, job)
            (
              increase(quorum_target_probes_total{result=~"none|name server silent"}[5m]) > 0
              or increase(quorum_target_probes_total{exported_result=~"none|name server silent"}[5m]) > 0
              or ALERTS{alertname="QuorumServersUnwatched",alertstate="firing"}
            )
          )
          unless (job:quorum_warnings:delivering unless on (cluster, job) ALERTS{alertname="QuorumServersUnwatched",alertstate="firing"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} has no data about its targets
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} has no data about its targets.
            Too few probers are ready, or their probes have no result. A target that fails now is not noticed.
            A prober is not ready while it reaches almost no targets, or lacks the CPU for its probes.
            Not ready:
            {{- range $at, $_ := printf "instance:quorum_node:up and on (cluster, job, instance) quorum_place_fit{cluster=%q,job=%q} == 0"
              $labels.cluster $labels.job | query | sortByLabel "instance" }}
            {{- if $at }},{{ end }} {{ .Labels.name }}
            {{- else }} none that responds
            {{- end }}.
            {{- if printf "quorum_resolver_failing{cluster=%q,job=%q} == 1" $labels.cluster $labels.job | query }}
            DNS lookups fail: check the resolver of the nodes.
            {{- end }}
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumserversunwatched{{ end }}'

      - alert: QuorumProbersMissing
        # One for each value of the label quorum_probers. They have no `member`, so those of one site share a notification.
        expr: |
          max by (cluster, job, probers) (probers:quorum_targets_without_probers:held{planned="false"})
          unless on (cluster, job, probers)
          (
            probers:quorum_targets_without_probers:held and on (cluster, job) job:quorum_servers:delivering == 1
            unless on (cluster, job, probers) ALERTS{alertname="QuorumProbersMissing",alertstate="firing"}
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with printf "probers:quorum_targets_without_probers:held{cluster=%q,job=%q,probers=%q}"
            $labels.cluster $labels.job $labels.probers | query -}}
            No data on {{ . | first | label "titles" }}: {{ . | first | label "missing" }}
            {{- else }}Targets have too few probers{{ end }}
          description: |-
            {{ with printf "probers:quorum_targets_without_probers:held{cluster=%q,job=%q,probers=%q}"
            $labels.cluster $labels.job $labels.probers | query -}}
            No data on {{ . | first | label "titles" }}: {{ . | first | label "missing" }}
            {{- else }}Targets have too few probers{{ end }}.
            The label quorum_probers is "{{ $labels.probers }}", and too few of these nodes can vote. A failure now is not noticed.
            Restore the probers, or change the label.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumprobersmissing{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?state=unknown{{ end }}

  # These read a series of each target, and can wait.
  - name: quorum-servers
    interval: 1m
    rules:
      # --- When the certificate of a target expires, while the cluster warns of it. The date is from the leader's own probes, and is held
      # while it has seen none, and while no node serves the view. Version 0.1.0 has no warnings, so two weeks count there.
      - record: server:quorum_server_certificate:held
        expr: |
          (
            max by (cluster, job, member) (
              quorum_member_certificate_expiry_timestamp_seconds and on (cluster, job, instance) instance:quorum_servers:view
            )
            or server:quorum_server_certificate:held
          )
          and on (cluster, job, member) server:quorum_server_warning:held{kind="certificate"}
          or
          max by (cluster, job, member) (
            quorum_member_certificate_expiry_timestamp_seconds < time() + 14 * 86400
            and on (cluster, job, instance)
            (
              (quorum_build_info{version=~"0[.][01][.].*",exported_version=""} or quorum_build_info{exported_version=~"0[.][01][.].*"})
              and on (cluster, job, instance) instance:quorum_servers:view
            )
          )
          or
          (
            server:quorum_server_certificate:held and on (cluster, job) job:quorum_job:recent
            unless on (cluster, job) (quorum_view_term and on (cluster, job, instance) instance:quorum_servers:view)
          )

      # --- The labels of targets that are flapping or have a warning. Their settings stay as they were when the first of these began.
      - record: server:quorum_server_warning:labels
        expr: |
          (
            0 * server:quorum_server_labels:checksum
            * on (cluster, job, member) group_left (
              quorum_title, quorum_public, quorum_group, quorum_key, quorum_probers, quorum_depends_on, quorum_alert_for,
              quorum_unreliable_failures, quorum_slow_above, quorum_partial_after, quorum_certificate_within, quorum_fallback_warning
            )
            topk by (cluster, job, member) (1, server:quorum_server_warning:labels)
            or on (cluster, job, member)
            0 * server:quorum_server_labels:checksum
          )
          and on (cluster, job, member)
          (
            server:quorum_server_warning:held or server:quorum_server_flapping:held or server:quorum_server_certificate:held
            or server:quorum_server_waiting:held
          )

      # --- Those that are left to these rules.
      - record: server:quorum_server_warning:undelivered
        expr: |
          group by (cluster, job, member) (server:quorum_server_warning:labels) unless on (cluster, job) job:quorum_warnings:delivering == 1

      # --- The dates of certificates, and the targets that are flapping, with their labels.
      - record: server:quorum_server_certificate:ends
        expr: server:quorum_server_warning:labels + on (cluster, job, member) group_left () server:quorum_server_certificate:held
      - record: server:quorum_server_flapping:newest
        expr: server:quorum_server_warning:labels + on (cluster, job, member) group_left () server:quorum_server_flapping:held

      - alert: QuorumServerWaiting
        # It stands in for a page, so the cluster posts it even without --alert.warnings. A scrape that arrives in parts does not end it.
        expr: |
          server:quorum_server_warning:labels
          + on (cluster, job, member) group_left (quorum_summary) server:quorum_server_waiting:held
          unless on (cluster, job, member)
          (
            server:quorum_server_waiting:held and on (cluster, job) job:quorum_servers:delivering == 1
            unless on (cluster, job, member) ALERTS{alertname="QuorumServerWaiting"}
          )
        keep_firing_for: 30s
        labels:
          severity: '{{ if eq $labels.severity "info" "none" }}{{ $labels.severity }}{{ else }}warning{{ end }}'
          quorum_display_name: ""
          quorum_summary: ""
        annotations:
          title: '{{ or $labels.quorum_display_name $labels.member }}'
          summary: "{{ $labels.quorum_summary }}"
          description: |-
            {{ $labels.quorum_summary }}.
            A target does not page while it waits for its parent. Make sure that somebody is restoring the parent.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumserverwaiting{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?target=
            {{- or (and (match "=" $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}{{ end }}

      - alert: QuorumServerFlapping
        expr: |
          server:quorum_server_flapping:newest
          unless on (cluster, job, member) server:quorum_server_down:lasting
          and on (cluster, job, member)
          (server:quorum_server_warning:undelivered or ALERTS{alertname="QuorumServerFlapping",alertstate="firing"})
        for: 1m
        labels:
          severity: '{{ if eq $labels.severity "info" "none" }}{{ $labels.severity }}{{ else }}warning{{ end }}'
          quorum_display_name: ""
        annotations:
          title: '{{ or $labels.quorum_display_name $labels.member }}'
          summary: "{{ or $labels.quorum_display_name $labels.member }} is flapping"
          description: |-
            {{ or $labels.quorum_display_name $labels.member }} is flapping.
            Does its service exit again and again, or does its network lose packets?
            QuorumServerDown waits until it has been down for five minutes.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumserverflapping{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?target=
            {{- or (and (match "=" $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}{{ end }}

      - alert: QuorumServerUnreliable
        expr: |
          server:quorum_server_warning:labels and on (cluster, job, member) server:quorum_server_warning:held{kind="unreliable"}
          and on (cluster, job, member)
          (server:quorum_server_warning:undelivered or ALERTS{alertname="QuorumServerUnreliable",alertstate="firing"})
        for: 1m
        labels:
          severity: '{{ if eq $labels.severity "info" "none" }}{{ $labels.severity }}{{ else }}warning{{ end }}'
          quorum_display_name: ""
        annotations:
          title: '{{ or $labels.quorum_display_name $labels.member }}'
          summary: "{{ or $labels.quorum_display_name $labels.member }} is unreliable"
          description: |-
            {{ or $labels.quorum_display_name $labels.member }} is unreliable.
            Its probes fail again and again, from most probers. The status page has the last failures.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumserverunreliable{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?target=
            {{- or (and (match "=" $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}{{ end }}

      - alert: QuorumServerSlow
        expr: |
          server:quorum_server_warning:labels and on (cluster, job, member) server:quorum_server_warning:held{kind="slow"}
          and on (cluster, job, member)
          (server:quorum_server_warning:undelivered or ALERTS{alertname="QuorumServerSlow",alertstate="firing"})
        for: 1m
        labels:
          severity: '{{ if eq $labels.severity "info" "none" }}{{ $labels.severity }}{{ else }}warning{{ end }}'
          quorum_display_name: ""
        annotations:
          title: '{{ or $labels.quorum_display_name $labels.member }}'
          summary: "{{ or $labels.quorum_display_name $labels.member }} is slow"
          description: |-
            {{ or $labels.quorum_display_name $labels.member }} is slow.
            Most of its responses take too long, from most probers. The status page shows which phase is slow.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumserverslow{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?target=
            {{- or (and (match "=" $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}{{ end }}

      - alert: QuorumServerPartial
        expr: |
          server:quorum_server_warning:labels and on (cluster, job, member) server:quorum_server_warning:held{kind="partial"}
          and on (cluster, job, member)
          (server:quorum_server_warning:undelivered or ALERTS{alertname="QuorumServerPartial",alertstate="firing"})
        for: 1m
        labels:
          severity: '{{ if eq $labels.severity "info" "none" }}{{ $labels.severity }}{{ else }}warning{{ end }}'
          quorum_display_name: ""
        annotations:
          title: '{{ or $labels.quorum_display_name $labels.member }}'
          summary: >-
            {{ or $labels.quorum_display_name $labels.member }} is lost by some probers
            {{- range $at, $_ := or
              (printf "max by (from, exported_from) (quorum_cluster_link_up{cluster=%q,job=%q,to=%q}) == 0"
              $labels.cluster $labels.job $labels.member | query)
              (printf "max by (from, exported_from) (quorum_cluster_link_up{cluster=%q,job=%q,exported_to=%q}) == 0"
              $labels.cluster $labels.job $labels.member | query) | sortByLabel "from" }}
            {{- if $at }},{{ else }}:{{ end }} {{ or (index .Labels "exported_from") .Labels.from }}{{ end }}
          description: |-
            {{ or $labels.quorum_display_name $labels.member }} is lost by some probers
            {{- range $at, $_ := or
              (printf "max by (from, exported_from) (quorum_cluster_link_up{cluster=%q,job=%q,to=%q}) == 0"
              $labels.cluster $labels.job $labels.member | query)
              (printf "max by (from, exported_from) (quorum_cluster_link_up{cluster=%q,job=%q,exported_to=%q}) == 0"
              $labels.cluster $labels.job $labels.member | query) | sortByLabel "from" }}
            {{- if $at }},{{ else }}:{{ end }} {{ or (index .Labels "exported_from") .Labels.from }}{{ end }}.
            The others reach it, so check the network between them. The status page shows what each prober gets.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumserverpartial{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?target=
            {{- or (and (match "=" $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}{{ end }}

      - alert: QuorumServerFallback
        expr: |
          server:quorum_server_warning:labels and on (cluster, job, member) server:quorum_server_warning:held{kind="fallback"}
          and on (cluster, job, member)
          (server:quorum_server_warning:undelivered or ALERTS{alertname="QuorumServerFallback",alertstate="firing"})
        for: 1m
        labels:
          severity: '{{ if eq $labels.severity "info" "none" }}{{ $labels.severity }}{{ else }}warning{{ end }}'
          quorum_display_name: ""
        annotations:
          title: '{{ or $labels.quorum_display_name $labels.member }}'
          summary: "{{ or $labels.quorum_display_name $labels.member }} is up only through a fallback"
          description: |-
            {{ or $labels.quorum_display_name $labels.member }} is up only through a fallback.
            Some of its users may get errors. The status page has the last result of each address.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumserverfallback{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?target=
            {{- or (and (match "=" $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}{{ end }}

      - alert: QuorumServerCertificateEnds
        # NaN until a leader has seen the certificate itself.
        expr: |
          (
            server:quorum_server_certificate:ends - time()
            or on (cluster, job, member)
            NaN * server:quorum_server_warning:labels and on (cluster, job, member) server:quorum_server_warning:held{kind="certificate"}
          )
          and on (cluster, job, member)
          (server:quorum_server_warning:undelivered or ALERTS{alertname="QuorumServerCertificateEnds",alertstate="firing"})
        for: 1m
        labels:
          severity: '{{ if eq $labels.severity "info" "none" }}{{ $labels.severity }}{{ else }}warning{{ end }}'
          quorum_display_name: ""
        annotations:
          title: '{{ or $labels.quorum_display_name $labels.member }}'
          summary: >-
            The certificate of {{ or $labels.quorum_display_name $labels.member }}
            {{ if lt 0.0 $value }}expires in {{ humanizeDuration $value }}{{ else if le $value 0.0 }}has expired
            {{- else }}expires soon, or has expired{{ end }}
          description: |-
            The certificate of {{ or $labels.quorum_display_name $labels.member }} {{ "" -}}
            {{ if lt 0.0 $value }}expires in {{ humanizeDuration $value }}{{ else if le $value 0.0 }}has expired
            {{- else }}expires soon, or has expired{{ end }}.
            Clients that verify it refuse an expired certificate. Renew it.
            The status page says whether it is that of a CA, of one address, or of a server behind a redirect.
          runbook_url: '{{ with query "quorum:runbooks:info" }}{{ . | first | label "url" }}#quorumservercertificateends{{ end }}'
          page_url: >-
            {{ with printf "job:quorum_page:info{cluster=%q,job=%q}" $labels.cluster $labels.job | query -}}
            {{ . | first | label "url" }}/?target=
            {{- or (and (match "=" $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}{{ end }}
