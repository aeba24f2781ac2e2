# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Restores a stacked (kubeadm) control plane on hosts with new names and addresses, from a backup made by backup-offsite.yml.
#
#   runbook apply restore-elsewhere -i inventory/new-site.yml -e backup=s3://bucket/prod/latest -e endpoint=api.example:6443 \
#     --allowed-signers signing.key.pub
#
#   * The hosts need only a container runtime with the images, and the kubelet and kubeadm of the backup's Kubernetes version.
#   * Pass --allowed-signers FILE with the public key that signed the backup, or -e allow=unsigned-host-files.
#   * The plan is rejected while the old site is reachable. To move a healthy cluster, use `runbook apply move-control-plane`.
#   * Any failure before the commit step rolls back every host, and you can run the command again. The backup is never modified.
#   * The run ends with a list of remaining manual tasks, such as updating DNS, workers, load balancers, volumes and webhooks.
name: Restore a control plane on new hosts
hosts: kube_control_plane

inputs_from: parts/prepare.yml
inputs:
  backup: {type: path, from: parts/replay-elsewhere.yml, from_if: until, description: 'Backup to restore, such as s3://bucket/prod/latest. That backup or an earlier one must include host files'}
  until: {type: string, default: '', description: 'Also restore the writes that `backups ship` has stored, up to a revision, a time with an offset, or `latest`'}
  endpoint: {type: string, default: "", description: 'API endpoint for clients, as HOST:PORT. Defaults to the old endpoint, or to the first new host if the old endpoint was one of the old hosts'}

steps:
  - name: Install certificates, configuration and manifests on every host
    prepare-control-plane:
      backup: '{{ inputs.backup }}'
      endpoint: '{{ inputs.endpoint }}'
      address: '{{ ip | default("") }}'
      allow: '{{ inputs.allow }}'
  # These checks run during planning, against the state that the hosts will have after the previous step.
  - name: Run pre-flight checks on every node
    preflight:
      snapshot: '{{ inputs.backup }}'
      allow: '{{ inputs.allow }}'
  - name: Restore the snapshot for the new members
    id: restored
    restore:
      snapshot: '{{ inputs.backup }}'
  - name: Write the full member list into every manifest
    patch-manifest:
      flags:
        initial-cluster: '{{ steps.restored.initial_cluster }}'
  - include: parts/start-restored-members.yml
  - name: Update the objects that refer to the old hosts
    update-objects:
  - name: Commit
    commit:
  - name: Start every API server, controller-manager and scheduler
    start-apiserver:
  - name: Label and taint the new control plane nodes
    mark-control-plane:
  - include: parts/verify-service.yml
