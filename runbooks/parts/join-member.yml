# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Starts a member that was added as a learner, promotes it, updates the other hosts, and makes the change final.
inputs:
  allow: {type: list, default: []}
  member: string
  initial_cluster: string
  old_member: {type: string, required: false}

steps:
  - name: Start the member
    hosts: '{{ inputs.member }}'
    start-etcd:
  - name: Promote the learner to a voting member
    hosts: '{{ inputs.member }}'
    promote-member:
  # No member restarts, because a systemd unit reads --initial-cluster at its next start. Static pods are skipped because an edit would restart them,
  # and etcd ignores the flag once it has data.
  - name: Update the member list in every systemd unit
    patch-manifest:
      units_only: true
      flags:
        initial-cluster: '{{ inputs.initial_cluster }}'
  # Checks that the members agree on the cluster ID, the leader and HashKV, and that no member is a learner.
  - name: Verify every member
    verify: {etcd: true, hash_kv: true}
  # Updates one API server at a time, and only if its --etcd-servers lists the members. With kubeadm, each API server uses only
  # its local member.
  - name: Add the member to the API servers' etcd endpoints
    hosts: kube_control_plane
    if_present: true
    update-etcd-servers:
      add: '{{ inputs.member }}'
      remove: '{{ inputs.old_member }}'
      allow: '{{ inputs.allow }}'
  - name: Commit
    commit:
