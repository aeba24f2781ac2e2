package dev.runbook.etcd.doctor.reports;

import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.cluster.downtime.OutageJsonOutput;
import dev.runbook.etcd.cluster.snapshot.SnapshotDiffJsonOutput;
import dev.runbook.etcd.cluster.snapshot.SnapshotJsonOutput;
import dev.runbook.etcd.objects.history.HistoryJsonOutput;

/** One line of JSON output from the etcd plugin. */
public sealed interface EtcdJsonOutput extends JsonOutputRecord.PluginJsonOutput
        permits BackupJsonOutput,
                HealthJsonOutput,
                HistoryJsonOutput,
                OutageJsonOutput,
                SnapshotDiffJsonOutput,
                SnapshotJsonOutput {}
