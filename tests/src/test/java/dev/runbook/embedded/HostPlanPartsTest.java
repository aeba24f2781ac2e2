package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.takeover.TakeoverResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.JournalFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a host stores only its own part of a plan, and that another controller can still take over the run. */
class HostPlanPartsTest extends LocalShellsTestBase implements RecoveryListener {
    private static final String WRITE =
            "{copy: {dest: 'DIR/{{ inventory_hostname }}.conf', content: 'for {{ inventory_hostname }}'}},";
    private static final String STOP = "{command: {argv: [test, -e, DIR/fixed], read_only: true}, on_failure: stop},";

    private static final String PAUSE =
            "{name: Pause, hosts: localhost, command: {argv: [mkdir, DIR/paused], undo: [rmdir, DIR/paused]}},";

    private String run = "";

    HostPlanPartsTest() {
        isLocalhostStateless = true;
    }

    @Override
    public void onProblems(List<Problem> found) {
        found.forEach(problem -> messages.add(problem.summary() + "; " + problem.next()));
    }

    @Override
    public void onNotice(String text) {
        messages.add(text);
    }

    @Override
    public void onFailures(List<RunOutcome.UnresolvedAction> failures) {
        failures.forEach(
                each -> messages.add(each.host() + ": " + each.failure().summary()));
    }

    @Override
    public boolean confirm(String question) {
        return true;
    }

    @Test
    void storesNoValueOfAnotherHostOrOfTheController() throws Exception {
        Files.writeString(directory.resolve("a.conf"), "canary-old\n");
        extraVariables.add(new RunbookLoadRequest.InputArgument("word=canary-input", "-e"));
        run = apply("""
            inputs: {word: {type: string}, other: {type: string, default: canary-unused}}
            steps:
              - {hosts: a, name: canary-name, copy: {dest: DIR/a.conf, content: "canary-new {{ inputs.word }}"}}
              - {hosts: a, command: {argv: [echo, canary-argument], undo: [echo, canary-undo]}}
              - {hosts: a, delegate_to: localhost, command: {argv: [echo, canary-local], read_only: true}}
              - {hosts: b, copy: {dest: DIR/b.conf, content: for-b}}
            finally:
              - debug: {msg: canary-finally}
            """).run();

        try (var files = Files.walk(directory.resolve("host-b"))) {
            assertThat(files.filter(Files::isRegularFile).toList())
                    .contains(planOn("b"))
                    .allSatisfy(file -> assertThat(file).content().doesNotContain("canary", "a.conf"));
        }
        assertThat(planOn("a"))
                .content()
                .contains("canary-new")
                .doesNotContain("for-b", "canary-finally", "canary-local", "canary-unused");

        var original = engine.findRun(run);
        try (var fleet = engine.connect(original, createRequest(), this).orElseThrow()) {
            var sha256 =
                    RunOwnershipTransfer.readStoredPlanDigest(fleet, "b", run).orElseThrow();
            var collected =
                    RunOwnershipTransfer.collectStoredPlan(fleet, run, sha256).orElseThrow();
            for (var step : original.plan().steps()) {
                var actions = collected.planned().plan().steps().get(step.index());
                assertThat(actions.actionsOn("a")).isEqualTo(step.actionsOn("a"));
                assertThat(actions.actionsOn("b")).isEqualTo(step.actionsOn("b"));
            }
            assertThat(collected.began().call().inputs()).isEmpty();
            assertThat(collected.began().call().listRunbookHashes())
                    .isEqualTo(original.startEvent().call().listRunbookHashes());
        }
    }

    @Test
    void resumesWithoutStepsOfControllerAndNamesThem() throws Exception {
        stopAndLoseController(
                STOP + PAUSE + WRITE,
                "finally: [{name: Notify, command: {argv: [touch, DIR/ran], irreversible: true}}]");
        Files.delete(directory.resolve("ran"));
        Files.createFile(directory.resolve("fixed"));

        assertThat(resume(agreeToOmit(RecoveryRequest.Purpose.RESUME))).isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(directory.resolve("b.conf")).hasContent("for b");
        assertThat(directory).isDirectoryNotContaining("glob:**/{paused,ran}");
        assertThat(String.join("\n", messages))
                .contains("step 2 (Pause) was omitted on the controller", "finally: Notify: omitted");
    }

