# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Backs up an etcd snapshot and each host's certificates, keys and configuration to S3, an SFTP server or a local directory.
#
#   age-keygen -o backup.key                       # once; prints the public key. Store the file outside the cluster.
#   ssh-keygen -t ed25519 -N '' -f signing.key     # once; pass --allowed-signers signing.key.pub when you restore
#   runbook apply backup-offsite -i inventory/prod.yml -e to=s3://bucket/prod -e sign_with=signing.key \
#     -e encrypt_to="$(age-keygen -y backup.key)"
#   runbook backups list s3://bucket/prod
#
#   * The snapshot is compressed, encrypted and streamed through the controller without being written to its disk.
#   * The uploaded backup is read back and verified.
#   * The run does not change any host.
name: Back up etcd to a store
hosts: etcd

inputs:
  to: {type: string, description: 'Store to write to, such as s3://bucket/prod, sftp://host/backups/prod or an absolute path. The last path element is the cluster name'}
  encrypt_to: {type: list, description: One or more age public keys. Any of the matching private keys can decrypt the backup}
  sign_with: {type: path, default: '', description: 'Private SSH key, without a passphrase, that signs the backup. Restoring unsigned host files requires allow=unsigned-host-files'}
  include: {type: list, default: [], description: 'Absolute paths of additional files and directories to back up on every host'}
  stored_elsewhere: {type: list, default: [], description: 'Required files that the hosts may lack, such as the key of an offline CA'}

steps:
  - include: parts/compare-members.yml
  # The snapshot is taken from a follower to avoid adding load to the leader.
  - name: Write a snapshot to the store
    snapshot:
      to: '{{ inputs.to }}'
      encrypt_to: '{{ inputs.encrypt_to }}'
      sign_with: '{{ inputs.sign_with }}'
  # A new machine also needs these files to run the cluster. The plan is rejected if a required file is missing.
  - name: Write every host's certificates, keys and configuration to the store
    hosts: etcd:kube_control_plane
    backup-pki:
      to: '{{ inputs.to }}'
      encrypt_to: '{{ inputs.encrypt_to }}'
      sign_with: '{{ inputs.sign_with }}'
      include: '{{ inputs.include }}'
      stored_elsewhere: '{{ inputs.stored_elsewhere }}'
    timeout: 5m
