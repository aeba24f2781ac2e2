package dev.runbook.etcd.backup.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.formats.json.JsonRecordMapper;
import dev.runbook.engine.transport.Hashes;
import dev.runbook.engine.transport.TarArchives;
import dev.runbook.engine.transport.TarArchives.Entry;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive.InvalidArchiveException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class HostFileTarArchiveTest {
    private static final Entry KEY = TarArchives.file("/etc/kubernetes/pki/ca.key", 0600, "key");

    static HostFileTarArchive read(Entry... entries) throws IOException {
        return HostFileTarArchive.read(new ByteArrayInputStream(TarArchives.of(List.of(entries))));
    }

    @Test
    void preservesPathsHashesAndContentsOfArchivedFiles() throws IOException {
        var archive = read(
                TarArchives.directory("/usr/lib/systemd/system", 0755),
                TarArchives.file("/usr/lib/systemd/system/etcd.service", 0644, "[Unit]\n"),
                TarArchives.link("/etc/systemd/system/alias.service", "/lib/systemd/system/etcd.service"));
        assertThat(archive.readFileText("/etc/systemd/system/alias.service")).contains("[Unit]\n");
        assertThat(archive.readFileText("/etc/none")).isEmpty();
        assertThat(archive.computeChecksumsByPath())
                .isEqualTo(Map.of(
                        "/usr/lib/systemd/system/etcd.service",
                        Hashes.sha256("[Unit]\n"),
                        "/etc/systemd/system/alias.service",
                        "-> /lib/systemd/system/etcd.service"));
        assertThat(archive.paths().getFirst().attributes()).hasToString("0755 0:0");
    }

    @Test
    void dropsSetuidAndSetgidBits() throws IOException {
        assertThat(read(TarArchives.file("/etc/kubernetes/notes", 06755, "text"))
                        .paths()
                        .getFirst()
                        .attributes())
                .hasToString("0755 0:0");
    }

    static Stream<Arguments> refused() {
        return Stream.of(
                Arguments.of("could escape its directory", TarArchives.file("/etc/kubernetes/../shadow", 0600, "x")),
                Arguments.of("could escape its directory", TarArchives.file("/etc//shadow", 0600, "x")),
                Arguments.of("belongs to the operating system", TarArchives.link("/etc", "kubernetes")),
                Arguments.of("control characters", TarArchives.file("/etc/a\nb", 0600, "x")),
                Arguments.of("appears twice in the archive", KEY),
                Arguments.of(
                        "link that points outside the archive, to /etc/shadow",
                        TarArchives.link("/etc/x/y", "/etc/shadow")),
                Arguments.of(
                        "link that points outside the archive",
                        TarArchives.link("/etc/kubernetes/x", "../../../../root/x")),
                Arguments.of("link that points outside the archive", TarArchives.link("/etc/loop", "loop")),
                Arguments.of("which is not a directory", TarArchives.file("/etc/kubernetes/pki/ca.key/x", 0600, "x")),
                Arguments.of("is not a regular file", TarArchives.entry("/dev/x/null", TarConstants.LF_CHR, 0600, "")),
                Arguments.of("is not a regular file", TarArchives.entry("/etc/h/ard", TarConstants.LF_LINK, 0600, "")));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void rejectsUnsafeArchiveEntries(String expectedMessage, Entry entry) {
        assertThatThrownBy(() -> read(KEY, entry))
                .isInstanceOf(InvalidArchiveException.class)
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void rejectsCorruptArchives() throws IOException {
        var complete = TarArchives.of(List.of(KEY));
        for (int length : new int[] {0, 100, 513}) {
            assertThatThrownBy(() -> HostFileTarArchive.read(new ByteArrayInputStream(Arrays.copyOf(complete, length))))
                    .as("%s bytes", length)
                    .isInstanceOf(InvalidArchiveException.class);
        }
        var text = "no tar archive at all ".repeat(100).getBytes(java.nio.charset.StandardCharsets.UTF_8);
        assertThatThrownBy(() -> HostFileTarArchive.read(new ByteArrayInputStream(text)))
                .isInstanceOf(InvalidArchiveException.class);
    }

    @Test
    void requiresManifestToListSameFilesAsArchive(@TempDir Path directory) throws IOException {
        var tar = Files.write(directory.resolve("cp1.tar"), TarArchives.of(List.of(KEY)));
        var expectedListing = Map.of("/etc/kubernetes/pki/ca.key", Hashes.sha256("key"));
        writeManifest(directory.resolve("cp1.json"), expectedListing);
        assertThat(HostFileTarArchive.read(tar).computeChecksumsByPath()).isEqualTo(expectedListing);

        writeManifest(directory.resolve("cp1.json"), Map.of());
        assertThatThrownBy(() -> HostFileTarArchive.read(tar))
                .isInstanceOf(InvalidArchiveException.class)
                .hasMessageContaining("ca.key does not match its entry in the manifest");
    }

    private static void writeManifest(Path path, Map<String, String> files) {
        var manifest = new BackupManifest(
                BackupManifest.FORMAT,
                "prod-20260102T030405Z-r5",
                "cp1",
                Instant.EPOCH,
                new BackupManifest.StoredObjectInfo("cp1.tar.zst.age", 1, "", 1, "", List.of()),
                new BackupManifest.Files("cp1", "kubeadm", new TreeMap<>(files)),
                new BackupManifest.CreatorInfo("me@here", "run", "1"),
                Optional.empty());
        JsonRecordMapper.createMapper().writeValue(path.toFile(), manifest);
    }
}
