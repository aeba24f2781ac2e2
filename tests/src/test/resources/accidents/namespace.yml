# The objects around an application that no deployment tool tracks. NS stands for the namespace, and POLICY for a reclaim policy.
apiVersion: v1
kind: Namespace
metadata: {name: NS}
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: NS}
spec:
  persistentVolumeReclaimPolicy: POLICY
  csi: {driver: example.com, volumeHandle: NS}
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Mi}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data-db-0, namespace: NS}
spec: {volumeName: NS, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
# Another client deletes this Secret on purpose.
apiVersion: v1
kind: Secret
metadata: {name: NS, namespace: default}
