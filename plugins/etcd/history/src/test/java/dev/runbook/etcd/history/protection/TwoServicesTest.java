package dev.runbook.etcd.history.protection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.history.protection.ProtectedStore.Keys;
import dev.runbook.etcd.history.protection.ProtectionVerdict.Cause;
import dev.runbook.etcd.history.select.SideEvidence;
import dev.runbook.etcd.history.store.BackupFinder;
import dev.runbook.etcd.history.store.MetadataCache;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decisions of two services with different keys that protect one cluster into one store. */
class TwoServicesTest {
    private final Keys keys = new Keys(List.of("recovery", "first"), ProtectedStore.createSigner());
    private final ProtectedStore site = new ProtectedStore(keys);
    private final Service first = new Service(keys, /* canShip= */ true);

    TwoServicesTest() throws IOException {
        site.recordCheck(first.findLatest(), CheckLevel.DRILLED);
    }

    private final class Service {
        private final Keys keys;
        private final boolean canShip;
        private final ProtectionSettings settings;
        private final Instant started = site.store.now;
        private int backups;

        Service(Keys keys, boolean canShip) {
            this.keys = keys;
            this.canShip = canShip;
            settings = ProtectedStore.SETTINGS.with(Setting.ENCRYPT_TO, keys.recipients());
        }

        StoreSource open() throws IOException {
            return new StoreSource(site.store, keys.toSigners(), site.store.now);
        }

        ProtectionStatus read() throws IOException {
            return ProtectionStatus.read(open(), new MetadataCache(), settings);
        }

        Optional<Cause> findCause() throws IOException {
            return read().verdict().risk().map(ProtectionVerdict.Risk::cause);
        }

        /** Returns the backup that a restore would use with the recovery file of this service. */
        Backup findLatest() throws IOException {
            var bases = new BackupFinder(open(), SideEvidence.NONE).findBases();
            return bases.backup();
        }

        /** Does the work that is due. */
        void run() throws IOException {
            site.keys = keys;
            var status = read();
            var summary = status.verdict().store();
            var now = site.store.now;
            if (status.allowsDuties(canShip, now)) {
                if (Duty.findBackupNeed(summary, Optional.empty(), settings, started, now)
                        .isPresent()) {
                    site.backUp();
                    backups++;
                } else if (Duty.VERIFICATION.isDue(summary, settings, now)) {
                    site.recordCheck(summary.base().orElseThrow(), CheckLevel.VERIFIED);
                }
            }
            if (canShip) {
                site.ship(Duration.ofSeconds(5), new byte[] {1});
            }
        }
    }

    private void runRounds(int rounds, Duration pause, Service... services) throws IOException {
        for (int round = 0; round < rounds; round++) {
            site.store.now = site.store.now.plus(pause);
            for (var service : services) {
                service.run();
            }
        }
    }

    private void runMinutes(int minutes, Service... services) throws IOException {
        runRounds(minutes, Duration.ofMinutes(1), services);
    }

    @Test
    void takesOneBackupOnSecondMachineWithSameRecoveryFile() throws IOException {
        runMinutes(1, first);
        var second = new Service(new Keys(List.of("recovery", "second"), keys.signer()), /* canShip= */ true);

        runRounds(4, Duration.ofMinutes(25), first, second);

        assertThat(List.of(first.backups, second.backups)).containsExactly(0, 1);
        assertThat(StoreSummary.listRecipients(first.findLatest())).contains("recovery");
        assertThat(second.findCause()).isEmpty();
        assertThat(first.findCause()).contains(Cause.OTHER_SERVICE);

        runRounds(3, Duration.ofMinutes(25), first);
        runMinutes(1, first);

        assertThat(first.backups).as("after the second service has stopped").isOne();
        assertThat(first.findCause()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"other, true", "other, false", "recovery, true"})
    void leavesStoreOfOtherKeysAloneEvenWhileItsServiceIsDown(String recipient, boolean signs) throws IOException {
        runMinutes(1, first);
        var signer = ProtectedStore.createSigner().filter(_ -> signs);
        var second = new Service(new Keys(List.of(recipient), signer), /* canShip= */ false);

        runMinutes(3, first, second);
        runMinutes(3, second);

        assertThat(List.of(first.backups, second.backups)).containsExactly(0, 0);
        assertThat(StoreSummary.listRecipients(first.findLatest())).contains("first");
        assertThat(second.findCause()).isPresent();
    }

    /** The shipper of the service with the older backup refuses to continue. */
    @Test
    void yieldsToShippingServiceAfterBothHaveTakenBackup() throws IOException {
        runMinutes(1, first);
        var winner = new Service(new Keys(List.of("other"), ProtectedStore.createSigner()), /* canShip= */ true);
        var loser = new Service(keys, /* canShip= */ false);
        site.keys = winner.keys;
        site.backUp();

        runMinutes(5, winner, loser);

        assertThat(List.of(winner.backups, loser.backups)).containsExactly(0, 0);
        assertThat(loser.findCause()).contains(Cause.BACKUP_DAMAGED);

        runMinutes(2, loser);

        assertThat(loser.backups).as("after the other service has stopped").isOne();
    }

    @ParameterizedTest
    @CsvSource({"recovery, true", "other, true", "other, false"})
    void replacesSingleBackupWithOtherKeysAtOnce(String recipient, boolean hasSameSigner) throws IOException {
        runMinutes(1, first);
        site.keys = new Keys(List.of(recipient), hasSameSigner ? keys.signer() : ProtectedStore.createSigner());
        site.backUp();

        runMinutes(1, first);

        assertThat(first.backups).isOne();
    }

    @Test
    void replacesOnlyBackupIfItsSignatureIsDamaged() throws IOException {
        site.store.overwrite(first.findLatest().name().baseName() + ".db.json.sig", new byte[] {1});
        assertThatThrownBy(first::findLatest).hasMessageContaining("is corrupt");

        runMinutes(1, first);

        assertThat(first.backups).isOne();
    }
}
