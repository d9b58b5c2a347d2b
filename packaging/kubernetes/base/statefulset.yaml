apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorum-exporter
  labels: {app.kubernetes.io/name: quorum-exporter}
spec:
  serviceName: quorum-exporter
  replicas: 3
  # No node is ready until all initial members run, so the default policy would wait for the first pod forever.
  podManagementPolicy: Parallel
  # A rolling update ignores unready pods and the disruption budget, so it can stop a voter that the quorum needs. Run ../update instead.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  selector:
    matchLabels: {app.kubernetes.io/name: quorum-exporter}
  template:
    metadata:
      labels: {app.kubernetes.io/name: quorum-exporter}
    spec:
      automountServiceAccountToken: false
      # The variables of a Service could be taken for options.
      enableServiceLinks: false
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: quorum-exporter}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: quorum-exporter}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
        sysctls:
          # ICMP probes without a capability.
          - {name: net.ipv4.ping_group_range, value: "65532 65532"}
      containers:
        - name: quorum-exporter
          image: quorum-exporter
          args:
            - serve
            - --cluster.name=production
            - --cluster.member=$(POD)
            - --cluster.listen-address=:10311
            - --cluster.advertise-address=$(POD).$(PEERS)
            - "--cluster.initial-members=\
              quorum-exporter-0=quorum-exporter-0.$(PEERS),\
              quorum-exporter-1=quorum-exporter-1.$(PEERS),\
              quorum-exporter-2=quorum-exporter-2.$(PEERS)"
            # For further replicas, and for a pod with a new volume.
            - --cluster.join=quorum-exporter-0.$(PEERS),quorum-exporter-1.$(PEERS),quorum-exporter-2.$(PEERS)
            - --cluster.tls-authority=/etc/quorum-exporter/tls/authority.pem
            - --cluster.tls-certificate=/etc/quorum-exporter/tls/$(POD).pem
            - --cluster.tls-key=/etc/quorum-exporter/tls/$(POD).key
            - --probe.config-file=/etc/quorum-exporter/config/blackbox.yml
            - --watch.file=/etc/quorum-exporter/config/targets.yml
            - --web.external-url=http://$(POD).quorum-exporter.$(NAMESPACE).svc:10310
          env:
            - name: POD
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: PEERS
              value: quorum-exporter.$(NAMESPACE).svc:10311
            # A pod whose worker is drained and rebooted does not page. A flag in `args` overrides this.
            - name: QUORUM_ALERT_STOPPED_FOR
              value: 5m
            # An emptyDir for SQLite's temporary files would make `kubectl drain` refuse.
            - name: SQLITE_TMPDIR
              value: /var/lib/quorum-exporter
          ports:
            - {name: web, containerPort: 10310}
            - {name: cluster, containerPort: 10311}
          # A node checks its whole store before it opens its ports.
          startupProbe:
            httpGet: {path: /-/healthy, port: web}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /-/healthy, port: web}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /-/ready, port: web}
            periodSeconds: 5
            timeoutSeconds: 3
          # No CPU limit, because throttling delays heartbeats and probes.
          resources:
            requests: {cpu: 100m, memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorum-exporter}
            - {name: config, mountPath: /etc/quorum-exporter/config, readOnly: true}
            - {name: tls, mountPath: /etc/quorum-exporter/tls, readOnly: true}
      volumes:
        - name: config
          configMap: {name: quorum-exporter}
        - name: tls
          secret: {secretName: quorum-exporter-tls, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
