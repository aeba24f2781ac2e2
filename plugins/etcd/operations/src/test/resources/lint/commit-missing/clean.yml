name: A runbook that switches nothing needs none
hosts: kube_control_plane
steps:
  - stop-apiserver:
  - copy: {content: "x", dest: /etc/kubernetes/audit.yml}
  - start-apiserver:
  - verify: {etcd: false, api_server: true}
