# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# The backup of `runbook backups ship --allow-unencrypted`. It has no host files, because those contain private keys.
name: Back up etcd to a store without encryption
hosts: etcd

inputs:
  to: {type: string}
  sign_with: {type: path, default: ''}

steps:
  - include: compare-members.yml
  - name: Write a snapshot to the store
    snapshot:
      # Without encryption, a path would name a snapshot file.
      to: '{{ inputs.to if "://" in inputs.to else "file://" + inputs.to }}'
      sign_with: '{{ inputs.sign_with }}'
      allow: [backup-not-encrypted]
