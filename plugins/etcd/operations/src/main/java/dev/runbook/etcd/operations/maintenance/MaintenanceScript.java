package dev.runbook.etcd.operations.maintenance;

import dev.runbook.api.action.ShellScript;
import dev.runbook.etcd.cluster.shell.EtcdToolScript;

/** The shell functions for compaction and defragmentation. */
final class MaintenanceScript {
    static final ShellScript SCRIPT =
            ShellScript.of(MaintenanceScript.class, "maintenance.sh").requiring(EtcdToolScript.SCRIPT);

    private MaintenanceScript() {}
}
