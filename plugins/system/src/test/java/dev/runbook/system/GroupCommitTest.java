package dev.runbook.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.Sweep;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.takeover.RecoveryRequest;
import dev.runbook.engine.controller.takeover.TakeoverResult;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests consecutive writes that a host commits together. */
@Tag("slow")
@Tag("root")
@Tag("sweep")
@Order(1) // a long class
class GroupCommitTest extends LocalShellsTestBase {
    private static final String PROCESS = "^\\d+ +(clone3?|v?fork)\\(";
    private static final String REMOVAL_OF_HOLDING = "(rmdir|unlinkat)\\(.*\"[^\"]*/app/\\.runbook-[^/\"]*\"";
    private static final String FAIL = "{command: {argv: ['false'], read_only: true}},";
    private static final String WRITES = write("a", "") + write("sub/b", "") + write("c", ", mode: '0600'");
    private static final String DESCRIBE =
            "cd app; find . -printf '%p %M %U %G %n %l\\n' -type f -exec cksum {} + | sort;"
                    + " find . | sort | xargs -d '\\n' getfattr -hd -m -";
    private static final String IDENTIFY = DESCRIBE + "; find . -type f -printf '%p %i %T@\\n' | sort";

    enum Recovery {
        ROLLBACK,
        RESUME,
        RECONNECT
    }

