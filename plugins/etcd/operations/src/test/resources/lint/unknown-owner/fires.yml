name: A key for etcd without an owner
hosts: etcd
inputs:
  key: path
steps:
  - copy: {src: "{{ inputs.key }}", dest: /etc/ssl/etcd/server.key, mode: "0600"}
