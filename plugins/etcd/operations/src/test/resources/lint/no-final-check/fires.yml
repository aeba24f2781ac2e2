name: No step checks that the API is back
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
  - start-apiserver:
    hosts: kube_control_plane
