all:
  children:
    etcd: {hosts: {cp1: , cp2: , cp3: }}
    kube_control_plane: {hosts: {cp1: , cp2: , cp3: }}
