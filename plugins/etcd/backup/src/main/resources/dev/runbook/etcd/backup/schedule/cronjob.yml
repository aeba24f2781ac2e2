# Template for a scheduled run. KubernetesSchedule replaces NAME and fills in the null and missing fields.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: NAME
spec:
  schedule: null
  timeZone: null
  # Do not start a new run while the previous run is still in progress.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  jobTemplate:
    spec:
      template:
        spec:
          serviceAccountName: NAME
          automountServiceAccountToken: false
          restartPolicy: Never
          activeDeadlineSeconds: null
          # Give a terminated run enough time to roll back.
          terminationGracePeriodSeconds: 300
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: runbook
              image: null
              command: []
              workingDir: /var/lib/runbook
              env:
                - {name: HOME, value: /var/lib/runbook}
                - {name: RUNBOOK_STATE, value: /var/lib/runbook}
              envFrom:
                - secretRef: {name: NAME-environment, optional: true}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              resources:
                requests: {cpu: 100m, memory: 512Mi}
                limits: {memory: 1Gi}
              volumeMounts:
                - {name: state, mountPath: /var/lib/runbook}
                - {name: tmp, mountPath: /tmp}
                - {name: files, mountPath: /etc/runbook/files, readOnly: true}
                - {name: secret, mountPath: /etc/runbook/secret, readOnly: true}
          volumes:
            - {name: state, emptyDir: {}}
            - {name: tmp, emptyDir: {}}
            - {name: files, configMap: {name: NAME}}
            - {name: secret, secret: {secretName: NAME, defaultMode: 256}}
