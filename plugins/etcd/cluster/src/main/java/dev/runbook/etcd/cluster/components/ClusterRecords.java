package dev.runbook.etcd.cluster.components;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.Lineage;

/** Writes the file {@link ClusterRecord#PATH}. */
public final class ClusterRecords {
    private ClusterRecords() {}

    /** Returns the action that replaces the file. It has no secrets, and {@code doctor} may run without root. */
    public static Action write(Lineage lineage) {
        return PathAction.write(ClusterRecord.PATH, SecretText.of(lineage.format()))
                .withAttributes(RequestedFileAttributes.of(new PathAttributes("0644", 0, 0)));
    }
}
