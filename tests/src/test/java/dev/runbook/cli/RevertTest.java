package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SimulatedBackup;
import dev.runbook.engine.controller.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on simulated hosts that a revert repeats the recorded run, and that it either restores data or fails. */
@Tag("slow")
class RevertTest {
    private static final String RUNBOOK = """
        name: Restore with a paused operator
        hosts: etcd
        inputs:
          backup: path
          other: {type: string, default: ''}
          context: {type: string, default: management}
          teams: {type: list, default: []}
          patience: {type: duration, default: 1m}
          restore: {type: bool, default: true}
        steps:
          - include: pause.yml
            with: {message: 'pause {{ inputs.context }} for {{ inputs.patience }}'}
          - debug: {msg: 'notify <{{ item }}>'}
            loop: '{{ inputs.teams }}'
          - include: restore
            when: inputs.restore
            with: {snapshot: '{{ inputs.other if inputs.other != "" else inputs.backup }}'}
        """;

    private static final String PAUSE = """
        inputs: {message: string}
        hosts: etcd
        steps:
          - debug: {msg: '{{ inputs.message }}'}
        """;

    @TempDir
    private Path directory;

    private CliRunner program;
    private Path backup;

    @BeforeEach
    void writeFiles() throws IOException {
        program = new CliRunner(directory.resolve("state"));
        backup = SimulatedBackup.writeTo(directory.resolve("backup.db"));
        Files.writeString(directory.resolve("site.yml"), RUNBOOK.replace("backup", "snapshot"));
        Files.writeString(directory.resolve("renamed-input.yml"), RUNBOOK);
        Files.writeString(directory.resolve("pause.yml"), PAUSE);
    }

    private String apply(String runbook, String... values) {
        return applyAndCapture(runbook, values).runId() + "-sim";
    }

    private CliResult applyAndCapture(String runbook, String... values) {
        var inventory = CliRunner.home().resolve("inventory/simulated.yml").toString();
        var arguments =
                new ArrayList<>(List.of("apply", directory.resolve(runbook).toString(), "-i", inventory, "-y"));
        List.of(values).forEach(value -> arguments.addAll(List.of("-e", value)));
        return program.run(arguments).expect(ExitCode.DONE);
    }

    private CliResult revert(String run, String... values) {
        var arguments = new ArrayList<>(List.of("revert", run, "-y", "-v"));
        List.of(values).forEach(value -> arguments.addAll(List.of("-e", value)));
        return program.run(arguments);
    }

    private void assertRefused(CliResult result, String... messages) {
        assertThat(result.expect(ExitCode.BAD_INPUT).stderr()).contains(messages);
        assertThat(directory.resolve("state/runs").toFile().list()).hasSize(1);
    }

    @Test
    void reusesRecordedInputsOfEveryType() {
        var run = apply("site.yml", "snapshot=" + backup, "context=staging", "teams=['a, b', 'c']", "patience=1h30m");

        assertThat(revert(run).expect(ExitCode.DONE).stdout())
                .contains("pause staging for 1h30m", "notify <a, b>", "notify <c>")
                .doesNotContain("management");
    }

    @Test
    void inheritsNoAcceptedLossFromAnyInputAndAddsNewCodes() throws IOException {
        Files.writeString(directory.resolve("accepting.yml"), """
            hosts: etcd
            inputs:
              snapshot: path
              allow: {type: list, default: []}
              accept: {type: list, default: []}
            steps:
              - debug: {msg: 'codes <{{ inputs.allow | join("+") }}> <{{ inputs.accept | join("+") }}>'}
              - include: restore
                with: {snapshot: '{{ inputs.snapshot }}', allow: '{{ inputs.allow + inputs.accept }}'}
            """);
        var applied = applyAndCapture(
                "accepting.yml", "snapshot=" + backup, "allow=clock-skew,database-deleted", "accept=pod-runs-twice");
        var run = applied.runId() + "-sim";

        assertThat(applied.stdout()).containsIgnoringWhitespaces("except for any deleted database");
        assertThat(revert(run).expect(ExitCode.DONE).stdout()).contains("codes <clock-skew> <>");
        var accepting = revert(run, "allow=v2-keys-deleted").expect(ExitCode.DONE);
        assertThat(accepting.stdout()).contains("codes <clock-skew+v2-keys-deleted> <>");
        assertThat(accepting.stdout() + accepting.stderr()).doesNotContain("more than once");
    }

    @Test
    void resumeOfRestoreFailsWhileItIsReverted() throws IOException {
        var run = apply("site.yml", "snapshot=" + backup);
        revert(run).expect(ExitCode.DONE);
        var revert = RunStore.forDirectory(directory.resolve("state"))
                .findRevertingRun(run)
                .orElseThrow();

        assertThat(program.run("resume", run, "-y").expect(ExitCode.ROLLED_BACK).stdout())
                .contains("was reverted by run " + revert);

        revert(revert).expect(ExitCode.DONE);
        program.run("resume", run, "-y").expect(ExitCode.DONE);
    }

    @Test
    void warnsThatRevertOfOlderRestoreSkipsLaterRestore() throws IOException {
        var older = apply("site.yml", "snapshot=" + backup);
        var later = apply("site.yml", "snapshot=" + backup);
        var copy = Files.copy(CliRunner.home().resolve("inventory/simulated.yml"), directory.resolve("copy.yml"));
        var site = directory.resolve("site.yml").toString();
        var withCopy = program.run("apply", site, "-i", copy.toString(), "-e", "snapshot=" + backup, "-y")
                .expect(ExitCode.DONE);

        assertThat(revert(older).expect(ExitCode.DONE).stderr())
                .contains("use `runbook revert " + later + "`", withCopy.runId() + "-sim is a later restore");
    }

