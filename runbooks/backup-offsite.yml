# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Takes one snapshot of the cluster, and the files of every host that a new machine would need, and writes them to a store: an S3 bucket, a folder of another host, or a folder here. The
# snapshot passes through this machine compressed and encrypted, without a copy on its disk. The store's copy is read back and
# compared. Changes nothing on any node.
#
#   age-keygen -o backup.key       once; prints the public key. Keep the file where the cluster's end does not reach it.
#   ssh-keygen -t ed25519 -N '' -f signing.key     once; a restore checks the backup with --allowed-signers signing.key.pub
#   runbook apply backup-offsite -i inventory/prod.yml -e to=s3://bucket/prod -e encrypt_to=age1... -e sign_with=signing.key
#   runbook backups list s3://bucket/prod
name: Back up etcd to a store
hosts: etcd

inputs:
  to:
    type: string
    required: true
    description: s3://bucket/prod, sftp://host/folder/prod or an absolute directory; the last path element names the cluster
  encrypt_to:
    type: list
    required: true
    description: One or more age public keys; the key file of any of them decrypts the backup
  sign_with:
    type: path
    default: ''
    description: Private SSH key without a passphrase that signs the backup. Restoring unsigned host files needs allow=unsigned-host-files

steps:
  # From a follower, because the leader is busy with the cluster's writes.
  - name: Write a snapshot to the store
    snapshot:
      to: ${{ inputs.to }}
      encrypt_to: ${{ inputs.encrypt_to }}
      sign_with: ${{ inputs.sign_with }}

  # A snapshot alone makes no cluster: certificates, keys and configuration of each host belong to the backup. Refused when a
  # needed file is missing.
  - name: Write every host's certificates, keys and configuration to the store
    hosts: etcd:kube_control_plane
    backup-pki:
      to: ${{ inputs.to }}
      encrypt_to: ${{ inputs.encrypt_to }}
      sign_with: ${{ inputs.sign_with }}
    timeout: 5m

  # Last, so that nothing that is asked here costs the backup. A snapshot is of one member alone: should the others have different
  # data, this fails, and the backup is kept. What is down or does not answer in time is a warning while the cluster has quorum;
  # --strict refuses to begin without a host or a member. HashKV is asked for up to 100 MB: meanwhile a member takes no writes.
  - name: Compare the members
    verify:
      members: quorum
    timeout: 30s
