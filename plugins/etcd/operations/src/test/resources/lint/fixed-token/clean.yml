name: The token of this restore
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - preflight:
  - snapshot: {if_possible: true}
  - restore: "{{ inputs.snapshot }}"
    id: restored
  - stop-apiserver:
    hosts: kube_control_plane
  - stop-etcd:
  - patch-manifest:
      flags: {initial-cluster-token: "{{ steps.restored.token }}"}
  - switch-data:
  - start-etcd:
  - verify:
  - commit:
  - start-apiserver:
    hosts: kube_control_plane
  - verify: {etcd: false, api_server: true}
    hosts: kube_control_plane
