package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.Sweep;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.takeover.TakeoverResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction.UserDecision;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Kills the controller of a playbook with several stages, and then resumes, rolls back or takes over the run. Commands
 * append to a log on their host, and a "service" has loaded the configuration that is in its file {@code loaded}.
 *
 * <p>By default, every recovery is tried at each stage boundary, and one of them at the other events that {@link Sweep}
 * selects. With {@code -Dcrash.points=every}, every recovery is tried at every event.
 */
@Tag("slow")
@Tag("sweep")
class StageCrashTest extends LocalShellsTestBase implements RecoveryListener {
    private static final List<String> HOSTS = List.of("a", "b");
    private static final boolean TRIES_EVERY_EVENT = "every".equals(System.getProperty("crash.points"));

    private static final String PLAY = """
            - hosts: all
              gather_facts: false
              vars: {home: "DIR/{{ inventory_hostname }}"}
              handlers:
                - name: reload
                  shell: cp {{ home }}/config {{ home }}/loaded
                  vars: {runbook_undo: repeat}
              tasks:
                - copy: {dest: "{{ home }}/config", content: new}
                  notify: reload
            """;

    private static final String SUCCEEDING = PLAY + """
                - shell: echo create >>{{ home }}/log; echo token-{{ inventory_hostname }}; test {{ inventory_hostname }} = a
                  vars: {runbook_undo: "echo undo create >>{{ home }}/log"}
                  register: token
                  ignore_errors: true
                - shell: echo join >>{{ home }}/log; echo {{ token.stdout }} {{ token.rc }}
                  vars: {runbook_undo: "echo undo join >>{{ home }}/log"}
                  register: joined
                - copy: {dest: "{{ home }}/result", content: "{{ joined.stdout }}", mode: "0600"}
            """;

    private static final String FAILING = PLAY + """
                - block:
                    - meta: flush_handlers
                    - shell: echo work >>{{ home }}/log
                      vars: {runbook_undo: "echo undo work >>{{ home }}/log"}
                      failed_when: inventory_hostname == 'b'
                  always:
                    - name: uncordon
                      shell: echo uncordon >>{{ home }}/log
            """;

    private enum Recovery {
        RESUME,
        ROLL_BACK,
        TAKE_OVER
    }

    /**
     * The moment of a crash.
     *
     * @param number the position of an event, starting at 1
     * @param isBefore whether the event is lost, although the hosts have received everything that precedes it
     */
    private record Crash(int number, boolean isBefore) {}

    @FunctionalInterface
    private interface Scenario {
        void run(Crash crash, Recovery recovery) throws Exception;
    }

    private String run = "";

    @Override
    public void onProblems(List<Problem> found) {
        problems.addAll(found);
    }

    @Override
    public void onNotice(String text) {
        messages.add(text);
    }

    @Override
    public void onFailures(List<RunOutcome.UnresolvedAction> failures) {
        messages.add(failures.toString());
    }

    @Override
    public boolean confirm(String question) {
        return true;
    }

    @BeforeEach
    void createHosts() throws IOException {
        for (var host : HOSTS) {
            var home = Files.createDirectory(directory.resolve(host));
            Files.writeString(home.resolve("config"), "old");
            Files.writeString(home.resolve("loaded"), "old");
            Files.createFile(home.resolve("log"));
        }
    }

    @TestFactory
    List<DynamicTest> finishesOrRollsBackAfterCrashAtAnyEvent() throws Exception {
        var uninterrupted = apply(SUCCEEDING);
        assertApplied(uninterrupted.outcome());
        var recorded = engine.findRun(uninterrupted.run());
        assertThat(recorded.plan().stages()).hasSizeGreaterThanOrEqualTo(3);

        return createTests(recorded.events(), RunEvent.StepIntended.class, (crash, recovery) -> {
            applyUntil(SUCCEEDING, crash);
            switch (recovery) {
                case RESUME -> assertApplied(resume(findLocally()));
                case ROLL_BACK -> assertRolledBack(rollBack(findLocally()));
                case TAKE_OVER -> {
                    var taken = takeOver(RecoveryRequest.Purpose.ROLLBACK);
                    if (!taken.plan().hasLastStage()) {
                        assertThatThrownBy(() -> resume(taken))
                                .isInstanceOf(UsageException.class)
                                .hasMessageContaining("rollback " + run);
                    }
                    if (taken.plan().hasLastStage() && crash.number() % 2 == 0) {
                        assertApplied(resume(taken));
                    } else {
                        assertRolledBack(rollBack(taken));
                    }
                }
            }
        });
    }

