# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Restores a snapshot on every member of a stacked (kubeadm) or external etcd cluster.
#
#   runbook plan  restore -i inventory/prod.yml -e snapshot=backup.db     # shows the plan and changes nothing
#   runbook apply restore -i inventory/prod.yml -e snapshot=backup.db     # shows the plan, and restores after confirmation
#
#   * List the members in the etcd group and all API server hosts in the kube_control_plane group, which may be empty. The plan is
#     rejected if an API server holds a lease in this etcd cluster but is not in the inventory.
#   * Any failure before the commit step (step 10) rolls back every host. Pressing Ctrl-C once also rolls back.
#   * Nothing is deleted. Each host retains its old data in <data-dir>.runbook-<run>/old, from which `runbook revert RUN` restores it.
#   * The API is unavailable from step 4 until step 12.
name: Restore etcd on every member
hosts: etcd

inputs:
  snapshot: {type: path, from: replay.yml, from_if: until, description: 'Local snapshot file, as created by `etcdctl snapshot save`'}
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
  - include: parts/replace-data.yml
  # The API is already available. This step only reports problems, such as restored Node objects whose machines no longer exist.
  - name: Run post-restore checks
    post-restore-checks:
  - include: parts/verify-writes.yml