    @Test
    void refusesRestoreIntoFixedDirectoryAndSuggestsShippedRunbooks() throws IOException {
        Files.writeString(
                directory.resolve("fixed.yml"),
                Files.readString(CliRunner.shippedRunbook("examples/textbook-restore.yml"))
                        .replaceFirst("  data_dir: \\{type.*\n", "")
                        .replace("{{ inputs.data_dir }}", "/var/lib/etcd-new"));

        var applied = applyAndCapture("fixed.yml", "snapshot=" + backup);

        assertThat(applied.stdout())
                .contains("`data_dir` is not an input", "way back: these commands", "apply salvage");
        assertRefused(
                revert(applied.runId() + "-sim"),
                "has no input named data_dir",
                "apply salvage",
                "cp1:/var/lib/etcd.runbook-");
    }

    @Test
    void refusesChangedOrMissingRunbookFiles() throws IOException {
        var run = apply("site.yml", "snapshot=" + backup);
        var included = directory.resolve("pause.yml");
        var runbook = directory.resolve("site.yml");

        Files.writeString(included, PAUSE.replace("msg: '", "msg: 'edited "));
        assertRefused(revert(run), included + " has changed since run " + run, "runbook apply restore -i");

        Files.writeString(included, PAUSE);
        Files.writeString(runbook, Files.readString(runbook).replace("when: inputs.restore", "when: 'false'"));
        assertRefused(revert(run), runbook + " has changed since run " + run);

        Files.delete(runbook);
        assertRefused(revert(run), runbook + " does not exist on this machine");
    }

    @Test
    void refusesPlanThatDoesNotRestoreThePreviousData() {
        var run = apply("site.yml", "snapshot=" + backup);

        assertRefused(revert(run, "restore=false"), "the new plan does not restore");
        assertRefused(revert(run, "other=" + backup), "the new plan does not restore");
        assertRefused(revert(run, "survivor=cp1"), "survivor has no effect");
    }

    @Test
    void revertsRestoreInLaterStageOrReportsThatItWasSkipped() throws IOException {
        Files.writeString(directory.resolve("staged.yml"), """
            hosts: etcd
            inputs: {snapshot: path, status: {type: int, default: 0}}
            steps:
              - {command: {argv: [pwd], read_only: true}, register: ready}
              - {include: restore, with: {snapshot: '{{ inputs.snapshot }}'}, when: ready.rc == inputs.status}
            """);
        var run = apply("staged.yml", "snapshot=" + backup);

        assertThat(revert(run, "status=1").expect(ExitCode.STUCK).stderr())
                .contains("is not reverted", "runbook apply restore -i");
        assertThat(revert(run).expect(ExitCode.DONE).stdout())
                .contains("upload snapshot.db to", "snapshot.db: revision 5");
    }

    @Test
    void suggestsShippedRunbooksForRestoreOfPlaybook() throws IOException {
        Files.writeString(directory.resolve("play.yml"), """
            - hosts: etcd
              gather_facts: false
              tasks:
                - preflight: {snapshot: '{{ backup }}'}
                - snapshot:
                - restore: {snapshot: '{{ backup }}'}
                - stop-apiserver:
                - stop-etcd:
                - switch-data:
                - start-etcd:
                - verify:
                - commit:
                - start-apiserver:
            """);

        assertRefused(
                revert(apply("play.yml", "backup=" + backup)), "runbook apply salvage -i", "runbook apply restore -i");
    }

    @Test
    void findsSnapshotInputWithAnotherName() {
        var run = apply("renamed-input.yml", "backup=" + backup);

        assertThat(revert(run).expect(ExitCode.DONE).stdout()).contains("upload snapshot.db to");
    }

    @Test
    void keepsSafetySnapshotUntilItsRunIsNamed() {
        var run = apply("site.yml", "snapshot=" + backup);
        var safetySnapshot = directory.resolve("state/runs/" + run + "/snapshot.db");

        var kept = program.run("runs", "clean", "--keep", "0", "-y").expect(ExitCode.DONE);
        assertThat(safetySnapshot).exists();
        assertThat(kept.stdout()).contains("Kept run " + run);

        var removed = program.run("runs", "clean", run, "-y").expect(ExitCode.DONE);
        assertThat(removed.stdout()).contains("the only copy");
        assertThat(safetySnapshot).doesNotExist();
    }

    @Test
    void promisesRevertOnlyIfSnapshotIsInput() throws IOException {
        Files.writeString(
                directory.resolve("fixed.yml"),
                Files.readString(CliRunner.shippedRunbook("examples/textbook-restore.yml"))
                        .replace("  snapshot: path\n", "  report: path\n")
                        .replace("{{ inputs.snapshot }}", backup.toString()));

        var applied = applyAndCapture("fixed.yml", "report=" + directory.resolve("report.txt"));

        assertThat(applied.stdout())
                .contains("`snapshot` is not an input", "way back: these commands", "apply salvage");
        assertRefused(revert(applied.runId() + "-sim"), "apply salvage", "apply restore");
        assertThat(applyAndCapture("renamed-input.yml", "backup=" + backup).stdout())
                .contains("`runbook revert` restores the old data", "to restore the data from before");
    }
}
