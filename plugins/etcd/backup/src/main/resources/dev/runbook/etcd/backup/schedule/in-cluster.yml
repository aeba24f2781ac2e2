# Template for a backup that runs on a control-plane node without SSH. InClusterSchedule replaces NAME and fills in the
# null and missing fields.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: NAME
  namespace: kube-system
spec:
  schedule: null
  timeZone: null
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  jobTemplate:
    spec:
      backoffLimit: 1
      template:
        spec:
          serviceAccountName: NAME
          automountServiceAccountToken: false
          restartPolicy: Never
          activeDeadlineSeconds: null
          # Run on the host network of a control-plane node, which has etcd's listen addresses and certificates.
          hostNetwork: true
          dnsPolicy: ClusterFirstWithHostNet
          nodeSelector: {node-role.kubernetes.io/control-plane: ""}
          tolerations:
            - {key: node-role.kubernetes.io/control-plane, operator: Exists}
          # Only root can read the private key.
          securityContext:
            runAsUser: 0
            runAsGroup: 0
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
          volumes:
            - {name: state, emptyDir: {}}
            - {name: tmp, emptyDir: {}}
