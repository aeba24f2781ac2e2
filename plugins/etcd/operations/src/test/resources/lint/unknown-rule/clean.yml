name: A rule by its code, in small letters too
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - preflight:
  - restore: "{{ inputs.snapshot }}"
  - stop-apiserver:
    hosts: kube_control_plane
  - stop-etcd:
  - switch-data:
    allow: [{rule: rb117, reason: Another job saves the snapshot.}]
  - start-etcd:
  - verify:
  - commit:
  - start-apiserver:
    hosts: kube_control_plane
  - verify: {etcd: false, api_server: true}
    hosts: kube_control_plane
