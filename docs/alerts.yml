# Prometheus alerting rules for the backup metrics. See how-to/schedule-backups.md.
groups:
  # A cluster with `runbook protect` needs only this group. Remove the group if you have only scheduled backups.
  - name: runbook-protection
    rules:
      - alert: RunbookClusterNotProtected
        expr: runbook_backup_protected == 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} is not protected: {{ $labels.cause }}"
          description: Run `runbook backups status`, which prints the cause and its fix.

      # The file of the metrics vanishes with the service, and stays unchanged while the store is unreadable.
      - alert: RunbookProtectionUnknown
        expr: time() - max_over_time(runbook_backup_verdict_timestamp_seconds[7d]) > 10 * 60
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: the store was last judged {{ $value | humanizeDuration }} ago"
          description: Run `systemctl status runbook-protect-CLUSTER` on the machine that protects the cluster.

  # The thresholds assume a daily backup, a weekly verification and a monthly restore drill. Adjust them to your schedule.
  - name: runbook-backups
    rules:
      - alert: RunbookBackupTooOld
        expr: time() - runbook_backup_latest_timestamp_seconds > 26 * 3600
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: the newest backup is {{ $value | humanizeDuration }} old"
          description: >-
            A restore would lose all later writes. Check the log of the scheduled run (journalctl -u, syslog or
            kubectl logs), and take a backup manually. If no backup exists, the age is counted from 1970.

      # A cluster that was never backed up reports the timestamp 0. This alert fires when the metric is missing
      # altogether.
      - alert: RunbookBackupUnknown
        expr: absent(runbook_backup_latest_timestamp_seconds)
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: No cluster is reporting backup metrics
          description: Check that the metrics file is written, and that node_exporter reads its directory.

      # Only a store with a shipped log has this metric, so the second condition covers a log that has been deleted.
      # The threshold assumes that the metrics are written every five minutes.
      - alert: RunbookRecoverablePointTooOld
        expr: >-
          time() - (runbook_backup_recoverable_timestamp_seconds or max_over_time(runbook_backup_recoverable_timestamp_seconds[7d])) > 15 * 60
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: the newest point that the store can restore is {{ $value | humanizeDuration }} old"
          description: Check the log of `runbook backups ship`. `runbook backups list STORE` shows gaps and damaged pieces.

      # The second condition covers metrics that were written on the machine with the wrong clock.
      - alert: RunbookBackupDatedInFuture
        expr: runbook_backup_future_dated > 0 or runbook_backup_latest_timestamp_seconds > time() + 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: a backup is dated in the future"
          description: Check the clock of the machine that creates the backups, then delete that backup from the store.

      - alert: RunbookBackupShowsDataLoss
        expr: runbook_backup_data_lost == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: the newest backup lacks writes of an earlier backup"
          description: Run `runbook backups status STORE`, which prints the commands to restore the earlier data or to accept the new data.

      - alert: RunbookBackupCheckFailed
        expr: runbook_backup_check_passed == 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }}: the most recently {{ $labels.kind }} backup failed its check"
          description: >-
            This backup may not restore the cluster. Read the check result that is stored next to the backup.
            After a verification, take a new backup and check it. After a drill, repeat the drill to see the cause.

      - alert: RunbookBackupUnreadableByKubernetes
        expr: runbook_backup_drill_api_server_passed == 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: the trial API server of the last drill could not read every object"
          description: The output of the drill names the keys. Repair them in the cluster, then take a new backup and repeat the drill.

      - alert: RunbookBackupVerificationTooOld
        expr: time() - runbook_backup_check_passed_timestamp_seconds{kind="verified"} > 8 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: no backup has been verified for {{ $value | humanizeDuration }}"
          description: Verify the newest backup, and check the log of the scheduled verification.

      - alert: RunbookBackupDrillTooOld
        expr: time() - runbook_backup_check_passed_timestamp_seconds{kind="drilled"} > 35 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: no restore drill has passed for {{ $value | humanizeDuration }}"
          description: Run a restore drill with the newest backup to confirm that it works and to measure how long it takes.

      - alert: RunbookBackupShrank
        expr: runbook_backup_latest_size_bytes < 0.5 * max_over_time(runbook_backup_latest_size_bytes[2d])
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }}: the newest backup is less than half the size of the largest backup in the last two days"
          description: >-
            This is expected after a defragmentation or a large deletion. Otherwise, objects may have been lost. Compare the last
            two backups with `runbook snapshot diff`.

  # These metrics are written by `runbook doctor --metrics FILE`.
  - name: runbook-certificates
    rules:
      - alert: RunbookCertificateExpires
        expr: min by (host) (runbook_certificate_expiry_timestamp_seconds{authority="false"}) - time() < 30 * 86400
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.host }}: a control-plane certificate expires in {{ $value | humanizeDuration }}"
          description: Run `runbook apply renew-certificates -i INVENTORY`.

      - alert: RunbookAuthorityExpires
        expr: min by (subject) (runbook_certificate_expiry_timestamp_seconds{authority="true"}) - time() < 365 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The CA certificate {{ $labels.subject }} expires in {{ $value | humanizeDuration }}"
          description: Renewing certificates does not extend the CA. Distribute a new CA to every node, kubeconfig and pod before it expires.
