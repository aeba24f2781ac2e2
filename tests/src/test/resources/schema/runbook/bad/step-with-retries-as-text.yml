hosts: etcd
steps:
  - commit:
    retries: many
