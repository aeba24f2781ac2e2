name: Steps inherit the keys of their blocks
hosts: cp1
steps:
  - name: Outer
    hosts: etcd
    when: zone == "east"
    timeout: 1m
    tags: outer
    on_failure: stop
    block:
      - id: restored
        restore: a.db
      - when: inventory_hostname != "cp1"
        tags: inner
        block:
          - name: Overrides
            hosts: cp1
            timeout: 5s
            on_failure: rollback
            say: never
  - say: IDs are visible after their block, {{ steps.restored.folder }}
