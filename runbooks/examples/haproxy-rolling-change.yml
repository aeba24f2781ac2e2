# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Takes each member of an external etcd cluster out of HAProxy, changes a flag, and puts the member back. The HAProxy servers
# must have the inventory names of the hosts, and the load balancer needs socat.
#
#   runbook apply haproxy-rolling-change.yml -i inventory.yml -e balancer=lb1
name: Change etcd behind HAProxy
hosts: etcd

inputs:
  balancer: {type: string, description: Host that runs HAProxy}
  socket: {type: string, default: /run/haproxy/admin.sock, description: HAProxy socket with level admin}

vars:
  # HAProxy reports an error only as text, so any reply is a failure.
  set_state: reply=$(echo "set server etcd/$0 state $1" | socat stdio {{ inputs.socket }}) && echo "$reply" && [ -z "$reply" ]

steps:
  - serial: 1
    block:
      - name: Take the member out of HAProxy
        delegate_to: '{{ inputs.balancer }}'
        command:
          argv: [sh, -c, '{{ set_state }}', '{{ inventory_hostname }}', maint]
          undo: [sh, -c, '{{ set_state }}', '{{ inventory_hostname }}', ready]
      - restart-etcd: {flags: {snapshot-count: 20000}}
      - verify:
      - name: Put the member back
        delegate_to: '{{ inputs.balancer }}'
        command:
          argv: [sh, -c, '{{ set_state }}', '{{ inventory_hostname }}', ready]
          undo: [sh, -c, '{{ set_state }}', '{{ inventory_hostname }}', maint]
      - checkpoint:
