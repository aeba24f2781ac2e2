package dev.runbook.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.KilledController;
import dev.runbook.engine.runtime.journal.HostPlanFile;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code --from-node a} after root on host {@code a} has changed the files that a killed run left there. */
@Tag("slow")
class TamperedTakeoverTest {
    private static final String KILL_CONTROLLER = """
        {hosts: a, command: {argv: [sh, -c, 'touch DIR/killed'], read_only: true}}\
        """;

    private static final String KILL_CONTROLLER_AND_FAIL_ON_B = """
        {hosts: b, command: {argv: [sh, -c, 'touch DIR/killed; exit 1'], undo: [touch, DIR/undone]}}\
        """;

    private static final String UNDOABLE_STEP_ON_B = """
        {hosts: b, command: {argv: [touch, DIR/planned], undo: [touch, DIR/undone]}}\
        """;

    private static final String STEP_ON_A = "{hosts: a, command: {argv: [id], undo: [id]}}";

    private static final String CHECKPOINT = "{checkpoint: }";

    @TempDir
    private Path directory;

    private String run = "";

    @Test
    void omitsCommandOnControllerOnlyAfterOperatorAgrees() throws Exception {
        applyAndKill("{hosts: a, delegate_to: localhost, command: {argv: [touch, DIR/planned], irreversible: true}}");

        assertThat(takeOver("resume").expect(ExitCode.PREFLIGHT).stderr())
                .contains("untrusted-plan", "neither run nor undo", "step 2 (");

        var resumed = new CliRunner(directory.resolve("second"))
                .runTrustingStoredPlan(takeoverArguments("resume"))
                .expect(ExitCode.DONE);
        assertThat(resumed.toString()).contains("was omitted on the controller");
        assertThat(directory.resolve("planned")).doesNotExist();
    }

    @Test
    void refusesDownloadToFileOnController() throws Exception {
        applyAndKill("{hosts: a, fetch: {src: /etc/hostname, dest: DIR/planned}}");
        changePlanOnA(plan -> plan.replace("/planned", "/forged"));

        var refused = takeOver("resume");

        assertThat(directory.resolve("forged")).doesNotExist();
        assertThat(refused.expect(ExitCode.PREFLIGHT).stderr()).contains("with the controller's files", "/forged");
    }

    @Test
    void refusesActionOnHostThatWasNotPartOfRun() throws Exception {
        applyAndKill("{hosts: a, command: {argv: [touch, DIR/planned], irreversible: true}}");
        changePlanOnA(plan -> plan.replace("\"hosts\":[\"a\"]", "\"hosts\":[\"a\",\"b\"]")
                .replace("\"a\":[", "\"b\":[")
                .replace("/planned", "/forged"));

        var refused = takeOver("resume");

        assertThat(directory.resolve("forged")).doesNotExist();
        assertThat(refused.expect(ExitCode.PREFLIGHT).stderr()).contains("on b, which has no copy of the plan");
        assertThat(directory.resolve("b/runbook/lock")).doesNotExist();
    }

