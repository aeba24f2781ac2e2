# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Creates a snapshot of a point in time from an older snapshot and a member's write-ahead log. The cluster is not modified.
#
#   runbook apply replay -i inventory/prod.yml -e snapshot=backup.db -e until=48213 -e to=before.db
#
# `runbook history` shows the revision of each change. To replay and restore with one command, pass `until` to the restore runbook.
name: Create a snapshot of a point in time
hosts: etcd

inputs:
  snapshot: {type: path, required: false, description: 'Snapshot or backup store from before the point in time. Default: the continuous backup'}
  until: {type: string, default: latest, description: 'Last revision to keep, a time with an offset, or `latest`'}
  to: {type: string, description: Local file to create. The file must not exist}
  allow: {type: list, default: [], description: 'Codes of problems to accept, as shown in the error messages'}
  skip_hash_check: {type: bool, default: false, description: 'Accept a copy of member/snap/db, which has no checksum'}
  work_dir: {type: string, default: /var/lib, description: Directory for temporary data on the host that replays the log}

steps:
  # An isolated etcd process applies the entries. The result must match what the controller has predicted from the log.
  - name: Replay the write-ahead log onto the snapshot
    replay:
      snapshot: '{{ inputs.snapshot }}'
      point: '{{ inputs.until }}'
      to: '{{ inputs.to }}'
      allow: '{{ inputs.allow }}'
      skip_hash_check: '{{ inputs.skip_hash_check }}'
      work_dir: '{{ inputs.work_dir }}'
