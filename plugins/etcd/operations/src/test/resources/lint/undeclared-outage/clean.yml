name: Restart one member at a time
hosts: etcd
steps:
  - service: {name: etcd, state: restarted}
  - verify:
