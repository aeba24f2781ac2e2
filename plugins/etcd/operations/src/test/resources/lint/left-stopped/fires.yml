name: The API is never started
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - preflight:
  - snapshot: {if_possible: true}
  - restore: "{{ inputs.snapshot }}"
  - stop-apiserver:
    hosts: kube_control_plane
  - stop-etcd:
  - switch-data:
  - start-etcd:
  - verify:
  - commit:
  - verify: {etcd: false, writes: true}
