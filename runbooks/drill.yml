# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Runs a restore drill. It shows whether a snapshot can be restored, how long the restore takes, and how old the data is.
#
#   runbook apply drill -i inventory/prod.yml -e snapshot=backup.db
#
# The drill restores the snapshot into a temporary cluster on one host, verifies that cluster, and removes it. If that host has an
# API server, an isolated trial API server must also become ready on the data and list the stored objects.
# To use a separate machine, pass an inventory whose etcd group contains only that machine. The machine needs the etcd server and
# client binaries that match the snapshot's version.
#
#   * The data, ports, manifests and systemd units of the live cluster are not changed.
#   * The temporary cluster is also removed after a failure or Ctrl-C.
name: Run an etcd restore drill
hosts: etcd:kube_control_plane

inputs:
  snapshot: {type: path, description: 'Local snapshot file, as created by `etcdctl snapshot save`'}
  members: {type: int, default: 0, description: 'Number of members in the temporary cluster, from 1 to 5. With 0, the number is taken from the snapshot'}
  work_dir: {type: string, default: /var/lib, description: 'Directory on the host for temporary data, preferably not on the file system that etcd uses'}
  present: {type: list, default: [], description: 'Keys that must exist in the restored data, such as /registry/namespaces/default'}
  skip_hash_check: {type: bool, default: false, description: 'Accept a copy of member/snap/db, which has no checksum and may lack the latest writes'}
  allow: {type: list, default: [], description: 'Codes of problems to accept, as shown in the error messages'}

steps:
  # The drill prefers a host with an API server, then a host without a member, then a follower's host. It runs with the lowest CPU and I/O weight.
  - name: Restore and verify the snapshot in a temporary cluster
    drill:
      snapshot: '{{ inputs.snapshot }}'
      members: '{{ inputs.members }}'
      work_dir: '{{ inputs.work_dir }}'
      present: '{{ inputs.present }}'
      skip_hash_check: '{{ inputs.skip_hash_check }}'
      allow: '{{ inputs.allow }}'
