name: Begins without pre-flight checks
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - snapshot: {if_possible: true}
  - restore: "{{ inputs.snapshot }}"
  - stop-apiserver:
    hosts: kube_control_plane
  - stop-etcd:
  - switch-data:
  - start-etcd:
  - verify:
  - commit:
  - start-apiserver:
    hosts: kube_control_plane
  - verify: {etcd: false, api_server: true}
    hosts: kube_control_plane
