# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Regular care of etcd while it serves: compacts where nothing else does, and defragments the members that need it.
#
#   runbook apply maintain -i inventory/prod.yml
#   runbook schedule render --systemd maintain -i /etc/runbook/prod.yml --at 'Sun 03:00'
#
#   * One member at a time, the leader last. It answers no request meanwhile, nor does an API server that asks this member alone.
#   * Every member must serve. The run ends at the first one that is slow or differs.
name: Maintain etcd
hosts: etcd

inputs:
  rule:
    type: string
    default: db_size > 0.5 * quota && db_in_use < 0.6 * db_size
    description: Which members are defragmented; a condition in CEL over db_size, db_in_use and quota, in bytes
  keep:
    type: int
    default: 1000
    description: Revisions of history that a compaction leaves

steps:
  - name: Compact where nothing else does
    id: history
    hosts: etcd:kube_control_plane
    compact:
      keep: ${{ inputs.keep }}

  - name: Defragment
    defragment:
      rule: ${{ inputs.rule }}
      compacted: ${{ steps.history.compacts }}

  - name: Verify that every database is below its quota
    verify:
      etcd: false
      metrics:
        - db_size < quota
        - {condition: db_in_use < 0.8 * quota, warn: true}

  - name: Disarm NOSPACE if it is raised, and write
    disarm:
