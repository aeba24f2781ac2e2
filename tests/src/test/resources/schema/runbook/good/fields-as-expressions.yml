hosts: etcd
inputs:
  a: path
  b: bool
  c: int
steps:
  - restore: {snapshot: "{{ inputs.a }}", skip_hash_check: "{{ inputs.b }}", bump: "{{ inputs.c }}"}
