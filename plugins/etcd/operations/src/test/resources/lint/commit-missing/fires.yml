name: The end of the run is the only commit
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
  - start-apiserver:
    hosts: kube_control_plane
  - verify: {etcd: false, api_server: true}
    hosts: kube_control_plane
