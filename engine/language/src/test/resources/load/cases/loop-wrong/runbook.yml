hosts: etcd
inputs:
  token: {type: secret, default: hidden}
steps:
  - id: restored
    restore: a.db
  - {say: a, loop: etcd}
  - {say: a, loop: "{{ zone }}"}
  - {say: a, loop: "{{ disk }}"}
  - {say: a, loop: "{{ groups.workers }}"}
  - {say: a, loop: "{{ [steps.restored.folder] }}"}
  - {say: a, loop: ["{{ inputs.token }}"]}
  - {say: "{{ inputs.checked_although_the_loop_is_empty }}", loop: []}
  - {say: "{{ item }}"}
  - {say: a, vars: [a]}
  - {block: [], id: group}
