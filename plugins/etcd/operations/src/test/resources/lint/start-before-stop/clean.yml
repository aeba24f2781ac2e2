name: A restart of one member after the other
hosts: etcd
steps:
  - stop-etcd:
    hosts: etcd1
  - start-etcd:
    hosts: etcd1
  - verify:
  - stop-etcd:
    hosts: etcd2:etcd3
  - start-etcd:
    hosts: etcd2:etcd3
  - verify:
