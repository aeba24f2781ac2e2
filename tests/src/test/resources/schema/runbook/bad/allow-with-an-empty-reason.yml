hosts: etcd
steps:
  - commit:
    allow: [{rule: RB110, reason: ""}]
