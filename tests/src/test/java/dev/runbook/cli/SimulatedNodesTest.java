package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.cli.testing.SimulatedBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** End-to-end tests of every command on simulated hosts, without real hosts. */
@SuppressWarnings("NullAway.Init") // set before every test
@Tag("slow")
class SimulatedNodesTest {
    private static final String STACKED =
            CliRunner.home().resolve("inventory/stacked.yml").toString();
    private static final String SIMULATED =
            CliRunner.home().resolve("inventory/simulated.yml").toString();

    private CliRunner program;
    private Path snapshot;

    @TempDir
    private Path directory;

    @BeforeEach
    void backUp() throws IOException {
        program = new CliRunner(directory.resolve("state"));
        snapshot = SimulatedBackup.writeTo(directory.resolve("snapshot.db"));
    }

    private CliResult restore(String command, String runbook, String inventory, String... extraArguments) {
        var arguments = new ArrayList<>(List.of(
                command, CliRunner.shippedRunbook(runbook).toString(), "-i", inventory, "-e", "snapshot=" + snapshot));
        arguments.addAll(List.of(extraArguments));
        return program.run(arguments);
    }

    @Test
    void simulatesHostsOfRealInventoryWithoutConnecting() {
        var planned = restore("plan", "restore.yml", STACKED, "--simulate");
        assertThat(planned.exitCode()).as(planned.stderr()).isZero();
        assertThat(planned.stderr()).contains("SIMULATED: cp1, cp2, cp3");
        var applied = restore("apply", "restore.yml", STACKED, "--simulate", "-y", "-v");
        assertThat(applied.exitCode()).as(applied.stderr()).isZero();
        assertThat(applied.stdout())
                .contains(
                        "KV hash",
                        "-sim succeeded",
                        "Estimated API downtime: ",
                        "based on measurements from other clusters",
                        "\nAPI downtime: ",
                        "when the last API server accepted an authenticated request");
        assertThat(restore("plan", "restore.yml", STACKED, "--simulate").stdout())
                .containsPattern("Estimated API downtime: \\d+ s, based on run .*-sim on these hosts");
        assertThat(applied.stderr()).contains("SIMULATED: no real hosts were contacted.");
        assertThat(program.run("runs").stdout()).contains("-sim");
    }

    @ParameterizedTest
    @CsvSource({"restore.yml, 15, 0", "examples/textbook-restore.yml, 17, 2"})
    void printsRestoreOnOneScreenWithoutGapsOrWorkingPaths(String runbook, int steps, int linesOfTrialStep) {
        var applied = restore("apply", runbook, STACKED, "--simulate", "-y").expect(ExitCode.DONE);

        assertThat(applied.listSteadyLines())
                .hasSizeLessThanOrEqualTo(CliResult.MAX_RESTORE_LINES + linesOfTrialStep)
                .noneMatch(line -> line.contains("warning"));
        assertThat(applied.stdout())
                .containsSubsequence(
                        "\nData loss: ",
                        "\nDowntime: ",
                        "\nSteps:",
                        "member list: cp1=https://",
                        "\nWay back: ",
                        "\nDone.",
                        "`runbook revert " + applied.runId())
                .doesNotContain("runbook-<run-id>", "has ID ", "Recap:");
        // The result names the retained data, and no other working path.
        assertThat(applied.stdout().lines().filter(line -> line.contains("runbook-" + applied.runId())))
                .singleElement()
                .asString()
                .contains("retain the old data in ");
        for (int step = 1; step <= steps; step++) {
            assertThat(applied.stdout())
                    .containsOnlyOnce("\n%2d. ".formatted(step))
                    .containsOnlyOnce("[%2d/%d] ".formatted(step, steps));
        }
    }

    @Test
    void completesTextbookRestoreThatNeedsInterpreter() throws IOException {
        var applied = applyTextbookRestoreInBlock("when: ready").expect(ExitCode.DONE);

        assertThat(applied.stdout()).containsSubsequence("Stop every member [added]", "Commit [added]", "\nDone.");
    }

