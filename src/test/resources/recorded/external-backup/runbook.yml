# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Takes one snapshot of the cluster, checks its hash, and saves it on this machine. Changes nothing on any node.
#
#   runbook apply runbooks/backup.yml -i inventory/prod.yml -e to=backup.db
name: Back up etcd
hosts: etcd

inputs:
  to:
    type: string
    required: true
    description: File to write on this machine; it must not exist yet

steps:
  # A snapshot is of one member alone, so those that answer must have the same data first. A host or a member that is down
  # is a warning while the cluster has quorum, because a backup is needed most on such a day; --strict makes it an error.
  - name: Verify that the members agree
    verify:
      etcd: true
      writes: false
    timeout: 30s

  # From a follower, because the leader is busy with the cluster's writes.
  - name: Take a snapshot
    snapshot:
      to: ${{ inputs.to }}
    timeout: 30m
