name: Members within their limits
hosts: etcd
inputs:
  snapshot: {type: path, description: Of no use here}
  slowest: {type: duration, default: 25ms}
steps:
  - verify:
      metrics:
        - db_in_use < 0.8 * quota
        - condition: fsync_p99 < duration("{{ inputs.slowest }}")
          warn: true
        - leader_changes < 5
        - alarms == 0
