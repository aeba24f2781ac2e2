name: a backup of hosts that are not there
hosts: etcd
steps:
  - wait-for: {path: /var/lib/etcd}
  - snapshot:
      to: backup.db
    hosts: spare:kube_control_plane
