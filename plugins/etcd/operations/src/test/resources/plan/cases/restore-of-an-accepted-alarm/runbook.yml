# The snapshot contains a NOSPACE alarm, so the restored members have it too. The verify step accepts no other alarm.
name: Restore a snapshot with an alarm
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - preflight: {snapshot: "{{ inputs.snapshot }}", allow: [snapshot-has-alarms]}
  - restore: {snapshot: "{{ inputs.snapshot }}"}
  - stop-etcd:
  - switch-data:
  - start-etcd:
  - verify:
