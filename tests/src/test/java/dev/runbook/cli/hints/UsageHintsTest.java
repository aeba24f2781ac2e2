package dev.runbook.cli.hints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.cli.testing.SampleStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the hints about command lines, saved plans and recorded facts, with simulated hosts. */
@Tag("slow")
class UsageHintsTest {
    @TempDir
    private Path directory;

    private OperatorShell shell;

    @BeforeEach
    void createShell() throws IOException {
        shell = new OperatorShell(directory);
        shell.define("INVENTORY", "simulated");
        shell.define("RUNBOOK", "maintain");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        runbook schedule                                                            | schedule render    | --systemd
        runbook steps typo                                                          | runbook steps      | stop-etcd
        runbook validate --explain=typo                                             | validate --explain | RB101
        """)
    void suggestsCommandThatListsValuesForMissingOrUnknownArgument(
            String commandLine, String suggestion, String expected) {
        assertThat(shell.follow(shell.runFailing(commandLine), suggestion).stdout())
                .contains(expected);
    }

    @Test
    @Tag("thorough")
    void runsExamplesFromDemoAndUsageErrors() throws Exception {
        Files.copy(CliRunner.home().resolve("inventory/simulated.yml"), directory.resolve("inventory.yml"));
        var demo = shell.run("runbook demo --simulate");

        List.of("runbook apply backup", "runbook apply restore").forEach(example -> shell.follow(demo, example));

        shell.define("FILE", "snapshot.db");
        shell.follow(shell.runFailing("runbook snapshot"), "snapshot status");
        var store = SampleStore.create(directory);
        store.add(Instant.now(), "namespace");
        shell.define("STORE", store.directory());
        shell.follow(shell.runFailing("runbook backups"), "backups list");
    }

    @Test
    @Tag("thorough")
    void replacesSavedPlanThatCannotBeApplied() throws IOException {
        shell.define("FILE", "saved.plan");
        shell.run("runbook plan RUNBOOK -i INVENTORY -o FILE");
        shell.run("sed -i s/cp1/cp4/ FILE");
        var saved = shell.follow(shell.runFailing("runbook apply FILE"), "runbook plan");
        var run = shell.follow(saved, "runbook apply saved.plan").runId();
        assertThat(shell.follow(shell.runFailing("runbook apply FILE"), "runs show")
                        .stdout())
                .contains(run);
    }

    @Test
    void suggestedCommandCreatesSnapshotRequiredToSavePlan() {
        var plan = "runbook plan make-room -i INVENTORY -o saved.plan";
        shell.define("FILE", "backup.db");
        shell.follow(shell.runFailing(plan), "runbook apply");
        shell.run(plan + " -e snapshot=FILE");
    }

    @Test
    @Tag("thorough")
    void suggestsGatheringFactsAgainWhenFactsFileIsCorruptOrIncomplete() throws IOException {
        var plan = "runbook plan RUNBOOK -i INVENTORY --simulate --facts facts.json";
        shell.writeFile("facts.json", "{");
        shell.follow(shell.runFailing(plan), "runbook facts");
        shell.run(plan);

        shell.run("runbook facts -i INVENTORY cp1 -o facts.json");
        shell.follow(shell.runFailing(plan), "runbook facts");
        shell.run(plan);
    }
}
