# The alerts of quorum-exporter, for Prometheus 2.42 or later. Scrape every node of a cluster in one job, at least every 60 s.
# essential.yml is another name of this file, so load only one of the two.
#
# Only the leader serves the view of the cluster. It decides which alerts should fire, and exports each as quorum_alert_due.
# Most rules follow one pattern, which the comments in QuorumNodeDown explain. quorum_posted is "true" while the cluster posts an alert
# itself. Prometheus then does not start that alert, but keeps the alert of an outage that already fires.
#
# Each critical alert has its own list of labels, to which you can add. An empty value drops a label.
# No key overrides one that `<<` has merged, because strict parsers refuse that.

groups:
  - name: quorum
    interval: 15s
    rules:
      - alert: QuorumNodeDown
        # To page later, change the nodes' --alert.for. This expression outlasts the outage, so a `for` would page after the recovery.
        expr: |
          # The alert fires until 75 s after its last sample, which covers a scrape interval of 60 s.
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumNodeDown"}[75s])
            # It also stays while no leader's metrics arrive: for an hour, and then for as long as another alert says so.
            or (last_over_time(quorum_alert_due{alertname="QuorumNodeDown"}[1h])
              or ALERTS{alertname="QuorumNodeDown"} and on (cluster, job)
              last_over_time(ALERTS{alertname=~"Quorum(NoLeader|NoView|ViewStale|AllTargetsGone)", alertstate="firing"}[3m]))
            # The offset allows 20 s for the rest of a scrape.
            unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
          # The annotations come from the series above, and the labels from those below.
          * on (cluster, job, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          # An active alert keeps its labels, because a new leader has other scrape labels. A new alert takes those of the leader.
          # The limit on its age covers a restart of Prometheus, which also writes no ALERTS in its first two evaluations.
          topk by (cluster, job, member) (1, timestamp(ALERTS{alertname="QuorumNodeDown"}) > time() - 195
            # In VictoriaMetrics, timestamp() also finds an alert that has resolved.
            and ALERTS{alertname="QuorumNodeDown"}
            or on (cluster, job, member) last_over_time(quorum_alert_due{alertname="QuorumNodeDown", quorum_posted=""}[75s]))
        labels: {severity: critical, instance: "", pod: "", host: "", hostname: "", node: "", alias: "",
          alertstate: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations:
          <<: &cluster
            summary: "Cluster {{ or $labels.cluster $labels.job }}: {{ or $labels.quorum_summary (print $labels.member ` was down`) }}"
            description: |-
              Cluster {{ or $labels.cluster $labels.job }}: {{ or $labels.quorum_summary (print $labels.member ` was down`) }}.
              `quorum-exporter status` on a running node has the details.
            page_url: &page "{{ with $labels.quorum_url }}{{ . }}/{{ end }}"
          runbook_url: &runbook "{{ with $labels.quorum_url }}{{ . }}/runbooks#{{ toLower $labels.alertname }}{{ end }}"

      # No leader can report the next three alerts. They read `up` to leave out a dead node's last samples, which federation keeps.
      # Prometheus 3 can add __type__ and __unit__ to all series but `up`, and most functions drop them again.
      # metric_relabel_configs do not apply to `up` either.
      # So a rule that matches all labels of `up` drops the dead nodes with `unless`, because `and` could find no live one.
      # `up[5m]` finds a node that died while Prometheus was down and then left discovery, because its samples outlast its `up`.
      - alert: QuorumNoLeader
        # It starts when no node's log has grown between two scrapes, and stays until a node has a leader. It links to a node that responds.
        # `up` must be recent, because it stays 1 for five minutes when a node's agent dies with the node.
        # Behind federation, a sample can be as old as two scrape intervals.
        expr: |
          (
            max by (cluster, job) (abs(idelta(quorum_raft_applied_index[5m])) and ignoring (__type__, __unit__) quorum_raft_applied_index
              unless ignoring (__type__, __unit__) ((up or last_over_time(up[5m])) unless last_over_time(up[135s]) == 1)) == 0
            unless on (cluster, job) (quorum_alerts_delivering == 1
              unless ignoring (__type__, __unit__) ((up or last_over_time(up[5m])) unless last_over_time(up[135s]) == 1))
            or max by (cluster, job) (ALERTS{alertname="QuorumNoLeader", alertstate="firing"})
          )
          * on (cluster, job) group_left (url, exported_url)
            topk by (cluster, job) (1, 2 * quorum_web_info and on (cluster, job, instance) last_over_time(up[135s]) == 1 or up)
          unless on (cluster, job) (quorum_raft_has_leader == 1
            unless ignoring (__type__, __unit__) ((up or last_over_time(up[5m])) unless last_over_time(up[135s]) == 1))
        for: 20s
        labels: {severity: critical, url: "", exported_url: ""}
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} has lost its quorum
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} has lost its quorum.
            No new outage is noticed. Start the missing nodes, or restore the network. Do not empty a storage path.
            {{- with printf "up{job=%q,cluster=%q} == 0" $labels.job $labels.cluster | query }}
            No response:{{ range sortByLabel "instance" . }} {{ .Labels.instance }}{{ end }}{{ end }}
          runbook_url: "{{ with or $labels.exported_url $labels.url }}{{ reReplaceAll `/$` `` . }}/runbooks#quorumnoleader{{ end }}"

      - alert: QuorumViewStale
        # A node has known a leader for 75 s, but no node's log has grown between two scrapes.
        expr: |
          max by (cluster, job) (abs(idelta(quorum_raft_applied_index[5m])) and ignoring (__type__, __unit__) quorum_raft_applied_index
            unless ignoring (__type__, __unit__) last_over_time(up[5m]) == 0) == 0
          and on (cluster, job) (quorum_raft_has_leader and ignoring (__type__, __unit__) min_over_time(quorum_raft_has_leader[75s]) == 1
            unless ignoring (__type__, __unit__) ((up or last_over_time(up[5m])) unless last_over_time(up[135s]) == 1))
          unless on (cluster, job) last_over_time(quorum_view_term[35s])
          # Failed scrapes prove no recovery.
          or group by (cluster, job) (ALERTS{alertname="QuorumViewStale", alertstate="firing"})
            and on (cluster, job) max by (cluster, job) (up) == 0
        for: 30s
        keep_firing_for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} has a leader, but stores nothing new
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} has a leader, but stores nothing new.
            No new outage is noticed. Most likely the disks of a majority are full or hang. Check the storage path on each node.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumviewstale{{ end }}'

      - alert: QuorumAllTargetsGone
        expr: |
          group by (cluster, job) (
            # A cluster of the last hour, unless it is now scraped under other labels.
            last_over_time(quorum_cluster_info[1h])
              unless on (id, exported_id) (quorum_cluster_info and on (cluster, job, instance) up == 1)
            # A job with "quorum" in its name whose scrapes all fail, or one that was a cluster and still has targets.
            or max by (cluster, job) (up{job=~".*quorum.*"}) == 0
            or ALERTS{alertname="QuorumAllTargetsGone", alertstate="firing"} and on (cluster, job) up
          )
          unless on (cluster, job) (quorum_build_info and on (cluster, job, instance) up == 1)
          # No job at all.
          or absent_over_time(quorum_build_info[1h])
            unless on () (up{job=~".*quorum.*"} or up and on (cluster, job) ALERTS{alertname="QuorumAllTargetsGone"})
        for: 70s
        labels: {severity: critical}
        annotations:
          summary: No node of {{ with or $labels.cluster $labels.job }}cluster {{ . }}{{ else }}any cluster{{ end }} responds to Prometheus
          description: |-
            No node of {{ with or $labels.cluster $labels.job }}cluster {{ . }}{{ else }}any cluster{{ end }} responds to Prometheus.
            Either all nodes are down, or their scrapes fail, or Prometheus has no scrape job for them.
            If the scrapes succeed, check that the job's `metric_relabel_configs` do not change `cluster`, `job` or `instance`.
            Such a change can hide a lost quorum, so make it in `relabel_configs` instead.
            If you have removed one of your clusters, this alert ends after an hour.

      - alert: QuorumWatchdog
        expr: vector(1)
        labels: {severity: none}
        annotations:
          summary: Notifications about quorum-exporter work
          description: |-
            Notifications about quorum-exporter work.
            This alert always fires. If it stops arriving, Prometheus, Alertmanager or the way between them is broken.

  # Targets have a group of their own, so that thousands of their alerts do not delay the one about a lost quorum.
  - name: quorum-targets
    interval: 15s
    rules:
      - alert: QuorumMostServersDown
        # It is a warning if all those targets are. If the scrape job sets `severity` too, Prometheus has renamed the leader's.
        # After an edit of the job's value, two series differ only in it. The label scraped_severity keeps them apart.
        expr: |
          topk by (cluster, job, incident, severity) (1, label_replace(label_replace(
            last_over_time(quorum_alert_due{alertname="QuorumMostServersDown"}[75s])
            or (last_over_time(quorum_alert_due{alertname="QuorumMostServersDown"}[1h])
              or ALERTS{alertname="QuorumMostServersDown"} and on (cluster, job)
              last_over_time(ALERTS{alertname=~"Quorum(NoLeader|NoView|ViewStale|AllTargetsGone)", alertstate="firing"}[3m]))
            unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s),
            "scraped_severity", "$1", "severity", "(.+)"), "severity", "$1", "exported_severity", "(.+)"))
          * on (cluster, job, incident, severity) group_right (quorum_url)
          topk by (cluster, job, incident, severity) (1, timestamp(ALERTS{alertname="QuorumMostServersDown"}) > time() - 195
            and ALERTS{alertname="QuorumMostServersDown"}
            or on (cluster, job, incident, severity) label_replace(topk without (severity) (1,
              last_over_time(quorum_alert_due{alertname="QuorumMostServersDown", quorum_posted=""}[75s])),
              "severity", "$1", "exported_severity", "(.+)"))
        labels: {instance: "", pod: "", host: "", hostname: "", node: "", alias: "",
          alertstate: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations:
          summary: Most targets of cluster {{ or $labels.cluster $labels.job }} are down
          description: |-
            Most targets of cluster {{ or $labels.cluster $labels.job }} are down.
            {{ with printf "max(quorum_targets{state='down',cluster=%q,job=%q}) > 0" $labels.cluster $labels.job | query -}}
            {{ first . | value | printf "%.0f" }} are down now. {{ end -}}
            A common cause is likely: a shared uplink of the probers, power, or DNS.
          page_url: "{{ with $labels.quorum_url }}{{ . }}/?state=down{{ end }}"
          runbook_url: "{{ with $labels.quorum_url }}{{ . }}/runbooks#quorummostserversdown{{ end }}"

      - alert: QuorumServerDown
        # Add no `for` here either. Change the nodes' --alert.for instead, or give the target the label quorum_alert_for.
        expr: |
          topk by (cluster, job, member, since) (1, last_over_time(quorum_alert_due{alertname="QuorumServerDown"}[75s])
            or (last_over_time(quorum_alert_due{alertname="QuorumServerDown"}[1h]) and on (cluster)
              # With honor_labels, a target can have a `job` of its own, which never has a view. So the nodes' job must have lost its view.
              (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
              or ALERTS{alertname="QuorumServerDown"} and on (cluster, job)
              last_over_time(ALERTS{alertname=~"Quorum(NoLeader|NoView|ViewStale|AllTargetsGone)", alertstate="firing"}[3m]))
            unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
          * on (cluster, job, member, since) group_right (quorum_summary, quorum_display_name, quorum_url)
          max without (instance, alertstate, quorum_posted) (
            topk by (cluster, job, member, since) (1, timestamp(ALERTS{alertname="QuorumServerDown"}) > time() - 195
            and ALERTS{alertname="QuorumServerDown"}
            # When a target's own labels change, its alert takes the new ones, and so reaches the new owner.
            unless on (cluster, member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[2m:15s]) > 0
            # The checksum misses an edit during minutes without a view. A new team must get its page even then.
            unless on (cluster, job, member) (label_replace(topk without (team) (1,
              last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted=""}[75s])), "team", "$1", "exported_team", "(.+)")
              unless on (cluster, job, member, team) ALERTS{alertname="QuorumServerDown"})
            # A new alert drops the labels that name the leader's machine. Where the nodes have a label of the target, Prometheus has
            # renamed the target's to exported_NAME. The common ones get their names back. topk keeps only the newest series, because
            # after an edit of the job's label, label_replace would make two series equal, and the rule would fail.
            or on (cluster, job, member, since)
              label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
              label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
              topk by (cluster, job, member, since) (1, max without (host, hostname, node, alias, pod) (
                last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted=""}[75s])
                and on (instance, host, hostname, node, alias, pod) last_over_time(quorum_view_term[75s]))
              # A target can have one of these labels although the nodes lack it. The nodes' others still go.
              or on (cluster, job, instance, member, since) max without (host, hostname, node, alias) (
                last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted="", pod!=""}[75s])
                and on (instance, host, hostname, node, alias) last_over_time(quorum_view_term[75s]))
              or on (cluster, job, instance, member, since) max without (pod) (
                last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted="", pod!=""}[75s])
                and on (instance, pod) last_over_time(quorum_view_term[75s]))
              or on (cluster, job, instance, member, since)
                last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted=""}[75s])),
              "host", "$1", "exported_host", "(.+)"), "hostname", "$1", "exported_hostname", "(.+)"),
              "node", "$1", "exported_node", "(.+)"), "alias", "$1", "exported_alias", "(.+)"),
              "pod", "$1", "exported_pod", "(.+)"), "severity", "$1", "exported_severity", "(.+)"),
              "team", "$1", "exported_team", "(.+)"), "env", "$1", "exported_env", "(.+)"),
              "service", "$1", "exported_service", "(.+)"), "owner", "$1", "exported_owner", "(.+)"),
              "rack", "$1", "exported_rack", "(.+)"), "zone", "$1", "exported_zone", "(.+)"),
              "region", "$1", "exported_region", "(.+)"), "datacenter", "$1", "exported_datacenter", "(.+)")))
        labels: {quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations: &target
          description: "{{ or $labels.quorum_summary (print $labels.member ` was down`) }}."
          <<: &about-target
            title: "{{ or $labels.quorum_display_name $labels.member }}"
            summary: "{{ or $labels.quorum_summary (print $labels.member ` was down`) }}"
            # alertmanager.tmpl leaves these labels out of its texts.
            external_labels: "{{ range $name, $_ := $externalLabels }}{{ if not (index $labels $name) }}{{ $name }} {{ end }}{{ end }}"
            page_url: "{{ with $labels.quorum_url }}{{ . }}/?target=\
              {{ or (and (match `=` $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}{{ end }}"
            runbook_url: *runbook

      # These two count how long their condition has lasted, because a `for` would begin again when Prometheus restarts.
      # The condition stays true for 75 s after its last sample, which the count allows for, or until a slower scrape arrives.
      - alert: QuorumProbersMissing
        expr: |
          topk by (cluster, job, probers) (1, last_over_time(quorum_alert_due{alertname="QuorumProbersMissing"}[75s])
            or (last_over_time(quorum_alert_due{alertname="QuorumProbersMissing"}[1h])
              or ALERTS{alertname="QuorumProbersMissing"} and on (cluster, job)
              last_over_time(ALERTS{alertname=~"Quorum(NoLeader|NoView|ViewStale|AllTargetsGone)", alertstate="firing"}[3m]))
            unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
          * on (cluster, job, probers) group_right (quorum_summary, quorum_url)
          topk by (cluster, job, probers) (1, timestamp(ALERTS{alertname="QuorumProbersMissing"}) > time() - 195
            and ALERTS{alertname="QuorumProbersMissing"}
            or on (cluster, job, probers) last_over_time(quorum_alert_due{alertname="QuorumProbersMissing", quorum_posted=""}[75s])
            and on (cluster, job, probers) count_over_time(group by (cluster, job, probers) (
              last_over_time(quorum_alert_due{alertname="QuorumProbersMissing"}[75s])
              or quorum_alert_due{alertname="QuorumProbersMissing"} unless on (cluster, job) last_over_time(quorum_view_term[75s]))[165s:15s]) >= 11)
        labels: {severity: critical, instance: "", pod: "", host: "", hostname: "", node: "", alias: "",
          alertstate: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations: &unknown
          summary: "Cluster {{ or $labels.cluster $labels.job }}: {{ or $labels.quorum_summary `no data about some targets` }}"
          description: |-
            Cluster {{ or $labels.cluster $labels.job }}: {{ or $labels.quorum_summary `no data about some targets` }}.
            A target that fails now is not noticed. `quorum-exporter status` on a running node has the details.
          page_url: *page
          runbook_url: *runbook
      - alert: QuorumServersUnwatched
        expr: |
          topk by (cluster, job) (1, last_over_time(quorum_alert_due{alertname="QuorumServersUnwatched"}[75s])
            or (last_over_time(quorum_alert_due{alertname="QuorumServersUnwatched"}[1h])
              or ALERTS{alertname="QuorumServersUnwatched"} and on (cluster, job)
              last_over_time(ALERTS{alertname=~"Quorum(NoLeader|NoView|ViewStale|AllTargetsGone)", alertstate="firing"}[3m]))
            unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
          * on (cluster, job) group_right (quorum_summary, quorum_url)
          topk by (cluster, job) (1, timestamp(ALERTS{alertname="QuorumServersUnwatched"}) > time() - 195
            and ALERTS{alertname="QuorumServersUnwatched"}
            or on (cluster, job) last_over_time(quorum_alert_due{alertname="QuorumServersUnwatched", quorum_posted=""}[75s])
            and on (cluster, job) count_over_time(group by (cluster, job) (
              last_over_time(quorum_alert_due{alertname="QuorumServersUnwatched"}[75s])
              or quorum_alert_due{alertname="QuorumServersUnwatched"} unless on (cluster, job) last_over_time(quorum_view_term[75s]))[195s:15s]) >= 13)
        labels: {severity: critical, instance: "", pod: "", host: "", hostname: "", node: "", alias: "",
          alertstate: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations: *unknown

  # These say that outages could go unnoticed.
  - name: quorum-monitoring
    interval: 30s
    rules:
      - alert: QuorumNoView
        # A node knew a leader in the last 90 s, but the latest scrapes have no view, or it is more than 75 s old.
        expr: |
          max by (cluster, job) ((max_over_time(quorum_raft_has_leader[90s]) or quorum_raft_has_leader) == 1
            unless ignoring (__type__, __unit__) last_over_time(up[5m]) == 0)
          * on (cluster, job) group_left (url, exported_url)
            topk by (cluster, job) (1, 2 * quorum_web_info and on (cluster, job, instance) up == 1 or up)
          unless on (cluster, job) (quorum_view_term and last_over_time(quorum_view_term[75s])
            unless ignoring (__type__, __unit__) last_over_time(up[5m]) == 0)
          unless on (cluster, job) ALERTS{alertname="QuorumViewStale", alertstate="firing"}
          or on (cluster, job) group by (cluster, job) (ALERTS{alertname="QuorumNoView", alertstate="firing"})
            and on (cluster, job) max by (cluster, job) (up) == 0
        for: 2m
        keep_firing_for: 1m
        labels: {severity: critical, url: "", exported_url: ""}
        annotations:
          summary: Prometheus gets no new view of cluster {{ or $labels.cluster $labels.job }}
          description: |-
            Prometheus gets no new view of cluster {{ or $labels.cluster $labels.job }}.
            No new outage is noticed. Check that the leader is scraped, and that the nodes' disks are not full or hanging.
            All nodes of a cluster must be in one scrape job, with the same label `cluster`. Each needs a distinct `instance`.
            An outage adds samples and labels to the leader's scrape, so check the job's `sample_limit`, label limits and `body_size_limit`.
          runbook_url: "{{ with or $labels.exported_url $labels.url }}{{ reReplaceAll `/$` `` . }}/runbooks#quorumnoview{{ end }}"

      - alert: QuorumMixedClusters
        # The nodes name more than one cluster ID. Prometheus renames the label if the scrape job sets `id` too.
        expr: |
          count by (cluster, job) (group by (cluster, job, id) (
            label_replace(topk without (id) (1, last_over_time(quorum_cluster_info[75s])), "id", "$1", "exported_id", "(.+)"))) > 1
          or group by (cluster, job) (ALERTS{alertname="QuorumMixedClusters", alertstate="firing"})
            and on (cluster, job) max by (cluster, job) (up) == 0
        for: 2m
        keep_firing_for: 1m
        labels: {severity: critical}
        annotations:
          summary: Different clusters are scraped as {{ or $labels.cluster $labels.job }}
          description: |-
            Different clusters are scraped as {{ or $labels.cluster $labels.job }}.
            Give each cluster its own label `cluster`, or stop the node that has bootstrapped a cluster of its own.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorummixedclusters{{ end }}'

      - alert: QuorumLeaderTooOld
        expr: |
          max by (cluster, job) (quorum_view_term unless ignoring (__type__, __unit__) last_over_time(up[5m]) == 0)
          unless on (cluster, job) (quorum_view_cluster_time_seconds unless ignoring (__type__, __unit__) last_over_time(up[5m]) == 0)
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus lacks metrics of cluster {{ or $labels.cluster $labels.job }} that these rules need
          description: |-
            Prometheus lacks metrics of cluster {{ or $labels.cluster $labels.job }} that these rules need.
            They may notice no outage. Drop no metric that begins with quorum_, and upgrade all nodes.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumleadertooold{{ end }}'

      - alert: QuorumReservedLabel
        # Prometheus renames a label of the exporter if the scrape job sets it too. The rules above select by these three.
        expr: |
          group by (cluster, job) (quorum_build_info{alertname!=""} or quorum_build_info{quorum_posted!=""}
            or quorum_node_info{exported_member!=""})
        keep_firing_for: 5m
        labels: {severity: critical}
        annotations:
          summary: A scrape label hides the outages of cluster {{ or $labels.cluster $labels.job }}
          description: |-
            A scrape label hides the outages of cluster {{ or $labels.cluster $labels.job }}.
            Remove the labels `alertname`, `member` and `quorum_posted` from the nodes' scrape job.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumreservedlabel{{ end }}'

      - alert: QuorumTwoLeaders
        expr: |
          count by (cluster, job, id) (group by (cluster, job, instance, id) (
            label_replace(topk without (id) (1, quorum_cluster_info), "id", "$1", "exported_id", "(.+)")
            and on (cluster, job, instance) (quorum_raft_is_leader and ignoring (__type__, __unit__) min_over_time(quorum_raft_is_leader[3m]) == 1)
            unless on (cluster, job, instance) last_over_time(up[5m]) == 0)) > 1
          or group by (cluster, job, id) (ALERTS{alertname="QuorumTwoLeaders", alertstate="firing"})
            and on (cluster, job) max by (cluster, job) (up) == 0
        for: 90s
        keep_firing_for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} has more than one leader
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} has more than one leader.
            Restart the one with the lower `quorum_raft_term`, and report this as a bug.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumtwoleaders{{ end }}'

  # The warnings. The windows are 15 s longer, so that they contain a sample even when scrapes and evaluations are both 60 s apart.
  - name: quorum-servers
    interval: 1m
    rules:
      # The warnings of targets, by the pattern of QuorumServerDown. All but QuorumServerWaiting must stay due for a minute. So only a
      # firing alert outlasts its last sample, and a pending one does not.
      - record: quorum:warnings:due
        expr: |
          topk by (cluster, job, alertname, member) (1,
            last_over_time(quorum_alert_due{alertname=~"QuorumServer[^s].*", alertname!="QuorumServerDown", quorum_posted=""}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumServerWaiting"}[90s])
            or last_over_time(quorum_alert_due{alertname=~"QuorumServer[^s].*", alertname!="QuorumServerDown"}[1h])
            and on (cluster, instance)
            (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s)))
          * on (cluster, job, alertname, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          max without (instance, alertstate, quorum_posted) (
            topk by (cluster, job, alertname, member) (1,
            timestamp(ALERTS{alertname=~"QuorumServer[^s].*", alertname!="QuorumServerDown", alertstate="firing"}) > time() - 195
            and ALERTS{alertname=~"QuorumServer[^s].*", alertname!="QuorumServerDown"}
            unless on (cluster, member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[3m:30s]) > 0
            or on (cluster, job, alertname, member)
              label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
              label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(label_replace(
              topk by (cluster, job, alertname, member) (1, max without (host, hostname, node, alias, pod) (
                quorum_alert_due{alertname=~"QuorumServer[^s].*", alertname!="QuorumServerDown", quorum_posted=""}
                and on (instance, host, hostname, node, alias, pod) last_over_time(quorum_view_term[90s]))
              or on (cluster, job, instance, alertname, member) max without (pod) (
                quorum_alert_due{alertname=~"QuorumServer[^s].*", alertname!="QuorumServerDown", quorum_posted="", pod!=""}
                and on (instance, pod) last_over_time(quorum_view_term[90s]))
              or on (cluster, job, instance, alertname, member)
                quorum_alert_due{alertname=~"QuorumServer[^s].*", alertname!="QuorumServerDown", quorum_posted=""}),
              "host", "$1", "exported_host", "(.+)"), "hostname", "$1", "exported_hostname", "(.+)"),
              "node", "$1", "exported_node", "(.+)"), "alias", "$1", "exported_alias", "(.+)"),
              "pod", "$1", "exported_pod", "(.+)"), "severity", "$1", "exported_severity", "(.+)"),
              "team", "$1", "exported_team", "(.+)"), "env", "$1", "exported_env", "(.+)"),
              "service", "$1", "exported_service", "(.+)"), "owner", "$1", "exported_owner", "(.+)"),
              "rack", "$1", "exported_rack", "(.+)"), "zone", "$1", "exported_zone", "(.+)"),
              "region", "$1", "exported_region", "(.+)"), "datacenter", "$1", "exported_datacenter", "(.+)")))
      - alert: QuorumServerWaiting
        expr: topk by (cluster, job, member) (1, quorum:warnings:due{alertname="QuorumServerWaiting"})
        labels: &own {quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations:
          <<: *about-target
          description: |-
            {{ $labels.quorum_summary }}.
            Make sure that somebody is restoring the parent. This target does not page meanwhile.
      - alert: QuorumServerFlapping
        expr: topk by (cluster, job, member) (1, quorum:warnings:due{alertname="QuorumServerFlapping"})
        <<: &warning {for: 1m, labels: *own, annotations: *target}
      - alert: QuorumServerUnreliable
        expr: topk by (cluster, job, member) (1, quorum:warnings:due{alertname="QuorumServerUnreliable"})
        <<: *warning
      - alert: QuorumServerSlow
        expr: topk by (cluster, job, member) (1, quorum:warnings:due{alertname="QuorumServerSlow"})
        <<: *warning
      - alert: QuorumServerPartial
        expr: topk by (cluster, job, member) (1, quorum:warnings:due{alertname="QuorumServerPartial"})
        <<: *warning
      - alert: QuorumServerFallback
        expr: topk by (cluster, job, member) (1, quorum:warnings:due{alertname="QuorumServerFallback"})
        <<: *warning
      - alert: QuorumServerCertificateEnds
        expr: topk by (cluster, job, member) (1, quorum:warnings:due{alertname="QuorumServerCertificateEnds"})
        <<: *warning

      # The problems of the monitoring itself. The record keeps its own labels, as the alerts above do through ALERTS.
      - record: quorum:findings:due
        expr: |
          topk by (cluster, job, finding) (1, last_over_time(quorum_alert_due{alertname="QuorumFinding", quorum_posted=""}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumFinding", quorum_posted=""}[1h])
            unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s)
            # A leader that has just restarted waits for the hold again, but already shows the finding.
            or last_over_time(quorum_alert_due{alertname="QuorumFinding", quorum_posted=""}[1h])
            and on (cluster, job, kind, subject) (last_over_time(quorum_finding[90s])
              and on (cluster, job, instance) quorum_raft_has_leader == 1)
            unless on (cluster, job, finding) quorum_alert_due{alertname="QuorumFinding", quorum_posted="true"})
          * on (cluster, job, finding) group_right (quorum_summary, quorum_url)
          max without (instance, pod, host, hostname, node, alias, alertname) (
            topk by (cluster, job, finding) (1, timestamp(quorum:findings:due) > time() - 195 and quorum:findings:due
            or on (cluster, job, finding) label_replace(topk without (kind) (1,
              last_over_time(quorum_alert_due{alertname="QuorumFinding", quorum_posted=""}[90s])), "kind", "$1", "finding", "([^:]+).*")))

      # The leader does not decide the remaining warnings. They are about scrapes, or count what one node did.
      - alert: QuorumNodeNotScraped
        expr: |
          group by (cluster, job, member) (last_over_time(quorum_member_observers_reaching[90s]) > 0)
          unless on (cluster, job, member) (quorum_node_info unless on (cluster, job, instance) last_over_time(up[5m]) == 0
            or quorum_member_info{role="learner"} or quorum_member_info{exported_role="learner"} or quorum_member_maintenance_info)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus does not scrape node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }}
          description: |-
            Prometheus does not scrape node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }}.
            The node runs, and may become the leader. Check the scrape job, the firewall, TLS and the password.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumnodenotscraped{{ end }}'
      - alert: QuorumLeaderFlapping
        # A restart of every voter changes the leader at most once for each voter.
        expr: |
          max by (cluster, job) (last_over_time(quorum_view_unplanned_elections_total[90s]))
          - min by (cluster, job) (min_over_time(quorum_view_unplanned_elections_total[15m]))
          > clamp_min(count by (cluster, job) (group by (cluster, job, member) (quorum_member_info{role!="learner", exported_role!="learner"})), 3)
        for: 2m
        keep_firing_for: 5m
        labels: {severity: warning}
        annotations:
          summary: The leader of cluster {{ or $labels.cluster $labels.job }} keeps changing
          description: |-
            The leader of cluster {{ or $labels.cluster $labels.job }} keeps changing.
            Look for an overloaded leader, slow disks, or a network that loses packets.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumleaderflapping{{ end }}'
      - alert: QuorumUnwatched
        # For a day after it happened. A cluster of one is not watched whenever its only node is off.
        expr: |
          max by (cluster, job) (last_over_time(quorum_unwatched_seconds_total[90s]))
          - min by (cluster, job) (min_over_time(quorum_unwatched_seconds_total[1d])) > 0
          and count by (cluster, job) (group by (cluster, job, member) (quorum_member_info{role!="learner", exported_role!="learner"})) > 1
        for: 2m
        keep_firing_for: 1h
        labels: {severity: warning}
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} had no view for {{ humanizeDuration $value }}
          description: |-
            Cluster {{ or $labels.cluster $labels.job }} had no view for {{ humanizeDuration $value }}.
            Outages in that time were not recorded. The status page shows when it was.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumunwatched{{ end }}'
      - alert: QuorumProberOverloaded
        expr: |
          (increase(quorum_target_probes_overloaded_total[5m]) > 0) * on (cluster, job, instance) group_left (member)
          topk by (cluster, job, instance) (1, last_over_time(quorum_node_info[15m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Prober {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is overloaded
          description: |-
            Prober {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} is overloaded.
            Some of its probes have no result. Give it more CPU, or probe less often.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumproberoverloaded{{ end }}'
      - alert: QuorumServersNotProbed
        expr: |
          (sum without (result, exported_result) (increase(quorum_target_probes_total{result=~"none|name server silent"}[10m])
            or increase(quorum_target_probes_total{exported_result=~"none|name server silent"}[10m])) > 0)
          * on (cluster, job, instance) group_left (member) topk by (cluster, job, instance) (1, last_over_time(quorum_node_info[15m]))
          unless on (cluster, job, instance) (quorum_resolver_failing == 1 or increase(quorum_target_probes_overloaded_total[10m]) > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} cannot probe some targets
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} cannot probe some targets.
            Its log says why. A target that no node can probe is unknown, and its failure is not noticed.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumserversnotprobed{{ end }}'
      - alert: QuorumLogLinesDropped
        expr: |
          (increase(quorum_log_dropped_lines_total[15m]) > 0) * on (cluster, job, instance) group_left (member)
          topk by (cluster, job, instance) (1, last_over_time(quorum_node_info[15m]))
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} loses log lines
          description: |-
            Node {{ $labels.member }} of cluster {{ or $labels.cluster $labels.job }} loses log lines.
            Its disk is full, or the program that reads its output is slow or gone.
          runbook_url: '{{ with query "quorum_web_info" }}{{ or (first . | label "exported_url") (first . | label "url") | reReplaceAll "/$" "" }}/runbooks#quorumloglinesdropped{{ end }}'

  # A finding has the same name as when the cluster posts it. `make docs` writes these groups from FindingTable.swift.
  # Mimir allows 20 rules in a group. A rule that moves to another group loses its state, so these have no `for`.
  # <!-- findings -->
  - name: quorum-findings-1
    interval: 15s
    rules:
      - alert: QuorumFinding
        expr: |
          topk by (cluster, job, finding) (1, quorum:findings:due{
            kind!~"alert_settings_differ|alertmanager_failing|alerts_unconfirmed|certificate_expiring|list_differs|list_held",
            kind!~"list_refused|maintenance_file_refused|maintenance_files_differ|member_behind|member_degraded|member_flapping",
            kind!~"member_unknown|module_file_refused|modules_differ|no_failure_tolerance|node_not_ready|prober_impaired",
            kind!~"prober_not_ready|reload_failed|replica_diverged|resolver_failing|source_stale|web_certificate_expiring"})
        labels: &finding {severity: warning, quorum_summary: "", quorum_url: ""}
        annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#{{ $labels.kind }}"}
      - alert: QuorumAlertSettingsDiffer
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="alert_settings_differ"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumalertsettingsdiffer"}}
      - alert: QuorumAlertmanagerFailing
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="alertmanager_failing"})
        labels: {<<: *finding, alertmanager: "{{ $labels.subject }}"}
        annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumalertmanagerfailing"}
      - alert: QuorumAlertsUnconfirmed
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="alerts_unconfirmed"})
        labels: {<<: *finding, alertmanager: "{{ $labels.subject }}"}
        annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumalertsunconfirmed"}
      - alert: QuorumCertificateEnds
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="certificate_expiring"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumcertificateends"}}
      - alert: QuorumMaintenanceFileRefused
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="maintenance_file_refused"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorummaintenancefilerefused"}}
      - alert: QuorumMaintenanceFilesDiffer
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="maintenance_files_differ"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorummaintenancefilesdiffer"}}
      - alert: QuorumMemberBehind
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="member_behind"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorummemberbehind"}}
      - alert: QuorumMemberDegraded
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="member_degraded"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorummemberdegraded"}}
      - alert: QuorumMemberFlapping
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="member_flapping"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorummemberflapping"}}
      - alert: QuorumMemberStatusUnknown
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="member_unknown"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorummemberstatusunknown"}}
      - alert: QuorumModuleFileRefused
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="module_file_refused"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorummodulefilerefused"}}
      - alert: QuorumModulesDiffer
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="modules_differ"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorummodulesdiffer"}}
      - alert: QuorumNoSpare
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="no_failure_tolerance"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumnospare"}}
      - alert: QuorumNodeNotReady
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="node_not_ready"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumnodenotready"}}
      - alert: QuorumPlaceUnfit
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="prober_not_ready"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumplaceunfit"}}
      - alert: QuorumProberImpaired
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="prober_impaired"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumproberimpaired"}}
      - alert: QuorumReloadFailed
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="reload_failed"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumreloadfailed"}}
      - alert: QuorumReplicaDiverged
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="replica_diverged"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumreplicadiverged"}}
      - alert: QuorumResolverFailing
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="resolver_failing"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumresolverfailing"}}
  - name: quorum-findings-2
    interval: 15s
    rules:
      - alert: QuorumTargetSourceStale
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="source_stale"})
        labels: {<<: *finding, source: "{{ $labels.subject }}"}
        annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumtargetsourcestale"}
      - alert: QuorumWatchListDiffers
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="list_differs"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumwatchlistdiffers"}}
      - alert: QuorumWatchListHeld
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="list_held"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumwatchlistheld"}}
      - alert: QuorumWatchListRefused
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="list_refused"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumwatchlistrefused"}}
      - alert: QuorumWebCertificateEnds
        expr: topk by (cluster, job, finding) (1, quorum:findings:due{kind="web_certificate_expiring"})
        <<: {labels: *finding, annotations: {<<: *cluster, runbook_url: "{{ $labels.quorum_url }}/runbooks#quorumwebcertificateends"}}
  # <!-- /findings -->