    @Test
    void showsPlanAndAsksOnceIfOperatorIsPresent() throws Exception {
        stopAndLoseController(
                PAUSE + WRITE + STOP + "{command: {argv: [id], undo: [id]}}," + PAUSE.replace("Pause", "Continue"));
        var questions = new ArrayList<String>();
        var operator = new RecoveryListener() {
            @Override
            public void onProblems(List<Problem> problems) {
                assertThat(problems).isEmpty();
            }

            @Override
            public void onNotice(String text) {
                messages.add(text);
            }

            @Override
            public boolean isAttended() {
                return true;
            }

            @Override
            public boolean confirmReview(String question) {
                questions.add(question);
                return questions.size() > 1;
            }
        };
        var request = new RecoveryRequest(
                RecoveryRequest.Purpose.ROLLBACK,
                run,
                createRequest(),
                Secrets.NONE,
                Optional.of("a"),
                Optional.empty(),
                false,
                List.of());

        assertThat(engine.takeOver(request, operator)).isEqualTo(new TakeoverResult.CancelledTakeover());
        assertThat(rollBack(engine.takeOver(request, operator))).isInstanceOf(RunOutcome.RolledBackOutcome.class);

        assertThat(questions).hasSize(2);
        assertThat(messages)
                .contains("  step 1 (Pause): has run", "  step 5 (Continue): has not run")
                .anyMatch(line -> line.startsWith("The hosts store this plan"))
                .noneMatch(line -> line.contains("--trust-plan"));
    }

    @Test
    void namesQuestionAndOmitsFinallySectionOnlyIfOperatorAgrees() throws Exception {
        stopAndLoseController(
                STOP + "{name: Ask the team, confirm: canary}", "finally: [{name: Notify, debug: {msg: done}}]");

        assertThat(find(RecoveryRequest.Purpose.RESUME, Optional.of("a"), Optional.empty()))
                .isEqualTo(new TakeoverResult.RefusedTakeover());
        assertThat(messages)
                .contains("  finally: Notify: has not run, unless the previous process has printed its result");

        var _ = find(Optional.of("a"), findOfferedToken());

        assertThat(engine.findRun(run).plan().steps().getLast().name()).isEqualTo("Ask the team");
        assertThat(planOn("a")).content().doesNotContain("canary");
    }

    @Test
    void rollsBackHostsAndNamesStepOfControllerThatRemains() throws Exception {
        stopAndLoseController(WRITE + PAUSE + STOP);

        var outcome = rollBack(agreeToOmit(RecoveryRequest.Purpose.ROLLBACK));

        assertThat(outcome)
                .isInstanceOf(RunOutcome.RolledBackOutcome.class)
                .asString()
                .contains("\"Pause\" on the controller was not undone");
        assertThat(directory).isDirectoryNotContaining("glob:**.conf");
        assertThat(directory.resolve("paused")).exists();
    }

    @Test
    void undoesNothingAfterCommandOfControllerThatHasNoUndo() throws Exception {
        stopAndLoseController(
                WRITE + "{name: Pause, hosts: localhost, command: {argv: [id], irreversible: true}}," + STOP);

        assertThat(rollBack(agreeToOmit(RecoveryRequest.Purpose.ROLLBACK)))
                .isInstanceOf(RunOutcome.StoppedOutcome.class);
        assertThat(directory.resolve("a.conf")).exists();
    }

    @Test
    void revertsHostsAndNamesStepOfControllerThatRemains() throws Exception {
        stopAndLoseController(WRITE + PAUSE);

        revert(agreeToOmit(RecoveryRequest.Purpose.REVERT));

        assertThat(directory).isDirectoryNotContaining("glob:**.conf");
        assertThat(messages).anyMatch(line -> line.startsWith("step 2 (Pause) cannot be undone"));
    }

    @Test
    void undoesStepOfControllerIfTakeoverFindsPlanInLocalJournal() throws Exception {
        run = apply("steps: [" + WRITE + PAUSE + STOP + "]").run();

        assertThat(rollBack(find(Optional.of("a"), Optional.empty()))).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(directory.resolve("paused")).doesNotExist();
    }

