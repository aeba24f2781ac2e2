hosts: etcd
steps:
  - template: {dest: /etc/haproxy.cfg}
