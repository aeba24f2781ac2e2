name: All keys
description: What a runbook can have.
hosts: [etcd, "!cp1"]
inputs:
  snapshot: path
allow:
  - {rule: RB117, reason: Taken elsewhere.}
steps:
  - name: One
    id: one
    hosts: etcd
    when: inventory_hostname != "cp2"
    timeout: 1h30m
    run_once: true
    tags: [a, b]
    on_failure: stop
    allow: [{rule: even-members, reason: Two for now.}]
    restore: "{{ inputs.snapshot }}"
