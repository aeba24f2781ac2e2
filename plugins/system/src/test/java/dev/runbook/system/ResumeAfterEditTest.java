package dev.runbook.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a resumed run tells the edits of other people from its own changes, whichever step writes the file. */
class ResumeAfterEditTest extends LocalShellsTestBase {
    private static final String STOP =
            "{hosts: a, command: {argv: [test, -e, DIR/fixed], read_only: true}, on_failure: stop},";
    private static final String WRITE = "{hosts: a, copy: {dest: DIR/app/f, content: new}},";
    private static final String COPY_TREE = "{hosts: a, copy: {src: DIR/tree/, remote_src: true, dest: DIR/app}},";

    private String run = "";

    @BeforeEach
    void createFiles() throws Exception {
        runShell("mkdir app tree && echo old >app/f && echo new >tree/f && tar -czf tree.tgz tree");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "unarchive: {src: DIR/tree.tgz, dest: DIR/app, extra_opts: --strip-components=1}",
                "unarchive: {src: DIR/tree.tgz, remote_src: true, dest: DIR/app, extra_opts: --strip-components=1}",
                "copy: {src: DIR/tree/, remote_src: true, dest: DIR/app}",
                "copy: {src: DIR/tree/f, dest: DIR/app}"
            })
    void refusesOnlyEditOfFileThatStepWrites(String step) throws Exception {
        run = apply("steps: [" + STOP + "{hosts: a, " + step + "}]").run();
        editLater("touch fixed; echo edit >>app/f; echo line >app/log");

        assertRefused("app/f was edited");

        runShell("mv app/f saved");
        assertThat(resume()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("app/f")).hasContent("new");
    }

    @Test
    void refusesEditBehindLinkedSubdirectory() throws Exception {
        runShell("mkdir tree/conf real && echo new >tree/conf/g && echo old >real/g && ln -s ../real app/conf");
        run = apply("steps: [" + STOP + COPY_TREE + "]").run();
        editLater("touch fixed; echo edit >>real/g");

        assertRefused("app/conf/g was edited");
    }

    @Test
    void refusesToRemoveDirectoryIntoWhichOldFileWasMoved() throws Exception {
        run = apply("steps: [" + STOP + "{hosts: a, file: {path: DIR/app, state: absent}}]")
                .run();
        editLater("touch fixed; mv tree/f app/moved");

        assertRefused("app/moved was edited");
        assertRefused("app/moved was edited");
    }

    @Test
    void refusesEditOfFileThatFailedStepWritesAgain() throws Exception {
        run = apply("steps: [{hosts: a, on_failure: stop,"
                        + " copy: {dest: DIR/app/f, content: new, validate: 'test -e DIR/fixed -a -e %s'}}]")
                .run();
        editLater("touch fixed; echo edit >>app/f");

        assertRefused("app/f was edited");
    }

    @ParameterizedTest
    @ValueSource(strings = {WRITE, COPY_TREE})
    void acceptsFileThatInterruptedCommandWrote(String step) throws Exception {
        crashDuringCommandBefore(step);

        assertThat(resume()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("app/f")).hasContent("new");
    }

    @Test
    void refusesEditAfterInterruptedCommandHasEnded() throws Exception {
        crashDuringCommandBefore(WRITE);
        editLater("echo edit >>app/f");

        assertRefused("app/f was edited");
    }

    @Test
    void refusesEditThatPrecedesEndOfRollbackToCheckpoint() throws Exception {
        run = apply("steps: [{checkpoint: {}}, {hosts: a, command: {argv: [id], undo: [test, -e, DIR/fixed]}},"
                        + STOP.replace(", on_failure: stop", "") + COPY_TREE + "]")
                .run();
        editLater("touch fixed; echo edit >>app/f");
        assertThat(resume()).isInstanceOf(RunOutcome.CheckpointOutcome.class);

        assertRefused("app/f was edited");
    }

    /** Leaves the state of a controller that died while a command wrote app/f: only the host knows the result. */
    private void crashDuringCommandBefore(String step) throws Exception {
        var versions = "DIR/host-a/runs/*/file-versions";
        run = apply("steps: [{hosts: a, command: {argv: [sh, -c, 'cp " + versions
                        + " DIR/versions; echo packaged >DIR/app/f'], undo: [id]}}," + STOP + step + "]")
                .run();
        runShell("touch fixed; cp versions host-a/runs/*/file-versions");
        var events = engine.findRun(run).events().stream()
                .takeWhile(event -> !(event instanceof RunEvent.ActionEnded))
                .toList();
        Files.writeString(engine.store().journalPath(run), JournalFile.serializeEvent(events));
    }

    /** Waits until the clock of the file system has advanced past the run's last action, and runs a script. */
    private void editLater(String script) throws Exception {
        runShell("touch start; until touch now && [ now -nt start ]; do :; done; " + script);
    }

    private void runShell(String script) throws Exception {
        assertThat(new ProcessBuilder("sh", "-ec", script)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }

    private void assertRefused(String reason) throws Exception {
        var file = directory.resolve("app/f");
        var before = Files.readString(file);
        assertThat(resume())
                .isInstanceOfSatisfying(
                        RunOutcome.NotStartedOutcome.class,
                        refused -> assertThat(refused.reasons())
                                .singleElement()
                                .satisfies(only ->
                                        assertThat(only.failure().summary()).contains(reason)));
        assertThat(file).content().isEqualTo(before);
    }

    private RunOutcome resume() throws Exception {
        var earlier = engine.findRun(run);
        try (var fleet =
                engine.connect(earlier, createRequest(), problems::addAll).orElseThrow()) {
            return engine.resume(earlier, fleet, List.of(), listener).outcome();
        }
    }
}
