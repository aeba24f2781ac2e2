package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SimulatedBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** End-to-end tests on simulated hosts that a saved plan is applied only once, and only as it was confirmed. */
@SuppressWarnings("NullAway.Init") // set before every test
@Tag("slow")
class SavedPlanCommandTest {
    private CliRunner program;
    private Path inventory;
    private Path runbook;
    private Path snapshot;
    private Path plan;

    @TempDir
    private Path directory;

    @BeforeEach
    void savePlan() throws IOException {
        program = new CliRunner(directory.resolve("state"));
        inventory = copy(CliRunner.home().resolve("inventory/simulated.yml"), "inventory.yml");
        runbook = CliRunner.copyShippedRunbooks(directory).resolve("restore.yml");
        Files.writeString(runbook, Files.readString(runbook) + "  - include: parts/verify-writes.yml\n");
        snapshot = SimulatedBackup.writeTo(directory.resolve("snapshot.db"));
        plan = directory.resolve("plan.json");
        runSuccessfully(
                "plan",
                runbook.toString(),
                "-i",
                inventory.toString(),
                "-e",
                "snapshot=" + snapshot,
                "-o",
                plan.toString());
    }

    private Path copy(Path from, String name) throws IOException {
        return Files.copy(from, directory.resolve(name));
    }

    private CliResult runSuccessfully(String... arguments) {
        return program.run(arguments).expect(ExitCode.DONE);
    }

    private CliResult apply(String... extraArguments) {
        var arguments = new ArrayList<>(List.of("apply", plan.toString(), "-y"));
        arguments.addAll(List.of(extraArguments));
        return program.run(arguments);
    }

    private void assertRefused(String reason) {
        assertThat(apply().expect(ExitCode.BAD_INPUT).stderr()).contains(reason, "Nothing was changed.");
        assertThat(program.state().resolve("runs"))
                .satisfiesAnyOf(
                        runs -> assertThat(runs).doesNotExist(),
                        runs -> assertThat(runs).isEmptyDirectory());
    }

    @Test
    void appliesSavedPlanOnlyOnce() {
        assertThat(runSuccessfully("plan", "show", plan.toString()).stdout())
                .contains("Switch every member to the restored data", "Created at ");
        assertThat(apply().expect(ExitCode.DONE).stdout()).contains("-sim succeeded");
        assertThat(apply().expect(ExitCode.BAD_INPUT).stderr())
                .contains("plan-already-applied", "this plan was already applied");
    }

    /** A reviewer must see the restore's effect on Kubernetes objects, even if automation created the plan. */
    @Test
    void includesEffectOnKubernetesObjectsInSavedPlan() throws IOException {
        Files.delete(plan);
        var page = directory.resolve("plan.html");
        var planned = runSuccessfully(
                "plan",
                runbook.toString(),
                "-i",
                inventory.toString(),
                "-e",
                "snapshot=" + snapshot,
                "-o",
                plan.toString(),
                "--html",
                page.toString(),
                "--json");
        // A simulated member cannot be compared with the snapshot, so the plan shows the reason instead.
        var impact = "effect of a restore on current objects is unknown on simulated hosts";
        assertThat(planned.stderr()).doesNotContain(impact);
        assertThat(page).content().contains("Effect on current objects", impact);
        assertThat(runSuccessfully("plan", "show", plan.toString()).stdout()).contains(impact);
        Files.delete(page);
        runSuccessfully("plan", "show", plan.toString(), "--html", page.toString());
        assertThat(page).content().contains("Effect on current objects", impact);
    }

