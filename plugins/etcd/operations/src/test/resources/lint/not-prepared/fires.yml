name: Prepares data after the stop
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - preflight:
  - snapshot: {if_possible: true}
  - stop-apiserver:
    hosts: kube_control_plane
  - stop-etcd:
  - switch-data:
  - restore: "{{ inputs.snapshot }}"
  - start-etcd:
  - verify:
  - commit:
  - start-apiserver:
    hosts: kube_control_plane
  - verify: {etcd: false, api_server: true}
    hosts: kube_control_plane
