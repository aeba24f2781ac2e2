all:
  children:
    etcd: {hosts: {"etcd[1:5]": }}
    kube_control_plane: {hosts: {cp1: }}
