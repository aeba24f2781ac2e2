# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Makes every change of the last seven days recoverable. A timer on each member's host archives the write-ahead log and a
# daily snapshot in /var/lib/runbook-etcd-archive. etcd is not restarted.
#
#   runbook apply continuous-backup -i inventory/prod.yml
#
#   * `runbook history`, `runbook undelete` and a restore with `until` find the archive. `runbook doctor` shows what it covers.
#   * The archive keeps deleted Secrets. It is lost with the hosts, so it does not replace an off-site backup.
#   * A second run keeps the installed limits, except for those that you pass. A revert does not lower them.
#   * `runbook revert RUN` removes the timer and keeps the archive.
name: Archive every change of etcd
hosts: etcd

inputs:
  days: {type: int, required: false, description: 'Number of days of history to keep. Default: the installed limit, or 7'}
  max_size_mb: {type: int, required: false, description: 'Size limit of the archive on each host. Default: the installed limit, or 10000'}
  min_free_percent: {type: int, required: false, description: 'Part of the file system that the archive leaves free. Default: the installed limit, or 15'}
  allow: {type: list, default: [], description: 'Codes of problems to accept, as shown in the error messages'}

steps:
  - name: Find the limits, the files and the address of each member
    id: settings
    archive-settings:
      days: '{{ inputs.days }}'
      max_size_mb: '{{ inputs.max_size_mb }}'
      min_free_percent: '{{ inputs.min_free_percent }}'
      allow: '{{ inputs.allow }}'
  - include: parts/install-archiver.yml
    with:
      settings: '{{ steps.settings.content }}'
  - serial: 1
    block:
      - name: Archive the log and the first snapshot
        timeout: 1h
        command:
          argv: [nice, -n, '19', ionice, -t, -c, '3', sh, /etc/runbook-etcd-archive/archive.sh, /etc/runbook-etcd-archive/settings, --now]
          repeatable: true
          # The archive may be the only copy of a deleted object, so the undo only ends a run of the timer.
          # With a pattern, systemctl also succeeds if the service is not loaded.
          undo: [systemctl, stop, 'runbook-etcd-archive*.service']
  - name: Start the timer
    service: {name: runbook-etcd-archive.timer, state: started, enabled: true}
  - include: parts/verify-writes.yml
