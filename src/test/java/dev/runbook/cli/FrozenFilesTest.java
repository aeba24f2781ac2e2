package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.HostPlanFile;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.planfile.SavedPlanFile;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupLocation.BackupSelector;
import dev.runbook.etcd.backup.catalog.BackupVerifier;
import dev.runbook.etcd.backup.store.directory.FileSystemBackupStore;
import dev.runbook.etcd.cluster.facts.file.FactsFile;
import dev.runbook.etcd.core.history.ChangeFile;
import dev.runbook.etcd.history.select.SideEvidence;
import dev.runbook.etcd.history.store.BackupFinder;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that this build reads the files that earlier builds wrote. If one of these tests fails, change the code and not
 * the files. See "Stored names" in docs/maintainers/releases.md.
 */
class FrozenFilesTest {
    private static final Path STORED = Path.of("test/resources/stored").toAbsolutePath();

    /**
     * An encrypted and signed backup of three etcd 3.5.16 members, from before stored names were explicit. It must stay
     * readable for good. Its keys were created for this test and protect nothing else.
     */
    private static final Path BACKUP = STORED.resolve("backup1");

    private static final String BACKUP_CHECKSUMS_SHA256 =
            "934e495c9b726aab3a224cc60f9de24bdf2b500b240e21951466d680f1473497";

    /**
     * What an earlier build wrote about one etcd 3.4.23 member: the shipped log (plain, encrypted, and also signed), the host's
     * archive in three variants, the old values that {@code history} keeps, and a host plan of two stages. The archives
     * begin at revision 2, the stores at revision 5, and all end at revision 8. {@code FrozenHistoryTest} replays them.
     */
    private static final Path HISTORY = STORED.resolve("history1");

    private static final String HISTORY_CHECKSUMS_SHA256 =
            "84753b70f2c8d0f2122b99e45aa7da4d790b2d9d8e4b5221cd2289c4e80e5d04";

    /** The files of the current formats. The script {@code freeze} creates this directory for a new format number. */
    private static final Path CURRENT = STORED.resolve(
            "journal" + RunEvent.FORMAT + "-plan" + SavedPlanFile.VERSION + "-facts" + FactsFile.VERSION);

    /** Matches a line of names.txt for a field that a file must contain. The group that matches is its parent. */
    private static final Pattern REQUIRED_FIELD = Pattern.compile("([^: ]+:)\\w+ \\w+|([^: ]+:\\S+)\\.\\w+ \\w+");

    @Test
    void frozenFilesHaveNotBeenEdited() throws IOException {
        assertThat(computeSha256(BACKUP.resolve("SHA256SUMS"))).isEqualTo(BACKUP_CHECKSUMS_SHA256);
        assertThat(computeSha256(HISTORY.resolve("SHA256SUMS"))).isEqualTo(HISTORY_CHECKSUMS_SHA256);
        for (var directory : List.of(BACKUP, HISTORY, CURRENT)) {
            var checksums = directory.resolve("SHA256SUMS");
            var actual = new ArrayList<String>();
            try (var files = Files.walk(directory)) {
                for (var file : files.filter(Files::isRegularFile)
                        .filter(path -> !path.equals(checksums))
                        .toList()) {
                    actual.add(computeSha256(file) + "  " + directory.relativize(file));
                }
            }
            assertThat(actual).containsExactlyInAnyOrderElementsOf(Files.readAllLines(checksums));
        }
    }

    @Test
    void findsDecryptsAndVerifiesBackupOfFormat1(@TempDir Path scratch) throws IOException {
        var now = Instant.parse("2027-01-01T00:00:00Z");
        var signers = Optional.of(AllowedSigners.read(BACKUP.resolve("signing.key.pub")));
        try (var store = new FileSystemBackupStore(BACKUP.resolve("prod"))) {
            var backup = new BackupFinder(new StoreSource(store, signers, now), SideEvidence.NONE)
                    .find(new BackupSelector.LatestBackupSelector(true))
                    .backup();
            var fetcher = new BackupFetcher(
                    store, AgeDecryptionKeys.read(BACKUP.resolve("backup.key")), signers, (_, _, _) -> {});

            var check = new BackupVerifier(fetcher, Clock.fixed(now, ZoneOffset.UTC)).verify(backup, scratch);

            assertThat(check.passed()).as(check.result()).isTrue();
            assertThat(check.result())
                    .contains("revision 3; KV hash 1839523474 matches", "files of 3 hosts", "every part is signed");
            assertThat(fetcher.fetchHostFiles(backup).values())
                    .allSatisfy(host -> assertThat(host.archive()
                                    .readFileText("/etc/default/etcd")
                                    .orElseThrow())
                            .contains("ETCD_NAME=" + host.content().host()));
        }
    }

