package dev.runbook.reporting.json;

import dev.runbook.reports.json.JsonOutputRecord;

/** One line of JSON output from the etcd plugin. */
public sealed interface EtcdJsonOutput extends JsonOutputRecord.PluginJsonOutput
        permits BackupJsonOutput,
                HealthJsonOutput,
                HistoryJsonOutput,
                OutageJsonOutput,
                SnapshotDiffJsonOutput,
                SnapshotJsonOutput {}
