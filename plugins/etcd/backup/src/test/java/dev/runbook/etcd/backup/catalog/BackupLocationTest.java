package dev.runbook.etcd.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the ways in which an operator can specify a backup. */
class BackupLocationTest {
    private static final String STEM = "prod-20261218T145500Z-r12345";

    @ParameterizedTest
    @CsvSource({
        "s3://bucket/prod,                          s3://bucket/prod,           newest",
        "s3://bucket/prod/,                         s3://bucket/prod,           newest",
        "s3://bucket/prod/latest,                   s3://bucket/prod,           newest",
        "s3://bucket/prod/latest-verified?region=x, s3://bucket/prod?region=x,  newest verified",
        "s3://latest,                               s3://latest,                newest",
        "sftp://root@host/srv/prod/STEM,            sftp://root@host/srv/prod,  STEM db",
        "s3://bucket/prod/STEM.db.zst.age?region=x, s3://bucket/prod?region=x,  STEM db",
        "s3://bucket/prod/STEM.db.json,             s3://bucket/prod,           STEM db",
        "/srv/prod/STEM.cp1.example.org.tar.zst,    /srv/prod,                  STEM cp1.example.org",
        "/srv/prod/STEM.check-20261218T160000Z.json, /srv/prod,                 STEM db",
        "/srv/prod,                                 /srv/prod,                  newest",
    })
    void parsesStoreAndBackupSelection(String text, String store, String choice) {
        var location = BackupLocation.parse(text.replace("STEM", STEM));
        assertThat(location.store()).isEqualTo(store);
        assertThat(
                        switch (location.choice()) {
                            case BackupLocation.BackupSelector.LatestBackupSelector newest ->
                                newest.verified() ? "newest verified" : "newest";
                            case BackupLocation.BackupSelector.BackupNameSelector named ->
                                named.name().baseName() + " " + named.part();
                        })
                .isEqualTo(choice.replace("STEM", STEM));
    }

    @Test
    void doesNotTreatPlainFileAsBackupLocation() {
        for (var file : new String[] {"backup.db", "/srv/backup.db", "/srv/prod", "/srv/" + STEM + ".db", STEM}) {
            assertThat(BackupLocation.tryParse(file)).as(file).isEqualTo(Optional.empty());
        }
        for (var backup : new String[] {"s3://bucket/prod", "/srv/prod/latest", "/srv/" + STEM + ".db.zst"}) {
            assertThat(BackupLocation.tryParse(backup)).as(backup).isPresent();
        }
    }
}
