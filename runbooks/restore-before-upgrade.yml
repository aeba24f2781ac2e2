# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Undoes an upgrade by restoring a snapshot together with the earlier manifests or the earlier etcd version.
#
#   runbook apply restore-before-upgrade -i inventory/prod.yml -e snapshot=s3://bucket/prod/prod-20261218T145500Z-r12345
#   # With the manifests that the last `kubeadm upgrade` saved:
#   runbook apply restore-before-upgrade -i inventory/prod.yml -e snapshot=backup.db -e manifests=kubeadm
#   # To revert only etcd (the binaries are needed under systemd):
#   runbook apply restore-before-upgrade -i inventory/prod.yml -e snapshot=backup.db -e version=3.6.14 -e binaries=etcd-v3.6.14
#
#   * The members do not need to be healthy.
#   * Before anything is stopped, the run pulls the images and checks that the files that the manifests refer to exist.
#   * To use manifests from a backup, pass --allowed-signers FILE with the public signing key, or -e allow=unsigned-host-files.
#   * Certificates, kubeconfig files and kubelets are not changed.
#   * Any failure before the commit step rolls back every host. The replaced data, manifests and binaries are retained.
name: Restore the control plane as it was before an upgrade
hosts: etcd

inputs_from: upgrade-etcd.yml
inputs:
  snapshot: {type: path, description: 'Backup in a store, or local snapshot file'}
  manifests: {type: string, default: '', description: 'Source of the manifests (backup, kubeadm, current, or the ID of the run that replaced them). Defaults to current if version is set, and to backup otherwise'}
  version: {type: string, default: '', description: 'etcd version to return to, such as 3.6.14, if the manifests do not determine it'}
  skip_hash_check: {type: bool, default: false, description: 'Accept a copy of member/snap/db, which has no checksum and may lack the latest writes'}

steps:
  - name: Run pre-flight checks on every node
    hosts: etcd:kube_control_plane
    preflight:
      snapshot: '{{ inputs.snapshot }}'
      version_change: true
      allow: '{{ inputs.allow }}'
  - name: Stage the earlier manifests and their images on every host
    id: earlier
    hosts: etcd:kube_control_plane
    stage-manifests:
      from: '{{ inputs.manifests if inputs.manifests != "" else "current" if inputs.version != "" else "backup" }}'
      backup: '{{ inputs.snapshot }}'
      allow: '{{ inputs.allow }}'
  - name: Stage the earlier etcd version on every host
    when: inputs.version != ""
    stage-etcd:
      version: '{{ inputs.version }}'
      binaries: '{{ inputs.binaries }}'
      retained_by: '{{ inputs.retained_by }}'
      image: '{{ inputs.image }}'
      allow: '{{ inputs.allow }}'
      purpose: restore
  - name: Take a safety snapshot of the current cluster
    snapshot:
      if_possible: true
      allow: '{{ inputs.allow }}'
  # The snapshot is restored with the tool of the etcd version that will run on the data.
  - name: Restore the snapshot to a new directory on every member
    restore:
      snapshot: '{{ inputs.snapshot }}'
      skip_hash_check: '{{ inputs.skip_hash_check }}'
      version: '{{ inputs.version if inputs.version != "" else steps.earlier.etcd_version }}'
      image: '{{ inputs.image if inputs.version != "" else steps.earlier.etcd_image }}'
  # The kubelets stay stopped until the members start, which avoids waiting for their 20 s directory scan. The grace period is
  # short because an API server waits for open watches until it is killed, and the restore discards in-flight writes anyway.
  - name: Stop every API server, controller-manager and scheduler
    hosts: kube_control_plane
    # The pre-flight checks reject a running API server that this step cannot stop.
    if_present: true
    stop-apiserver:
      grace: 1s
  # Members stop one at a time, with the leader last. A member counts as stopped once it has released the lock on its database.
  - name: Stop every member
    stop-etcd:
  - name: Switch to the earlier manifests
    hosts: etcd:kube_control_plane
    if_present: true
    switch-manifests:
  - name: Switch to the earlier etcd version
    when: inputs.version != ""
    upgrade-etcd:
      version: '{{ inputs.version }}'
      image: '{{ inputs.image }}'
      stopped: true
  - include: parts/start-restored-members.yml
    with:
      version: '{{ inputs.version if inputs.version != "" else steps.earlier.etcd_version }}'
  # Failures after the commit step are not rolled back, because clients are about to write to the restored cluster.
  - name: Commit
    commit:
  - name: Release the leader leases of the controller-manager and scheduler
    release-leader-leases:
  # This step also restarts the kubelets, because they cache pods from before the restore.
  - name: Start every API server, controller-manager and scheduler
    hosts: kube_control_plane
    if_present: true
    start-apiserver:
  - name: Verify the API servers
    hosts: kube_control_plane
    if_present: true
    verify: {etcd: false, api_server: true}
  # The API is already available. This step only reports problems, such as restored Node objects whose machines no longer exist.
  - name: Run post-restore checks
    post-restore-checks:
  - include: parts/verify-writes.yml
