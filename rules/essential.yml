# The essential alerts for quorum-exporter. Load either this file or quorum.rules.yml; README.md compares the two.
# Scrape every node of a cluster in one job, at least every 60 s.
#
# Only the leader serves the view of the cluster. It decides which alerts should fire, and exports each as quorum_alert_due.
# Most rules follow one pattern, which the comments in QuorumNodeDown explain. quorum_posted is "true" while the cluster posts an alert
# itself. Prometheus then does not start that alert, but keeps the alert of an outage that already fires.
#
# Each critical alert has its own list of labels, to which you can add. An empty value drops a label.

groups:
  - name: quorum-essential
    interval: 15s
    rules:
      - alert: QuorumNodeDown
        # To page later, change the nodes' --alert.for. This expression outlasts the outage, so a `for` would page after the recovery.
        expr: |
          # The alert fires until 75 s after its last sample, which covers a scrape interval of 60 s.
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumNodeDown"}[75s])
            # It also stays, for up to an hour, while no leader's metrics arrive. The offset allows 20 s for the rest of a scrape.
            or last_over_time(quorum_alert_due{alertname="QuorumNodeDown"}[1h])
            unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
          # The annotations come from the series above, and the labels from those below.
          * on (cluster, job, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          # An active alert keeps its labels, because a new leader has other scrape labels. A new alert takes those of the leader.
          # The limit on its age covers a restart of Prometheus, which also writes no ALERTS in its first two evaluations.
          topk by (cluster, job, member) (1, timestamp(ALERTS{alertname="QuorumNodeDown"}) > time() - 195
            # In VictoriaMetrics, timestamp() also finds an alert that has resolved.
            and ALERTS{alertname="QuorumNodeDown"}
            or on (cluster, job, member) last_over_time(quorum_alert_due{alertname="QuorumNodeDown", quorum_posted=""}[75s]))
        labels: {instance: "", pod: "", host: "", hostname: "", node: "", alias: "",
          alertstate: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations: &cluster
          summary: "Cluster {{ or $labels.cluster $labels.job }}: {{ $labels.quorum_summary }}"
          description: |-
            Cluster {{ or $labels.cluster $labels.job }}: {{ $labels.quorum_summary }}.
            `quorum-exporter status` on a running node has the details.
          page_url: "{{ $labels.quorum_url }}/"
          runbook_url: "{{ $labels.quorum_url }}/runbooks#{{ toLower $labels.alertname }}"

      - alert: QuorumServerDown
        # Add no `for` here either. Change the nodes' --alert.for instead, or give the target the label quorum_alert_for.
        expr: |
          topk by (cluster, job, member, since) (1, last_over_time(quorum_alert_due{alertname="QuorumServerDown"}[75s])
            or last_over_time(quorum_alert_due{alertname="QuorumServerDown"}[1h]) and on (cluster)
            # With honor_labels, a target can have a `job` of its own, which never has a view. So the nodes' job must have lost its view.
            (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
            unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
          * on (cluster, job, member, since) group_right (quorum_summary, quorum_display_name, quorum_url)
          max without (instance, pod, alertstate, quorum_posted) (
            topk by (cluster, job, member, since) (1, timestamp(ALERTS{alertname="QuorumServerDown"}) > time() - 195
            and ALERTS{alertname="QuorumServerDown"}
            # When a target's own labels change, its alert takes the new ones, and so reaches the new owner.
            unless on (member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[2m:15s]) > 0
            # The checksum misses an edit during minutes without a view. A new team must get its page even then.
            unless on (cluster, job, member) (last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted=""}[75s])
              unless on (cluster, job, member, team) ALERTS{alertname="QuorumServerDown"})
            # A new alert drops the leader's host, hostname, node and alias, and restores the target's from exported_NAME.
            or on (cluster, job, member, since) label_replace(label_replace(label_replace(label_replace(
              max without (host, hostname, node, alias) (
                last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted=""}[75s])
                and on (instance, host, hostname, node, alias) last_over_time(quorum_view_term[75s]))
              or on (cluster, job, instance, member, since)
                last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted=""}[75s]),
              "host", "$1", "exported_host", "(.+)"), "hostname", "$1", "exported_hostname", "(.+)"),
              "node", "$1", "exported_node", "(.+)"), "alias", "$1", "exported_alias", "(.+)")))
        labels: {quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations: &target
          title: "{{ $labels.quorum_display_name }}"
          summary: "{{ $labels.quorum_summary }}"
          description: "{{ $labels.quorum_summary }}."
          page_url: "{{ $labels.quorum_url }}/?target={{ or (and (match `=` $labels.member) $labels.quorum_display_name) $labels.member | urlquery }}"
          runbook_url: "{{ $labels.quorum_url }}/runbooks#{{ toLower $labels.alertname }}"

      # No leader can report the next two alerts. They read `up` to leave out a dead node's last samples, which federation keeps.
      # Prometheus 3 can add __type__ and __unit__ to all series but `up`. metric_relabel_configs do not apply to `up` either.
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
          runbook_url: "{{ with or $labels.exported_url $labels.url }}{{ reReplaceAll `/$` `` . }}/runbooks#quorumnoleader{{ end }}"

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

  # These say that outages could go unnoticed. The first two stay true for 75 s after their last sample, so their `for` is longer.
  - name: quorum-essential-monitoring
    interval: 30s
    rules:
      - alert: QuorumProbersMissing
        expr: |
          topk by (cluster, job, probers) (1, last_over_time(quorum_alert_due{alertname="QuorumProbersMissing"}[75s])
            or last_over_time(quorum_alert_due{alertname="QuorumProbersMissing"}[1h])
            unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
          * on (cluster, job, probers) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job, probers) (1, timestamp(ALERTS{alertname="QuorumProbersMissing"}) > time() - 195
            and ALERTS{alertname="QuorumProbersMissing"}
            or on (cluster, job, probers) last_over_time(quorum_alert_due{alertname="QuorumProbersMissing", quorum_posted=""}[75s]))
        for: 150s
        labels: {instance: "", pod: "", host: "", hostname: "", node: "", alias: "",
          alertstate: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations: *cluster
      - alert: QuorumServersUnwatched
        expr: |
          topk by (cluster, job) (1, last_over_time(quorum_alert_due{alertname="QuorumServersUnwatched"}[75s])
            or last_over_time(quorum_alert_due{alertname="QuorumServersUnwatched"}[1h])
            unless on (cluster, job) last_over_time(quorum_view_term[55s] offset 20s))
          * on (cluster, job) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job) (1, timestamp(ALERTS{alertname="QuorumServersUnwatched"}) > time() - 195
            and ALERTS{alertname="QuorumServersUnwatched"}
            or on (cluster, job) last_over_time(quorum_alert_due{alertname="QuorumServersUnwatched", quorum_posted=""}[75s]))
        for: 3m
        labels: {instance: "", pod: "", host: "", hostname: "", node: "", alias: "",
          alertstate: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations: *cluster
      - alert: QuorumNoView
        # A node knew a leader in the last 90 s, but the latest scrapes have no view, or it is more than 75 s old.
        expr: |
          max by (cluster, job) ((max_over_time(quorum_raft_has_leader[90s]) or quorum_raft_has_leader) == 1
            unless ignoring (__type__, __unit__) last_over_time(up[5m]) == 0)
          * on (cluster, job) group_left (url, exported_url)
            topk by (cluster, job) (1, 2 * quorum_web_info and on (cluster, job, instance) up == 1 or up)
          unless on (cluster, job) (quorum_view_term and last_over_time(quorum_view_term[75s])
            unless ignoring (__type__, __unit__) last_over_time(up[5m]) == 0)
        for: 2m
        keep_firing_for: 1m
        labels: {severity: critical, url: "", exported_url: ""}
        annotations:
          summary: Prometheus gets no new view of cluster {{ or $labels.cluster $labels.job }}
          description: |-
            Prometheus gets no new view of cluster {{ or $labels.cluster $labels.job }}.
            No new outage is noticed. Check that the leader is scraped, and that the nodes' disks are not full or hanging.
            All nodes of a cluster must be in one scrape job, with the same label `cluster`.
            An outage adds samples and labels to the leader's scrape, so check the job's `sample_limit`, label limits and `body_size_limit`.
          runbook_url: "{{ with or $labels.exported_url $labels.url }}{{ reReplaceAll `/$` `` . }}/runbooks#quorumnoview{{ end }}"

      - alert: QuorumMixedClusters
        # The nodes name more than one cluster ID. Prometheus renames the label if the scrape job sets `id` too.
        expr: |
          count by (cluster, job) (group by (cluster, job, id) (
            label_replace(last_over_time(quorum_cluster_info[75s]), "id", "$1", "exported_id", "(.+)"))) > 1
        for: 2m
        keep_firing_for: 1m
        labels: {severity: critical}
        annotations:
          summary: Different clusters are scraped as {{ or $labels.cluster $labels.job }}
          description: |-
            Different clusters are scraped as {{ or $labels.cluster $labels.job }}.
            Give each cluster its own label `cluster`, or stop the node that has bootstrapped a cluster of its own.

      - alert: QuorumLeaderTooOld
        expr: |
          max by (cluster, job) (quorum_view_term unless ignoring (__type__, __unit__) last_over_time(up[5m]) == 0)
          unless on (cluster, job) (quorum_view_cluster_time_seconds unless ignoring (__type__, __unit__) last_over_time(up[5m]) == 0)
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: The leader of cluster {{ or $labels.cluster $labels.job }} is too old for the essential rules
          description: |-
            The leader of cluster {{ or $labels.cluster $labels.job }} is too old for the essential rules.
            These rules notice no outage. Upgrade all nodes to 0.6.0 or later, or load quorum.rules.yml instead.

  # The warnings of targets, and the problems of the monitoring itself, whose label `kind` says which.
  # The windows are 15 s longer, so that they contain a sample even when scrapes and evaluations are both 60 s apart.
  - name: quorum-essential-warnings
    interval: 1m
    rules:
      - alert: QuorumServerWaiting
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerWaiting"}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumServerWaiting"}[1h]) and on (cluster)
            (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s))
            unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s))
          * on (cluster, job, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job, member) (1, timestamp(ALERTS{alertname="QuorumServerWaiting"}) > time() - 195
            and ALERTS{alertname="QuorumServerWaiting"}
            unless on (member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[3m:30s]) > 0
            or on (cluster, job, member) label_replace(label_replace(label_replace(label_replace(
              max without (host, hostname, node, alias) (
                last_over_time(quorum_alert_due{alertname="QuorumServerWaiting", quorum_posted=""}[90s])
                and on (instance, host, hostname, node, alias) last_over_time(quorum_view_term[90s]))
              or on (cluster, job, instance, member)
                last_over_time(quorum_alert_due{alertname="QuorumServerWaiting", quorum_posted=""}[90s]),
              "host", "$1", "exported_host", "(.+)"), "hostname", "$1", "exported_hostname", "(.+)"),
              "node", "$1", "exported_node", "(.+)"), "alias", "$1", "exported_alias", "(.+)"))
        labels: &own {instance: "", pod: "", alertstate: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations:
          <<: *target
          description: |-
            {{ $labels.quorum_summary }}.
            Make sure that somebody is restoring the parent. This target does not page meanwhile.
      # The next six must stay due for a minute. So only a firing alert outlasts its last sample, and a pending one does not.
      - alert: QuorumServerFlapping
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerFlapping", quorum_posted=""}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumServerFlapping", quorum_posted=""}[1h]) and on (cluster, instance)
            (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s)))
          * on (cluster, job, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job, member) (1, timestamp(ALERTS{alertname="QuorumServerFlapping", alertstate="firing"}) > time() - 195
            unless on (member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[3m:30s]) > 0
            or on (cluster, job, member) quorum_alert_due{alertname="QuorumServerFlapping", quorum_posted=""})
        <<: &warning {for: 1m, labels: *own, annotations: *target}
      - alert: QuorumServerUnreliable
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerUnreliable", quorum_posted=""}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumServerUnreliable", quorum_posted=""}[1h]) and on (cluster, instance)
            (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s)))
          * on (cluster, job, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job, member) (1, timestamp(ALERTS{alertname="QuorumServerUnreliable", alertstate="firing"}) > time() - 195
            unless on (member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[3m:30s]) > 0
            or on (cluster, job, member) quorum_alert_due{alertname="QuorumServerUnreliable", quorum_posted=""})
        <<: *warning
      - alert: QuorumServerSlow
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerSlow", quorum_posted=""}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumServerSlow", quorum_posted=""}[1h]) and on (cluster, instance)
            (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s)))
          * on (cluster, job, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job, member) (1, timestamp(ALERTS{alertname="QuorumServerSlow", alertstate="firing"}) > time() - 195
            unless on (member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[3m:30s]) > 0
            or on (cluster, job, member) quorum_alert_due{alertname="QuorumServerSlow", quorum_posted=""})
        <<: *warning
      - alert: QuorumServerPartial
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerPartial", quorum_posted=""}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumServerPartial", quorum_posted=""}[1h]) and on (cluster, instance)
            (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s)))
          * on (cluster, job, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job, member) (1, timestamp(ALERTS{alertname="QuorumServerPartial", alertstate="firing"}) > time() - 195
            unless on (member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[3m:30s]) > 0
            or on (cluster, job, member) quorum_alert_due{alertname="QuorumServerPartial", quorum_posted=""})
        <<: *warning
      - alert: QuorumServerFallback
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerFallback", quorum_posted=""}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumServerFallback", quorum_posted=""}[1h]) and on (cluster, instance)
            (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s)))
          * on (cluster, job, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job, member) (1, timestamp(ALERTS{alertname="QuorumServerFallback", alertstate="firing"}) > time() - 195
            unless on (member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[3m:30s]) > 0
            or on (cluster, job, member) quorum_alert_due{alertname="QuorumServerFallback", quorum_posted=""})
        <<: *warning
      - alert: QuorumServerCertificateEnds
        expr: |
          topk by (cluster, job, member) (1,
            last_over_time(quorum_alert_due{alertname="QuorumServerCertificateEnds", quorum_posted=""}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumServerCertificateEnds", quorum_posted=""}[1h]) and on (cluster, instance)
            (last_over_time(quorum_view_term[1h]) unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s)))
          * on (cluster, job, member) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job, member) (1, timestamp(ALERTS{alertname="QuorumServerCertificateEnds", alertstate="firing"}) > time() - 195
            unless on (member) changes(max by (cluster, job, member) (quorum_target_routing_checksum)[3m:30s]) > 0
            or on (cluster, job, member) quorum_alert_due{alertname="QuorumServerCertificateEnds", quorum_posted=""})
        <<: *warning
      - alert: QuorumFinding
        expr: |
          topk by (cluster, job, finding) (1, last_over_time(quorum_alert_due{alertname="QuorumFinding", quorum_posted=""}[90s])
            or last_over_time(quorum_alert_due{alertname="QuorumFinding", quorum_posted=""}[1h])
            unless on (cluster, job) last_over_time(quorum_view_term[70s] offset 20s))
          * on (cluster, job, finding) group_right (quorum_summary, quorum_display_name, quorum_url)
          topk by (cluster, job, finding) (1, timestamp(ALERTS{alertname="QuorumFinding"}) > time() - 195
            and ALERTS{alertname="QuorumFinding"}
            or on (cluster, job, finding) last_over_time(quorum_alert_due{alertname="QuorumFinding", quorum_posted=""}[90s]))
        labels: {instance: "", pod: "", host: "", hostname: "", node: "", alias: "",
          alertstate: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations: *cluster
