etcd: {hosts: {cp1: }}
kube_control_plane: {hosts: {}}
spare:
