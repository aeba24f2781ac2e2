name: Restore etcd on every member
description: From a snapshot on this machine
hosts: etcd
inputs:
  snapshot: {type: path, required: true, description: Snapshot on this machine}
  bump: {type: int, default: 1000}
  data_dir: {type: string, required: false}
steps:
  - name: Prepare every member's new data
    id: restored
    restore:
      snapshot: "{{ inputs.snapshot }}"
      data_dir: "{{ inputs.data_dir }}"
      bump: "{{ inputs.bump }}"
    timeout: 10m
  - name: Freeze the API
    stop-apiserver:
    hosts: kube_control_plane:!cp2
    on_failure: stop
  - say:
      text: restored to {{ steps.restored.folder }} at {{ steps.restored.revision }} on {{ inventory_hostname }}
    run_once: true
    tags: [report, always]
    when: steps.restored.revision > 40 and inventory_hostname != "cp3"
  - restore: ./other.db
    when: false
