# Prometheus rules for the metrics of backups, see "Scheduled backups" in operations.md.
# The limits are those of a backup a day, a verification a week and a drill a month: change them with your schedule.
groups:
  - name: runbook-backups
    rules:
      - alert: RunbookBackupTooOld
        expr: time() - runbook_backup_latest_timestamp_seconds > 26 * 3600
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: the newest backup is {{ $value | humanizeDuration }} old"
          description: >-
            Writes since then would be lost. Read the log of the scheduled run (journalctl -u, grep in syslog, kubectl logs),
            and take a backup by hand. Where there is no backup at all, its age counts from 1970.

      # A cluster that was never backed up has the time 0; this one is for metrics that are no longer written at all.
      - alert: RunbookBackupUnknown
        expr: absent(runbook_backup_latest_timestamp_seconds)
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: No cluster reports its backups
          description: Check that the metrics file is written, and that node_exporter reads its folder.

      # The second condition covers metrics that were written on the machine with the wrong clock.
      - alert: RunbookBackupDatedInFuture
        expr: runbook_backup_future_dated > 0 or runbook_backup_latest_timestamp_seconds > time() + 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: a backup is dated in the future"
          description: Check the clock of the machine that makes the backups, then delete that backup from the store.

      - alert: RunbookBackupCheckFailed
        expr: runbook_backup_check_passed == 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: the last backup that was {{ $labels.kind }} did not pass"
          description: >-
            This backup may not restore the cluster. Read the result beside it in the store, take a new backup, and check
            that one.

      - alert: RunbookBackupVerificationTooOld
        expr: time() - runbook_backup_check_passed_timestamp_seconds{kind="verified"} > 8 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: no backup was verified for {{ $value | humanizeDuration }}"
          description: Verify the newest backup, and read the log of the schedule that should have done it.

      - alert: RunbookBackupDrillTooOld
        expr: time() - runbook_backup_check_passed_timestamp_seconds{kind="drilled"} > 35 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: no restore was drilled for {{ $value | humanizeDuration }}"
          description: Drill a restore of the newest backup, so that you know that it works, and how long it takes.

      - alert: RunbookBackupShrank
        expr: runbook_backup_latest_size_bytes < 0.5 * max_over_time(runbook_backup_latest_size_bytes[2d])
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: the newest backup is half as large as one of the last two days, or less"
          description: >-
            After a defragmentation or a large deletion this is expected. Otherwise objects may be lost: compare the last
            two backups with `runbook snapshot diff`.

  # From `runbook inventory certificates --metrics FILE`.
  - name: runbook-certificates
    rules:
      - alert: RunbookCertificateExpires
        expr: min by (host) (runbook_certificate_expiry_timestamp_seconds{authority="false"}) - time() < 30 * 86400
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.host }}: a certificate of the control plane expires in {{ $value | humanizeDuration }}"
          description: Run `runbook apply renew-certificates -i INVENTORY`.

      - alert: RunbookAuthorityExpires
        expr: min by (subject) (runbook_certificate_expiry_timestamp_seconds{authority="true"}) - time() < 365 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The authority {{ $labels.subject }} expires in {{ $value | humanizeDuration }}"
          description: No renewal postpones that. A new authority has to reach every node, kubeconfig and pod before.
