package dev.runbook.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.stages.StageDriver;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.runtime.planfile.SavedPlanFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a run which has waited repeats the reads on which its remaining tasks rest. */
@Order(2) // a long class
class RepeatedReadsTest extends LocalShellsTestBase {
    /** Each plan and each resume would gather the facts again, with dozens of processes. */
    private static final String PLAY = "- hosts: a\n  gather_facts: false\n  tasks:\n";

    private static final String PLAY_WITH_FACTS = "- hosts: a\n  tasks:\n";
    private static final String FIND = "  - {find: {paths: DIR/data}, register: found}\n";
    private static final String GUARDED = "  - {shell: echo erased >DIR/out, when: found.matched == 1}\n";

    private static final String STOP = "  - shell: test -e DIR/ready\n";

    private Map<String, String> environment = Map.of();

    @Override
    protected RunbookLoadRequest createRequest() {
        var request = super.createRequest();
        for (var variable : environment.entrySet()) {
            request = request.withAnsibleSetting(variable.getKey(), variable.getValue());
        }
        return request;
    }

    @BeforeEach
    void writeFiles() throws IOException {
        Files.createDirectory(directory.resolve("data"));
        Files.writeString(directory.resolve("data/old.yml"), "value: old");
    }

    private void changeFiles() {
        try {
            Files.writeString(directory.resolve("data/old.yml"), "value: newer");
            Files.writeString(directory.resolve("data/new.yml"), "value: new");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private RunOutcome applyAfterConfirmation(String tasks) throws Exception {
        try (var plan = prepare(PLAY_WITH_FACTS + tasks)) {
            plan.noteWait();
            changeFiles();
            return engine.apply(plan, listener).outcome();
        }
    }

    private String save(String tasks) throws Exception {
        try (var plan = prepare(PLAY_WITH_FACTS + tasks)) {
            var saved = SavedPlan.of(
                    engine.catalog(), plan.plan(), plan.call(), plan.inventory().get(), List.of());
            return SavedPlanFile.write(
                    engine.catalog(),
                    saved.withTasks(plan.listTasks(), plan.driver().map(StageDriver::saveEvaluation)));
        }
    }

    private RunOutcome applySaved(String text) throws Exception {
        return runSaved(text).outcome();
    }

    private RunOutcome resumeAllowing(PreviousRun run, String code, UnknownOutcomeAction.UserDecision... decisions)
            throws Exception {
        run.setAllowedProblems(List.of(code));
        try (var fleet = engine.connect(run, createRequest(), problems::addAll).orElseThrow()) {
            return engine.resume(run, fleet, List.of(decisions), listener).outcome();
        }
    }

    private RunResult runSaved(String text) throws Exception {
        var read = (SavedPlanFile.ParseResult.ParsedPlan) SavedPlanFile.read(engine.catalog(), "plan", text);
        try (var plan = (PlanResult.PreparedPlan) engine.plan(read.saved(), createRequest(), problems::addAll)) {
            return engine.apply(plan, listener);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                FIND + GUARDED,
                FIND + "  - assert: {that: found.matched == 1}\n  - shell: echo >DIR/out",
                "  - {stat: {path: DIR/data/old.yml}, register: s}\n  - {shell: echo >DIR/out, when: s.stat.size == 10}",
                "  - copy: {dest: DIR/out, content: \"{{ lookup('file', 'DIR/data/old.yml') }}\"}",
                "  - {shell: 'echo {{ item }} >DIR/out', with_fileglob: 'DIR/data/*'}",
                "  - {template: {src: '{{ item }}', dest: DIR/out}, with_first_found: [DIR/data/new.yml, DIR/data/old.yml]}"
            })
    void refusesPlanWhoseDecisionHasChanged(String tasks) throws Exception {
        var saved = save(tasks);

        assertThat(applyAfterConfirmation(tasks)).isInstanceOf(RunOutcome.NotStartedOutcome.class);
        assertThat(applySaved(saved)).isInstanceOf(RunOutcome.NotStartedOutcome.class);
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  - include_vars: DIR/data/old.yml\n  - copy: {dest: DIR/out, content: '{{ value }}'}",
                "  - copy: {dest: DIR/out, src: DIR/data/}"
            })
    void refusesConfirmedPlanWhoseSourceHasChanged(String tasks) throws Exception {
        assertThat(applyAfterConfirmation(tasks)).isInstanceOf(RunOutcome.NotStartedOutcome.class);
    }

    @Test
    void ignoresChangesThatDecideNothing() throws Exception {
        extraVariables.add(new RunbookLoadRequest.InputArgument("greeting=hello", "-e"));
        var tasks = FIND + """
              - {slurp: {src: DIR/data/old.yml}, register: log}
              - debug: {msg: '{{ log.content }} {{ found.matched }}'}
              - shell: "echo {{ greeting }} {{ now() }} {{ ansible_date_time.iso8601_micro }} {{ 999999 | random }} >>DIR/out"
                when: found.matched > 0 and 'value' in log.content | b64decode
            """;
        var saved = save(tasks);

        assertThat(applyAfterConfirmation(tasks)).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(applySaved(saved)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void keepsTheFreeMemoryOfThePlan() throws Exception {
        var saved = save("  - copy: {dest: DIR/out, content: '{{ ansible_memfree_mb }} {{ ansible_swapfree_mb }}'}");

        assertThat(saved).contains("memfree_mb of a");
        assertThat(applySaved(saved)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void laterStageUsesTheRepeatedRead() throws Exception {
        var outcome = applyAfterConfirmation(FIND + """
              - {command: 'true', register: first}
              - shell: echo {{ first.rc }} {{ found.matched }} >DIR/out
            """);

        assertThat(outcome).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("out")).hasContent("0 2");
    }

    @Test
    void savedPlanStoresNoArgumentAndNeedsItForItsGuard() throws Exception {
        extraVariables.add(new RunbookLoadRequest.InputArgument("word=hunter2", "-e"));
        var saved = save(FIND + GUARDED);
        extraVariables.clear();

        assertThat(saved).doesNotContain("hunter2");
        assertThatThrownBy(() -> applySaved(saved)).hasMessageContaining("cannot repeat the reads");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{prompt: Ready}", "{prompt: Ready}, register: answer"})
    void tasksAfterPauseReadNewFiles(String pause) throws Exception {
        var operator = new RunListener() {
            @Override
            public void accept(RunEvent event) {}

            @Override
            public Future<Boolean> confirm(ConfirmationPrompt question) {
                changeFiles();
                return CompletableFuture.completedFuture(true);
            }

            @Override
            public Future<String> ask(String prompt, boolean echoes) {
                changeFiles();
                return CompletableFuture.completedFuture("");
            }
        };
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {a: {ansible_host: 192.0.2.1}}}");
        try (var plan = prepare(PLAY + """
              - template: {src: DIR/data/old.yml, dest: DIR/before}
              - {pause: %s}
              - template: {src: DIR/data/old.yml, dest: DIR/after}
              - copy: {dest: DIR/out, content: "{{ lookup('file', 'DIR/data/new.yml') }}"}
            """.formatted(pause))) {
            assertThat(engine.apply(plan, operator).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        }

        assertThat(directory.resolve("after")).hasContent("value: newer");
        assertThat(directory.resolve("out")).hasContent("value: new");
    }

    @Test
    void lookupFollowsCommandOnControllerThatIsReachedOverSsh() throws Exception {
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {a: {ansible_host: 127.0.0.1}}}");

        apply(PLAY + """
              - shell: echo new >DIR/data/old.yml
              - copy: {dest: DIR/out, content: "{{ lookup('file', 'data/old.yml') }}"}
            """);

        assertThat(directory.resolve("out")).hasContent("new");
    }

    @Test
    void expandsHomeDirectoryAfterEarlierCommand() throws Exception {
        var getent = Files.createDirectory(directory.resolve("bin")).resolve("getent");
        Files.writeString(getent, "#!/bin/sh\necho app:x:1:1::$(cat " + directory + "/home):/bin/sh\n");
        assertThat(getent.toFile().setExecutable(true)).isTrue();
        Files.writeString(directory.resolve("home"), directory.toString());
        shellWrapper = "PATH=" + getent.getParent() + ":$PATH; ";

        apply(PLAY + """
              - copy: {dest: ~app/first, content: text}
              - shell: echo DIR/data >DIR/home
              - copy: {dest: ~app/second, content: text}
            """);

        assertThat(directory.resolve("first")).exists();
        assertThat(directory.resolve("data/second")).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"  - shell: test -e DIR/ready\n", """
          - {copy: {dest: DIR/kept, content: a}, vars: {runbook_checkpoint: true}}
          - {shell: test -e DIR/ready, changed_when: false}
        """})
    void resumeRefusesWhileGuardHasChanged(String failing) throws Exception {
        var run = apply(PLAY_WITH_FACTS + FIND + failing + GUARDED).run();
        Files.createFile(directory.resolve("ready"));
        changeFiles();

        assertThat(resume(run)).isInstanceOf(RunOutcome.NotStartedOutcome.class);
        assertThat(directory.resolve("out")).doesNotExist();

        Files.delete(directory.resolve("data/new.yml"));
        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(engine.store().readsPath(run)).doesNotExist();
    }

    @Test
    void savedPlanStoresNoEnvironmentVariable() throws Exception {
        environment = Map.of("WORD", "hunter2");
        var saved = save(FIND + "  - shell: echo {{ lookup('env', 'WORD') | length }} >DIR/out");
        assertThat(saved).doesNotContain("hunter2");

        environment = Map.of();
        assertThatThrownBy(() -> applySaved(saved)).hasMessageContaining("WORD is not set");
        environment = Map.of("WORD", "hunter2");
        assertThat(applySaved(saved)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "  - {command: 'true', register: first}\n  - debug: {var: first.rc}\n"})
    void resumeRepeatsTheReadOfALaterStage(String boundary) throws Exception {
        var run = apply(PLAY + "  - shell: 'true'\n" + boundary + FIND + "  - shell: test -e DIR/ready\n" + GUARDED)
                .run();
        Files.createFile(directory.resolve("ready"));
        changeFiles();
        assertThat(resume(run)).isInstanceOf(RunOutcome.NotStartedOutcome.class);
        assertThat(directory.resolve("out")).doesNotExist();

        Files.delete(directory.resolve("data/new.yml"));
        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c"})
    void resumeRepeatsTheReadOfAnyBatch(String host) throws Exception {
        Files.writeString(
                directory.resolve("inventory.yml"),
                "all: {hosts: {a: {}, b: {}, c: {}}, vars: {ansible_connection: local}}");
        var run = apply("- hosts: all\n  serial: 1\n  tasks:\n" + FIND + "  - shell: 'true'\n"
                        + "  - shell: test -e DIR/ready -o {{ inventory_hostname }} != " + host + "\n" + GUARDED)
                .run();
        Files.deleteIfExists(directory.resolve("out"));
        Files.createFile(directory.resolve("ready"));
        changeFiles();
        assertThat(resume(run)).isInstanceOf(RunOutcome.NotStartedOutcome.class);
        assertThat(directory.resolve("out")).doesNotExist();

        Files.delete(directory.resolve("data/new.yml"));
        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void resumeRepeatsTheReadOfALaterInclude() throws Exception {
        Files.writeString(
                directory.resolve("part.yml"),
                (FIND + "  - shell: test -e DIR/ready -o {{ item }} = 1\n" + GUARDED)
                        .replace("DIR", directory.toString()));
        var run = apply(PLAY + "  - {include_tasks: part.yml, loop: [1, 2]}").run();
        Files.createFile(directory.resolve("ready"));
        changeFiles();
        assertThat(resume(run)).isInstanceOf(RunOutcome.NotStartedOutcome.class);

        Files.delete(directory.resolve("data/new.yml"));
        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void resumeAfterCrashRefusesUnlessTheChangeIsAllowed() throws Exception {
        var crash = new RunListener() {
            @Override
            public void accept(RunEvent event) {}

            @Override
            public Future<Boolean> confirm(ConfirmationPrompt question) {
                throw new AssertionError("crash");
            }
        };
        String run;
        try (var plan = prepare(PLAY_WITH_FACTS + FIND + "  - shell: 'true'\n  - pause: {prompt: Ready}\n" + GUARDED)) {
            run = plan.plan().run().id();
            assertThatThrownBy(() -> engine.apply(plan, crash)).hasStackTraceContaining("crash");
        }
        changeFiles();
        assertThat(resume(run)).isInstanceOf(RunOutcome.NotStartedOutcome.class);
        assertThat(directory.resolve("out")).doesNotExist();

        var earlier = engine.findRun(run);
        earlier.setAllowedProblems(List.of("read-changed"));
        var operator = new RunListener() {
            @Override
            public void accept(RunEvent event) {}

            @Override
            public Future<Boolean> confirm(ConfirmationPrompt question) {
                return CompletableFuture.completedFuture(true);
            }
        };
        try (var fleet =
                engine.connect(earlier, createRequest(), problems::addAll).orElseThrow()) {
            assertThat(engine.resume(earlier, fleet, List.of(), operator).outcome())
                    .isInstanceOf(RunOutcome.SuccessOutcome.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "  - shell: 'true'\n"})
    void resumeRefusesAGuardThatTheRunItselfHasMadeFalse(String change) throws Exception {
        var run = apply(PLAY + change + FIND + "  - shell: touch DIR/data/own; test -e DIR/ready\n" + GUARDED)
                .run();
        Files.createFile(directory.resolve("ready"));
        Files.writeString(directory.resolve("data/own"), "grown");

        assertThat(resume(run).toString()).contains("If this run has made that change", "allow=read-changed");
        assertThat(directory.resolve("out")).doesNotExist();
        assertThat(resumeAllowing(engine.findRun(run), "read-changed")).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("out")).exists();
    }

    @Test
    void resumeIgnoresChangesOfTheRunItselfThatGuardNoRemainingTask() throws Exception {
        var run = apply(PLAY_WITH_FACTS + FIND + GUARDED + "  - shell: touch DIR/data/own; test -e DIR/ready\n"
                        + "  - shell: echo {{ found.matched }} {{ ansible_hostname }} >DIR/last")
                .run();
        Files.createFile(directory.resolve("ready"));

        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void resumeRefusesATaskThatTheFactsNowRuleOut() throws Exception {
        var uname = Files.createDirectory(directory.resolve("bin")).resolve("uname");
        Files.writeString(uname, "#!/bin/sh\necho Linux $(cat " + directory + "/kernel) x86_64\n");
        assertThat(uname.toFile().setExecutable(true)).isTrue();
        Files.writeString(directory.resolve("kernel"), "old");
        shellWrapper = "PATH=" + uname.getParent() + ":$PATH; ";
        var run = apply(PLAY_WITH_FACTS + STOP + "  - {shell: echo >DIR/out, when: ansible_kernel == 'old'}")
                .run();
        Files.createFile(directory.resolve("ready"));
        Files.writeString(directory.resolve("kernel"), "new");

        assertThat(resume(run).toString()).contains("allow=read-changed");
        Files.writeString(directory.resolve("kernel"), "old");
        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("out")).exists();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "changed_when: false",
                "changed_when: false, register: unused",
                "changed_when: false, register: shown}\n  - {debug: {var: shown.rc}",
                "changed_when: false, register: seen, failed_when: seen.rc != 0"
            })
    void resumeRefusesACheckThatIsACommand(String keywords) throws Exception {
        var run = apply(PLAY + "  - {command: test ! -e DIR/data/new.yml, " + keywords + "}\n" + STOP
                        + "  - shell: echo >DIR/out")
                .run();
        Files.createFile(directory.resolve("ready"));

        assertThat(resume(run).toString()).contains("allow=read-not-repeated");
        assertThat(resumeAllowing(engine.findRun(run), "read-not-repeated"))
                .isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{command: {argv: [test, '!', -e, DIR/data/new.yml], read_only: true}}",
                "{command: {argv: [test, '!', -e, DIR/data/new.yml], read_only: true}, register: unused}",
                "{wait_for: {path: DIR/data/new.yml, state: absent}}"
            })
    void resumeRepeatsAReadOnlyCheckThatAChangeHasFollowed(String check) throws Exception {
        var run = apply(PLAY + "  - " + check + "\n" + STOP + "  - shell: echo >DIR/out")
                .run();
        Files.createFile(directory.resolve("ready"));
        changeFiles();

        assertThat(resume(run).toString()).contains("allow=read-changed");
        assertThat(directory.resolve("out")).doesNotExist();

        Files.delete(directory.resolve("data/new.yml"));
        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void resumeRepeatsAWaitBetweenTwoChanges() throws Exception {
        var run = apply(PLAY + "  - shell: 'true'\n  - wait_for: {path: DIR/data/new.yml, state: absent}\n" + STOP
                        + "  - shell: echo >DIR/out")
                .run();
        Files.createFile(directory.resolve("ready"));
        changeFiles();

        assertThat(resume(run).toString()).contains("allow=read-changed");
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void resumeDoesNotRepeatAWaitForTheEffectOfAChange() throws Exception {
        var run = apply(PLAY + """
                  - shell: rm DIR/data/old.yml
                  - wait_for: {path: DIR/data/old.yml, state: absent}
                  - shell: touch DIR/data/old.yml
                """ + STOP).run();
        Files.createFile(directory.resolve("ready"));

        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void resumeRefusesAGuardAroundAnIncludeThatAResultNames(int layout) throws Exception {
        var included = List.of(FIND + STOP + GUARDED, STOP + GUARDED, FIND).get(layout);
        Files.writeString(directory.resolve("part.yml"), included.replace("DIR", directory.toString()));
        var run = apply(PLAY + (layout == 1 ? FIND : "") + "  - {command: echo part, register: part}\n"
                        + "  - include_tasks: '{{ part.stdout }}.yml'\n" + (layout == 2 ? STOP + GUARDED : ""))
                .run();
        assertThat(resume(run)).isInstanceOf(RunOutcome.StoppedOutcome.class);
        Files.createFile(directory.resolve("ready"));
        changeFiles();

        assertThat(resume(run).toString()).contains("allow=read-changed");
        assertThat(directory.resolve("out")).doesNotExist();
    }

    @Test
    void resumeRepeatsTheReadsOfASavedPlanAfterEachStop() throws Exception {
        extraVariables.add(new RunbookLoadRequest.InputArgument("count=1", "-e"));
        var run = runSaved(save(FIND + STOP + GUARDED.replace("1", "count | int")))
                .run();
        extraVariables.clear();
        assertThat(resume(run)).isInstanceOf(RunOutcome.StoppedOutcome.class);
        Files.createFile(directory.resolve("ready"));
        changeFiles();

        assertThat(resume(run).toString()).contains("since the run stopped", "allow=read-changed");
        assertThat(directory.resolve("out")).doesNotExist();

        Files.delete(directory.resolve("data/new.yml"));
        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(engine.store().readsPath(run)).doesNotExist();
    }

    @Test
    void resumeOnAnotherMachineRefusesAGuardedTask() throws Exception {
        var id = apply(PLAY_WITH_FACTS + FIND + STOP + GUARDED).run();
        Files.createFile(directory.resolve("ready"));
        var run = takeOver(id, RecoveryRequest.Purpose.RESUME);

        assertThatThrownBy(() -> resumeAllowing(run, "read-changed")).hasMessageContaining("cannot repeat the reads");
        assertThat(directory.resolve("out")).doesNotExist();
        var repeat = new UnknownOutcomeAction.UserDecision(0, "a", false);
        assertThat(resumeAllowing(run, "read-not-repeated", repeat)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  - {command: 'true', register: first}\n" + FIND + STOP
                        + "  - {shell: echo >DIR/out, when: first.rc == 0 and found.matched == 1}",
                FIND + "  - {shell: test -e DIR/ready, register: last}\n"
                        + "  - {shell: echo >DIR/out, when: last.rc == 0 and isAlone, vars: {isAlone: '{{ found.matched == 1 }}'}}",
                "  - {command: 'true', register: first}\n  - {find: {paths: 'DIR/data{{ first.stdout }}'}, register: found}\n"
                        + STOP + GUARDED,
                "  - {find: {paths: DIR/data}, register: found, delegate_to: b}\n" + STOP + GUARDED,
                "  - {command: {argv: [test, -e, DIR/data/new.yml], read_only: true, ok_codes: [0, 1]}, register: seen}\n"
                        + "  - shell: 'true'\n" + STOP + "  - {shell: echo >DIR/out, when: seen.rc == 1}"
            })
    void resumeRepeatsAReadThatNoForecastCanJudge(String tasks) throws Exception {
        var run = apply(PLAY + tasks).run();
        assertThat(resume(run)).isInstanceOf(RunOutcome.StoppedOutcome.class);
        Files.createFile(directory.resolve("ready"));
        Files.createFile(directory.resolve("data/new.yml"));

        assertThat(resume(run).toString()).contains("allow=read-changed");
        assertThat(directory.resolve("out")).doesNotExist();
        assertThat(resumeAllowing(engine.findRun(run), "read-changed")).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "  - {command: 'true', register: first}\n  - debug: {var: first.rc}\n"})
    void resumeRepeatsTheReadOfALaterStageWithoutTheAnswersOfTheStop(String boundary) throws Exception {
        var run = apply(PLAY_WITH_FACTS + "  - shell: 'true'\n" + boundary + FIND + STOP + GUARDED)
                .run();
        Files.delete(engine.store().readsPath(run));
        Files.createFile(directory.resolve("ready"));
        changeFiles();
        assertThat(resume(run).toString()).contains("allow=read-changed");

        Files.delete(directory.resolve("data/new.yml"));
        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                STOP + "  - {shell: echo >DIR/out, when: seen.stdout == 'old.yml'}",
                "  - set_fact: {files: '{{ seen.stdout_lines }}'}\n" + STOP
                        + "  - {shell: echo >DIR/out, loop: '{{ files }}'}",
                "  - assert: {that: seen.stdout == 'old.yml'}\n" + STOP + "  - shell: echo >DIR/out"
            })
    void resumeRefusesAGuardThatIsACommand(String tasks) throws Exception {
        var run = apply(PLAY + "  - {command: ls DIR/data, register: seen, changed_when: false}\n" + tasks)
                .run();
        Files.createFile(directory.resolve("ready"));

        assertThat(resume(run).toString()).contains("allow=read-not-repeated");
        assertThat(directory.resolve("out")).doesNotExist();
        assertThat(resumeAllowing(engine.findRun(run), "read-not-repeated"))
                .isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    @Test
    void resumeKeepsACommandResultThatGuardsNoRemainingTask() throws Exception {
        var run = apply(PLAY + """
                  - {command: ls DIR/data, register: seen, changed_when: false}
                  - {shell: 'true', when: seen.stdout != ''}
                  - {shell: 'true', when: seen.stdout == ''}
                """ + STOP + "  - shell: echo {{ seen.stdout }} >DIR/out")
                .run();
        Files.createFile(directory.resolve("ready"));

        assertThat(resume(run)).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("out")).hasContent("old.yml");
    }

    @Test
    void nextRunTakesOverTheHandlerOfASavedPlan() throws Exception {
        var tasks = "  - {copy: {dest: DIR/conf, content: x}, notify: Reload}\n" + STOP
                + "  - {copy: {dest: DIR/other, content: x}, notify: Index, when: false}\n"
                + "  handlers: [{name: Reload, shell: echo reload >>DIR/out}, {name: Index, shell: echo index >>DIR/out}]";
        assertThat(applySaved(save(tasks))).isInstanceOf(RunOutcome.StoppedOutcome.class);
        Files.createFile(directory.resolve("ready"));

        assertThat(applySaved(save(tasks))).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("out")).hasContent("reload");
    }

    @Test
    void resumeRefusesAGuardWhoseOutputIsHidden() throws Exception {
        var run = apply(PLAY + FIND.replace("register", "no_log: true, register") + STOP + GUARDED)
                .run();

        assertThat(resume(run).toString()).contains("allow=read-not-repeated");
    }
}
