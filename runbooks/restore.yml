# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Restores a snapshot on every member of a stacked (kubeadm) or external etcd cluster.
#
#   runbook plan  restore -i inventory/prod.yml -e snapshot=backup.db     # shows the plan and changes nothing
#   runbook apply restore -i inventory/prod.yml -e snapshot=backup.db     # shows the plan, and restores after confirmation
#
#   * List the members in the etcd group and all API server hosts in the kube_control_plane group, which may be empty. The plan is
#     rejected if an API server holds a lease in this etcd cluster but is not in the inventory.
#   * Any failure before the commit step rolls back every host. Pressing Ctrl-C once also rolls back.
#   * Nothing is deleted. Each host retains its old data in <data-dir>.runbook-<run>/old, from which `runbook revert RUN` restores it.
#   * The API is unavailable from the stop-apiserver step until the start-apiserver step.
name: Restore etcd on every member
hosts: etcd

inputs:
  snapshot: {type: path, from: replay, from_if: until, description: 'Local snapshot file, as created by `etcdctl snapshot save`'}
  until: {type: string, default: '', description: 'Also restore the writes after the snapshot, up to a revision, a time with an offset, or `latest`'}
  allow: {type: list, default: [], description: 'Codes of pre-flight problems to accept, as shown in the error messages'}
  skip_hash_check: {type: bool, default: false, description: 'Accept a copy of member/snap/db, which has no checksum and may lack the latest writes'}
  share: {type: bool, default: true, description: 'Let hosts download a large snapshot directly from S3, or over TLS from the first host that receives it'}
  safety_snapshot_max_mb: {type: int, default: 100, description: 'Size of the current database in MB above which no safety snapshot is saved on the controller'}

steps:
  # Detects problems that would make the restore fail halfway, before any host is changed.
  - name: Run pre-flight checks on every node
    hosts: etcd:kube_control_plane
    preflight:
      snapshot: '{{ inputs.snapshot }}'
      allow: '{{ inputs.allow }}'
  # The snapshot is an additional copy outside the cluster. A rollback and `runbook revert RUN` use the data that the hosts retain.
  - name: Take a safety snapshot of the current cluster
    snapshot:
      if_possible: true
      max_mb: '{{ inputs.safety_snapshot_max_mb }}'
      allow: '{{ inputs.allow }}'
  # The API is still available during this step. The restored data gets a new cluster token, so that members of the old cluster
  # cannot join the new cluster.
  - name: Restore the snapshot to a new directory on every member
    id: restored
    restore:
      snapshot: '{{ inputs.snapshot }}'
      skip_hash_check: '{{ inputs.skip_hash_check }}'
      share: '{{ inputs.share }}'
  # Manifests are moved away and systemd units get a drop-in, so that the components stay stopped if a host reboots.
  # The kubelets stay stopped until the members start, which avoids waiting for their 20 s directory scan. The grace period is
  # short because an API server waits for open watches until it is killed, and the restore discards in-flight writes anyway.
  - name: Stop every API server, controller-manager and scheduler
    hosts: kube_control_plane
    # The pre-flight checks reject a running API server that this step cannot stop.
    if_present: true
    stop-apiserver:
      grace: 1s
  # Members stop one at a time, with the leader last. A member counts as stopped once it has released the lock on its database.
  - name: Stop every member
    stop-etcd:
  # kubeadm writes partial member lists into the manifests. With the full list and the state "existing", a member that later loses
  # its data cannot start a new, empty cluster.
  - name: Write the full member list into every member's configuration
    patch-manifest:
      flags:
        initial-cluster: '{{ steps.restored.initial_cluster }}'
        initial-cluster-state: existing
  # Switching to the restored data only renames directories, so it needs no disk space and is easy to undo.
  - name: Switch every member to the restored data
    switch-data:
  - name: Start every member
    start-etcd:
  # Checks the member IDs, cluster ID, revision and HashKV against the values that the plan computed from the snapshot.
  - name: Verify the restored cluster
    verify:
      etcd: true
  # Failures after the commit step are not rolled back, because clients are about to write to the restored cluster.
  - name: Commit
    commit:
  - name: Release the leader leases of the controller-manager and scheduler
    release-leader-leases:
  # This step also restarts the kubelets, because they cache pods from before the restore.
  - name: Start every API server, controller-manager and scheduler
    hosts: kube_control_plane
    if_present: true
    start-apiserver:
  - name: Verify the API servers
    hosts: kube_control_plane
    if_present: true
    verify: {etcd: false, api_server: true}
  # The API is already available. This step only reports problems, such as restored Node objects whose machines no longer exist.
  - name: Run post-restore checks
    post-restore-checks:
  # While the NOSPACE alarm is active, /readyz passes even though etcd rejects every write.
  - name: Verify that etcd accepts writes
    verify: {etcd: false, writes: true}
