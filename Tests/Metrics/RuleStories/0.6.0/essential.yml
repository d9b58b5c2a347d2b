# The essential alerts for quorum-exporter 0.6.0 or later. Load either this file or quorum.rules.yml; README.md compares the two.
# Scrape every node, at least every 60 s.
#
# The leader decides what is due, with its holds, maintenance and dependencies. Each series of quorum_alert_due has the labels of one
# alert, and the cluster's clock as its value. Most rules say: "the last sample of this series is as new as the newest view".
#   [1h]            keeps an alert while no node serves a view.
#   offset 20s      waits for a scrape that arrives in parts, as with remote write. So does keep_firing_for.
#   quorum_posted   is "true" while the cluster posts the alert itself. These rules then only continue an outage that they have sent.

groups:
  - name: quorum-essential
    interval: 15s
    rules:
      - alert: QuorumNodeDown
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumNodeDown", quorum_posted=""}[1h])
            or last_over_time(quorum_alert_due{alertname="QuorumNodeDown", quorum_posted="true"}[1h])
            and on (cluster, job, member) ALERTS{alertname="QuorumNodeDown"})
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        keep_firing_for: 20s
        # An empty value drops a label. Add each scrape label that differs between your nodes, or a new leader restarts the alerts.
        labels: &dropped {instance: "", pod: "", quorum_posted: "", quorum_summary: "", quorum_display_name: "", quorum_url: ""}
        annotations: &cluster
          summary: "Cluster {{ or $labels.cluster $labels.job }}: {{ $labels.quorum_summary }}"
          description: "`quorum-exporter status` on a running node has the details."
          page_url: "{{ $labels.quorum_url }}/"
          runbook_url: "{{ $labels.quorum_url }}/runbooks#{{ toLower $labels.alertname }}"

      - alert: QuorumServerDown
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted=""}[1h])
            or last_over_time(quorum_alert_due{alertname="QuorumServerDown", quorum_posted="true"}[1h])
            and on (cluster, job, member) ALERTS{alertname="QuorumServerDown"})
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        keep_firing_for: 20s
        labels: *dropped
        annotations: &target
          title: "{{ $labels.quorum_display_name }}"
          summary: "{{ $labels.quorum_summary }}"
          page_url: "{{ $labels.quorum_url }}/?target={{ urlquery $labels.member }}"
          runbook_url: "{{ $labels.quorum_url }}/runbooks#{{ toLower $labels.alertname }}"

      # Targets without probers: those that name their probers, or most of all targets.
      - alert: QuorumProbersMissing
        expr: |
          topk by (cluster, job, probers) (1, last_over_time(quorum_alert_due{alertname="QuorumProbersMissing", quorum_posted=""}[1h])
            or last_over_time(quorum_alert_due{alertname="QuorumProbersMissing", quorum_posted="true"}[1h])
            and on (cluster, job, probers) ALERTS{alertname="QuorumProbersMissing"})
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        for: 90s
        keep_firing_for: 20s
        labels: *dropped
        annotations: *cluster
      - alert: QuorumServersUnwatched
        expr: |
          topk by (cluster, job) (1, last_over_time(quorum_alert_due{alertname="QuorumServersUnwatched", quorum_posted=""}[1h])
            or last_over_time(quorum_alert_due{alertname="QuorumServersUnwatched", quorum_posted="true"}[1h])
            and on (cluster, job) ALERTS{alertname="QuorumServersUnwatched"})
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        for: 2m
        keep_firing_for: 20s
        labels: *dropped
        annotations: *cluster

      # The warnings of targets.
      - alert: QuorumServerFlapping
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerFlapping", quorum_posted=""}[1h]))
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        for: 1m
        labels: *dropped
        annotations: *target
      - alert: QuorumServerUnreliable
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerUnreliable", quorum_posted=""}[1h]))
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        for: 1m
        labels: *dropped
        annotations: *target
      - alert: QuorumServerSlow
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerSlow", quorum_posted=""}[1h]))
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        for: 1m
        labels: *dropped
        annotations: *target
      - alert: QuorumServerPartial
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerPartial", quorum_posted=""}[1h]))
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        for: 1m
        labels: *dropped
        annotations: *target
      - alert: QuorumServerFallback
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerFallback", quorum_posted=""}[1h]))
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        for: 1m
        labels: *dropped
        annotations: *target
      - alert: QuorumServerCertificateEnds
        expr: |
          topk by (cluster, job, member) (1, last_over_time(quorum_alert_due{alertname="QuorumServerCertificateEnds", quorum_posted=""}[1h]))
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        for: 1m
        labels: *dropped
        annotations: *target

      # Problems of the monitoring itself. The label `kind` says which.
      - alert: QuorumFinding
        expr: |
          topk by (cluster, job, finding) (1, last_over_time(quorum_alert_due{alertname="QuorumFinding", quorum_posted=""}[1h]))
          >= on (cluster, job) group_left () max by (cluster, job) (last_over_time(quorum_view_cluster_time_seconds[1h] offset 20s))
        keep_firing_for: 1m
        labels: *dropped
        annotations: *cluster

      # The rest is what no leader can tell. `and up == 1` leaves out a dead node's last samples, which federation keeps visible.
      - alert: QuorumNoLeader
        # It starts when no node's log has grown between two scrapes, and stays until a node has a leader.
        expr: |
          (
            max by (cluster, job) (abs(idelta(quorum_raft_applied_index[5m])) and up == 1) == 0
            unless on (cluster, job) (quorum_alerts_delivering == 1 and up == 1)
            or max by (cluster, job) (ALERTS{alertname="QuorumNoLeader", alertstate="firing"}) and on (cluster, job) up
          )
          unless on (cluster, job) (quorum_raft_has_leader == 1 and up == 1)
        for: 20s
        labels: {severity: critical}
        annotations:
          summary: Cluster {{ or $labels.cluster $labels.job }} has lost its quorum
          description: No new outage is noticed. Start the missing nodes, or restore the network. Do not empty a storage path.

      - alert: QuorumNoView
        # The comparison finds a cluster that was restored from a backup: the rules above take its views for old ones.
        expr: |
          max by (cluster, job) (max_over_time(quorum_raft_has_leader[90s]) == 1 and up == 1)
          unless on (cluster, job) (quorum_view_term and up == 1)
          or max by (cluster, job) (quorum_view_cluster_time_seconds)
            < max by (cluster, job) (max_over_time(quorum_view_cluster_time_seconds[1h]))
        for: 2m
        keep_firing_for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus gets no new view of cluster {{ or $labels.cluster $labels.job }}
          description: |-
            No new outage is noticed. Check that the leader is scraped, and that the nodes' disks are not full or hanging.
            If you have just restored the cluster from a backup, give its scrape job another label `cluster`.

      - alert: QuorumLeaderTooOld
        expr: max by (cluster, job) (quorum_view_term and up == 1) unless on (cluster, job) (quorum_view_cluster_time_seconds and up == 1)
        for: 1m
        keep_firing_for: 2m
        labels: {severity: critical}
        annotations:
          summary: The leader of cluster {{ or $labels.cluster $labels.job }} is too old for the essential rules
          description: These rules notice no outage. Upgrade all nodes to 0.6.0 or later, or load quorum.rules.yml instead.

      - alert: QuorumAllTargetsGone
        expr: |
          group by (cluster, job) (
            last_over_time(quorum_build_info[1h]) or up{job=~".*quorum.*"} == 0
            or ALERTS{alertname="QuorumAllTargetsGone", alertstate="firing"} and on (cluster, job) up
          )
          unless on (cluster, job) (quorum_build_info and on (cluster, job, instance) up == 1)
          or (absent_over_time(quorum_build_info[1h]) unless on () up{job=~".*quorum.*"})
        for: 70s
        labels: {severity: critical}
        annotations:
          summary: No node of {{ with or $labels.cluster $labels.job }}cluster {{ . }}{{ else }}any cluster{{ end }} responds to Prometheus
          description: |-
            Either all nodes are down, or their scrapes fail, or Prometheus has no scrape job for them.
            If you have removed one of your clusters, this alert ends after an hour.

      - alert: QuorumWatchdog
        expr: vector(1)
        labels: {severity: none}
        annotations:
          summary: Notifications about quorum-exporter work
          description: This alert always fires. If it stops arriving, Prometheus, Alertmanager or the way between them is broken.
