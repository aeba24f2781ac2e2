package dev.runbook.etcd.backup.store.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoreContractTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends StoreContractTest {
    @TempDir
    Path disk;

    @Override
    protected BackupStore open() {
        return new FileSystemBackupStore(disk.resolve("backups"));
    }

    @Test
    void makesObjectsReadableOnlyByOwner() throws IOException {
        write(open(), "prod/one", "1");
        assertThat(mode(disk.resolve("backups"))).isEqualTo("rwx------");
        assertThat(mode(disk.resolve("backups/prod"))).isEqualTo("rwx------");
        assertThat(mode(disk.resolve("backups/prod/one"))).isEqualTo("rw-------");
    }

    @Test
    void ignoresFilesWithInvalidObjectNamesWhenListing() throws IOException {
        write(open(), "one", "1");
        Files.writeString(disk.resolve("backups/.two.part-0123abcd"), "left by a process that died");
        Files.createDirectory(disk.resolve("backups/lost+found"));
        assertThat(open().list("")).hasSize(1);
    }

    @Test
    void failsWhenParentDirectoryIsMissing() {
        var store = new FileSystemBackupStore(disk.resolve("mount/backups"));
        assertThat(failureKindOf(() -> store.create("one").close())).isEqualTo(FailureKind.MISSING);
        assertThat(failureKindOf(() -> store.list(""))).isEqualTo(FailureKind.MISSING);
        assertThat(disk.resolve("mount")).doesNotExist();
    }

    @Test
    void blamesObjectForFailedRead() throws IOException {
        Files.createDirectories(disk.resolve("backups/one"));

        assertThat(failureKindOf(() -> {
                    try (var content = open().read("one")) {
                        content.readAllBytes();
                    }
                }))
                .isEqualTo(FailureKind.UNREADABLE);
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