    @Test
    void refusesTextbookRestoreInBlockWithAlways() throws IOException {
        var refused = applyTextbookRestoreInBlock("always: [{debug: {msg: done}}]");

        assertThat(refused.stderr()).contains("step cannot be in a block with `always`");
        assertThat(refused.stdout()).doesNotContain("Done.");
    }

    private CliResult applyTextbookRestoreInBlock(String blockKey) throws IOException {
        var parts = Files.readString(CliRunner.shippedRunbook("examples/textbook-restore.yml"))
                .split("(?m)^steps:\n", 2);
        var text = parts[0] + "steps:\n  - set_fact: {ready: true}\n  - " + blockKey + "\n    block:\n"
                + parts[1].indent(4);
        var runbook = Files.writeString(directory.resolve("block.yml"), text);
        return program.run(
                "apply", runbook.toString(), "-i", STACKED, "-e", "snapshot=" + snapshot, "--simulate", "-y");
    }

    /** Applies a copy of the shipped restore that fails before the step with the given name. */
    private CliResult failRestoreBefore(String step) throws IOException {
        var next = "  - name: " + step + "\n";
        var text = Files.readString(CliRunner.shippedRunbook("restore.yml"))
                .replace(next, "  - {name: Fail, wait-for: {path: /missing}, timeout: 1s}\n" + next);
        var runbook = Files.writeString(directory.resolve("failing.yml"), text);
        return program.run(
                "apply", runbook.toString(), "-i", STACKED, "-e", "snapshot=" + snapshot, "--simulate", "-y");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        verify: {present: [/missing]}                           | /missing must be present, but the snapshot lacks that key
        verify: {absent: [/registry/namespaces/default]}        | must be absent, but the snapshot has that key
        wait-for: {url: "https://127.0.0.1:6443/readyz"}        | waits for the API server, which an earlier step keeps stopped
        """)
    void refusesWaitInOutageThatCannotEnd(String step, String reason) throws IOException {
        assertThat(restoreWithStepsBeforeCommit(step).expect(ExitCode.PREFLIGHT).stderr())
                .contains("error[check-cannot-pass]", reason);
    }

    @Test
    void waitsOnlyBrieflyForKeyThatCommandMayHaveWritten() throws IOException {
        var result = restoreWithStepsBeforeCommit("command: {argv: [id], undo: [id]}", "verify: {present: [/missing]}");

        assertThat(result.expect(ExitCode.ROLLED_BACK).stdout())
                .containsPattern("cp1 +failed +\\d\\.\\ds")
                .contains("the etcd key does not exist");
    }

    @Test
    void givesMemberFullTimeToReturnKeyThatSnapshotHas() throws IOException {
        var saved = directory.resolve("restore.plan");
        var _ = planRestore(
                "      etcd: true\n",
                "      etcd: true\n      present: [/registry/namespaces/default]\n",
                "--output=" + saved);

        assertThat(Files.readString(saved).replaceAll("\\s", ""))
                .contains("namespaces/default\",\"present\":true},\"deadline\":\"PT3M\"");
    }

    @Test
    void acceptsCheckOfKeyAfterStepThatChangesKeys() throws IOException {
        var next = "  - name: Start every API server";

        assertThat(planRestore(next, "  - verify: {absent: [/registry/namespaces/default]}\n" + next, "-v"))
                .contains("/registry/namespaces/default is absent");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        '{{ inputs.snapshot }}' | `runbook revert` restores the old data
        fetched-by-the-run.db   | The lost objects are unknown
        '{{ early.stdout }}'    | The lost objects are unknown
        """)
    void showsDataLossOfRestoreInForecast(String file, String expected) throws IOException {
        var runbook = Files.writeString(directory.resolve("forecast.yml"), """
            hosts: etcd
            inputs: {snapshot: path}
            steps:
              - {command: {argv: [id], read_only: true}, register: early}
              - snapshot:
              - restore: {snapshot: '%s'}
              - stop-apiserver:
              - stop-etcd:
              - switch-data:
              - start-etcd:
              - verify:
              - commit:
              - start-apiserver:
            finally: [{debug: '{{ early.rc }}'}]
            """.formatted(file));

        assertThat(program.run("plan", runbook.toString(), "-i", STACKED, "-e", "snapshot=" + snapshot, "--simulate")
                        .expect(ExitCode.DONE)
                        .stdout())
                .containsSubsequence("Data loss: Every write that is not in the snapshot", "\nForecast")
                .contains(expected);
    }

