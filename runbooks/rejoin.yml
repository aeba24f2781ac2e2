# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Rejoins members whose data is lost or corrupt, or that were excluded from a restore. There is no API downtime.
#
#   runbook plan  rejoin -i inventory/prod.yml -e member=etcd3
#   runbook apply rejoin -i inventory/prod.yml -e member=etcd3
#   runbook apply rejoin -i inventory/prod.yml -e member=etcd2,etcd3 -e wait=8h     # if those hosts are still down
#
# The command first runs parts/stop-obsolete.yml, which stops all members of a cluster that has been replaced, and keeps them
# stopped. It then runs the steps of this file once for each named member. One confirmation covers all these runs.
#
#   * A member can run under systemd or as a kubeadm static pod.
#   * The current cluster must be healthy and have a leader. If quorum is lost, use `runbook apply restore-lost-quorum`.
#   * The plan is rejected if the member is healthy or only needs to be started.
#   * Any failure before the commit step rolls back the join of that member. Pressing Ctrl-C once also rolls back.
#   * Writes that only these members have accepted are lost. The plan names the objects.
#   * No file is deleted. Each host retains its old data in <data-dir>.runbook-<run>/old.
name: Rejoin a member to the cluster
hosts: etcd

inputs_from: parts/stop-obsolete.yml

steps:
  - include: parts/prepare.yml
  # The member stays stopped until a later step starts it, even if the host reboots.
  - name: Stop the rejoining member
    hosts: '{{ inputs.member | join(",") }}'
    stop-etcd:
  # A learner has no vote, so quorum does not depend on it while it copies the data.
  - name: Add the member as a learner with an empty data directory
    id: joined
    hosts: '{{ inputs.member | join(",") }}'
    add-member: {old_data: move}
  # Restarting the kubelet resets its crash loop backoff, which could delay the member's start by up to 5 minutes.
  - name: Restart the kubelet on the member's host
    when: inventory_hostname in inputs.member and "kube_control_plane" in group_names
    if_present: true
    restart-kubelet:
  - include: parts/join-member.yml
    with:
      member: '{{ inputs.member | join(",") }}'
      initial_cluster: '{{ steps.joined.initial_cluster }}'
  # The API server's cache may hold objects that only the replaced data had, and no watch event would remove them.
  - name: Restart the API server, controller-manager and scheduler on the member's host
    when: inventory_hostname in inputs.member and "kube_control_plane" in group_names
    if_present: true
    restart-apiserver:
  - include: parts/archive-new-member.yml
    hosts: '{{ inputs.member | join(",") }}'
  - include: parts/verify-service.yml
