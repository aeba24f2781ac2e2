name:
description:
inputs:
allow:
hosts: etcd
steps:
  - {commit: , name: , id: , when: , timeout: , tags: , on_failure: , run_once: }
