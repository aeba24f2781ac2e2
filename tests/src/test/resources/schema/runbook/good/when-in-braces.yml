hosts: etcd
inputs:
  a: {type: int, default: 1}
steps:
  - commit:
    when: "{{ inputs.a == 1 }}"
