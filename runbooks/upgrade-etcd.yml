# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Upgrades etcd without downtime, one member at a time, with the leader last.
#
#   runbook plan  upgrade-etcd -i inventory/prod.yml -e version=3.5.30
#   runbook apply upgrade-etcd -i inventory/prod.yml -e version=3.5.30 -e binaries=etcd-v3.5.30-linux-amd64
#
# Static pods use the current image repository with the tag VERSION-0, unless you pass -e image=NAME:TAG. For members that run
# under systemd, pass -e binaries=DIR, and the run copies the binaries to the hosts.
#
#   * Upgrade one minor version at a time: 3.5, then 3.6, then 3.7.
#   * Every member must be healthy, except a member that is down because it still has the previous minor version. That member is
#     upgraded first.
#   * Any failure before the commit step returns every member to the old version, with the same data.
#   * Once all members run a new minor version, etcd raises the cluster version within seconds, and the old version can no longer
#     start. A rollback checks for this first, and in that case leaves all members on the new version.
#   * After the commit step, `runbook revert RUN` downgrades the cluster with downgrade-etcd.yml.
#   * On a kubeadm cluster, the run pins the image in the kubeadm-config ConfigMap, unless the image of kubeadm fits.
name: Upgrade etcd
hosts: etcd

inputs_from: parts/prepare.yml
inputs:
  version: {type: string, description: 'etcd version to upgrade to, such as 3.5.30'}
  binaries: {type: path, default: '', description: 'Local directory that contains etcd, etcdctl and etcdutl of the target version, for members that run under systemd'}
  image: {type: string, default: '', description: etcd image for static pods. Defaults to the current image repository with the tag VERSION-0}
  retained_by: {type: string, default: '', description: ID of the run that replaced the earlier binaries and retained them on each host. Use this instead of the binaries input}

steps:
  - include: parts/prepare.yml
  # The new version is downloaded or copied to every host before the first member is stopped.
  - name: Stage the new etcd version on every host
    stage-etcd:
      version: '{{ inputs.version }}'
      binaries: '{{ inputs.binaries }}'
      retained_by: '{{ inputs.retained_by }}'
      image: '{{ inputs.image }}'
      allow: '{{ inputs.allow }}'
  - name: Upgrade the members
    upgrade-etcd:
      version: '{{ inputs.version }}'
      image: '{{ inputs.image }}'
  # The commit step follows immediately, because once all members are upgraded, only a downgrade can undo the upgrade.
  - name: Commit
    commit:
  # HashKV is compared only for databases up to 100 MB, because it blocks writes on the member.
  - name: Verify every member
    verify:
      version: '{{ inputs.version }}'
  - include: parts/verify-service.yml
