name: Inputs where they are not allowed, or do not fit
hosts: etcd
inputs:
  list: {type: list, default: [a]}
  where: {type: string, required: false}
  pattern: {type: string, default: "etcdd"}
  long: {type: string, default: long}
  hidden: {type: secret, required: false}
steps:
  - name: "{{ inputs.list }}"
    say: a
  - say: b
    hosts: "{{ inputs.where }}"
  - say: c
    hosts: "{{ inputs.pattern }}"
  - say: d
    timeout: "{{ inputs.long }}"
  - say: e
    name: a {{ inputs.hidden }}
  - say: f
    id: f{{ inputs.long }}
  - restore: {snapshot: a.db}
    id: restored
  - say: g
    name: "{{ steps.restored.folder }} on {{ inventory_hostname }}"
    hosts: ["{{ rack }}"]
