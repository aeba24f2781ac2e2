apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: web
  namespace: shop
  uid: "7f0c"
  creationTimestamp: "2026-01-01T00:00:00Z"
spec:
  scaleTargetRef:
    kind: Deployment
    name: web
    apiVersion: apps/v1
  minReplicas: 0
  maxReplicas: 9
  metrics:
  - type: Resource
    resource:
      name: cpu
      target:
        type: Utilization
        averageUtilization: 70
  - type: External
    external:
      metric:
        name: queue
        selector: {}
      target:
        type: Value
        value: 1500m
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 0
      selectPolicy: Disabled
      policies:
      - type: Pods
        value: 4
        periodSeconds: 60
status:
  desiredReplicas: 0
