hosts: etcd
steps:
  - command: {argv: [id], read_only: true, retries: 1.5}
