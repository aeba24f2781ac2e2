# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Checks that all members have the same data, saves an etcd snapshot on the controller, and verifies its checksum.
# The run does not change any host.
#
#   runbook apply backup -i inventory/prod.yml -e to=backup.db
name: Back up etcd
hosts: etcd

inputs:
  to: {type: string, description: 'Local file to create. If the path ends with /, each run creates a new file in that directory'}
  allow: {type: list, default: [], description: 'Codes of problems to accept, as shown in the error messages'}

steps:
  - include: parts/compare-members.yml
  # The snapshot is taken from a follower to avoid adding load to the leader.
  - name: Take a snapshot
    snapshot:
      to: '{{ inputs.to + "etcd-" + run.id + ".db" if inputs.to.endswith("/") else inputs.to }}'
      allow: '{{ inputs.allow }}'
