package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.TestWaits;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which commands prevent a rollback. The cases follow the table in docs/reference/failures.md. */
@Tag("slow")
class CommandsWithoutUndoTest extends LocalShellsTestBase {
    private static final String WRITE = "{copy: {dest: DIR/conf, content: new}}";
    private static final String FAIL = "{command: /bin/false, changed_when: false}";

    @BeforeEach
    void writeConfiguration() throws Exception {
        Files.writeString(directory.resolve("conf"), "old");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{command: echo}",
                "{command: echo yes, register: r, changed_when: r.stdout == 'yes'}",
                "{command: /bin/false, ignore_errors: true}",
                "{command: /bin/false, register: r, changed_when: r.rc == 0, ignore_errors: true}",
                "{block: [{command: /bin/false}], rescue: [{debug: {msg: rescued}}]}",
                "{uri: {url: 'http://127.0.0.1:1/', method: POST}, changed_when: true, ignore_errors: true}",
                "{command: echo, delegate_to: b}"
            })
    void undoesNothingAfterCommandThatMayHaveChangedSomething(String command) throws Exception {
        var result = apply(play(WRITE, command, "{copy: {dest: DIR/later, content: new}}", FAIL));

        assertStoppedBecauseOfStep(result, 2);
        assertThat(directory.resolve("later")).hasContent("new");
        assertThat(directory.resolve("host-a/lock")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{command: /bin/false}",
                "{command: echo, register: r, failed_when: r.rc == 0}",
                "{command: /bin/false, register: r, changed_when: r.rc == 0}"
            })
    void undoesNothingAfterCommandThatFailed(String command) throws Exception {
        assertStoppedBecauseOfStep(apply(play(WRITE, command)), 2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {command: echo, changed_when: false}                       | `changed_when` was false: `echo`
            {command: echo, register: r, changed_when: r.stdout != ""} | `changed_when` was false: `echo`
            {command: echo, args: {creates: /}}                        | `changed_when` was false: `/bin/false`
            {command: echo, when: false}                               | `changed_when` was false: `/bin/false`
            {command: no-such-program, ignore_errors: true}            | `changed_when` was false: `/bin/false`
            """)
    void rollsBackAndNamesCommandThatIsDeclaredToChangeNothing(String command, String mention) throws Exception {
        assertThat(listRemainingChanges(apply(play(WRITE, command, FAIL))).getFirst())
                .endsWith(mention);
        assertThat(directory.resolve("conf")).hasContent("old");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{command: no-such-program}", "{command: echo, args: {chdir: DIR/missing}}"})
    void rollsBackAfterCommandThatCouldNotBeStarted(String command) throws Exception {
        assertThat(listRemainingChanges(apply(play(WRITE, command)))).isEmpty();
        assertThat(directory.resolve("conf")).hasContent("old");
    }

    @Test
    void rollsBackAfterCommandInAlwaysSectionThatFollowsFailure() throws Exception {
        var result = apply(play("{block: [" + WRITE + ", " + FAIL + "], always: [{shell: cp DIR/conf DIR/seen}]}"));

        assertThat(listRemainingChanges(result))
                .anyMatch(line -> line.endsWith("has run, and stays in place"))
                .noneMatch(line -> line.contains("assumed") && line.contains("seen"));
        assertThat(directory.resolve("seen")).hasContent("new");
        assertThat(directory.resolve("conf")).hasContent("old");
    }

    @ParameterizedTest
    @CsvSource({"'{debug: {msg: fixed}}', true", "'{copy: {dest: DIR/later, content: \"{{ r.stdout }}\"}}', false"})
    void rollsBackToCheckpointOfTaskVariable(String next, boolean pauses) throws Exception {
        var command = "{command: echo, register: r, vars: {runbook_checkpoint: true}}";

        var result = apply(play(WRITE, command, next, "{copy: {dest: DIR/later, content: new}}", FAIL));

        assertThat(result.outcome())
                .isInstanceOfSatisfying(
                        RunOutcome.CheckpointOutcome.class,
                        outcome -> assertThat(outcome.paused()).isEqualTo(pauses));
        assertThat(directory.resolve("conf")).hasContent("new");
        assertThat(directory.resolve("later")).doesNotExist();
    }

    /** A log without an exit status is what a host has after it has lost power during the third step. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void asksBeforeRepeatingCommandWithoutExitStatus(boolean noLog) throws Exception {
        var leaveLog = "{shell: cd DIR/host-a/runs/* && touch program-200000.log, changed_when: false}";

        var result = apply(play(WRITE, leaveLog, "{command: echo, no_log: " + noLog + "}"));

        assertStoppedBecauseOfStep(result, 3);
        assertThat(resume(result.run())).isInstanceOf(RunOutcome.DecisionRequiredOutcome.class);
    }

    @Test
    void keepsFinishedBatchThatHasCheckpointInItsMiddle() throws Exception {
        var result = apply("""
            - hosts: all
              serial: 1
              gather_facts: false
              tasks:
                - {command: "test {{ inventory_hostname }} = a", changed_when: false}
                - copy: {dest: "DIR/{{ inventory_hostname }}.state", content: stopped}
                - {command: 'true', vars: {runbook_checkpoint: true}}
                - copy: {dest: "DIR/{{ inventory_hostname }}.state", content: running}
            """);

        assertThat(result.outcome()).isInstanceOf(RunOutcome.CheckpointOutcome.class);
        assertThat(directory.resolve("a.state")).hasContent("running");
    }

    @Test
    void runsUndoFromTaskVariableWithEnvironmentOfTask() throws Exception {
        getFailure(apply(play(
                WRITE,
                "{command: mkdir DIR/a, environment: {BASE: DIR}, vars: {runbook_undo: 'rmdir $BASE/{{ inventory_hostname }}'}}",
                FAIL)));

        assertThat(directory.resolve("a")).doesNotExist();
        assertThat(directory.resolve("conf")).hasContent("old");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "r.rc == 0, true"})
    void plansChangeUnlessCommandDeclaresNone(String condition, boolean isPending) throws Exception {
        try (var prepared = prepare(play("{command: echo, register: r, changed_when: " + condition + "}"))) {
            assertThat(prepared.plan().hasChanges()).isEqualTo(isPending);
        }
    }

    @Test
    void namesRequestThatMayHaveChangedServer() throws Exception {
        var request = "{uri: {url: 'http://127.0.0.1:1/', method: %s}, ignore_errors: true}";
        var result = apply(play(WRITE, request.formatted("GET"), request.formatted("POST"), FAIL));

        assertThat(listRemainingChanges(result))
                .filteredOn(line -> line.contains("http:"))
                .containsExactly(
                        "a request has no undo, so any changes on the server remain: send POST http://127.0.0.1:1/");
    }

    @Test
    void revertsFileAndRepeatsReloadThatHasStoppedTheRun() throws Exception {
        var result = apply(
                play(WRITE, "{command: echo}", "{shell: grep old DIR/conf >DIR/loaded, vars: {runbook_undo: repeat}}"));

        assertStoppedBecauseOfStep(result, 2);
        revert(result.run(), Optional.empty());
        assertThat(directory.resolve("loaded")).hasContent("old");
    }

    @Test
    void letsCommandFinishAfterFailureOnAnotherHost() throws Exception {
        Files.writeString(directory.resolve("a.sh"), "touch started; sleep 2; touch finished");
        Files.writeString(directory.resolve("b.sh"), "until [ -e started ]; do sleep 0.1; done; false");

        var result = apply(play("{command: 'sh {{ inventory_hostname }}.sh', args: {chdir: DIR}}")
                .replace("hosts: a", "hosts: 'a,b'"));

        assertThat(directory.resolve("finished")).exists();
        assertThat(result.outcome()).isInstanceOf(RunOutcome.StoppedOutcome.class);
    }

    @Test
    void stopsAtCommandThatUserHasInterrupted() throws Exception {
        var interrupting = new RunListener() {
            @Override
            public void accept(RunEvent event) {}

            @Override
            public ProgressTracker onRunStarted(NodeSet fleet, RunCancellationSignal interrupt) {
                Thread.ofVirtual().start(() -> {
                    TestWaits.waitUntil(Duration.ofMinutes(1), () -> Files.exists(directory.resolve("started")));
                    interrupt.requestStop(RunCancellationSignal.CancellationMode.ROLL_BACK);
                });
                return ProgressTracker.NONE;
            }
        };

        try (var plan = prepare(play("copy: {dest: DIR/conf, content: new}", "shell: touch DIR/started; sleep 100"))) {
            assertStoppedBecauseOfStep(engine.apply(plan, interrupting), 2);
        }
    }

    @Test
    void refusesUndoThatIsNotText() throws Exception {
        assertThat(plan(play("{command: echo, vars: {runbook_undo: true}}")))
                .isNotInstanceOf(PlanResult.PreparedPlan.class);
        assertThat(problems).map(Problem::summary).anyMatch(text -> text.contains("runbook_undo must be"));
    }

    @ParameterizedTest
    @CsvSource({"false, newer, newer old", "true, newer, newer old", "true, , new old"})
    void repeatsHandlerOnceAfterRollbackAndAfterRevert(boolean changes, String later, String loaded) throws Exception {
        Files.createFile(directory.resolve("loaded"));
        var result = apply("""
                - hosts: a
                  gather_facts: false
                  handlers: [{name: reload, shell: 'echo $(cat DIR/conf) >>DIR/loaded', vars: {runbook_undo: repeat}}]
                  tasks:
                    - {copy: {dest: DIR/conf, content: new}, notify: reload}
                    - {command: echo %s, register: r, changed_when: r.stdout == 'true'}
                    - {copy: {dest: DIR/conf, content: %s}, when: %s}
                    - meta: flush_handlers
                    - {command: /bin/false, changed_when: false}
                """.formatted(changes, later, later != null));
        if (changes) {
            revert(result.run(), Optional.empty());
        }

        assertThat(Files.readAllLines(directory.resolve("loaded"))).containsExactly(loaded.split(" ", -1));
        assertThat(directory.resolve("conf")).hasContent("old");
    }

    @Test
    void leavesAndNamesNewDirectoryIntoWhichFailedCommandMovedData() throws Exception {
        var result = apply(play(
                "{file: {path: DIR/unused, state: directory}}",
                "{file: {path: DIR/new/saved, state: directory}}",
                "{copy: {dest: DIR/new/recorded, content: new}}",
                "{shell: mv DIR/conf DIR/new/saved; false, changed_when: false}"));

        assertThat(listRemainingChanges(result).getLast()).contains(directory + "/new was left in place");
        assertThat(directory.resolve("new/saved/conf")).hasContent("old");
        assertThat(directory.resolve("new/recorded")).doesNotExist();
        assertThat(directory.resolve("unused")).doesNotExist();
    }

    @Test
    void stopsAndResumesInSimulatedFailures() throws Exception {
        var playbook = play(
                "{file: {path: DIR/new, state: directory}}",
                "{command: touch DIR/new/db}",
                WRITE,
                "{command: reload, vars: {runbook_undo: repeat}}");
        try (var plan = prepare(playbook.replace("hosts: a", "hosts: all"))) {
            var results = new ScenarioRunner(1).runSystematicScenarios(plan.plan());

            assertThat(results.groupFailuresByCause()).isEmpty();
            assertThat(results.finalStates()).containsKeys("applied", "unchanged", "applied after a stop and a resume");
        }
    }

    private void assertStoppedBecauseOfStep(RunResult result, int number) throws Exception {
        assertThat(RollbackObstacle.find(engine.findRun(result.run()).state()).map(RollbackObstacle::step))
                .contains(number - 1);
        assertThat(result.outcome())
                .isInstanceOfSatisfying(
                        RunOutcome.StoppedOutcome.class,
                        stopped -> assertThat(stopped.obstacle())
                                .startsWith("task ")
                                .contains("has no undo"));
        assertThat(directory.resolve("conf")).hasContent("new");
    }

    private static List<String> listRemainingChanges(RunResult result) {
        assertThat(result.outcome()).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        return ((RunOutcome.RolledBackOutcome) result.outcome()).remainingChanges();
    }

    private static String play(String... tasks) {
        return "- {hosts: a, gather_facts: false, tasks: [" + String.join(",\n  ", tasks) + "]}";
    }
}