    @Test
    void showsForgedStepOfControllerAndNeverRunsForgedFinallyCommand() throws Exception {
        var first = engine;
        stopAndLoseController(STOP + PAUSE, "finally: [{command: {argv: [touch, DIR/ran], irreversible: true}}]");
        Files.delete(directory.resolve("ran"));
        var forgedOutline =
                JournalFile.serializeEvent(first.findRun(run).events().subList(0, 2));
        for (var host : List.of("a", "b")) {
            var text = Files.readString(planOn(host));
            Files.writeString(planOn(host), forgedOutline + text.substring(text.indexOf("\n--\n")));
        }
        Files.createFile(directory.resolve("fixed"));

        assertThat(find(Optional.of("a"), Optional.empty())).isEqualTo(new TakeoverResult.RefusedTakeover());
        assertThat(messages).anyMatch(line -> line.contains("step 2, on the controller") && line.contains("mkdir"));

        assertThat(resume(find(RecoveryRequest.Purpose.RESUME, Optional.of("a"), findOfferedToken())))
                .isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("ran")).doesNotExist();
    }

    @Test
    void rollsBackReachableHostFirstAndReadsTheOtherPartLater() throws Exception {
        stopAndLoseController(WRITE + STOP);
        unreachableHosts.add("b");

        assertThat(rollBack(find(Optional.of("a"), Optional.empty())))
                .isInstanceOfSatisfying(
                        RunOutcome.ManualInterventionOutcome.class,
                        stuck -> assertThat(stuck.unreachable()).containsExactly("b"));
        assertThat(directory.resolve("a.conf")).doesNotExist();
        assertThat(directory.resolve("b.conf")).hasContent("for b");

        unreachableHosts.clear();
        assertThat(rollBack(find(Optional.empty(), Optional.empty()))).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(directory.resolve("b.conf")).doesNotExist();
    }

    @Test
    void rollsBackNoCommandThatUnreachableHostHasSkipped() throws Exception {
        notifyOnlyOnFirstHost(WRITE + STOP);
        unreachableHosts.add("b");
        assertThat(rollBack(find(Optional.of("a"), Optional.empty())))
                .isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        unreachableHosts.clear();

        assertThat(rollBack(find(Optional.empty(), Optional.empty()))).isInstanceOf(RunOutcome.RolledBackOutcome.class);
        assertThat(directory.resolve("a.log")).hasContent("do\nundo");
        assertThat(directory.resolve("b.log")).doesNotExist();
    }

    @Test
    void revertsExactlyWhatUnreachableHostHasExecuted() throws Exception {
        notifyOnlyOnFirstHost(WRITE + "{hosts: b, command: {argv: [mkdir, DIR/last], undo: [rmdir, DIR/last]}}");
        unreachableHosts.add("b");
        // An operator repeats the command after each refusal.
        for (int attempt = 0; attempt < 3; attempt++) {
            var taken = (TakeoverResult.AvailableRun)
                    find(RecoveryRequest.Purpose.REVERT, Optional.of("a"), Optional.empty());
            taken.run().releaseDirectoryLock();
        }
        unreachableHosts.clear();

        revert(Optional.empty());

        assertThat(directory.resolve("a.log")).hasContent("do\nundo");
        assertThat(directory).isDirectoryNotContaining("glob:**/{b.log,b.conf,last}");
    }

    @Test
    void revertsCommandFromBeforeRetryAfterTakeover() throws Exception {
        var first = engine;
        notifyOnlyOnFirstHost("{checkpoint: {}}, {command: {argv: [test, -e, DIR/fixed], read_only: true}}");
        Files.createFile(directory.resolve("fixed"));
        try (var fleet =
                first.connect(first.findRun(run), createRequest(), this).orElseThrow()) {
            assertThat(first.resume(first.findRun(run), fleet, List.of(), listener)
                            .outcome())
                    .isInstanceOf(RunOutcome.SuccessOutcome.class);
        }

        revert(Optional.of("a"));

        assertThat(directory.resolve("a.log")).hasContent("do\nundo");
        assertThat(directory.resolve("b.log")).doesNotExist();
    }

    @Test
    void continuesCommittedRunWithoutHostAndCompletesItLater() throws Exception {
        stopAndLoseController(
                "{commit: {}}, {command: {argv: [test, -e, DIR/fixed], irreversible: true, repeatable: true}},"
                        + WRITE);
        Files.createFile(directory.resolve("fixed"));
        unreachableHosts.add("b");

        assertThat(resume(Optional.of("a"))).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        assertThat(directory.resolve("a.conf")).hasContent("for a");

        unreachableHosts.clear();
        assertThat(resume(Optional.empty())).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("b.conf")).hasContent("for b");
    }

    @Test
    void doesNotExtendTrustToPartThatOperatorHasNotSeen() throws Exception {
        stopAndLoseController(WRITE + STOP + "{hosts: a, fetch: {src: DIR/a.conf, dest: DIR/from-a}},"
                + "{hosts: b, fetch: {src: DIR/b.conf, dest: DIR/from-b}}");
        unreachableHosts.add("b");
        assertThat(find(Optional.of("a"), Optional.empty())).isEqualTo(new TakeoverResult.RefusedTakeover());
        var token = findOfferedToken();
        assertThat(rollBack(find(Optional.of("a"), token))).isInstanceOf(RunOutcome.ManualInterventionOutcome.class);
        unreachableHosts.clear();

        assertThatThrownBy(() -> find(Optional.empty(), token)).hasMessageContaining("omit the option to review");
        assertThat(find(Optional.empty(), Optional.empty())).isEqualTo(new TakeoverResult.RefusedTakeover());
        assertThat(messages).anyMatch(line -> line.contains("/from-b"));
        assertThat(rollBack(find(Optional.empty(), findOfferedToken())))
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);
    }

    @Test
    void rejectsPartThatDoesNotMatchItsDigest() throws Exception {
        stopAndLoseController(STOP + WRITE);
        Files.writeString(planOn("b"), Files.readString(planOn("b")).replace("for b", "forged"));

        assertThat(find(Optional.of("a"), Optional.empty())).isEqualTo(new TakeoverResult.RefusedTakeover());
        assertThat(messages).anyMatch(line -> line.startsWith("b: the plan stored on this host differs"));
        assertThatThrownBy(() -> find(Optional.of("b"), Optional.empty()))
                .hasMessageContaining("does not match its digest");
    }

    @Test
    void refusesPlanFileOfUnknownFormat() throws Exception {
        stopAndLoseController(STOP + WRITE);
        var text = Files.readString(planOn("a"));

        for (var other : List.of(
                text.replace("\"format\":4,", "\"format\":5,"),
                text.replace("\"format\":4,", ""),
                text.substring(0, text.indexOf("\n--\n")))) {
            Files.writeString(planOn("a"), other);
            assertThatThrownBy(() -> find(Optional.of("a"), Optional.empty()))
                    .hasMessageContaining("a format that this version of runbook does not support");
        }
    }

    private TakeoverResult agreeToOmit(RecoveryRequest.Purpose purpose) throws Exception {
        assertThat(find(purpose, Optional.of("a"), Optional.empty())).isEqualTo(new TakeoverResult.RefusedTakeover());
        assertThat(messages).anyMatch(line -> line.startsWith("  step 2 (Pause): "));
        return find(purpose, Optional.of("a"), findOfferedToken());
    }

    private Path planOn(String host) {
        return directory.resolve("host-" + host + "/runs/" + run + "/plan");
    }

    private Optional<String> findOfferedToken() {
        return Optional.of(messages.getLast().replaceFirst(".*--trust-plan ", ""));
    }

    /** Both hosts have the handler in their plans, because only the hosts know the files after a command. */
    private void notifyOnlyOnFirstHost(String laterSteps) throws Exception {
        stopAndLoseController(
                "{hosts: b, command: {argv: [sh, -c, 'printf new >DIR/b.new'], undo: [rm, DIR/b.new]}},"
                        + "{copy: {dest: 'DIR/{{ inventory_hostname }}.new', content: new}, notify: log}, {meta: flush_handlers},"
                        + laterSteps,
                "handlers: [{name: log, " + LOG + "}]");
    }

    private void stopAndLoseController(String steps) throws Exception {
        stopAndLoseController(steps, "");
    }

    private void stopAndLoseController(String steps, String handlers) throws Exception {
        run = apply("steps: [" + steps + "]\n" + handlers).run();
        engine = new Engine(RunStore.forDirectory(directory.resolve("second")), engine.connector(), Clock.systemUTC());
    }

    private TakeoverResult find(Optional<String> host, Optional<String> token) throws Exception {
        return find(RecoveryRequest.Purpose.ROLLBACK, host, token);
    }

    private TakeoverResult find(RecoveryRequest.Purpose purpose, Optional<String> host, Optional<String> token)
            throws Exception {
        return engine.takeOver(
                new RecoveryRequest(purpose, run, createRequest(), Secrets.NONE, host, token, false, List.of()), this);
    }

    private RunOutcome resume(Optional<String> host) throws Exception {
        return resume(find(RecoveryRequest.Purpose.RESUME, host, Optional.empty()));
    }

    private RunOutcome resume(TakeoverResult found) throws Exception {
        var taken = ((TakeoverResult.AvailableRun) found).run();
        try (var fleet = engine.connect(taken, createRequest(), this).orElseThrow()) {
            return engine.resume(taken, fleet, List.of(), listener).outcome();
        }
    }

    private void revert(Optional<String> host) throws Exception {
        revert(find(RecoveryRequest.Purpose.REVERT, host, Optional.empty()));
    }

    private void revert(TakeoverResult found) throws Exception {
        var taken = ((TakeoverResult.AvailableRun) found).run();
        try (var plan = (PlanResult.PreparedPlan) engine.planRevertFromRecords(taken, createRequest(), this)) {
            assertThat(engine.apply(plan, listener).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        }
    }

    private RunOutcome rollBack(TakeoverResult found) throws Exception {
        var taken = ((TakeoverResult.AvailableRun) found).run();
        try (var fleet = engine.connect(taken, createRequest(), this).orElseThrow()) {
            return engine.rollBack(taken, fleet, List.of(), listener).outcome();
        }
    }
}
