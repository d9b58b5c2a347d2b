# Restores a backup from standard input to the first pod's volume, for procedures of your own.
# The script `recover` does a whole recovery, and does not use this file.
apiVersion: v1
kind: Pod
metadata: {name: recover}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: recover
      # Set the name and the tag that your kustomization.yaml has.
      image: registry.example/quorum-exporter:latest
      args: [recover, --storage.path=/var/lib/quorum-exporter, --cluster.member=quorum-exporter-0, --from, "-", --yes]
      stdin: true
      stdinOnce: true
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /var/lib/quorum-exporter}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: data-quorum-exporter-0}
    - name: tmp
      emptyDir: {}
