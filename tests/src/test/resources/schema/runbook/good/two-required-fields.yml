hosts: etcd
steps:
  - service: {name: haproxy, state: restarted}
