# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Replaces a member whose host is permanently lost with a member on a new host, without downtime.
#
#   runbook apply replace-member -i inventory/prod.yml -e old_member=etcd2 -e member=etcd4
#
#   * First replace the lost host with the new host in the etcd group of the inventory.
#   * Install etcd with its configuration and certificates on the new host, but do not start it.
#   * For a kubeadm node, use `runbook apply remove-member` and then `runbook apply add-member` instead.
name: Replace a permanently lost member
hosts: etcd

inputs_from: parts/prepare.yml
inputs:
  old_member: {type: string, description: 'Name or ID of the lost member, as shown by `etcdctl member list`'}
  member: {type: string, description: Inventory name of the new member's host}

steps:
  - include: parts/prepare.yml
    with:
      allow: '{{ inputs.allow + ["member-not-in-inventory"] }}'
  - name: Prevent the new member from starting
    hosts: '{{ inputs.member }}'
    stop-etcd:
  # The lost member is removed first, because etcd refuses to add a member while a voting member is unreachable.
  - name: Remove the lost member and add the new member as a learner
    id: joined
    hosts: '{{ inputs.member }}'
    add-member:
      replaces: '{{ inputs.old_member }}'
  - include: parts/join-member.yml
    with:
      initial_cluster: '{{ steps.joined.initial_cluster }}'
  - include: parts/archive-new-member.yml
    hosts: '{{ inputs.member }}'
  - include: parts/verify-service.yml
