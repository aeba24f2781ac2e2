hosts: etcd
inputs:
  t: {type: duration, default: 5m}
steps:
  - commit:
    timeout: "{{ inputs.t }}"
