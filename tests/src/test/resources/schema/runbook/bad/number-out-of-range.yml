hosts: etcd
steps:
  - command: {argv: [id], read_only: true, retries: 2147483648}
