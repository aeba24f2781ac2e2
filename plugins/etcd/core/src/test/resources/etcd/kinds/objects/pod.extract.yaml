apiVersion: v1
kind: Pod
metadata:
  name: web
  namespace: shop
spec:
  volumes:
  - name: settings
    configMap:
      name: cfg
      items:
      - key: a
        path: b/a
        mode: 0
      defaultMode: 420
      optional: false
  - name: scratch
    emptyDir:
      sizeLimit: 1Gi
  - name: disk
    persistentVolumeClaim:
      claimName: disk
  - name: all
    projected:
      sources:
      - secret:
          name: s
      - downwardAPI:
          items:
          - path: labels
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.labels
      - serviceAccountToken:
          expirationSeconds: 3607
          path: token
      defaultMode: 0
  containers:
  - name: web
    image: registry.example/web:1.2@sha256:0
    ports:
    - containerPort: 8080
      protocol: TCP
    envFrom:
    - configMapRef:
        name: cfg
    env:
    - name: EMPTY
    - name: NORWAY
      value: "no"
    - name: PASSWORD
      valueFrom:
        secretKeyRef:
          name: s
          key: password
          optional: false
    - name: ME
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.name
    - name: CPU
      valueFrom:
        resourceFieldRef:
          containerName: web
          resource: limits.cpu
          divisor: "0"
    resources:
      limits:
        cpu: 500m
        memory: "1e3"
      requests:
        cpu: "1"
    volumeMounts:
    - name: disk
      mountPath: /data
    livenessProbe:
      httpGet:
        path: /live
        port: http
        scheme: HTTP
        httpHeaders:
        - name: X
          value: ""
      timeoutSeconds: 1
      periodSeconds: 10
      successThreshold: 1
      failureThreshold: 3
    readinessProbe:
      tcpSocket:
        port: 8080
      initialDelaySeconds: 5
      timeoutSeconds: 1
      periodSeconds: 10
      successThreshold: 1
      failureThreshold: 3
      terminationGracePeriodSeconds: 0
    lifecycle:
      preStop:
        exec:
          command:
          - sleep
          - "5"
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: File
    imagePullPolicy: IfNotPresent
    securityContext:
      privileged: false
      runAsUser: 0
      allowPrivilegeEscalation: false
  restartPolicy: Always
  terminationGracePeriodSeconds: 0
  dnsPolicy: ClusterFirst
  serviceAccountName: default
  serviceAccount: default
  automountServiceAccountToken: false
  securityContext: {}
  schedulerName: default-scheduler
  tolerations:
  - key: node.kubernetes.io/not-ready
    operator: Exists
    effect: NoExecute
    tolerationSeconds: 0
