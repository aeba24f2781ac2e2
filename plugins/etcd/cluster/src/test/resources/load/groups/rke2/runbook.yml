name: x
hosts: kube_control_plane
steps:
  - say: hello
