# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Replaces one host of a stacked (kubeadm) control plane with a new host without downtime. Run it once for each host to replace.
#
#   runbook apply move-control-plane -i inventory/prod.yml -e old_host=cp1 -e member=new1
#
#   * Before the run, add the new host to the etcd and kube_control_plane groups. After the run, remove the old host from them.
#   * The new host needs the kubelet, kubeadm, a container runtime with the images, and network access to the other hosts.
#   * Drain the old host first if it runs other pods, because its kubelet may use only the local API server.
#   * The old host is stopped only after the new host is healthy, and its data is retained. A failure before the commit step rolls back.
#   * For a single-member cluster, first add a member with `runbook apply add-member`.
name: Move a control plane node to a new host
hosts: etcd

inputs_from: parts/prepare.yml
inputs:
  old_host: {type: string, description: Inventory name of the host to remove}
  member: {type: string, description: Inventory name of the new host}

steps:
  - name: Install certificates, configuration and manifests on the new host
    id: made
    hosts: '{{ inputs.member }}'
    prepare-control-plane:
      replaces: '{{ inputs.old_host }}'
      address: '{{ ip | default("", true) }}'
      allow: '{{ inputs.allow }}'
  - include: parts/prepare.yml
  - name: Prevent the new member from starting
    hosts: '{{ inputs.member }}'
    stop-etcd:
  - name: Add the member as a learner with an empty data directory
    hosts: '{{ inputs.member }}'
    add-member:
  - name: Start the member
    hosts: '{{ inputs.member }}'
    start-etcd:
  - name: Promote the learner to a voting member
    hosts: '{{ inputs.member }}'
    promote-member:
  - name: Verify every member
    verify: {etcd: true}
  - name: Start the new API server, controller-manager and scheduler
    hosts: '{{ inputs.member }}'
    start-apiserver:
    allow: [{rule: RB108, reason: 'Writes through the new API server are replicated to the other members, so a rollback loses nothing.'}]
  # Updates an API server only if its --etcd-servers lists the members. With kubeadm, each API server uses only its local member.
  - name: Replace the old member in the other API servers' etcd endpoints
    when: inventory_hostname != inputs.old_host and inventory_hostname != inputs.member
    if_present: true
    update-etcd-servers:
      add: '{{ inputs.member }}'
      remove: '{{ inputs.old_host }}'
      allow: '{{ inputs.allow }}'
  - name: Transfer leadership away from the old member
    hosts: '{{ inputs.old_host }}'
    if_present: true
    move-leader:
  - name: Stop the old API server, controller-manager and scheduler
    hosts: '{{ inputs.old_host }}'
    stop-apiserver:
    allow: [{rule: RB114, reason: The new host runs these components now.}]
  - name: Stop the old member
    hosts: '{{ inputs.old_host }}'
    stop-etcd:
  # Checks the API endpoint, because its DNS name, load balancer or virtual IP address may have pointed only to the old host.
  - name: Verify that clients still reach the API
    hosts: '{{ inputs.member }}'
    when: 'not ("endpoint-removed" in inputs.allow)'
    timeout: 1m
    wait-for:
      url: https://{{ steps.made.endpoint }}/readyz
  # A removed member cannot rejoin with its old data, so the following steps cannot be rolled back.
  - name: Commit
    commit:
    allow: [{rule: RB106, reason: Every member was verified. The only member that was stopped afterwards is being removed.}]
  - name: Remove the old member from the member list
    remove-member:
      member: '{{ inputs.old_host }}'
    allow: [{rule: RB203, reason: One of the remaining members performs the removal.}]
  - name: Restart the kubelet on the old host
    hosts: '{{ inputs.old_host }}'
    restart-kubelet:
  - name: Label and taint the new control plane node
    hosts: '{{ inputs.member }}'
    mark-control-plane:
  - include: parts/archive-new-member.yml
    hosts: '{{ inputs.member }}'
  - name: Verify the remaining members
    when: inventory_hostname != inputs.old_host
    verify: {etcd: true, writes: true}
