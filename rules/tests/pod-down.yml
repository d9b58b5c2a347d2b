# In Kubernetes, the advice names the pod and its namespace. Member q-2 dies after two minutes, and q-1 after four.
rule_files: [../quorum.rules.yml]
evaluation_interval: 5s
tests:
  - name: a pod dies, and then another
    interval: 30s
    input_series:
      - {series: 'up{job="quorum", instance="q-0"}', values: '1x12'}
      - {series: 'up{job="quorum", instance="q-1"}', values: '1x8 0x3'}
      - {series: 'up{job="quorum", instance="q-2"}', values: '1x4 0x7'}
      - {series: 'quorum_build_info{job="quorum", instance="q-0"}', values: '1x12'}
      - {series: 'process_start_time_seconds{job="quorum", instance="q-0"}', values: '1x12'}
      - {series: 'quorum_web_info{job="quorum", instance="q-0", url="http://quorum.example"}', values: '1x12'}
      - {series: 'quorum_raft_applied_index{job="quorum", instance="q-0"}', values: '100+30x8 340x3'}
      - {series: 'quorum_raft_has_leader{job="quorum", instance="q-0"}', values: '1x8 0x3'}
      - {series: 'quorum_member_info{job="quorum", instance="q-0", member="q-0", role="voter", address="q-0.q.ops.svc:1"}', values: '1x12'}
      - {series: 'quorum_member_info{job="quorum", instance="q-0", member="q-1", role="voter", address="q-1.q.ops.svc:1"}', values: '1x12'}
      - {series: 'quorum_member_info{job="quorum", instance="q-0", member="q-2", role="voter", address="q-2.q.ops.svc:1"}', values: '1x12'}
      # The view, while q-0 leads.
      - {series: 'quorum_view_term{job="quorum", instance="q-0"}', values: '3x8 stale'}
      - {series: 'quorum_round_timestamp_seconds{job="quorum", instance="q-0"}', values: '0+30x8 stale'}
      - {series: 'quorum_member_state{job="quorum", instance="q-0", member="q-2", state="down"}', values: '0x4 1x3 stale'}
      - {series: 'quorum_member_state_since_timestamp_seconds{job="quorum", instance="q-0", member="q-2"}', values: '0x4 121x3 stale'}
      - {series: 'quorum_member_down_info{job="quorum", instance="q-0", member="q-2", reason="refused"}', values: '_x5 1x3 stale'}
    alert_rule_test:
      - alertname: QuorumNodeDown
        eval_time: 180s
        exp_alerts:
          - exp_labels: {severity: critical, job: quorum, member: q-2}
            exp_annotations:
              summary: "Member q-2 of cluster quorum is down: connection refused"
              description: |-
                Member q-2 of cluster quorum is down: connection refused.
                Its address is q-2.q.ops.svc:1.
                `kubectl describe pod --namespace ops q-2` says why the pod does not run.
                `kubectl logs --namespace ops q-2` says why the process exited. It catches up unless its volume was replaced.
              runbook_url: http://quorum.example/runbooks#quorumnodedown
      - alertname: QuorumNoLeader
        eval_time: 320s
        exp_alerts:
          - exp_labels: {severity: critical, job: quorum}
            exp_annotations:
              summary: "Cluster quorum has lost its quorum: 1 of 3 nodes responds"
              description: |-
                Cluster quorum has lost its quorum: 1 of 3 nodes responds.
                No response: q-1, q-2.
                Responding: q-0.
                Start either of them: the cluster then goes on by itself. Do not empty a storage path.
                `kubectl describe pod` says why a pod does not run.
                If most machines or their disks are lost for good, `quorum-exporter recover` restores the cluster from one survivor.
              runbook_url: http://quorum.example/runbooks#quorumnoleader