    @Test
    void rejectsSavedPlanWhenAnyInputHasChanged() throws IOException {
        assertRejectedAfterEdit(
                runbook, text -> text + "# mine\n", runbook + " has changed since the plan was created");
        var part = runbook.resolveSibling("parts/verify-writes.yml");
        assertRejectedAfterEdit(part, text -> text + "# mine\n", part + " has changed since the plan was created");
        assertRejectedAfterEdit(
                inventory,
                text -> text.replace("192.0.2.12", "192.0.2.112"),
                "the inventory entry for cp2 has changed");
        var saved = Files.readString(plan);
        Files.writeString(plan, saved.replace("stop-etcd", "stop-etdc"));
        assertThat(apply().expect(ExitCode.BAD_INPUT).stderr()).contains("modified after it was saved");
        Files.writeString(plan, saved);
        var bytes = Files.readAllBytes(snapshot);
        var changed = bytes.clone();
        changed[changed.length / 2] ^= 1;
        Files.write(snapshot, changed);
        assertRefused("snapshot.db has changed since the plan was made");
        Files.write(snapshot, bytes);
        assertThat(apply("-e", "snapshot=other.db").expect(ExitCode.BAD_INPUT).stderr())
                .contains("the inputs, hosts and steps of a saved plan cannot be changed");

        Files.writeString(inventory, "# A comment changes nothing.\n" + Files.readString(inventory));
        apply().expect(ExitCode.DONE);
    }

    private void assertRejectedAfterEdit(Path file, UnaryOperator<String> change, String reason) throws IOException {
        var text = Files.readString(file);
        Files.writeString(file, change.apply(text));
        assertRefused(reason);
        Files.writeString(file, text);
    }

    /** A file of recorded facts can replace real hosts. The file is rejected if it is incomplete or invalid. */
    @Test
    void simulatesHostsFromRecordedFacts() throws IOException {
        var facts = directory.resolve("facts.json");
        runSuccessfully("facts", "-i", inventory.toString(), "-o", facts.toString());
        var stacked = CliRunner.home().resolve("inventory/stacked.yml").toString();
        var restore = List.of(runbook.toString(), "-i", stacked, "-e", "snapshot=" + snapshot);

        assertThat(runWithFacts("plan", restore, facts, "--simulate")
                        .expect(ExitCode.DONE)
                        .stderr())
                .contains("SIMULATED: cp1, cp2, cp3");
        assertThat(runWithFacts("apply", restore, facts, "--simulate", "-y")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("KV hash", "-sim succeeded");
        assertThat(runWithFacts("plan", restore, facts)
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("--simulate");

        var text = Files.readString(facts);
        Files.writeString(facts, text.replace("\"host\" : \"cp3\"", "\"host\" : \"cp4\""));
        assertThat(runWithFacts("apply", restore, facts, "--simulate", "-y")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("has no facts for cp3");
        Files.writeString(facts, text.replace("\"identity\"", "\"identiti\""));
        assertThat(runWithFacts("plan", restore, facts, "--simulate")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("is not a valid facts file", "\"identiti\"");
    }

    @Test
    void writesJsonAndJunitReportsWhenSimulatingFaultsFromSavedFacts() throws IOException {
        var facts = directory.resolve("facts.json");
        var junit = directory.resolve("prove.xml");
        runSuccessfully("facts", "-i", inventory.toString(), "-o", facts.toString());
        var backup = List.of(
                CliRunner.shippedRunbook("backup.yml").toString(),
                "-i",
                inventory.toString(),
                "-e",
                "to=" + directory + "/b.db");
        var proved = runWithFacts("prove", backup, facts, "--json", "--junit", junit.toString())
                .expect(ExitCode.DONE);
        assertThat(proved.stdout().lines().toList())
                .anySatisfy(line -> assertThat(line)
                        .startsWith("{\"type\":\"simulation-summary\"")
                        .contains("\"failed\":0"))
                .allSatisfy(line -> assertThat(line).startsWith("{\"type\":\""));
        assertThat(Files.readString(junit)).contains("controller killed: ", "failures=\"0\"");
    }

    private CliResult runWithFacts(String command, List<String> arguments, Path facts, String... extraArguments) {
        var all = new ArrayList<>(List.of(command));
        all.addAll(arguments);
        all.addAll(List.of("--facts", facts.toString()));
        all.addAll(List.of(extraArguments));
        return program.run(all);
    }
}
