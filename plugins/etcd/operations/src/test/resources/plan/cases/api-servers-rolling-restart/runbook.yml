name: Update the etcd endpoints of the API servers
hosts: kube_control_plane
inputs:
  snapshot: {type: path, description: Not used}
steps:
  - name: Remove a member from the list
    update-etcd-servers:
      remove: etcd3
  - name: Add a member that is already listed
    update-etcd-servers:
      add: etcd2
