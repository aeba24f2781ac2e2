name: Maintenance without changes
hosts: kube_control_plane
steps:
  - stop-apiserver:
  - command: {argv: [fstrim, /var/lib/etcd], read_only: true}
  - start-apiserver:
  - verify: {api_server: true}
