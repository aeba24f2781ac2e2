# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Recovers from "database space exceeded" so that etcd accepts writes again. No keys are deleted.
#
#   runbook apply make-room -i inventory/prod.yml
#   runbook apply make-room -i inventory/prod.yml -e quota_mib=8192               # also raises the quota
#   runbook apply make-room -i inventory/prod.yml -e allow=member-unavailable     # if a member is down
#
#   * The command first runs backup.yml to save a snapshot with the full history.
#   * The plan shows which keys use the most space. It is rejected if the current objects alone exceed the quota.
#   * On a kubeadm cluster, a new quota is also recorded in the kubeadm-config ConfigMap.
name: Free space in a full etcd database
hosts: etcd

inputs_from: parts/prepare.yml
inputs:
  snapshot: {type: path, from: backup.yml, description: 'Existing snapshot of the full database. By default, a new snapshot is taken'}
  quota_mib: {type: int, default: 0, description: 'New quota in MiB, applied with a rolling restart. With 0, the quota is not changed'}
  slow_disk: {type: bool, default: false, description: Allow members to pause for more than 7 s. The run then transfers leadership first}

steps:
  - name: Run pre-flight checks before members restart
    hosts: etcd:kube_control_plane
    when: inputs.quota_mib > 0
    preflight:
      allow: '{{ inputs.allow }}'
  - name: Compact all history
    id: history
    compact:
      keep: 0
      always: true
      snapshot: '{{ inputs.snapshot }}'
      quota: '{{ inputs.quota_mib * 1048576 }}'
      allow: '{{ inputs.allow }}'
  - name: Defragment
    defragment:
      rule: db_size > 0
      compacted: true
      in_use: '{{ steps.history.in_use }}'
      slow_disk: '{{ inputs.slow_disk }}'
      allow: '{{ inputs.allow }}'
  - name: Raise the quota
    when: inputs.quota_mib > 0
    restart-etcd:
      flags:
        quota-backend-bytes: '{{ inputs.quota_mib * 1048576 }}'
  - include: parts/disarm.yml
