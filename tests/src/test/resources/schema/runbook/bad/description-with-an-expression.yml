description: "{{ inputs.a }}"
hosts: etcd
inputs:
  a: {default: x}
steps:
  - commit:
