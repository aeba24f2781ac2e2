# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Creates the snapshot for restore-elsewhere.yml with `until`. A new host replays the shipped log with the etcd image of the backup.
name: Replay the shipped log on a new host
hosts: kube_control_plane

inputs:
  backup: {type: path}
  until: {type: string, default: latest}
  to: {type: string}
  allow: {type: list, default: []}

steps:
  - name: Replay the shipped log onto the backup
    replay:
      snapshot: '{{ inputs.backup }}'
      point: '{{ inputs.until }}'
      to: '{{ inputs.to }}'
      allow: '{{ inputs.allow }}'
