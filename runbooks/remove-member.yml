# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Removes an etcd member without downtime. Run it twice to shrink from 5 to 3 members.
#
#   runbook apply remove-member -i inventory/prod.yml -e member=etcd4
#   runbook apply remove-member -i inventory/prod.yml -e member=8e9e05c52164694d     # if the host is lost
#
#   * If the host is permanently lost, remove it from the inventory first.
#   * The plan is rejected if the remaining members would not have quorum.
#   * The member is stopped before the commit step, so the run rolls back if the cluster cannot work without it.
#   * If only this member has raised the NOSPACE alarm, the alarm is disarmed.
#   * The member's data is retained, and its unit or manifest stays disabled. To add the member again, use `runbook apply rejoin`.
name: Remove a member from the cluster
hosts: etcd

inputs_from: parts/prepare.yml
inputs:
  member: {type: string, description: 'Inventory name of the member''s host, or the member name or ID if the host is lost'}

steps:
  - include: parts/prepare.yml
    with:
      # The member that leaves never starts again, so its certificates may be unusable.
      allow: >-
        {{ inputs.allow + ["member-not-in-inventory"]
        + (["certificate-expired", "member-query-failed", "client-url-unreachable"] if inventory_hostname == inputs.member else []) }}
  # Transferring leadership avoids an election, which would interrupt writes.
  - name: Transfer leadership away from the member
    when: inventory_hostname == inputs.member
    if_present: true
    move-leader:
  # Updates one API server at a time, and only if its --etcd-servers lists the members. With kubeadm, each API server uses only
  # its local member.
  - name: Remove the member from the API servers' etcd endpoints
    hosts: kube_control_plane
    when: inventory_hostname != inputs.member
    if_present: true
    update-etcd-servers:
      remove: '{{ inputs.member }}'
      allow: '{{ inputs.allow }}'
  # With kubeadm, the API server uses only its local member.
  - name: Stop the API server, controller-manager and scheduler on the member's host
    when: inventory_hostname == inputs.member and "kube_control_plane" in group_names
    if_present: true
    stop-apiserver:
    allow: [{rule: RB114, reason: The API server on this host cannot work without its local member.}]
  - name: Stop the member
    when: inventory_hostname == inputs.member
    stop-etcd:
  # A removed member cannot rejoin with its old data, so the following steps cannot be rolled back.
  - name: Commit
    commit:
  - name: Remove the member from the member list
    id: removed
    remove-member:
      member: '{{ inputs.member }}'
  # No member restarts, because a systemd unit reads --initial-cluster at its next start. Static pods are skipped because an edit would restart them,
  # and etcd ignores the flag once it has data.
  - name: Update the member list in the remaining systemd units
    when: inventory_hostname != inputs.member
    patch-manifest:
      units_only: true
      flags:
        initial-cluster: '{{ steps.removed.initial_cluster }}'
  - name: Restart the kubelet on the removed member's host
    when: inventory_hostname == inputs.member and "kube_control_plane" in group_names
    if_present: true
    restart-kubelet:
  - name: Verify the remaining members
    when: inventory_hostname != inputs.member
    verify: {etcd: true, writes: true}
