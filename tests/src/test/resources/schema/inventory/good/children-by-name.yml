kube_control_plane: {hosts: {cp1: }}
etcd: {children: {kube_control_plane: }}
