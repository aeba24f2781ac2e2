# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Performs routine etcd maintenance: compacts the history if automatic compaction is off, and defragments members as needed.
#
#   runbook apply maintain -i inventory/prod.yml
#   runbook schedule render --systemd maintain -i /etc/runbook/prod.yml --at 'Sun 03:00'
#
#   * Members are defragmented one at a time, with the leader last. During its defragmentation a member does not respond, and
#     neither does an API server that uses only that member.
#   * Every member must be healthy. The run stops if a member is slow, has different data, or unexpectedly pauses for more than 7 s.
#   * If the NOSPACE alarm is active, the run always compacts. If that frees too little space, the alarm stays active and the run
#     fails. In that case, use `runbook apply make-room`.
name: Maintain etcd
hosts: etcd

inputs_from: parts/prepare.yml
inputs:
  rule: {type: string, default: db_size > 0.5 * quota and db_in_use < 0.6 * db_size, description: 'Jinja condition that selects the members to defragment. It can use db_size, db_in_use and quota, all in bytes'}
  keep: {type: int, default: 1000, description: Number of revisions to keep when compacting}
  slow_disk: {type: bool, default: false, description: Allow members to pause for more than 7 s. The run then transfers leadership first}

steps:
  - name: Compact the history unless it is compacted automatically
    id: history
    hosts: etcd:kube_control_plane
    if_present: true
    compact:
      keep: '{{ inputs.keep }}'
      allow: '{{ inputs.allow }}'
  - name: Defragment
    defragment:
      rule: '{{ inputs.rule }}'
      compacted: '{{ steps.history.compacts }}'
      slow_disk: '{{ inputs.slow_disk }}'
      allow: '{{ inputs.allow }}'
  # Monitoring relies on the alarm, so a scheduled run must not disarm it while the database is still nearly full.
  - name: Verify that enough space was freed to disarm the alarm
    when: steps.history.alarm
    verify:
      etcd: false
      members: quorum
      metrics:
        - db_size < 0.8 * quota
  - include: parts/disarm.yml