    @BeforeEach
    void createHost() throws Exception {
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {a: {ansible_connection: local}}}");
        runShell("mkdir app bin; printf new >source");
        resetFiles();
    }

    @AfterEach
    void unmount() throws Exception {
        runShell("! mountpoint -q app || umount -l app");
    }

    @ParameterizedTest
    @CsvSource({
        "false, true, false, 1, 1",
        "true, true, false, 1, 2",
        "false, false, false, 3, 1",
        "false, true, true, 2, 2"
    })
    void limitsProcessesAndSyncsForEachFurtherFile(
            boolean isOtherMount, boolean exists, boolean isUpload, int processes, int syncs) throws Exception {
        mountIf(isOtherMount);
        var few = traceWrites(10, exists, isUpload);
        var many = traceWrites(40, exists, isUpload);

        var sync = "^\\d+ +f(data)?sync\\(";
        // Fact gathering is included. The margin is for long scripts, which the shell reads with a process.
        assertThat(count(many, PROCESS) - count(few, PROCESS)).isBetween(30L, 30L * processes + 20);
        assertThat(count(many, sync) - count(few, sync)).isEqualTo(30L * syncs);
        assertThat(count(many, "^\\d+ +(sync|syncfs)\\(")).isZero();
    }

    @Test
    void startsNoProcessForEachFurtherUnchangedFile() throws Exception {
        long few = countProcessesForUnchangedFiles(10);

        assertThat(few).isPositive();
        // The margin is for long scripts, which the shell reads with a process, and for waits for the command.
        assertThat(countProcessesForUnchangedFiles(40)).isLessThanOrEqualTo(few + 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "with space"})
    void refusesToReplaceMountedFileAmongManyFiles(String name) throws Exception {
        mountIf(true);
        runShell("cd app; touch $(seq 10) '" + name + "'; mount --bind a '" + name + "'");
        var steps = new StringBuilder(write(name, ""));
        for (int file = 1; file <= 10; file++) {
            steps.append(write(Integer.toString(file), ""));
        }

        assertThat(plan("steps: [" + steps + "]"))
                .isInstanceOfSatisfying(
                        PlanResult.PreflightFailure.class,
                        failure -> assertThat(failure.problems())
                                .extracting(Problem::summary)
                                .containsExactly("this run would replace " + directory.resolve("app/" + name)
                                        + ", which is a mount point"));
    }

    private long countProcessesForUnchangedFiles(int files) throws Exception {
        runShell("for file in $(seq " + files + "); do printf new >app/$file; done");
        var steps = new StringBuilder();
        for (int file = 1; file <= files; file++) {
            steps.append(write(Integer.toString(file), ", mode: '0644'"));
        }
        // The command makes the run lock the host and check all paths again.
        return count(trace(steps + "{command: {argv: ['true'], undo: ['true']}}"), PROCESS);
    }

    @Test
    void syncsRecordsContentsAndOriginalsBeforeFirstRename() throws Exception {
        var calls = trace(WRITES);

        var before = calls.subList(0, indexOf(calls, 0, "rename.*/app/(a|sub/b|c)\""));
        var names = List.of("a", "sub/b", "c");
        for (int step = 0; step < names.size(); step++) {
            var name = names.get(step);
            var staged = "/new/" + name.replace("sub/", "");
            assertSyncedAfter(before, "write.*/journal>.*started " + step * 100_000 + " ", "/journal");
            assertSyncedAfter(before, "write.*" + staged + ">", staged);
            assertSyncedAfter(before, "write.*" + staged + ">", "/new");
            assertSyncedAfter(before, "write.*/path-log>.*/app/" + name + "//", "/path-log");
            assertSyncedAfter(before, "write.*/path-" + (step + 1) + "\\.1>", "/runs/[^/>]+");
            var beforeResult = calls.subList(0, indexOf(calls, 0, "write.*/path-\\d\\.1>, \"done"));
            assertSyncedAfter(beforeResult, "rename.*/app/" + name + "\"", step == 1 ? "/app/sub" : "/app");
        }
        assertSyncedAfter(before, "linkat.*/app/c\"", "/original");
    }

    @Test
    void syncsRemovalOfHoldingDirectoryOnOtherMountAndEndOfRun() throws Exception {
        mountIf(true);

        var calls = trace(WRITES);

        assertSyncedAfter(calls.subList(0, indexOf(calls, 0, "unlink.*\\.holding\"")), REMOVAL_OF_HOLDING, "/app");
        assertSyncedAfter(calls, "rename.*/series\"", "/series");
        assertSyncedAfter(calls, "rename.*/series\"", "/runs/[^/>]+");
    }

    /** A record without its holding directory would stop the rollback after a power failure. */
    @Test
    void syncsRemovalOfRecordBeforeRemovingHoldingDirectoryOnOtherMount() throws Exception {
        mountIf(true);
        var trace = startTrace();

        assertThat(apply("steps: [" + write("a", "") + FAIL + "]").outcome())
                .isInstanceOf(RunOutcome.RolledBackOutcome.class);

        var calls = Files.readAllLines(trace);
        assertSyncedAfter(
                calls.subList(0, indexOf(calls, 0, REMOVAL_OF_HOLDING)), "unlink.*/path-1\\.1\"", "/runs/[^/>]+");
    }

    /** The shell of the host is killed before each program with which a group writes. */
    @ParameterizedTest
    @CsvSource({"ROLLBACK, true, 0", "RESUME, false, 1", "RECONNECT, true, 2"})
    void recoversFromKillAtEveryPoint(Recovery recovery, boolean isOtherMount, int offset) throws Exception {
        mountIf(isOtherMount);
        intercept("dd mkdir mktemp mv cp touch chmod ln sync", """
                case "$*" in *iflag=fullblock*seek=*) isJournal=yes ;; *) isJournal= ;; esac
                read -r count limit <DIR/count
                if [ "$count" != 0 ] || [ -n "$isJournal" ]; then
                    echo "$((count + 1)) $limit" >DIR/count
                    [ -z "$isJournal" ] || echo "$((count + 1))" >DIR/points
                    [ "$((count + 1))" != "$limit" ] || kill -KILL 0
                fi
                """);
        runShell("echo 0 0 >count");
        applySuccessfully(WRITES);
        var applied = runShell(DESCRIBE);
        int points = Integer.parseInt(runShell("cat points").strip());
        assertThat(points).isGreaterThan(12);

        for (int point = 1 + offset % Sweep.STRIDE; point <= points; point += Sweep.STRIDE) {
            resetFiles();
            runShell("echo 0 " + point + " >count");
            var original = runShell(IDENTIFY);
            try (var plan = prepare("steps: [" + WRITES + "]")) {
                if (recovery != Recovery.RECONNECT) {
                    assertThatThrownBy(() -> engine.apply(plan, new CrashOnLostConnection()))
                            .hasStackTraceContaining("the controller crashes");
                    // A power failure would also lose the texts that were not synced.
                    runShell("find host-a -name 'path-?.1' -o -name '*.member' | xargs -r truncate -s "
                            + (point % 2 == 0 ? "0" : "+0"));
                }
                var run = runShell("ls host-a/runs || :").strip();
                var result = switch (recovery) {
                    case ROLLBACK -> engine.rollBack(engine.findRun(run), plan.fleet(), List.of(), listener);
                    case RESUME -> engine.resume(engine.findRun(run), plan.fleet(), List.of(), listener);
                    case RECONNECT -> engine.apply(plan, listener);
                };
                if (recovery == Recovery.ROLLBACK) {
                    assertThat(result.outcome()).as("point %d", point).isInstanceOf(RunOutcome.RolledBackOutcome.class);
                    assertThat(runShell(IDENTIFY)).as("point %d", point).isEqualTo(original);
                    assertNoRecords();
                } else {
                    assertThat(result.outcome()).as("point %d", point).isInstanceOf(RunOutcome.SuccessOutcome.class);
                    assertThat(runShell(DESCRIBE)).as("point %d", point).isEqualTo(applied);
                    assertThat(runShell("find host-a -path '*.files/*' -type f -exec cat {} +"))
                            .as("originals at point %d", point)
                            .isEqualTo("oldold");
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollsBackHalfInstalledGroupAfterTakeover(boolean isUpload) throws Exception {
        intercept("mv", "case \"$*\" in */new/c*) kill -KILL 0 ;; esac");
        var original = runShell(IDENTIFY);
        try (var plan = prepare("steps: [" + (isUpload ? toUploads(WRITES) : WRITES) + "]")) {
            assertThatThrownBy(() -> engine.apply(plan, new CrashOnLostConnection()))
                    .hasStackTraceContaining("the controller crashes");
            assertThat(runShell("rm -r state; cat app/a app/sub/b app/c")).isEqualTo("newnewold");
            var run = plan.plan().run().id();
            var request = new RecoveryRequest(
                    RecoveryRequest.Purpose.ROLLBACK,
                    run,
                    createRequest(),
                    Secrets.NONE,
                    Optional.of("a"),
                    RunOwnershipTransfer.readStoredPlanDigest(plan.fleet(), "a", run),
                    false,
                    List.of());

            assertThat(engine.rollBack(takeOver(request), plan.fleet(), List.of(), listener)
                            .outcome())
                    .isInstanceOf(RunOutcome.RolledBackOutcome.class);
        }
        assertThat(runShell(IDENTIFY)).isEqualTo(original);
        assertNoRecords();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            content: new                    | false | was edited while the run was paused
            src: DIR/source                 | false | was edited while the run was paused
            content: "{{ inputs.token }}"   | false | was edited while the run was paused
            content: new                    | true  | was changed by an action that was killed, or by somebody else
            """)
    void refusesToResumeOverEditOfFileThatKilledGroupHasNotReached(
            String source, boolean changesDirectory, String reason) throws Exception {
        intercept("mv", "case \"$*\" in */new/b*/app/sub/b) kill -KILL 0 ;; esac");
        var values = Files.writeString(directory.resolve("values.yml"), "token: hidden-value");
        extraVariables.add(new RunbookLoadRequest.InputArgument("@" + values, "-e"));
        var steps = (changesDirectory ? "{file: {path: DIR/app, state: directory, mode: '0750'}}," : "")
                + (write("a", "") + write("sub/b", "") + write("c", ""))
                        .replace("content: new", source + ", mode: '0600'");
        try (var plan = prepare("inputs: {token: {type: secret}}\nsteps: [" + steps + "]")) {
            assertThatThrownBy(() -> engine.apply(plan, new CrashOnLostConnection()))
                    .hasStackTraceContaining("the controller crashes");
            var run = plan.plan().run().id();
            var request = new RecoveryRequest(
                    RecoveryRequest.Purpose.RESUME,
                    run,
                    createRequest(),
                    plan.secrets(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    List.of());
            runShell("echo edited >app/c");

            var refused = engine.resume(takeOver(request), plan.fleet(), List.of(), listener);

            assertThat(directory.resolve("app/c")).hasContent("edited");
            assertThat(refused.outcome().toString())
                    .contains("/app/c " + reason)
                    .doesNotContain("/app/a");

            runShell("mv app/c saved");
            var resumed = engine.resume(takeOver(request), plan.fleet(), List.of(), listener);

            assertThat(resumed.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
            assertThat(runShell("cat app/a app/sub/b app/c saved"))
                    .isEqualTo((source.contains("token") ? "hidden-value" : "new").repeat(3) + "edited\n");
        }
    }

    @Test
    void rollsBackLaterMembersIfFirstOneFailsAfterReconnect() throws Exception {
        intercept("mv", "case \"$*\" in */new/c*) kill -KILL 0 ;; *'/new ./a') exit 1 ;; esac");

        assertRollsBackFromStep(0, WRITES);
    }

    private static final class CrashOnLostConnection implements RunListener {
        @Override
        public void accept(RunEvent event) {
            if (event instanceof RunEvent.ActionEnded ended && !ended.result().succeeded()) {
                throw new IllegalStateException("the controller crashes");
            }
        }
    }

    @Test
    void namesFailedStepAndLeavesLaterStepsUnapplied() throws Exception {
        intercept("mv", """
                for target; do :; done
                case $target in */app/sub/b | ./b) cat DIR/app/a DIR/app/c >DIR/seen; echo denied >&2; exit 1 ;; esac
                """);

        assertRollsBackFromStep(1, WRITES);
        assertThat(directory.resolve("seen")).hasContent("newold");
    }

    @Test
    void groupsTextFilesOfDirectoryAndKeepsThemOutOfJournals() throws Exception {
        runShell("""
                mkdir tree; cd tree
                printf 'hidden-value' >a; : >b; printf '\\047$x {{ y }} %%s\\r\\303\\251\\001\\n\\n' >c
                printf '\\377' >d; printf 'a\\000b' >e
                """);
        var original = runShell(DESCRIBE);

        var run = applySuccessfully("{copy: {src: DIR/tree/, dest: DIR/app, mode: '0600'}}");

        runShell("diff -r -x sub tree app");
        assertThat(runShell("find host-a -name '*.member'")).hasLineCount(3);
        assertThat(runShell("grep -rl hidden-value host-a state || :")).isEmpty();
        revert(run, Optional.empty());
        assertThat(runShell(DESCRIBE)).isEqualTo(original);
    }

    @ParameterizedTest
    @ValueSource(strings = {"*/app/sub/b | ./b", "*/upload-1-*"})
    void deletesUploadsOfStepsAfterFailedOne(String failingTarget) throws Exception {
        intercept("mv", "for target; do :; done; case $target in " + failingTarget + ") exit 1 ;; esac");

        assertRollsBackFromStep(1, toUploads(WRITES));
    }

    @ParameterizedTest
    @CsvSource({"RESUME, upload-1-", "RESUME, new/c", "RECONNECT, new/c"})
    void completesUploadsAfterKill(Recovery recovery, String renamed) throws Exception {
        intercept("mv", "case \"$*\" in */" + renamed + "*) ! mkdir DIR/killed 2>/dev/null || kill -KILL 0 ;; esac");
        var steps = toUploads(WRITES) + write("d", "");

        if (recovery == Recovery.RECONNECT) {
            applySuccessfully(steps);
        } else {
            try (var plan = prepare("steps: [" + steps + "]")) {
                assertThatThrownBy(() -> engine.apply(plan, new CrashOnLostConnection()))
                        .hasStackTraceContaining("the controller crashes");
                var result = engine.resume(engine.findRun(plan.plan().run().id()), plan.fleet(), List.of(), listener);
                assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
            }
        }

        assertThat(directory.resolve("killed")).exists();
        assertThat(runShell("cd app; cat a sub/b c d")).isEqualTo("newnewnewnew");
        assertThat(runShell("find host-a -path '*.files/*' -type f -exec cat {} +"))
                .isEqualTo("oldold");
    }

    @Test
    void namesStepThatFillsDisk() throws Exception {
        runShell("mount -t tmpfs -o size=32k,mode=0755 small app");
        resetFiles();

        assertRollsBackFromStep(
                1, write("a", "") + write("sub/b", "").replace("new", "x".repeat(40_000)) + write("c", ""));
    }

    @Test
    void retainsFileThatAnotherProgramSavesDuringGroup() throws Exception {
        intercept("mv", "case \"$*\" in */new/a*) rm DIR/app/c; echo theirs >DIR/app/c ;; esac");

        getFailure(apply("steps: [" + WRITES + FAIL + "]"));

        assertThat(directory.resolve("app/c")).hasContent("theirs");
        assertNoRecords();
    }

    @ParameterizedTest
    @ValueSource(strings = {"chmod 1777 app", "chown 1234 app", "chmod g+w .", "setfacl -m u:1234:rwx app"})
    void formsNoGroupWhereAnotherUserCanChangeNames(String setup) throws Exception {
        runShell(setup);

        applySuccessfully(WRITES);

        assertThat(runShell("find host-a -name '*.member'")).isEmpty();
    }

    /** A validator makes each write run alone, which is the behaviour that other tests compare with Ansible. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void matchesSingleWritesAndRestoresOriginals(boolean isOtherMount) throws Exception {
        mountIf(isOtherMount);
        runShell("""
                cd app
                setfacl -m u:1234:r a; setfattr -n user.note -v kept a; chown 1234:1234 c
                chgrp 1234 sub; chmod g+s sub; setfacl -m d:u:1234:rw sub
                printf new >same; printf new >mode; echo old >hard; ln hard twin; ln -s . alias; ln -s c link
                """);
        var steps = "{command: {argv: ['true'], undo: ['true']}}," + write("same", "") + WRITES
                + write("-odd *$ ", ", owner: nobody, group: root, mode: 'u+x,go='")
                + write("sub/setuid", ", owner: nobody, mode: '4755'")
                + write("a", ", mode: g+w").replace("new", "second") + write("sub/d", "")
                + write("alias/a", "").replace("new", "third")
                + write("hard", "") + write("twin", "") + write("link", "") + write("mode", ", mode: '0600'");
        var original = runShell(IDENTIFY);
        getFailure(apply("steps: [" + steps + FAIL + "]"));
        assertThat(runShell(IDENTIFY)).isEqualTo(original);
        assertNoRecords();
        Files.writeString(
                directory.resolve("describe"),
                "cd " + directory + "; exec >single; "
                        + DESCRIBE.replace("find .", "find . -mindepth 1 -name '.runbook-*' -prune -o")
                                .replace("-o |", "-o -print |"));
        getFailure(apply("steps: [" + steps.replace("content:", "validate: 'true %s', content:")
                + "{command: {argv: [sh, DIR/describe], read_only: true}}," + FAIL + "]"));
        var single = runShell("cat single");

        applySuccessfully(steps);

        assertThat(runShell("sh describe; cat single")).contains("user.note").isEqualTo(single);
        assertThat(runShell("find host-a -name '*.member'")).hasLineCount(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void revertsGroup(boolean isOtherMount) throws Exception {
        mountIf(isOtherMount);
        var original = runShell(DESCRIBE);

        revert(applySuccessfully(WRITES), Optional.empty());

        assertThat(runShell(DESCRIBE)).isEqualTo(original);
    }

    @Test
    void deletesIntermediateVersionOfSecret() throws Exception {
        mountIf(true);
        var values = Files.writeString(directory.resolve("values.yml"), "token: hidden-value");
        extraVariables.add(new RunbookLoadRequest.InputArgument("@" + values, "-e"));
        var secret = write("a", ", mode: '0600'").replace("new", "'{{ inputs.token }}'");

        var result = apply("inputs: {token: {type: secret}}\nsteps: [" + secret + write("d", "") + WRITES + "]");

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(runShell("find host-a -name '*.member'")).hasLineCount(5);
        assertThat(runShell("grep -rl hidden-value app host-a state || :")).isEmpty();
    }

    @Test
    void retainsOriginalOfMemberWhoseUndoIsSkipped() throws Exception {
        runShell("echo precious >app/sub/b");

        getFailure(apply("steps: [" + WRITES + "{command: {read_only: true, argv: [sh, -c,"
                + " 'mv DIR/app/sub DIR/moved; cd DIR/host-a/runs/*; touch path-2.1.skip; false']}}]"));

        assertThat(runShell("cat app/a app/c host-a/runs/*/*.files/original/b")).isEqualTo("oldoldprecious\n");
        assertThat(messages).anyMatch(message -> message.endsWith(".shared.files/original/b"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listsChangedPathsForRetention(boolean hasLostRecord) throws Exception {
        try (var plan =
                prepare("steps: [" + WRITES + write("d * e", "") + "{file: {path: DIR/source, state: absent}}]")) {
            var run = engine.apply(plan, listener).run();
            if (hasLostRecord) {
                runShell("truncate -s 0 host-a/runs/*/path-1.1");
            }

            var records = plan.fleet().node("a").readRetentionRecords(run, "series");

            assertThat(records.created()).containsOnly(directory + "/app/sub/b", directory + "/app/d * e");
            assertThat(records.modified()).containsOnly(directory + "/app/a", directory + "/app/c");
            assertThat(records.removed()).containsOnly(directory + "/source");
        }
    }

    private PreviousRun takeOver(RecoveryRequest request) throws Exception {
        var takeover = engine.takeOver(request, new RecoveryListener() {
            @Override
            public void onProblems(List<Problem> found) {
                problems.addAll(found);
            }

            @Override
            public boolean confirm(String question) {
                return true;
            }
        });

        assertThat(takeover).as("%s", problems).isInstanceOf(TakeoverResult.AvailableRun.class);
        return ((TakeoverResult.AvailableRun) takeover).run();
    }

    private void assertRollsBackFromStep(int step, String steps) throws Exception {
        var original = runShell(IDENTIFY);
        assertThat(apply("steps: [" + steps + "]").outcome())
                .isInstanceOfSatisfying(
                        RunOutcome.RolledBackOutcome.class,
                        outcome -> assertThat(outcome.cause())
                                .isInstanceOfSatisfying(
                                        RunEvent.StopCause.ActionFailed.class,
                                        cause -> assertThat(cause.step()).isEqualTo(step)));
        assertThat(runShell(IDENTIFY)).isEqualTo(original);
        assertNoRecords();
    }

    private void assertNoRecords() throws Exception {
        assertThat(runShell("find host-a -name 'path-[0-9]*' -o -name 'upload-*'"))
                .isEmpty();
    }

    private static void assertSyncedAfter(List<String> calls, String change, String path) {
        var _ = indexOf(calls, indexOf(calls, 0, change), "f(data)?sync\\(\\d+<[^>]*" + path + ">");
    }

    private static int indexOf(List<String> calls, int from, String regex) {
        var pattern = Pattern.compile(regex);
        for (int index = from; index < calls.size(); index++) {
            if (pattern.matcher(calls.get(index)).find()) {
                return index;
            }
        }
        throw new AssertionError("this system call is missing or too late: " + regex);
    }

    private static long count(List<String> calls, String regex) {
        return calls.stream().filter(Pattern.compile(regex).asPredicate()).count();
    }

    private List<String> traceWrites(int files, boolean exists, boolean isUpload) throws Exception {
        resetFiles();
        var steps = new ArrayList<String>();
        for (int file = 0; file < files; file++) {
            if (exists) {
                Files.writeString(directory.resolve("app/" + file), "old");
            }
            steps.add(write(Integer.toString(file), ", mode: '0640', owner: nobody"));
        }
        var writes = String.join("", steps);
        return trace(isUpload ? toUploads(writes) : writes);
    }

    /** Returns the successful system calls of the host during a whole run, including fact gathering. */
    private List<String> trace(String steps) throws Exception {
        var trace = startTrace();
        applySuccessfully(steps);
        return Files.readAllLines(trace);
    }

    private Path startTrace() throws Exception {
        var trace = Files.createTempFile(directory, "trace", "");
        shellWrapper = "exec strace --seccomp-bpf -fyzA -s2000 -o " + trace
                + " -e 'trace=/^write$|sync|^rename|^link|^unlink|rmdir|clone|fork' ";
        return trace;
    }

    /** Runs a script before each call of the programs on the host, whose shell gets its own process group. */
    private void intercept(String programs, String script) throws Exception {
        Files.writeString(
                directory.resolve("bin/wrapper"),
                "#!/bin/sh\nPATH=${PATH#*:}\n" + script.replace("DIR", directory.toString())
                        + "\nexec \"${0##*/}\" \"$@\"\n");
        runShell("chmod +x bin/wrapper; for name in " + programs + "; do ln -s wrapper bin/$name; done");
        shellWrapper = "PATH=" + directory + "/bin:$PATH; exec setsid -w ";
    }

    private static String write(String name, String parameters) {
        return "{copy: {dest: 'DIR/app/" + name + "', content: new" + parameters + "}},";
    }

    private static String toUploads(String writes) {
        return writes.replace("content: new", "src: DIR/source");
    }

    private String applySuccessfully(String steps) throws Exception {
        var result = apply("steps: [" + steps + "]");
        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        return result.run();
    }

    private void mountIf(boolean isOtherMount) throws Exception {
        if (isOtherMount) {
            runShell("mount --bind app app");
        }
    }

    private void resetFiles() throws Exception {
        runShell("rm -rf app/* host-a state; mkdir app/sub; printf old >app/a; printf old >app/c");
    }

    private String runShell(String script) throws Exception {
        var process = new ProcessBuilder("sh", "-ec", "umask 022; " + script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(text).isZero();
        return text;
    }
}
