# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Recovers a cluster that has lost quorum by restoring every member from the most recent surviving data.
#
#   runbook plan  restore-lost-quorum -i inventory/prod.yml     # shows how recent each member's data is
#   runbook apply restore-lost-quorum -i inventory/prod.yml     # salvages the data, shows the plan, and restores after confirmation
#
# The command first runs salvage.yml to create a snapshot with every acknowledged write that any host still has. It then restores
# that snapshot. Both stacked (kubeadm) and external etcd are supported.
#
#   * Any failure before the commit step rolls back every host. Pressing Ctrl-C once also rolls back.
#   * Nothing is deleted. Each host retains its old data in <data-dir>.runbook-<run>/old.
name: Restore a cluster that lost its quorum
hosts: etcd

inputs_from: parts/prepare.yml
inputs:
  snapshot: {type: path, from: salvage.yml, description: 'Snapshot to restore, such as the result of an earlier salvage. By default, the members'' data is salvaged'}
  data: {type: list, default: [], description: 'Additional copies of member data, such as mounted volume snapshots, as HOST:/DIRECTORY. Each directory must contain member/'}
  survivor: {type: string, default: '', description: HOST or HOST:/DIRECTORY whose data is salvaged. Defaults to the data with the most recent log}
  database_only: {type: bool, default: false, description: 'Salvage only the database, if no etcd can replay the write-ahead log. The writes that are only in that log are lost'}

steps:
  # Without quorum, the safety snapshot may fail. That is acceptable, because the salvaged snapshot has the same data and the old
  # data directories are retained.
  - include: restore.yml
    with:
      allow: '{{ inputs.allow + ["no-safety-snapshot"] }}'
