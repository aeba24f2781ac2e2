name: Many
hosts: etcd
steps:
  - resotre: x.db
  - say: "{{ inputs.x }}"
