name: A key with root as owner, and a file that is not etcd's
hosts: etcd
inputs:
  key: path
steps:
  - copy: {src: "{{ inputs.key }}", dest: /etc/ssl/etcd/server.key, mode: "0600", owner: 0}
  - copy: {content: "x", dest: /etc/motd}
