all:
  children:
    etcd: {hosts: {etcd1: , etcd2: , etcd3: }}
    kube_control_plane: {hosts: {}}
