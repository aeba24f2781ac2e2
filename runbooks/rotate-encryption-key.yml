# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Replaces the key with which the API servers encrypt Secrets and other objects in etcd.
#
#   runbook apply rotate-encryption-key -i inventory/prod.yml
#   runbook apply rotate-encryption-key -i inventory/prod.yml -e backups=s3://bucket/prod
#
#   * The run reads the existing EncryptionConfiguration and generates the new key. No key is printed or stored on the controller.
#   * Each API server restarts three times, one host at a time. Static pods and kube-apiserver.service are supported.
#   * The old keys are removed only after no value in etcd needs them. They are kept in CONFIG.retired-RUN for older backups.
#   * After a failure, every object stays readable. Once the new key may be in use, a rollback keeps it.
name: Rotate the encryption key
hosts: etcd
require_hosts: kube_control_plane

inputs_from: parts/prepare.yml
inputs:
  backups: {type: list, default: [], description: 'Backup stores of this cluster. The run names their backups, which still need the old key'}
  kubeconfig: {type: string, default: /etc/kubernetes/admin.conf, description: Path of an administrator's kubeconfig on the first API server host}

steps:
  - include: parts/prepare.yml
  - hosts: kube_control_plane
    block:
      # Every API server must be able to decrypt with the new key before any of them encrypts with it.
      - name: Add a new key for decryption
        add-encryption-key:
      - name: Keep the new key from here on
        checkpoint:
      - name: Encrypt with the new key
        use-encryption-key:
      - name: Keep encrypting with the new key from here on
        checkpoint:
      # No checkpoint separates these two steps, so a resumed run rewrites the objects again before it removes a key.
      - name: Encrypt every object again
        reencrypt:
          kubeconfig: '{{ inputs.kubeconfig }}'
      - name: Remove the old keys
        retire-encryption-keys:
          backups: '{{ inputs.backups }}'
  - include: parts/verify-writes.yml
