name: Only hosts without a member are verified
hosts: etcd
steps:
  - preflight:
  - restart-etcd: {flags: {quota-backend-bytes: "1048576"}}
  - verify: {etcd: false, api_server: true}
    hosts: kube_control_plane