    @Test
    void readsJournals() throws IOException {
        assertThat(RunHistoryFormatter.describeStatus(JournalFile.readRun(CURRENT.resolve("journal.jsonl"))))
                .isEqualTo("succeeded");
        var everyRecord = CURRENT.resolve("every-record.jsonl");
        assertThat(JournalFile.read(everyRecord)).hasSameSizeAs(Files.readAllLines(everyRecord));
    }

    @Test
    void readsHostPlanOfFormat4() throws IOException {
        var file = new HostPlanFile(Files.readString(HISTORY.resolve("host.plan")));

        var stored = HostPlanFile.join(List.of(file));

        assertThat(stored.sha256()).isEqualTo(file.computeSha256("a"));
        assertThat(stored.planned().missing().orElseThrow().hosts()).isEmpty();
        assertThat(stored.planned().plan().stages()).hasSize(2);
        assertThat(stored.planned().plan().steps().toString()).contains("Read a value", "/var/lib/frozen");
    }

    @Test
    void readsOldValuesInChangeFilesOfFormat1() throws IOException {
        var oldValues = new TreeMap<Long, String>();
        try (var files = Files.list(HISTORY.resolve("old-values"))) {
            for (var file : files.toList()) {
                ChangeFile.open(file)
                        .forEachChange(change -> change.previousValue()
                                .filter(value -> value.byteSize() > 0)
                                .ifPresent(value -> oldValues.put(
                                        change.revision(),
                                        change.kind() + " " + change.key() + " "
                                                + new String(
                                                        value.toArray(ValueLayout.JAVA_BYTE),
                                                        StandardCharsets.UTF_8))));
            }
        }

        var format = """
                %s /registry/configmaps/shop/%2$s {"apiVersion":"v1","kind":"ConfigMap",\
                "metadata":{"name":"%2$s","namespace":"shop"},"data":{"value":"one"}}""";
        assertThat(oldValues)
                .isEqualTo(Map.of(6L, format.formatted("WRITE", "base"), 7L, format.formatted("DELETION", "gone")));
    }

    @Test
    void readsSavedPlan() throws IOException {
        assertThat(SavedPlanFile.read(Catalog.installed(), "plan.json", Files.readString(CURRENT.resolve("plan.json"))))
                .isInstanceOfSatisfying(
                        SavedPlanFile.ParseResult.ParsedPlan.class,
                        parsed -> assertThat(parsed.saved().plan().hosts()).containsExactly("cp1", "cp2", "cp3"));
    }

    @Test
    void readsFactsFile() throws IOException {
        assertThat(FactsFile.read("facts.json", Files.readString(CURRENT.resolve("facts.json"))))
                .isInstanceOfSatisfying(
                        FactsFile.ParseResult.ParsedFacts.class,
                        parsed -> assertThat(parsed.facts().hosts()).containsOnlyKeys("cp1", "cp2", "cp3"));
    }

    /** Covers the names that the sample files do not happen to contain. */
    @Test
    void keepsEveryFrozenNameAndAddsOnlyOptionalFields() throws IOException {
        var frozen = new ArrayList<>(Files.readAllLines(CURRENT.resolve("names.txt")));
        if (!frozen.contains("host-plan-index:format integer")) {
            // The plan files on hosts have a format number of their own, and a file without that number is refused.
            frozen.removeIf(line -> line.startsWith("host-plan-"));
        }
        var current = StoredNameCatalog.listAll();

        assertThat(frozen.stream().filter(line -> !current.contains(line)))
                .as("names that existing files may contain; keep them with @StoredName")
                .isEmpty();
        assertThat(current.stream().filter(line -> !frozen.contains(line) && isRequiredFieldOfObjectIn(frozen, line)))
                .as("new fields that existing files lack; make them Optional")
                .isEmpty();
    }

    private static boolean isRequiredFieldOfObjectIn(List<String> names, String line) {
        var field = REQUIRED_FIELD.matcher(line);
        return field.matches()
                && names.contains((field.group(1) == null ? field.group(2) : field.group(1)) + " object");
    }

    private static String computeSha256(Path file) throws IOException {
        return StreamDigest.of(Files.readAllBytes(file)).sha256();
    }
}
