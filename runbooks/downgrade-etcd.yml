# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Downgrades etcd one member at a time, without downtime or data loss.
#
#   runbook apply downgrade-etcd -i inventory/prod.yml -e version=3.6.14
#   runbook revert RUN     # reverts a run of upgrade-etcd
#
#   * The target is an earlier patch version or, for etcd 3.6 and later, the previous minor version.
#   * Every member must be healthy. Otherwise, restore a snapshot with `runbook apply restore-before-upgrade`.
#   * Any failure before the commit step returns every member to the current version and cancels the downgrade.
name: Downgrade etcd
hosts: etcd

inputs_from: upgrade-etcd.yml
inputs:
  version: {type: string, description: 'etcd version to downgrade to, such as 3.6.14'}

steps:
  - include: parts/prepare.yml
  # The target version is downloaded or copied to every host before the first member is stopped.
  - name: Stage the earlier etcd version on every host
    stage-etcd:
      version: '{{ inputs.version }}'
      binaries: '{{ inputs.binaries }}'
      retained_by: '{{ inputs.retained_by }}'
      image: '{{ inputs.image }}'
      allow: '{{ inputs.allow }}'
      purpose: downgrade
  - name: Lower the cluster version
    enable-downgrade:
      version: '{{ inputs.version }}'
  - name: Downgrade the members
    upgrade-etcd:
      version: '{{ inputs.version }}'
      image: '{{ inputs.image }}'
  - name: Commit
    commit:
  # HashKV is compared only for databases up to 100 MB, because it blocks writes on the member.
  - name: Verify every member
    verify:
      members: quorum
      version: '{{ inputs.version }}'
  - include: parts/verify-service.yml
