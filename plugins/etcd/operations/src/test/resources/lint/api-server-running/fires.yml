name: The API servers are stopped after the members are switched
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - preflight:
  - snapshot: {if_possible: true}
  - restore: "{{ inputs.snapshot }}"
  - stop-etcd:
  - switch-data:
  - stop-apiserver:
    hosts: kube_control_plane
  - start-etcd:
  - verify:
  - commit:
  - start-apiserver:
    hosts: kube_control_plane
  - verify: {etcd: false, api_server: true}
    hosts: kube_control_plane
