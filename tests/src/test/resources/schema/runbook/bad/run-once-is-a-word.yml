hosts: etcd
steps:
  - commit:
    run_once: "yes"
