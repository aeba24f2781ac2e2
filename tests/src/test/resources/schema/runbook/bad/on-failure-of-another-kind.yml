hosts: etcd
steps:
  - commit:
    on_failure: ignore
