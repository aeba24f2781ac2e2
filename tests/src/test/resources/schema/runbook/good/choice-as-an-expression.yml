hosts: etcd
inputs:
  s: {type: string, choices: [rename, repoint]}
steps:
  - switch-data: {strategy: "{{ inputs.s }}"}