    @TestFactory
    List<DynamicTest> runsAlwaysOnceAfterCrashAtAnyEventOfRollback() throws Exception {
        var uninterrupted = apply(FAILING);
        assertRolledBack(uninterrupted.outcome());
        assertLogs("work", "uncordon", "undo work");

        return createTests(
                engine.findRun(uninterrupted.run()).events(), RunEvent.RunFailed.class, (crash, recovery) -> {
                    applyUntil(FAILING, crash);
                    var outcome = switch (recovery) {
                        case RESUME -> resume(findLocally());
                        case ROLL_BACK -> rollBack(findLocally());
                        case TAKE_OVER -> rollBack(takeOver(RecoveryRequest.Purpose.ROLLBACK));
                    };
                    assertRolledBack(outcome);
                    if (recovery == Recovery.TAKE_OVER) {
                        assertThat(readLog("a").contains("uncordon")
                                        || outcome.toString().contains("`always` may be unfinished"))
                                .as("`always` has run, or the result warns: %s", outcome)
                                .isTrue();
                    } else {
                        assertLogs("work", "uncordon", "undo work");
                    }
                });
    }

    @Test
    void repeatsCommandWhoseHiddenOutputIsLostOnlyWithConsent() throws Exception {
        applyUntil(
                SUCCEEDING.replace("register: joined", "register: joined\n      no_log: true"),
                event -> event instanceof RunEvent.StepEnded ended && ended.step() == 2,
                false);

        assertThat(resume(findLocally()))
                .isInstanceOf(RunOutcome.InterruptedOutcome.class)
                .asString()
                .contains("resume " + run + " --assume-not-done 3:a --assume-not-done 3:b");
        assertLogs("create", "join");

        assertThat(resume(findLocally(), new UserDecision(2, "a", false), new UserDecision(2, "b", false)))
                .isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertLogs("create", "join", "join");
        assertThat(directory.resolve("b/result")).hasContent("token-b 1");
    }

    @Test
    void revertsAllStagesAndHandledFailureFromAnotherMachine() throws Exception {
        run = apply(SUCCEEDING).run();
        takeOver(RecoveryRequest.Purpose.REVERT).releaseDirectoryLock();

        revert(run, Optional.empty());

        assertOriginalFiles();
        assertLogs("create", "join", "undo join", "undo create");
    }

    @Test
    void undoesCleanupStepOnlyIfRollbackRestoresItsPath() throws Exception {
        var outcome = apply(FAILING + """
                        - copy: {dest: "{{ home }}/config", content: from always}
                          notify: reload
                        - copy: {dest: "{{ home }}/report", content: stays}
                        - shell: cp {{ home }}/config {{ home }}/loaded
                          vars: {runbook_undo: repeat}
                """).outcome();

        assertRolledBack(outcome);
        assertThat(directory.resolve("a").toFile().list())
                .containsExactlyInAnyOrder("config", "loaded", "log", "report");
    }

    @Test
    void continuesAlwaysOnOtherHostsAndFinishesRollbackAfterCleanupStepFails() throws Exception {
        var outcome = apply(FAILING + """
                        - {name: check, shell: "test {{ inventory_hostname }} = a"}
                        - {name: last, shell: "touch {{ home }}/last"}
                """).outcome();

        assertRolledBack(outcome);
        assertThat(outcome).asString().contains("task \"check\" (runbook.yml:19) of `always` on b failed");
        assertThat(directory.resolve("a/last")).exists();
        assertThat(directory.resolve("b/last")).doesNotExist();
    }

