# NS stands for the namespace, and TRACKING for the metadata that a deployment tool adds.
apiVersion: v1
kind: ConfigMap
metadata: {name: web, namespace: NS, TRACKING}
data: {key: written-long-ago}
---
apiVersion: v1
kind: Secret
metadata: {name: web, namespace: NS, TRACKING}
data: {password: Y2FuYXJ5}
---
apiVersion: v1
kind: Service
metadata: {name: web, namespace: NS, TRACKING}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: NS, TRACKING}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: 'web:1'}]}
---
apiVersion: example.com/v1
kind: Queue
metadata: {name: web, namespace: NS, finalizers: [example.com/drain], TRACKING}
spec: {size: 3}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: NS, TRACKING}
spec:
  replicas: 0
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {containers: [{name: db, image: 'db:1'}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
