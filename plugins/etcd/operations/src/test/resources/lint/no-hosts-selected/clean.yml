name: a backup
hosts: etcd
inputs:
  pki: {type: bool, default: false}
steps:
  - snapshot:
      to: backup.db
  - fetch:
      src: /etc/kubernetes/pki/etcd/ca.crt
      dest: ca
    when: inputs.pki
  - fetch:
      src: /etc/motd
      dest: notes
    hosts: spare
    allow: [{rule: no-hosts-selected, reason: spare hosts are optional}]
  - verify:
      etcd: false
      api_server: true
    hosts: kube_control_plane