    @Test
    void comparesPlanOfHostThatWasDownDuringTakeover() throws Exception {
        applyAndKill(UNDOABLE_STEP_ON_B, STEP_ON_A);
        changePlanOnA(plan -> plan.replace("/planned", "/forged").replace("/undone", "/forged"));
        claimOnAThatThirdStepStarted();
        var down = Files.createFile(directory.resolve("b.down"));
        takeOver("rollback");
        Files.delete(down);

        var refused = new CliRunner(directory.resolve("second")).run("rollback", run, "-y");

        assertThat(directory.resolve("forged")).doesNotExist();
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.toString()).contains("this host has a different plan");
    }

    @Test
    void doesNotUndoStepThatOnlyAnotherHostClaimsToHaveFinished() throws Exception {
        applyAndKill(UNDOABLE_STEP_ON_B, STEP_ON_A);
        claimOnAThatThirdStepStarted();

        var refused = takeOver("rollback");

        assertThat(directory.resolve("undone")).doesNotExist();
        assertThat(refused.expect(ExitCode.PREFLIGHT).stderr()).contains("this host never started that step");
    }

    @Test
    void doesNotSkipStepBeforeCheckpointThatOnlyAnotherHostClaims() throws Exception {
        applyAndKill(UNDOABLE_STEP_ON_B, CHECKPOINT, STEP_ON_A);
        appendToJournalOnA("2 note step 3 attempt 2");

        assertThat(takeOver("resume").expect(ExitCode.PREFLIGHT).stderr())
                .contains("this host never started that step");
    }

    @Test
    void doesNotSkipStepThatHostHasUndoneAcrossCheckpoint() throws Exception {
        applyUntilKilled(CHECKPOINT, UNDOABLE_STEP_ON_B, CHECKPOINT, KILL_CONTROLLER);
        // This record claims that the undo of the second step has started.
        appendToJournalOnA("1 refused 1000000100000");
        takeOver("resume");
        assertThat(directory.resolve("undone")).exists();
        appendToJournalOnA("9 note step 3 attempt 9");

        assertThat(takeOver("resume").expect(ExitCode.PREFLIGHT).stderr())
                .contains("this host never started that step");
    }

    @ParameterizedTest
    @ValueSource(strings = {UNDOABLE_STEP_ON_B + ", " + KILL_CONTROLLER, KILL_CONTROLLER_AND_FAIL_ON_B})
    void doesNotForgetChangesBecauseAnotherHostClaimsRetry(String steps) throws Exception {
        applyUntilKilled(STEP_ON_A, CHECKPOINT, steps);
        appendToJournalOnA("2 note step 1 attempt 2");

        assertThat(takeOver("rollback").expect(ExitCode.PREFLIGHT).stderr())
                .contains("this host still has changes from before that retry");
    }

    /** The last record claims that the undo of the first step has started. */
    @ParameterizedTest
    @ValueSource(strings = {"1 note paused", "1 note partly applied", "1 refused 1000000000000"})
    void undoesChangesAlthoughAnotherHostClaimsRollback(String record) throws Exception {
        applyUntilKilled(STEP_ON_A, CHECKPOINT, UNDOABLE_STEP_ON_B, KILL_CONTROLLER);
        appendToJournalOnA(record);

        var result = takeOver("rollback");

        assertThat(directory.resolve("undone")).as(result.toString()).exists();
    }

    @Test
    void runsRemainingStepsAlthoughAnotherHostClaimsEndOfRun() throws Exception {
        applyAndKill(UNDOABLE_STEP_ON_B);
        appendToJournalOnA("1 note partly applied");

        takeOver("resume").expect(ExitCode.DONE);

        assertThat(directory.resolve("planned")).exists();
    }

    @Test
    void doesNotEndRunBecauseTheOnlyReachableHostClaimsSo() throws Exception {
        applyUntilKilled(UNDOABLE_STEP_ON_B, STEP_ON_A, KILL_CONTROLLER);
        appendToJournalOnA("1 note partly applied");
        Files.createFile(directory.resolve("b.down"));

        takeOver("rollback").expect(ExitCode.STUCK);
    }

    @Test
    void doesNotSkipFailedStepThatAnotherHostClaimsToHaveFinished() throws Exception {
        applyUntilKilled(KILL_CONTROLLER_AND_FAIL_ON_B, STEP_ON_A);
        appendToJournalOnA("1 note step 1 attempt 1");

        assertThat(takeOver("resume").expect(ExitCode.STUCK).stdout()).contains("b: may have run fully or partially");
    }

    @Test
    void doesNotRevertWithRunbookAndInputsThatOnlyHostRecorded() throws Exception {
        applyAndKill("{commit: }");
        Files.copy(directory.resolve("runbook.yml"), directory.resolve("forged.yml"));
        changePlanOnA(plan -> plan.replace("/runbook.yml", "/forged.yml")
                .replaceFirst("\"roles\":\\[[^]]*]", "\"roles\":[\"RESTORES_DATA\",\"SAVES_SNAPSHOT\"]"));
        takeOver("resume").expect(ExitCode.DONE);

        assertThat(new CliRunner(directory.resolve("second"))
                        .run("revert", run, "-y")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("was read from a host", "/forged.yml", "--trust-plan");
    }

    /** Starts a run whose first step kills the controller. */
    private void applyAndKill(String... laterSteps) throws Exception {
        applyUntilKilled(KILL_CONTROLLER, String.join(", ", laterSteps));
    }

    /** Each host has its own {@code /var/lib}. */
    private void applyUntilKilled(String... steps) throws Exception {
        var inventory = new StringBuilder();
        for (var host : List.of("a", "b")) {
            var disk = Files.createDirectory(directory.resolve(host));
            var sudo = Files.writeString(directory.resolve("sudo-" + host), """
                #!/bin/sh
                [ ! -e "DISK.down" ] || exit 1
                while [ "$1" != -- ]; do shift; done
                shift
                exec unshare --mount sh -c 'mount --bind "$0" /var/lib && exec "$@"' "DISK" "$@"
                """.replace("DISK", disk.toString()));
            Files.setPosixFilePermissions(sudo, PosixFilePermissions.fromString("rwxr-xr-x"));
            inventory.append(host + " ansible_connection=local ansible_become=true ansible_become_exe=" + sudo + "\n");
        }
        Files.writeString(directory.resolve("hosts.ini"), inventory);
        var runbook = Files.writeString(
                directory.resolve("runbook.yml"),
                "name: Test\nhosts: a\nsteps: [" + String.join(", ", steps).replace("DIR", directory.toString())
                        + "]\n");
        // The controller dies at the end of the command that creates the file "killed".
        run = new KilledController(
                        directory.resolve("first"),
                        runbook,
                        directory.resolve("hosts.ini"),
                        List.of(),
                        events -> Files.exists(directory.resolve("killed"))
                                && events.getLast() instanceof RunEvent.ActionEnded)
                .apply();
        assertThat(directory.resolve("killed")).exists();
    }

    /** Replaces the plan with a consistent forgery that has the actions of all hosts. */
    private void changePlanOnA(UnaryOperator<String> edit) throws IOException {

        var lines = Files.readAllLines(directory.resolve("first/runs/" + run + "/journal.jsonl"))
                .subList(0, 2);
        var changed = new StringBuilder();
        for (var line : lines) {
            var json = edit.apply(line.substring(line.indexOf(' ') + 1));
            var checksum = new CRC32C();
            checksum.update(json.getBytes(UTF_8));
            changed.append(HexFormat.of().toHexDigits((int) checksum.getValue()) + " " + json + "\n");
        }
        assertThat(changed.toString().lines().toList()).isNotEqualTo(lines);
        var events = JournalFile.parseEvents(changed.toString());
        var forged = HostPlanFile.split(
                (RunEvent.RunBegan) events.getFirst(), (RunEvent.RunPlanned) events.getLast(), Set.of("a"));
        var text = List.copyOf(forged.values()).getFirst().text();
        // A genuine outline has no actions, so the forgery puts the complete plan in its place.
        Files.writeString(fileOnA("plan"), changed + text.substring(text.indexOf("\n--\n")));
    }

    private void claimOnAThatThirdStepStarted() throws IOException {
        appendToJournalOnA("1 refused 200000");
    }

    private void appendToJournalOnA(String line) throws IOException {
        var journal = Files.readAllBytes(fileOnA("journal"));
        var record = (line + "\n").getBytes(UTF_8);
        int position = 0;
        while (Character.isDigit(journal[position])) {
            position += 256;
        }
        System.arraycopy(record, 0, journal, position, record.length);
        Files.write(fileOnA("journal"), journal);
    }

    private Path fileOnA(String name) {
        return directory.resolve("a/runbook/runs").resolve(run).resolve(name);
    }

    private CliResult takeOver(String command) {
        return new CliRunner(directory.resolve("second")).run(takeoverArguments(command));
    }

    private List<String> takeoverArguments(String command) {
        return List.of(
                command, run, "--from-node", "a", "-i", directory + "/hosts.ini", "-y", "--lost-node-timeout", "1");
    }
}
