hosts: etcd
inputs:
  allow: {type: list, default: []}
steps:
  - preflight: {allow: "{{ inputs.allow }}"}
