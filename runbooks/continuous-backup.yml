# yaml-language-server: $schema=../docs/schema/runbook.schema.json
# Makes every change of the last seven days recoverable. A timer on each member's host archives the write-ahead log and a
# daily snapshot in /var/lib/runbook-etcd-archive. etcd is not restarted.
#
#   runbook apply continuous-backup -i inventory/prod.yml
#
#   * `runbook history`, `runbook undelete` and a restore with `until` find the archive. `runbook doctor` shows what it covers.
#   * The archive keeps deleted Secrets. It is lost with the hosts, so it does not replace an off-site backup.
#   * `runbook revert RUN` removes the timer and keeps the archive.
name: Archive every change of etcd
hosts: etcd

inputs:
  days: {type: int, default: 7, description: Number of days of history to keep}
  max_size_mb: {type: int, default: 10000, description: Size limit of the archive on each host. The oldest history is deleted first}
  min_free_percent: {type: int, default: 15, description: 'Part of the file system to leave free, in addition to the space that etcd may need'}

steps:
  - name: Check the limits
    assert:
      that: inputs.days >= 1 and inputs.max_size_mb >= 250 and inputs.min_free_percent >= 0 and inputs.min_free_percent < 100
      fail_msg: days must be at least 1, max_size_mb at least 250, and min_free_percent between 0 and 99
  - name: Find the files and the address of each member
    id: member
    member-facts:
  - name: Create the directory of the archiver
    file: {path: /etc/runbook-etcd-archive, state: directory, owner: 0, mode: '0755'}
  - name: Install the script
    copy: {src: files/etcd-archive.sh, dest: /etc/runbook-etcd-archive/archive.sh, owner: 0, mode: '0644'}
  - name: Write the settings
    copy:
      dest: /etc/runbook-etcd-archive/settings
      owner: 0
      mode: '0644'
      content: |
        archive=/var/lib/runbook-etcd-archive
        days={{ inputs.days }}
        max_size_mb={{ inputs.max_size_mb }}
        min_free_percent={{ inputs.min_free_percent }}
        wal_directory={{ steps.member.wal_directory | quote }}
        database={{ steps.member.database | quote }}
        endpoint={{ steps.member.endpoint | quote }}
        ca_file={{ steps.member.ca_file | quote }}
        cert_file={{ steps.member.cert_file | quote }}
        key_file={{ steps.member.key_file | quote }}
        position={{ steps.member.position }}
        members={{ steps.member.members }}
  - name: Install the service
    copy: {src: files/etcd-archive.service, dest: /etc/systemd/system/runbook-etcd-archive.service, owner: 0, mode: '0644'}
  - name: Install the timer
    copy: {src: files/etcd-archive.timer, dest: /etc/systemd/system/runbook-etcd-archive.timer, owner: 0, mode: '0644'}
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
