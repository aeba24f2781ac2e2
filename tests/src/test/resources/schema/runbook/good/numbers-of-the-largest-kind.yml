hosts: etcd
steps:
  - copy: {dest: /a, content: x, owner: 2147483647, group: 0}
