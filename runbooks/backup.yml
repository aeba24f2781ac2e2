# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Takes one snapshot of the cluster, checks its hash, saves it on this machine, and compares the members. Changes nothing on any
# node.
#
#   runbook apply backup -i inventory/prod.yml -e to=backup.db
name: Back up etcd
hosts: etcd

inputs:
  to:
    type: string
    required: true
    description: File to write on this machine, which must not exist yet; or a folder with / at its end, for a new file each time

steps:
  # First, so that nothing that is asked below costs the backup. From a follower, because the leader is busy with the cluster's
  # writes.
  - name: Take a snapshot
    snapshot:
      to: '${{ inputs.to.endsWith("/") ? inputs.to + "etcd-" + run.id + ".db" : inputs.to }}'

  # A snapshot is of one member alone: should the others have different data, this fails, and the snapshot is kept. What is down
  # or does not answer in time is a warning while the cluster has quorum, because a backup is needed most on such a day;
  # --strict refuses to begin without a host or a member. HashKV is asked for up to 100 MB: meanwhile a member takes no writes.
  - name: Compare the members
    verify:
      members: quorum
    timeout: 30s
