name: No API server, as the inventory states
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - preflight:
  - snapshot: {if_possible: true}
  - restore: "{{ inputs.snapshot }}"
  - stop-etcd:
  - switch-data:
  - start-etcd:
  - verify:
  - commit:
  - verify: {etcd: false, writes: true}
