package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.ShellScript;
import dev.runbook.etcd.cluster.shell.EtcdToolScript;

/** The shell functions that prepare an upgrade or a downgrade. */
final class UpgradeScript {
    static final ShellScript SCRIPT = ShellScript.of(UpgradeScript.class, "downgrade.sh", "upgrade-probes.sh")
            .requiring(EtcdToolScript.SCRIPT);

    private UpgradeScript() {}
}
