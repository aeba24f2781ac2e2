# yaml-language-server: $schema=../../docs/schema/runbook.schema.json
# Replaces the data of every member with a snapshot. The runbook restore.yml describes the inputs.
inputs:
  snapshot: path
  skip_hash_check: {type: bool, default: false}
  share: {type: bool, default: true}

steps:
  # The API is still available during this step. The restored data gets a new cluster token, so that members of the old cluster
  # cannot join the new cluster.
  - name: Restore the snapshot to a new directory on every member
    id: restored
    restore:
      snapshot: '{{ inputs.snapshot }}'
      skip_hash_check: '{{ inputs.skip_hash_check }}'
      share: '{{ inputs.share }}'
  - include: stop-control-plane.yml
  # kubeadm writes partial member lists into the manifests. With the full list and the state "existing", a member that later loses
  # its data cannot start a new, empty cluster.
  - name: Write the full member list into every member's configuration
    patch-manifest:
      flags:
        initial-cluster: '{{ steps.restored.initial_cluster }}'
        initial-cluster-state: existing
  - include: start-restored-members.yml
  - include: start-apiservers.yml