    private String planRestore(String target, String replacement, String option) {
        var runbook =
                RunbookText.shipped("restore.yml").replace(target, replacement).writeTo(directory);
        return program.run(
                        "plan", runbook.toString(), "-i", STACKED, "-e", "snapshot=" + snapshot, "--simulate", option)
                .expect(ExitCode.DONE)
                .stdout();
    }

    private CliResult restoreWithStepsBeforeCommit(String... steps) throws IOException {
        var commit = "  - name: Commit\n";
        var runbook = RunbookText.shipped("restore.yml")
                .replace(commit, "  - " + String.join("\n  - ", steps) + "\n" + commit)
                .writeTo(directory);
        return program.run(
                "apply", runbook.toString(), "-i", STACKED, "-e", "snapshot=" + snapshot, "--simulate", "-y");
    }

    @Test
    void namesRetainedDataOnceAfterRollback() throws IOException {
        var result = failRestoreBefore("Commit").expect(ExitCode.ROLLED_BACK);

        assertThat(result.stdout())
                .containsOnlyOnce("A member has run on the restored data")
                .contains("note: cp1, cp2, cp3: A member has run on the restored data");
    }

    @Test
    void namesOldDataWhenRestoreFailsAfterCommit() throws IOException {
        var result = failRestoreBefore("Run post-restore checks").expect(ExitCode.STUCK);

        assertThat(result.stdout()).contains("retain the old data in /var/lib/etcd.runbook-" + result.runId());
    }

    @Test
    void readsCompressedSnapshotDirectly() throws IOException {
        var compressed = directory.resolve("snapshot.db.gz");
        try (var out = new java.util.zip.GZIPOutputStream(Files.newOutputStream(compressed))) {
            Files.copy(snapshot, out);
        }
        var status = program.run("snapshot", "status", snapshot.toString()).stdout();
        assertThat(program.run("snapshot", "status", compressed.toString()).stdout())
                .isEqualTo(status);
        snapshot = compressed;
        var applied = restore("apply", "restore.yml", STACKED, "--simulate", "-y", "-v");
        assertThat(applied.exitCode()).as(applied.stderr()).isZero();
        assertThat(applied.stdout()).contains(compressed + ": revision ", "upload snapshot.db to", "-sim succeeded");
    }

    /** A copy of member/snap/db is a snapshot without the trailing 32-byte hash. */
    @Test
    void restoresCopiedDatabaseFileWhenSuggestedOptionIsGiven() throws IOException {
        var bytes = Files.readAllBytes(snapshot);
        var copy = Files.write(directory.resolve("db"), java.util.Arrays.copyOf(bytes, bytes.length - 32));
        assertThat(program.run("snapshot", "status", copy.toString()).stdout())
                .contains("restore it with -e skip_hash_check=true", "WAL");
        snapshot = copy;
        var refused = restore("plan", "restore.yml", STACKED, "--simulate");
        assertThat(refused.exitCode()).isEqualTo(5);
        assertThat(refused.stderr()).contains("error[no-hash]", "-e skip_hash_check=true", "WAL");
        var applied =
                restore("apply", "restore.yml", STACKED, "--simulate", "-y", "--details", "-e", "skip_hash_check=true");
        assertThat(applied.exitCode()).as(applied.stderr()).isZero();
        assertThat(applied.stdout()).contains("--skip-hash-check");
    }

