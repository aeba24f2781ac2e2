name: On a kubespray cluster
hosts: etcd
steps:
  - say: '{{ etcd_member_name }} at {{ vars["ip"] }} in {{ more.b }} {{ bin_dir + "/etcdctl" }}'
  - say: "{{ etcd_password }}"
  - say: nowhere
    hosts: calico_rr
