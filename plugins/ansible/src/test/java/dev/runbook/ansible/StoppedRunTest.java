package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a stopped run leaves on its hosts, and how it is resumed. Commands append to the log of their host. */
@Tag("slow")
class StoppedRunTest extends LocalShellsTestBase {
    private static final String PLAY = """
            - hosts: all
              gather_facts: false
              vars: {home: "DIR/{{ inventory_hostname }}"}
              handlers:
                - {name: Reload, shell: "echo reload >>{{ home }}/log"}
              tasks:
                - {copy: {dest: "{{ home }}/config", content: new}, notify: Reload}
                - {shell: "echo init >>{{ home }}/log; echo key-{{ inventory_hostname }}", register: init}
            """;

    private static final String USE_KEY = """
                - copy: {dest: "{{ home }}/key", content: "{{ init.stdout }}"}
            """;

    /** Fails on the host b until the test has made that host ready. */
    private static final String GATE = "test -e {{ home }}/ready && echo gate >>{{ home }}/log";

    @BeforeEach
    void createHosts() throws IOException {
        Files.createDirectories(directory.resolve("a/ready"));
        Files.createDirectories(directory.resolve("b"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{shell: 'GATE'}",
                "{shell: 'GATE', register: r, failed_when: r.rc != 0}",
                "{shell: 'GATE', register: r, until: r.rc == 0, retries: 1, delay: 0}"
            })
    void repeatsFailedCommandOnlyWhereItFailedAndRunsDueHandler(String task) throws Exception {
        var stopped = apply(PLAY + "    - " + task.replace("GATE", GATE) + "\n" + USE_KEY);

        assertThat(getUnfinishedWork(stopped))
                .containsExactly("the handler \"Reload\" is due on a, b, and has not run");
        assertThat(readLog("a")).containsExactly("init", "gate");
        assertThat(resume(stopped.run())).isInstanceOf(RunOutcome.StoppedOutcome.class);

        fixAndResume(stopped);

        assertLogs("init", "gate", "reload");
        assertThat(directory.resolve("b/key")).hasContent("key-b");
        assertThat(engine.store().resultsPath(stopped.run())).doesNotExist();
    }

    @Test
    void resumesRunOfOneStageFromItsJournal() throws Exception {
        var stopped = apply(PLAY + "    - shell: " + GATE + "\n");

        assertThat(getUnfinishedWork(stopped))
                .containsExactly("the handler \"Reload\" is due on a, b, and has not run");
        fixAndResume(stopped);

        assertLogs("init", "gate", "reload");
    }

    @Test
    void skipsCommandWhosePathTheOperatorHasCreated() throws Exception {
        var stopped = apply(PLAY + """
                    - shell: "echo erase >>{{ home }}/log; test -e {{ home }}/ready"
                      args: {creates: "{{ home }}/marker"}
                """);
        Files.createFile(directory.resolve("b/marker"));

        fixAndResume(stopped);

        assertLogs("init", "erase", "reload");
    }

    @Test
    void repeatsCommandThatHasCreatedItsPathBeforeItFailed() throws Exception {
        var stopped = apply(PLAY + """
                    - shell: "touch {{ home }}/dump; %s"
                      args: {creates: "{{ home }}/dump"}
                """.formatted(GATE));

        fixAndResume(stopped);

        assertLogs("init", "gate", "reload");
    }

    @Test
    void namesOnlyHandlersWhoseTaskHasRun() throws Exception {
        var stopped = apply(PLAY + """
                    - meta: flush_handlers
                    - shell: %s
                    - {copy: {dest: "{{ home }}/other", content: new}, notify: Reload}
                """.formatted(GATE));

        assertThat(getUnfinishedWork(stopped)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "register: r\n      failed_when: r.rc != 0"})
    void finishesLoopAsAnsibleDoesAndRepeatsOnlyFailedItem(String keywords) throws Exception {
        var stopped = apply(PLAY + """
                    - shell: "{ test {{ item }} != 2 || test -e {{ home }}/ready; } && echo {{ item }} >>{{ home }}/log"
                      loop: [1, 2, 3]
                      %s
                """.formatted(keywords) + USE_KEY);

        assertThat(readLog("a")).containsExactly("init", "1", "2", "3");
        assertThat(readLog("b")).containsExactly("init", "1", "3");
        fixAndResume(stopped);

        assertThat(readLog("a")).containsExactly("init", "1", "2", "3", "reload");
        assertThat(readLog("b")).containsExactly("init", "1", "3", "2", "reload");
    }

    /** The first variant fails on the host. The second has a stage of its own, and cannot be planned. */
    @ParameterizedTest
    @ValueSource(strings = {"fixed", "{{ init.stdout }}"})
    void letsNoHostRunAheadOfFailedFileTask(String content) throws Exception {
        var stopped = apply(PLAY + """
                    - copy: {dest: "{{ home }}/first", content: "%s"}
                    - copy: {dest: "{{ home }}/ready/second", content: new}
                    - copy: {dest: "{{ home }}/third", content: new}
                """.formatted(content));

        assertThat(stopped.outcome()).isInstanceOf(RunOutcome.StoppedOutcome.class);
        assertThat(directory.resolve("b/first")).exists();
        assertThat(directory.resolve("a/ready/second")).exists();
        assertThat(directory.resolve("a/third")).doesNotExist();
        fixAndResume(stopped);

        assertLogs("init", "reload");
        assertThat(directory.resolve("b/ready/second")).exists();
        assertThat(directory.resolve("b/third")).exists();
    }

    @Test
    void continuesWithinBlockAndRunsItsAlwaysSectionAgain() throws Exception {
        var stopped = apply(PLAY + """
                    - block:
                        - shell: %s
                        - shell: echo rest >>{{ home }}/log
                      always:
                        - shell: echo always >>{{ home }}/log
                """.formatted(GATE) + USE_KEY);

        assertThat(readLog("b")).containsExactly("init", "always");
        assertThat(resume(stopped.run())).isInstanceOf(RunOutcome.StoppedOutcome.class);
        fixAndResume(stopped);

        assertThat(readLog("b")).containsExactly("init", "always", "always", "gate", "rest", "always", "reload");
        assertThat(directory.resolve("b/key")).hasContent("key-b");
    }

    @Test
    void runsHandlerThatOnlyTheAlwaysSectionOfTheFailureHasNotified() throws Exception {
        var stopped = apply(PLAY + """
                    - meta: flush_handlers
                    - block:
                        - shell: %s
                      always:
                        - {copy: {dest: "{{ home }}/report", content: done}, notify: Reload}
                """.formatted(GATE));

        assertThat(getUnfinishedWork(stopped)).contains("the handler \"Reload\" is due on a, b, and has not run");
        assertThat(resume(stopped.run())).isInstanceOf(RunOutcome.StoppedOutcome.class);
        fixAndResume(stopped);

        assertLogs("init", "reload", "gate", "reload");
    }

    @Test
    void evaluatesFailedAssertionAgain() throws Exception {
        var stopped = apply(PLAY + USE_KEY + """
                    - assert: {that: "(home ~ '/ready') is directory"}
                """);

        assertThat(directory.resolve("b/key")).hasContent("key-b");
        assertThat(getUnfinishedWork(stopped)).last().asString().contains("only a new run can renew it");
        fixAndResume(stopped);

        assertLogs("init", "reload");
    }

    @Test
    void offersNoResumeAfterFailThatHasNoCondition() throws Exception {
        var stopped = apply(PLAY + "    - {block: [{shell: '" + GATE + "'}], rescue: [{fail: {msg: broken}}]}\n");

        assertThat(getUnfinishedWork(stopped))
                .containsExactly("the handler \"Reload\" is due on a, b, and has not run");
        assertThat(engine.findRun(stopped.run()).state().canResumeAfterStop()).isFalse();
        assertThat(engine.store().resultsPath(stopped.run())).content().contains("key-b");
    }

    @Test
    void acceptsCommandThatOperatorHasRunByHand() throws Exception {
        var stopped = apply(PLAY + "    - shell: " + GATE + "\n" + USE_KEY);

        assertThat(resume(stopped.run(), new UnknownOutcomeAction.UserDecision(2, "b", true)))
                .isInstanceOf(RunOutcome.SuccessOutcome.class);

        assertThat(readLog("b")).containsExactly("init", "reload");
    }

    @Test
    void keepsHiddenResultPrivatelyUntilResumeSucceeds() throws Exception {
        var stopped = apply(PLAY.replace("register: init", "register: init, no_log: true") + "    - shell: " + GATE
                + "\n" + USE_KEY);

        assertThat(engine.store().resultsPath(stopped.run())).content().contains("key-b");
        assertThat(Files.getPosixFilePermissions(engine.store().resultsPath(stopped.run())))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        fixAndResume(stopped);

        assertThat(directory.resolve("b/key")).hasContent("key-b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesResumeAfterAnotherRunHasChangedHosts(boolean isRevert) throws Exception {
        var playbook = PLAY + "    - shell: " + GATE + "\n";
        var stopped = apply(playbook);
        // The other playbook replaces the file of the stopped run, and lacks its handler.
        extraVariables.add(new RunbookLoadRequest.InputArgument("allow=handler-due", "-e"));
        if (isRevert) {
            revert(stopped.run(), Optional.empty());
        } else {
            apply("- {hosts: b, gather_facts: false, tasks: [{command: 'true'}]}");
            Files.writeString(directory.resolve("runbook.yml"), playbook.replace("DIR", directory.toString()));
        }

        assertThat(resume(stopped.run()))
                .isInstanceOf(RunOutcome.NotStartedOutcome.class)
                .asString()
                .contains("has changed this host");

        assertThat(engine.findRun(stopped.run()).state().isStopped()).isTrue();
        assertThat(directory.resolve("host-a/lock")).doesNotExist();
    }

    @Test
    void releasesLocksIfResumeCannotReachHost() throws Exception {
        var stopped = apply(PLAY + "    - shell: " + GATE + "\n" + USE_KEY);
        unreachableHosts.add("b");

        assertThat(resume(stopped.run())).isInstanceOf(RunOutcome.NotStartedOutcome.class);

        assertThat(directory.resolve("host-a/lock")).doesNotExist();
        unreachableHosts.clear();
        fixAndResume(stopped);
    }

    @Test
    void revertsStepsOnBothSidesOfResume() throws Exception {
        var stopped = apply(PLAY + "    - shell: " + GATE + "\n" + USE_KEY);
        fixAndResume(stopped);

        revert(stopped.run(), Optional.empty());

        assertThat(directory.resolve("b/config")).doesNotExist();
        assertThat(directory.resolve("b/key")).doesNotExist();
    }

    private void fixAndResume(RunResult stopped) throws Exception {
        assertThat(stopped.outcome()).isInstanceOf(RunOutcome.StoppedOutcome.class);
        Files.createDirectory(directory.resolve("b/ready"));
        assertThat(resume(stopped.run())).isInstanceOf(RunOutcome.SuccessOutcome.class);
    }

    private static List<String> getUnfinishedWork(RunResult result) {
        assertThat(result.outcome()).isInstanceOf(RunOutcome.StoppedOutcome.class);
        return ((RunOutcome.StoppedOutcome) result.outcome()).unfinishedWork();
    }

    private void assertLogs(String... lines) throws IOException {
        assertThat(readLog("a")).containsExactly(lines);
        assertThat(readLog("b")).containsExactly(lines);
    }

    private List<String> readLog(String host) throws IOException {
        return Files.readAllLines(directory.resolve(host + "/log"));
    }
}
