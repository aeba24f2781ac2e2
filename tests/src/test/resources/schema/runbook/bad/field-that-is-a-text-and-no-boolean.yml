hosts: etcd
steps:
  - verify: {etcd: "yes"}