    @Test
    void runsAlwaysBeforeUndoThatFails() throws Exception {
        var outcome = apply(FAILING.replace(
                        "undo work >>{{ home }}/log", "undo work >>{{ home }}/log; test {{ inventory_hostname }} = a"))
                .outcome();

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        RunOutcome.ManualInterventionOutcome.class,
                        stuck -> assertThat(stuck.unreachable()).isEmpty());
        assertLogs("work", "uncordon", "undo work");
        assertThat(directory.resolve("a/loaded")).hasContent("old");
        assertThat(directory.resolve("b/config")).hasContent("new");
    }

    @Test
    void runsAlwaysWithoutLostHostAndNamesItAfterItHasReturned() throws Exception {
        applyUntil(FAILING, RunEvent.RunFailed.class::isInstance, false);
        unreachableHosts.add("b");

        assertThat(rollBack(findLocally())).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        assertThat(readLog("a")).containsExactly("work", "uncordon", "undo work");

        unreachableHosts.clear();
        var outcome = rollBack(findLocally());
        assertRolledBack(outcome);
        assertThat(outcome).asString().contains("`always` could not run on b");
    }

    @Test
    void endsAtCheckpointOfEarlierStageInsteadOfPausing() throws Exception {
        var outcome = apply(PLAY + """
                    - checkpoint:
                    - {command: echo 1, register: first, changed_when: false}
                    - {shell: "exit {{ first.stdout }}", changed_when: false}
                """).outcome();

        assertThat(outcome)
                .isInstanceOfSatisfying(
                        RunOutcome.CheckpointOutcome.class,
                        stopped -> assertThat(stopped.paused()).isFalse());
        assertThat(directory.resolve("a/config")).hasContent("new");
    }

    /** Returns the tests for all events from the first one of the given type on, each with new hosts. */
    private List<DynamicTest> createTests(List<RunEvent> events, Class<? extends RunEvent> first, Scenario scenario) {
        var root = directory;
        var tests = new ArrayList<DynamicTest>();
        for (int number = events.stream().map(RunEvent::getClass).toList().indexOf(first) + 1;
                number < events.size();
                number++) {
            var event = events.get(number - 1);
            boolean triesAll = isBoundary(event) || TRIES_EVERY_EVENT;
            if (!triesAll && !Sweep.includes(number)) {
                continue;
            }

            for (boolean isBefore : isBoundary(event) ? List.of(true, false) : List.of(false)) {
                var crash = new Crash(number, isBefore);
                for (var recovery :
                        triesAll ? List.of(Recovery.values()) : List.of(Recovery.values()[number / Sweep.STRIDE % 3])) {
                    if (isBoundary(event) && !isSampledAtBoundary(crash, recovery)) {
                        continue;
                    }
                    var name = recovery + (isBefore ? "-before-" : "-after-") + number + "-"
                            + event.getClass().getSimpleName();
                    tests.add(DynamicTest.dynamicTest(name, () -> {
                        directory = Files.createDirectory(root.resolve(name));
                        createEngine();
                        createHosts();
                        scenario.run(crash, recovery);
                    }));
                }
            }
        }
        return tests;
    }

    /** Returns whether a case runs. A sample tries each recovery on one side of a boundary, and alternates the sides. */
    @SuppressWarnings("EnumOrdinal") // any numbering selects both sides
    private static boolean isSampledAtBoundary(Crash crash, Recovery recovery) {
        return Sweep.IS_COMPLETE
                || TRIES_EVERY_EVENT
                || crash.isBefore() == ((crash.number() + recovery.ordinal()) % 2 == 0);
    }

    private static boolean isBoundary(RunEvent event) {
        return event instanceof RunEvent.StagePlanned
                || event instanceof RunEvent.RunFailed
                || event instanceof RunEvent.RollbackBegan;
    }

    private void applyUntil(String playbook, Crash crash) throws Exception {
        var count = new AtomicInteger();
        applyUntil(playbook, _ -> count.incrementAndGet() == crash.number(), crash.isBefore());
    }

    private void applyUntil(String playbook, Predicate<RunEvent> isLastEvent, boolean losesLastEvent) throws Exception {
        var killer = new Killer(isLastEvent);
        try (var plan = prepare(playbook)) {
            run = plan.plan().run().id();
            assertThatThrownBy(() -> engine.apply(plan, killer)).hasStackTraceContaining(Killer.MESSAGE);
        }
        // Other threads may have written more events, which a killed process could not have done.
        var journal = engine.store().journalPath(run);
        Files.write(journal, Files.readAllLines(journal).subList(0, killer.events - (losesLastEvent ? 1 : 0)));
    }

    /** Cuts all connections after an event, and fails every thread that records another event. */
    private static final class Killer implements RunListener {
        static final String MESSAGE = "the controller was killed";

        private final Predicate<RunEvent> isLastEvent;
        private Runnable disconnect = () -> {};
        private int events;
        private boolean isKilled;

        Killer(Predicate<RunEvent> isLastEvent) {
            this.isLastEvent = isLastEvent;
        }

        @Override
        public ProgressTracker onRunStarted(NodeSet fleet, RunCancellationSignal interrupt) {
            disconnect = fleet::disconnect;
            return ProgressTracker.NONE;
        }

        @Override
        public void accept(RunEvent event) {
            if (!isKilled) {
                events++;
                isKilled = isLastEvent.test(event);
            }
            if (isKilled) {
                disconnect.run();
                throw new IllegalStateException(MESSAGE);
            }
        }
    }

    private PreviousRun findLocally() throws UsageException {
        return engine.findRun(run);
    }

    private PreviousRun takeOver(RecoveryRequest.Purpose purpose) throws Exception {
        engine = new Engine(RunStore.forDirectory(directory.resolve("second")), engine.connector(), Clock.systemUTC());
        var result = engine.takeOver(
                new RecoveryRequest(
                        purpose,
                        run,
                        createRequest(),
                        Secrets.NONE,
                        Optional.of("b"),
                        Optional.empty(),
                        false,
                        List.of()),
                this);
        assertThat(result).as("%s", messages).isInstanceOf(TakeoverResult.AvailableRun.class);
        return ((TakeoverResult.AvailableRun) result).run();
    }

    private RunOutcome resume(PreviousRun previous, UserDecision... decisions) throws Exception {
        try (var fleet = engine.connect(previous, createRequest(), this).orElseThrow()) {
            return engine.resume(previous, fleet, List.of(decisions), listener).outcome();
        }
    }

    private RunOutcome rollBack(PreviousRun previous) throws Exception {
        try (var fleet = engine.connect(previous, createRequest(), this).orElseThrow()) {
            return engine.rollBack(previous, fleet, List.of(), listener).outcome();
        }
    }

    private void assertApplied(RunOutcome outcome) throws IOException {
        assertThat(outcome).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertLogs("create", "join");
        assertThat(directory.resolve("a/result")).hasContent("token-a 0");
        assertThat(directory.resolve("b/result")).hasContent("token-b 1");
        HOSTS.forEach(host -> assertThat(directory.resolve(host + "/loaded")).hasContent("new"));
    }

    private void assertRolledBack(RunOutcome outcome) throws IOException {
        assertThat(outcome).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertOriginalFiles();
        for (var host : HOSTS) {
            var log = readLog(host);
            assertThat(log).doesNotHaveDuplicates();
            for (var command : List.of("create", "join", "work")) {
                assertThat(log.contains("undo " + command))
                        .as("undo of %s in %s", command, log)
                        .isEqualTo(log.contains(command));
            }
        }
    }

    private void assertOriginalFiles() {
        for (var host : HOSTS) {
            assertThat(directory.resolve(host + "/config")).hasContent("old");
            assertThat(directory.resolve(host + "/loaded")).hasContent("old");
            assertThat(directory.resolve(host + "/result")).doesNotExist();
            assertThat(directory.resolve("host-" + host + "/lock")).doesNotExist();
        }
    }

    private void assertLogs(String... lines) throws IOException {
        for (var host : HOSTS) {
            assertThat(readLog(host)).as(host).containsExactly(lines);
        }
    }

    private List<String> readLog(String host) throws IOException {
        return Files.readAllLines(directory.resolve(host + "/log"));
    }
}
