name: A restart of every member, in the wrong order
hosts: etcd
steps:
  - start-etcd:
  - stop-etcd:
  - start-etcd:
  - verify:
