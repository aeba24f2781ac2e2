# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# For the night of "database space exceeded": makes a full etcd take writes again. No key is deleted.
#
#   runbook apply make-room -i inventory/prod.yml
#   runbook apply make-room -i inventory/prod.yml -e quota_mib=8192
#
# These are two runs. The first one, backup.yml, saves a snapshot with all the history. The plan of the second one shows from it what
# fills the database, and is refused where only a larger quota helps.
#
# On a kubeadm cluster, the run also records a raised quota in the ConfigMap kubeadm-config.
name: Make room in a full etcd
hosts: etcd

inputs:
  snapshot:
    type: path
    required: true
    from: backup.yml
    description: A snapshot of the full database, if you have one already
  quota_mib:
    type: int
    default: 0
    description: A new quota in MiB for every member, which are restarted in turn; 0 leaves it
  allow:
    type: list
    default: []
    description: Codes of pre-flight problems to accept, as printed by the run that they block

steps:
  - name: Run pre-flight checks before members restart
    hosts: etcd:kube_control_plane
    when: inputs.quota_mib > 0
    preflight:
      allow: ${{ inputs.allow }}

  - name: Compact all history; below is what takes most space
    compact:
      keep: 0
      always: true
      snapshot: ${{ inputs.snapshot }}
      quota: ${{ inputs.quota_mib * 1048576 }}

  - name: Defragment
    defragment:
      rule: db_size > 0
      compacted: true

  - name: Raise the quota
    when: inputs.quota_mib > 0
    restart-etcd:
      flags:
        quota-backend-bytes: ${{ string(inputs.quota_mib * 1048576) }}

  - name: Verify that every database is below its quota
    verify:
      etcd: false
      metrics:
        - db_size < quota
        - {condition: db_in_use < 0.8 * quota, warn: true}

  - name: Disarm NOSPACE if it is raised, and write
    disarm:
