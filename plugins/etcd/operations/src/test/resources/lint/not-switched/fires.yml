name: Starts members on their old data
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
  - start-etcd:
  - verify:
  - commit:
  - start-apiserver:
    hosts: kube_control_plane
  - verify: {etcd: false, api_server: true}
    hosts: kube_control_plane
