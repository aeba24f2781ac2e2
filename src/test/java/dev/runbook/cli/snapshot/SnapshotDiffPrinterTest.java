package dev.runbook.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.core.objects.KeyChange;
import dev.runbook.etcd.core.objects.KeyChange.ChangeType;
import dev.runbook.etcd.operations.restore.RestoreDiffCounter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the text with which a plan shows the data that a restore loses. */
class SnapshotDiffPrinterTest {
    @Test
    void countsObjectsThatRestoreDeletesRecreatesAndReverts() {
        var counts = new RestoreDiffCounter();
        counts.accept(new KeyChange(ChangeType.DELETED, "/registry/configmaps/shop/prices", 0, 11));
        counts.accept(new KeyChange(ChangeType.DELETED, "/registry/configmaps/shop/stock", 0, 12));
        counts.accept(new KeyChange(ChangeType.DELETED, "/registry/secrets/bank/password", 0, 13));
        counts.accept(new KeyChange(ChangeType.RESTORED, "/registry/secrets/bank/token", 5, 0));
        counts.accept(new KeyChange(ChangeType.REVERTED, "/registry/configmaps/shop/hours", 6, 14));
        counts.accept(new KeyChange(ChangeType.REVERTED, "/registry/masterleases/192.0.2.11", 7, 15));
        counts.accept(new KeyChange(ChangeType.DELETED, "/registry/peerserverleases/apiserver-a", 0, 16));

        assertThat(SnapshotDiffPrinter.renderOverview(counts))
                .containsExactly(
                        "This restore deletes 3 objects (configmaps: 2, secrets: 1): configmaps/shop/prices, configmaps/shop/stock, secrets/bank/password."
                                + " It recreates 1 object (secrets: 1): secrets/bank/token."
                                + " It reverts 1 object to an older version (configmaps: 1): configmaps/shop/hours.");
        assertThat(SnapshotDiffPrinter.renderLines(counts))
                .map(line -> line.strip().replaceAll(" +", " "))
                .containsExactly(
                        "RESOURCE NAMESPACE DELETED RESTORED REVERTED",
                        "configmaps shop 2 0 1",
                        "secrets bank 1 1 0",
                        "A restore would delete 3 objects, recreate 1 object and revert 1 object to an older version.");
    }

    @Test
    void namesFirstObjectsThatPeopleMadeAndOnlyCountsEventsAndLeases() {
        var counts = new RestoreDiffCounter();
        for (var name : List.of(
                "configmaps/shop/kube-root-ca.crt",
                "events/shop/a.1",
                "leases/shop/b",
                "secrets/shop/c",
                "secrets/shop/d",
                "secrets/shop/e",
                "secrets/shop/f")) {
            counts.accept(new KeyChange(ChangeType.DELETED, "/registry/" + name, 0, 11));
        }
        counts.accept(new KeyChange(ChangeType.REVERTED, "/registry/leases/shop/g", 6, 14));

        assertThat(SnapshotDiffPrinter.renderOverview(counts))
                .containsExactly(
                        "This restore deletes 7 objects (secrets: 4, configmaps: 1, events: 1, leases: 1), such as secrets/shop/c, secrets/shop/d, secrets/shop/e."
                                + " It reverts 1 object to an older version (leases: 1).");
    }
}
