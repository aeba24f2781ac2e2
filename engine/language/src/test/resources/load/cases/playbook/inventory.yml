etcd:
  hosts:
    cp[1:3]:
kube_control_plane:
  children: {etcd: }
