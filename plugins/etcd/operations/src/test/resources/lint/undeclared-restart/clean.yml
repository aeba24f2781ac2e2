name: Restart etcd with a command
hosts: etcd
steps:
  - command:
      argv: [systemctl, restart, etcd]
      undo: [systemctl, restart, etcd]
      restarts: [etcd]
  - verify:
