# Three hosts, with the facts and the addresses that Kubespray sets before it renders templates.
all:
  hosts:
    node1: {ansible_host: 10.0.0.1}
    node2: {ansible_host: 10.0.0.2}
    node3: {ansible_host: 10.0.0.3}
  children:
    etcd: {hosts: {node1: , node2: , node3: }}
    k8s_cluster:
      children:
        kube_control_plane: {hosts: {node1: , node2: }}
        kube_node: {hosts: {node2: , node3: }}
  vars:
    ip: "{{ ansible_host }}"
    main_ip: "{{ ip }}"
    main_ips: ["{{ ip }}"]
    main_access_ip: "{{ ip }}"
    main_access_ips: ["{{ ip }}"]
    ansible_hostname: "{{ inventory_hostname }}"
    ansible_architecture: x86_64
    ansible_system: Linux
    ansible_memtotal_mb: 4096
    ansible_os_family: Debian
    ansible_distribution: Debian
    ansible_distribution_version: "13"
    ansible_distribution_major_version: "13"
    ansible_distribution_release: trixie
    ansible_default_ipv4: {address: "{{ ip }}"}
