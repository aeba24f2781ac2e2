hosts: etcd
inputs:
  greeting: string
steps:
  - say: "{{ inputs.greeting }} {{ zone }}"
