hosts: etcd
inputs:
  a: path
steps:
  - restore: "{{ inputs.a }}"
