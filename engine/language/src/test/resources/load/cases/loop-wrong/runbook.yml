hosts: etcd
inputs:
  token: {type: secret, default: hidden}
steps:
  - id: restored
    restore: a.db
  - {say: a, loop: etcd}
  - {say: a, loop: ["{{ inputs.token }}"]}
  - {say: "{{ inputs.checked_although_the_loop_is_empty }}", loop: []}
  - {say: "{{ item }}"}
  - {say: a, vars: [a]}
  - {block: [], id: group}
  - {block: [say: a], loop: [a]}
  - {say: a, id: each, loop: [a]}
  - {say: a, hosts: "{{ item }}", loop: [cp1]}
