name: Confirm before the outage
hosts: etcd
inputs:
  to: {type: path, required: true}
steps:
  - fetch: {src: /etc/default/etcd, dest: "{{ inputs.to }}"}
    id: saved
  - name: Ask the on-call engineer
    confirm: {question: "Is {{ steps.saved.path }} the right file?"}
    timeout: 5m
  - confirm: Stop every member?
    on_failure: stop
