hosts: ["{{ inputs.a }}", "!cp1"]
inputs: {a: {default: etcd}}
steps:
  - commit:
