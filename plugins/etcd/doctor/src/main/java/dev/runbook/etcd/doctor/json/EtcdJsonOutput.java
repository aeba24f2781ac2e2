package dev.runbook.etcd.doctor.json;

import dev.runbook.engine.controller.reports.json.JsonOutputRecord;

/** One line of JSON output from the etcd plugin. */
public sealed interface EtcdJsonOutput extends JsonOutputRecord.PluginJsonOutput
        permits BackupJsonOutput,
                HealthJsonOutput,
                HistoryJsonOutput,
                OutageJsonOutput,
                SnapshotDiffJsonOutput,
                SnapshotJsonOutput {}
