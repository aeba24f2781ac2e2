hosts: kube_control_plane
steps:
  - say: "{{ x }}"
    when: x is defined
