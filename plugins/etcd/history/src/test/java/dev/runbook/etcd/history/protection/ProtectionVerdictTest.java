package dev.runbook.etcd.history.protection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.RecoverableWindow;
import dev.runbook.etcd.history.select.ServiceFindings;
import dev.runbook.etcd.history.select.Timeline;
import dev.runbook.etcd.history.shipping.BackupNeed;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtectionVerdictTest {
    private static final Instant NOW = Instant.parse("2027-01-09T12:00:00Z");
    private static final ProtectionSettings SETTINGS = ProtectionSettings.DEFAULTS
            .with(Setting.BACKUP_INTERVAL, List.of("6h"))
            .with(Setting.ENCRYPT_TO, List.of("recovery", "service"))
            .with(Setting.IDENTITY, List.of("/service.key"));

    /** Describes a protected cluster of two members, apart from one fault. */
    private static StoreSummary describeStore(String fault) {
        var taken =
                NOW.minus(Duration.ofHours(fault.equals("overdue backup") ? 12 : fault.equals("old backup") ? 6 : 5));
        var name = new BackupName("prod", taken, 7, "");
        var keys = switch (fault) {
            case "plain" -> List.<String>of();
            case "other key" -> List.of("service");
            case "other service" -> List.of("recovery", "other");
            case "new service key" -> List.of("recovery");
            default -> List.of("recovery", "service");
        };
        var members =
                List.of(new BackupManifest.Member("1", "a", List.of()), new BackupManifest.Member("2", "b", List.of()));
        var observed = members.stream()
                .filter(member -> member.name().equals("a") || !fault.equals("erased member"))
                .map(member -> ObservedMember.ofStatus(
                        member.name(), "c1", member.id(), List.of(), Optional.of("1"), List.of(), 7))
                .toList();
        var snapshot = new BackupManifest.Snapshot(
                "a",
                "3.5",
                "c1",
                members,
                7,
                Optional.empty(),
                new TreeMap<>(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(new BackupSide("a", BackupSide.Standing.CURRENT, observed, List.of())),
                Optional.of(9L),
                Optional.empty());
        var parts = new ArrayList<>(List.of(createPart(name, "db", keys, snapshot)));
        var hosts = switch (fault) {
            case "host missing" -> List.of("a");
            case "only API server" -> List.of("a", "api");
            default -> List.of("a", "b");
        };
        for (var host : hosts) {
            var profile = host.equals("api") ? "kubeadm" : "external";
            parts.add(createPart(
                    name,
                    host,
                    keys,
                    new BackupManifest.Files(host, profile, new TreeMap<>(Map.of("/etc/etcd/key", "")))));
        }
        var drill = new BackupCheckResult(
                1,
                name.baseName(),
                BackupCheckResult.CheckLevel.DRILLED,
                NOW.minus(Duration.ofHours(fault.equals("old drill") ? 48 : fault.equals("missed drill") ? 47 : 23)),
                true,
                "",
                Optional.empty(),
                Optional.of(
                        fault.equals("unreadable objects")
                                ? BackupCheckResult.TrialResult.FOUND_ERRORS
                                : BackupCheckResult.TrialResult.PASSED));
        var check = new BackupCheckResult(
                1,
                name.baseName(),
                BackupCheckResult.CheckLevel.VERIFIED,
                NOW.minus(Duration.ofMinutes(fault.equals("overdue check") ? 60 : fault.equals("old check") ? 45 : 44)),
                true,
                "",
                Optional.empty(),
                Optional.empty());
        var backup = new Backup("", name, parts, List.of(check), List.of(), false, Optional.empty());
        var damaged = new Backup(
                "",
                name,
                List.of(new BackupPart("db", Optional.empty(), parts.getFirst().manifest(), true)),
                List.of(),
                List.of(),
                false,
                Optional.empty());
        var end = NOW.minusSeconds(fault.equals("stale") ? 300 : fault.equals("future") ? -300 : 299);
        return new StoreSummary(
                "prod",
                Optional.of(fault.equals("damaged") ? damaged : backup).filter(_ -> !fault.equals("empty")),
                Optional.of(backup).filter(_ -> !fault.equals("empty")),
                Optional.of(new RecoverableWindow(7, 8, taken, end, ClusterId.parse("c1"), Timeline.Standing.OTHER))
                        .filter(_ -> !fault.equals("no log")),
                Optional.of("a gap").filter(_ -> fault.equals("gap")),
                Optional.of(NOW).filter(_ -> fault.equals("new CA")),
                Optional.of(new LossReport("/prod", "b", List.of("a"), Optional.empty(), new TreeMap<>()))
                        .filter(_ -> fault.equals("loss")),
                Optional.of("a split").filter(_ -> fault.equals("split")),
                fault.equals("obsolete backup"),
                Stream.of(ServiceFindings.Kind.values())
                        .filter(kind -> fault.equals(kind.name()))
                        .collect(Collectors.toSet()),
                switch (fault) {
                    case "no drill" -> List.of(check);
                    case "failed drill" -> List.of(drill, check, BackupCheckResult.ofFailedDrill(name, NOW, ""));
                    case "repeated drill" ->
                        List.of(BackupCheckResult.ofFailedDrill(name, Instant.EPOCH, ""), drill, check);
                    default -> List.of(drill, check);
                });
    }

    private static BackupPart createPart(
            BackupName name, String part, List<String> keys, BackupManifest.BackupContent content) {
        var manifest = new BackupManifest(
                1,
                name.baseName(),
                part,
                name.taken(),
                new BackupManifest.StoredObjectInfo(part, 1, "", 1, "", keys),
                content,
                new BackupManifest.CreatorInfo("", "", ""),
                Optional.empty());
        return new BackupPart(
                part,
                Optional.of(new StoredObject(part, 1, name.taken())),
                new BackupPart.ManifestState.ParsedManifest(manifest),
                true);
    }

    @ParameterizedTest
    @CsvSource({
        "none,               PROTECTED,",
        "missed drill,       PROTECTED,",
        "new service key,    PROTECTED,",
        "split,              UNKNOWN, STORE_UNCLEAR",
        "loss,               AT_RISK, DATA_LOST",
        "LOGIN,              AT_RISK, LOGIN_REFUSED",
        "BACKUP,             AT_RISK, BACKUP_FAILING",
        "AUDIT,              AT_RISK, AUDIT_FAILING",
        "VERIFICATION,       AT_RISK, VERIFICATION_FAILING",
        "empty,              AT_RISK, NO_BACKUP",
        "damaged,            AT_RISK, BACKUP_DAMAGED",
        "plain,              AT_RISK, NOT_ENCRYPTED",
        "other key,          AT_RISK, NOT_ENCRYPTED",
        "other service,      AT_RISK, OTHER_SERVICE",
        "gap,                AT_RISK, LOG_HAS_GAP",
        "no log,             AT_RISK, NO_LOG",
        "new CA,             AT_RISK, KEYS_MISSING",
        "stale,              AT_RISK, TOO_OLD",
        "future,             AT_RISK, TOO_OLD",
        "host missing,       AT_RISK, HOST_FILES_MISSING",
        "only API server,    AT_RISK, HOST_FILES_MISSING",
        "erased member,      PROTECTED,",
        "old backup,         PROTECTED,",
        "overdue backup,     AT_RISK, BACKUP_OVERDUE",
        "failed drill,       AT_RISK, DRILL_FAILED",
        "repeated drill,     PROTECTED,",
        "no drill,           AT_RISK, DRILL_OVERDUE",
        "old drill,          AT_RISK, DRILL_OVERDUE",
        "old check,          PROTECTED,",
        "overdue check,      AT_RISK, CHECK_OVERDUE",
        "unreadable objects, AT_RISK, OBJECTS_UNREADABLE"
    })
    void namesFirstCause(String fault, ProtectionVerdict.State state, ProtectionVerdict.@Nullable Cause cause) {
        var verdict = ProtectionVerdict.decide(describeStore(fault), SETTINGS, NOW);

        assertThat(verdict.state()).isEqualTo(state);
        assertThat(verdict.risk().map(ProtectionVerdict.Risk::cause)).isEqualTo(Optional.ofNullable(cause));
        assertThat(new VerdictFormatter(verdict, "/backups/prod").findFix().isPresent())
                .isEqualTo(cause != null);
    }

    @ParameterizedTest
    @CsvSource({
        "split,         `runbook doctor -i INVENTORY`",
        "empty,         `runbook protect USER@HOST --to /backups/prod`",
        "damaged,       `systemctl restart runbook-protect-prod`",
        "gap,           `systemctl restart runbook-protect-prod`",
        "new CA,        `systemctl restart runbook-protect-prod`",
        "stale,         `runbook protect -i /etc/runbook/prod/inventory.yml`",
        "LOGIN,         `runbook protect -i /etc/runbook/prod/inventory.yml`",
        "unreadable objects, `runbook protect -i /etc/runbook/prod/inventory.yml -e allow=trial-found-errors`",
        "failed drill,  `runbook backups verify --drill /backups/prod -i INVENTORY`",
        "overdue check, `runbook backups verify /backups/prod -i INVENTORY`"
    })
    void namesCommandThatFixesCause(String fault, String command) {
        var verdict = ProtectionVerdict.decide(describeStore(fault), SETTINGS, NOW);

        assertThat(new VerdictFormatter(verdict, "/backups/prod").findFix().orElseThrow())
                .contains(command);
    }

    @ParameterizedTest
    @CsvSource({
        "none,         c1, 1 2,",
        "none,         c1, 1 3, NEW_SETTINGS_OR_MEMBERS",
        "host missing, c1, 1 2, HOST_FILES",
        // The shipper takes the backup after a restore.
        "host missing, c2, 3 4,"
    })
    void comparesNewestBackupWithMembers(String fault, String cluster, String ids, BackupNeed.@Nullable Kind kind) {
        var listed = Stream.of(ids.split(" ", -1))
                .map(id -> new ObservedMember.ListedMember(id, List.of()))
                .toList();
        var side = new ClusterSide(
                cluster,
                listed.stream()
                        .map(member -> ObservedMember.ofStatus(
                                member.id(), cluster, member.id(), List.of(), Optional.of("1"), listed, 7))
                        .toList());

        assertThat(Duty.findBackupNeed(describeStore(fault), Optional.of(side), SETTINGS, NOW, NOW)
                        .map(BackupNeed::kind))
                .isEqualTo(Optional.ofNullable(kind));
    }

    @ParameterizedTest
    @CsvSource({
        "none,            PRUNING",
        "empty,           BACKUP",
        "old backup,      BACKUP PRUNING",
        "damaged,         BACKUP PRUNING",
        "new service key, BACKUP PRUNING",
        "old check,       VERIFICATION PRUNING",
        "missed drill,    DRILL PRUNING",
        "failed drill,    DRILL PRUNING",
        "no drill,        DRILL PRUNING"
    })
    void derivesDueDutiesFromStore(String fault, String duties) {
        assertThat(Stream.of(Duty.values())
                        .filter(duty -> duty.isDue(describeStore(fault), SETTINGS, NOW))
                        .map(Duty::name))
                .containsExactly(duties.split(" ", -1));
    }

    private static String findFix(String fault, ProtectionSettings settings) {
        var invocation = new SuggestedCommand.Invocation(List.of(), List.of("prod.yml"), List.of());
        return invocation.run(() -> new VerdictFormatter(
                        ProtectionVerdict.decide(describeStore(fault), settings, NOW), "/backups/prod")
                .findFix()
                .orElseThrow());
    }

    @Test
    void completesFixWithInventoryKeyAndAllowedCodes() {
        assertThat(findFix("loss", SETTINGS)).contains("`runbook backups accept /prod/b -i prod.yml`");
        var settings = SETTINGS.with(Setting.IDENTITY, List.of())
                .with(Setting.CREDENTIALS, List.of("/etc/runbook/prod"))
                .with(Setting.ALLOW, List.of("a", "b"));
        assertThat(findFix("no drill", settings))
                .isEqualTo("run `runbook backups verify --drill /backups/prod -i /etc/runbook/prod/inventory.yml"
                        + " --identity RECOVERY_FILE -e allow=a,b`");
    }

    @Test
    void needsOneBackupForNewIncludedPath() {
        var store = describeStore("none");
        var settings = SETTINGS.with(Setting.INCLUDE, List.of("/etc/kms"));

        assertThat(Duty.findBackupNeed(store, Optional.empty(), settings, NOW, NOW)
                        .map(BackupNeed::kind))
                .contains(BackupNeed.Kind.NEW_SETTINGS_OR_MEMBERS);
        assertThat(Duty.findBackupNeed(store, Optional.empty(), settings, NOW.minus(Duration.ofHours(5)), NOW))
                .as("after a backup with these settings")
                .isEmpty();
        var saved = SETTINGS.with(Setting.INCLUDE, List.of("/etc/etcd/"));
        assertThat(Duty.findBackupNeed(store, Optional.empty(), saved, NOW, NOW))
                .isEmpty();
    }

    @Test
    void namesCommandThatReplacesRejectedKeyOfStore() {
        var denied = BackupStoreException.forAccessDenied("rejected", "check the credentials");
        var installed = SETTINGS.with(Setting.CREDENTIALS, List.of("/etc/runbook/prod"));

        assertThat(VerdictFormatter.formatUnreadableStore("s3://bucket/prod", denied, installed)
                        .getLast())
                .contains("AWS_ACCESS_KEY_ID", "`runbook protect -i /etc/runbook/prod/inventory.yml`");
        assertThat(VerdictFormatter.formatUnreadableStore("s3://bucket/prod", denied, SETTINGS))
                .containsExactly("prod: unknown: the store cannot be read");
    }
}
