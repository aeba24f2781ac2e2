hosts: cluster:alone
steps:
  - say: "{{ inventory_hostname }} {{ ansible_port }}"
    when: ansible_port is defined
