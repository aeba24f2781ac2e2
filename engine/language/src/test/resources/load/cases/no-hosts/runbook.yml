name: x
steps:
  - stop-apiserver:
  - {stop-apiserver: , hosts: etcd}
  - name: on {{ inventory_hostname }}
    hosts: "{{ inputs.where }}"
    timeout: "{{ inputs.x }}"
    stop-apiserver:
