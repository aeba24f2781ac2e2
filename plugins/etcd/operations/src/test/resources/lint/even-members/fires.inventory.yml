all:
  children:
    etcd: {hosts: {"etcd[1:4]": }}
    kube_control_plane: {hosts: {cp1: }}