    @Test
    void runsRestoreDrillUnlessBackupIsCorrupt() throws IOException {
        var drill = restore("apply", "drill.yml", STACKED, "--simulate", "-y");
        assertThat(drill.exitCode()).as(drill.stderr()).isZero();
        assertThat(drill.stdout())
                .contains("KV hash", " keys at ")
                .containsPattern(
                        "cp\\d: recovered in \\d+\\.\\d s, measured from the start of the transfer to the end of"
                                + " verification");
        var bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length - 1] ^= 1;
        snapshot = Files.write(directory.resolve("damaged.db"), bytes);
        var refused = restore("apply", "drill.yml", STACKED, "--simulate", "-y");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.stderr()).contains("error[snapshot-hash-mismatch]", "Nothing was changed.");
    }

    /**
     * If an input file is missing, the runbook that creates the file is applied first. This happens only if the
     * requested runbook is valid.
     */
    @Test
    void appliesPrerequisiteRunbookToCreateMissingFile() throws IOException {
        var inventory = CliRunner.home().resolve("inventory/simulated-lost-quorum.yml");
        var runbook = CliRunner.shippedRunbook("restore-lost-quorum.yml");
        var applied = program.run("apply", runbook.toString(), "-i", inventory.toString(), "-y");
        assertThat(applied.exitCode()).as(applied.stderr()).isZero();
        assertThat(applied.stdout())
                .contains("salvage.yml first to create it", "KV hash")
                .containsOnlyOnce("Plan for run")
                .containsSubsequence(
                        "0, selected",
                        "cp2: the data in",
                        "Data loss:",
                        "The data on cp2, cp3 cannot be read",
                        "Downtime: The Kubernetes API");

        var invalid = Files.writeString(
                CliRunner.copyShippedRunbooks(directory).resolve("invalid.yml"),
                Files.readString(runbook).replaceFirst("hosts: \\w+", "hosts: nowhere"));
        var refused = program.run("apply", invalid.toString(), "-i", inventory.toString(), "-y");
        assertThat(refused.exitCode()).as(refused.stdout()).isEqualTo(2);
        assertThat(refused.stderr()).contains("unknown-host", "required input snapshot is not set");
        assertThat(refused.stdout()).doesNotContain("first to create it");
    }

    @Test
    void simulatesExternalEtcdFromInventoryGroups() throws IOException {
        var inventory = Files.writeString(directory.resolve("external.yml"), """
            all:
              children:
                etcd:
                  hosts:
                    e1: {ansible_host: 192.0.2.11}
                    e2: {ansible_host: 192.0.2.12}
                    e3: {ansible_host: 192.0.2.13}
                kube_control_plane:
                  hosts:
                    k1: {ansible_host: 192.0.2.14}
            """);
        var applied = restore("apply", "restore.yml", inventory.toString(), "--simulate", "-y", "-v");
        assertThat(applied.exitCode()).as(applied.stderr()).isZero();
        assertThat(applied.stdout()).contains("etcd.service", "k1: https://192.0.2.14:6443/readyz returns HTTP 200");
    }

    @Test
    void revertsCommittedRunThatCannotBeRolledBack() {
        restore("apply", "restore.yml", STACKED, "--simulate", "-y");
        var run = program.run("runs").stdout().lines().findFirst().orElseThrow().split("\\s+", 2)[0];
        var refused = program.run("rollback", run, "-y");
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.stderr()).contains("cannot be rolled back", "runbook revert " + run);
        var reverted = program.run("revert", run, "-y");
        assertThat(reverted.exitCode()).as(reverted.stderr()).isZero();
        assertThat(reverted.stdout()).contains("All writes since that snapshot will be lost");
        assertThat(reverted.stderr()).contains("SIMULATED");
    }

    @Test
    void rollsBackWhenTimeoutIsTooShort() {
        var runbook = RunbookText.shipped("restore.yml")
                .replace("      grace: 1s\n", "      grace: 1s\n      keep_kubelet: true\n")
                .replace("    start-etcd:\n", "    start-etcd:\n    timeout: 2s\n")
                .writeTo(directory);
        var applied = program.run("apply", runbook.toString(), "-i", SIMULATED, "-e", "snapshot=" + snapshot, "-y");
        assertThat(applied.exitCode()).isEqualTo(1);
        assertThat(applied.stdout()).contains("waited 2 s", "Rolled back.");
    }

    /** Simulated hosts count no objects, and their units always start, so this run fails one step later. */
    @Test
    void printsPlanAndRollbackThatReadmeShows() throws IOException {
        var shown = Pattern.compile("(?s)```text\n(.*?)```")
                .matcher(Files.readString(CliRunner.home().resolve("README.md")))
                .results()
                .flatMap(block -> block.group(1).lines())
                .filter(line -> !line.startsWith("  This restore deletes ") && !line.startsWith("failed on "))
                .toList();
        var inventory = Files.writeString(directory.resolve("external.yml"), """
            etcd:
              vars: {ansible_connection: simulated}
              hosts: {etcd1: {ansible_host: 192.0.2.11}, etcd2: {ansible_host: 192.0.2.12}, etcd3: {ansible_host: 192.0.2.13}}
            kube_control_plane: {hosts: {}}
            """);
        var runbook = RunbookText.shipped("restore.yml")
                .replace("      etcd: true\n", "      etcd: true\n      version: 3.0.0\n")
                .writeTo(directory);

        var applied = program.run(
                        "apply", runbook.toString(), "-i", inventory.toString(), "-e", "snapshot=" + snapshot, "-y")
                .expect(ExitCode.ROLLED_BACK);

        assertThat(shown).contains("Rolling back all hosts to their original state.");
        assertThat(applied.stdout().lines()).containsSubsequence(shown);
    }

    @Test
    void refusesToOverwriteExistingFileWithBackup() throws IOException {
        var before = Files.readAllBytes(snapshot);
        var repeated = program.run(
                "apply",
                CliRunner.shippedRunbook("backup.yml").toString(),
                "-i",
                SIMULATED,
                "-e",
                "to=" + snapshot,
                "-y");
        assertThat(repeated.exitCode()).isEqualTo(2);
        assertThat(repeated.stderr())
                .contains(snapshot + " already exists, and snapshots never overwrite existing files");
        assertThat(snapshot).hasBinaryContent(before);
    }

    @Test
    void rejectsMixOfRealAndSimulatedHosts() throws IOException {
        var inventory = Files.writeString(directory.resolve("mixed.yml"), """
            all:
              children:
                kube_control_plane:
                  hosts:
                    cp1: {ansible_connection: simulated}
                    cp2: {ansible_host: 192.0.2.12}
                etcd: {children: {kube_control_plane: }}
            """);
        var planned = restore("plan", "restore.yml", inventory.toString());
        assertThat(planned.exitCode()).isEqualTo(2);
        assertThat(planned.stderr()).contains("cannot mix simulated hosts (cp1) and real hosts (cp2)");
    }

    @ParameterizedTest
    @CsvSource({
        "stacked, restore snapshot=SNAPSHOT",
        "stacked, backup to=SNAPSHOT.new",
        "external, backup to=SNAPSHOT.new",
        "stacked, drill snapshot=SNAPSHOT",
        "stacked, maintain",
        "external, maintain",
        "stacked, renew-certificates",
        "stacked, make-room quota_mib=4096",
        "external, make-room quota_mib=4096",
        "stacked, upgrade-etcd version=3.5.30",
        "stacked, downgrade-etcd version=3.5.15",
        "stacked, remove-member member=cp3",
        "external, remove-member member=etcd3",
        "stacked, continuous-backup"
    })
    void plansWithoutWarningForHealthyCluster(String inventory, String runbookAndInput) {
        var words = runbookAndInput.split(" ", 2);
        var arguments = new ArrayList<>(List.of(
                "plan",
                words[0],
                "--simulate",
                "--inventory=" + CliRunner.home().resolve("inventory/" + inventory + ".yml")));
        if (words.length > 1) {
            arguments.addAll(List.of("-e", words[1].replace("SNAPSHOT", snapshot.toString())));
        }

        var planned = program.run(arguments);

        assertThat(planned.exitCode()).as(planned.stderr()).isZero();
        assertThat(planned.stderr()).doesNotContain("warning");
    }

    @Test
    void demoShowsThatRestoreRemovesKeyWrittenAfterSnapshot() {
        var demo = program.run("demo", "--simulate");
        assertThat(demo.exitCode()).as(demo.toString()).isZero();
        assertThat(demo.stdout().lines().filter(line -> line.contains("key written after the snapshot is absent")))
                .hasSize(3);
    }
}
