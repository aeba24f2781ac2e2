etcd:
  hosts:
    cp1: {ansible_become: yes}
    cp2: {ansible_become: "True"}
    cp3: {ansible_become: off}
    cp4: {ansible_become: 1}
