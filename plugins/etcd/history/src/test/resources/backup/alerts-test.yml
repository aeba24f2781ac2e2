# Run by `promtool test rules`: times count from 1970, so an age is that of the test.
rule_files: [../../../../../../../docs/alerts.yml]
evaluation_interval: 1h

tests:
  - name: A backup a day, verified and drilled, is silent; one that ends is reported
    interval: 1h
    input_series:
      # Taken at 0:00 each day until the third, never again.
      - series: runbook_backup_latest_timestamp_seconds{cluster="prod"}
        values: 0x23 86400x23 172800x100
      - series: runbook_backup_check_passed{cluster="prod",kind="verified"}
        values: 1x200
      - series: runbook_backup_latest_size_bytes{cluster="prod"}
        values: 100x200
    alert_rule_test:
      - {eval_time: 47h, alertname: RunbookBackupTooOld}
      - {eval_time: 47h, alertname: RunbookBackupUnknown}
      - {eval_time: 47h, alertname: RunbookBackupCheckFailed}
      - {eval_time: 47h, alertname: RunbookBackupShrank}
      - {eval_time: 74h, alertname: RunbookBackupTooOld}
      - eval_time: 75h
        alertname: RunbookBackupTooOld
        exp_alerts:
          - exp_labels: {cluster: prod, severity: critical}
            exp_annotations:
              summary: "prod: the newest backup is 1d 3h 0m 0s old"
              description: >-
                A restore would lose all later writes. Check the log of the scheduled run (journalctl -u, syslog or kubectl logs), and take a backup manually. If no backup exists, the age is counted from 1970.

  - name: Checks that failed, or are too old
    interval: 1d
    input_series:
      - series: runbook_backup_latest_timestamp_seconds{cluster="prod"}
        values: 0+86400x60
      - series: runbook_backup_check_passed{cluster="prod",kind="drilled"}
        values: 1x9 0x50
      - series: runbook_backup_drill_api_server_passed{cluster="prod"}
        values: 1x20 0x39
      - series: runbook_backup_data_lost{cluster="prod"}
        values: 0x20 1x39
      - series: runbook_backup_check_passed_timestamp_seconds{cluster="prod",kind="verified"}
        values: 0x60
      - series: runbook_backup_check_passed_timestamp_seconds{cluster="prod",kind="drilled"}
        values: 0x60
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8d
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9d
        exp_samples:
          - {labels: '{alertname="RunbookBackupVerificationTooOld"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 36d
        exp_samples:
          - {labels: '{alertname="RunbookBackupCheckFailed"}', value: 1}
          - {labels: '{alertname="RunbookBackupDrillTooOld"}', value: 1}
          - {labels: '{alertname="RunbookBackupShowsDataLoss"}', value: 1}
          - {labels: '{alertname="RunbookBackupUnreadableByKubernetes"}', value: 1}
          - {labels: '{alertname="RunbookBackupVerificationTooOld"}', value: 1}

  - name: A backup of half the size is reported for two days
    interval: 1h
    input_series:
      - series: runbook_backup_latest_size_bytes{cluster="prod"}
        values: 100x23 49x100
      - series: runbook_backup_latest_size_bytes{cluster="test"}
        values: 100x23 51x100
    promql_expr_test:
      - expr: ALERTS{alertname="RunbookBackupShrank"}
        eval_time: 30h
        exp_samples:
          - labels: 'ALERTS{alertname="RunbookBackupShrank",alertstate="firing",cluster="prod",severity="warning"}'
            value: 1
      - expr: ALERTS{alertname="RunbookBackupShrank"}
        eval_time: 73h

  - name: No metrics at all
    interval: 1m
    alert_rule_test:
      - {eval_time: 14m, alertname: RunbookBackupUnknown}
      - eval_time: 2h
        alertname: RunbookBackupUnknown
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No cluster is reporting backup metrics
              description: Check that the metrics file is written, and that node_exporter reads its directory.

  - name: A backup that is dated in the future is reported
    interval: 1h
    input_series:
      - series: runbook_backup_future_dated{cluster="prod"}
        values: 0 1 0 0
      - series: runbook_backup_latest_timestamp_seconds{cluster="prod"}
        values: 0 0 0 2592000
    alert_rule_test:
      - {eval_time: 0h, alertname: RunbookBackupDatedInFuture}
      - eval_time: 1h
        alertname: RunbookBackupDatedInFuture
        exp_alerts: &future
          - exp_labels: {cluster: prod, severity: warning}
            exp_annotations:
              summary: "prod: a backup is dated in the future"
              description: Check the clock of the machine that creates the backups, then delete that backup from the store.
      - {eval_time: 2h, alertname: RunbookBackupDatedInFuture}
      - {eval_time: 3h, alertname: RunbookBackupDatedInFuture, exp_alerts: *future}

  - name: A shipper that has died is reported, and so is a log that has been deleted
    interval: 5m
    input_series:
      - series: runbook_backup_recoverable_timestamp_seconds{cluster="died"}
        values: 0+300x12 3600x24
      - series: runbook_backup_recoverable_timestamp_seconds{cluster="deleted"}
        values: 0+300x12 stale
      - series: runbook_backup_recoverable_timestamp_seconds{cluster="healthy"}
        values: 0+300x36
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="RunbookRecoverablePointTooOld"})
        eval_time: 1h
      - expr: count by (cluster) (ALERTS{alertname="RunbookRecoverablePointTooOld"})
        eval_time: 2h
        exp_samples:
          - {labels: '{cluster="died"}', value: 1}
          - {labels: '{cluster="deleted"}', value: 1}
