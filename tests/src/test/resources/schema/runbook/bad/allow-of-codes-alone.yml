hosts: etcd
steps:
  - commit:
    allow: [RB110]
