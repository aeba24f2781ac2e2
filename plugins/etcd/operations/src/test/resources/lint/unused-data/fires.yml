name: Prepares data without a switch
hosts: etcd
inputs:
  snapshot: {type: path, required: true}
steps:
  - preflight:
  - restore: "{{ inputs.snapshot }}"
  - verify:
