package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests consecutive file steps, which a host receives in one batch. */
class FileStepBatchTest extends LocalShellsTestBase {
    private static String copy(String name, String content, String keywords) {
        return "{copy: {dest: 'DIR/{{ inventory_hostname }}-" + name + "', content: " + content + "}" + keywords + "},";
    }

    private static String rollOut(int files, String content) {
        return IntStream.range(0, files)
                .mapToObj(file -> copy(files + "-" + file, content, ""))
                .collect(Collectors.joining("", "steps: [{serial: 1, block: [", "checkpoint: {}]}]"));
    }

    /** Returns the round trips of runs that create the files, change them, and find them unchanged. */
    private List<Integer> countRoundTrips(int files) throws Exception {
        var counts = new ArrayList<Integer>();
        for (var content : List.of("old", "new", "new")) {
            assertThat(apply(rollOut(files, content)).outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
            assertThat(directory.resolve("b-" + files + "-" + (files - 1))).hasContent(content);
            counts.add(scripts.getAndSet(0));
        }
        return counts;
    }

    @Test
    @Tag("slow")
    void needsNoMoreRoundTripsForMoreFiles() throws Exception {
        assertThat(countRoundTrips(8)).doesNotContain(0).isEqualTo(countRoundTrips(2));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {", hosts: a", ", when: inventory_hostname == 'b'", ", on_failure: stop", ", run_once: true"})
    void keepsBarrierIfHostsDifferOrFailureIsNotRolledBack(String keywords) throws Exception {
        try (var prepared = prepare("steps: [" + copy("1", "x", "") + copy("2", "x", "") + copy("3", "x", keywords)
                + copy("4", "x", "") + "]")) {
            assertThat(prepared.plan().steps())
                    .extracting(step -> step.barrier().isEmpty())
                    .containsExactly(true, false, true, true);
        }
    }

    /** A controller that takes over while host a is down must not conclude that the second file was never written. */
    @Test
    void recordsLastStepOfBatchOnOtherHosts() throws Exception {
        try (var prepared = prepare(rollOut(2, "new"))) {
            var run = engine.apply(prepared, listener).run();

            assertThat(prepared.fleet()
                            .node("b")
                            .readJournal(run)
                            .records()
                            .getFirst()
                            .text())
                    .isEqualTo("step 1 attempt 1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void announcesCommandOfBatchOnlyIfItMayChangeSomething(boolean mayChange) throws Exception {
        try (var prepared = prepare("- {hosts: all, gather_facts: false, serial: 1, tasks: [" + copy("1", "x", "")
                + "{command: 'true'" + (mayChange ? "" : ", changed_when: false") + "}]}")) {
            var run = engine.apply(prepared, listener).run();

            var journal = prepared.fleet().node("b").readJournal(run);
            assertThat(journal.hasEntryWithText("step 0 attempt 1")).isTrue();
            assertThat(journal.hasEntryWithText("step 1 attempt 1")).isEqualTo(mayChange);
        }
    }

    /** A takeover that cannot reach the host of the command reconstructs such a journal. */
    @Test
    void refusesToResumeFromJournalThatLacksUnannouncedCommand() throws Exception {
        try (var prepared = prepare("- {hosts: a, gather_facts: false, serial: 1, tasks: ["
                + "{shell: 'cp -a DIR/state DIR/earlier', changed_when: false},"
                + "{shell: 'echo ran >>DIR/log', changed_when: false}]}")) {
            var crash = new RunListener() {
                @Override
                public void accept(RunEvent event) {
                    if (event instanceof RunEvent.ActionEnded ended && ended.step() == 1) {
                        throw new IllegalStateException("the controller crashes");
                    }
                }
            };
            assertThatThrownBy(() -> engine.apply(prepared, crash)).hasStackTraceContaining("the controller crashes");
            Files.move(directory.resolve("state"), directory.resolve("lost"));
            Files.move(directory.resolve("earlier"), directory.resolve("state"));

            var run = engine.findRun(prepared.plan().run().id());
            run.setAllowedProblems(List.of("read-not-repeated"));
            var result = engine.resume(run, prepared.fleet(), List.of(), listener);

            assertThat(result.outcome().toString()).contains("the local journal is out of date");
            assertThat(directory.resolve("log")).hasContent("ran");
        }
    }

    @Test
    void storesLargePlanCompressed() throws Exception {
        try (var prepared = prepare(rollOut(2, "line ".repeat(40_000)))) {
            var run = engine.apply(prepared, listener).run();

            assertThat(Files.size(directory.resolve("host-a/runs/" + run + "/plan")))
                    .isLessThan(10_000);
            var sha256 = RunOwnershipTransfer.readStoredPlanDigest(prepared.fleet(), "a", run)
                    .orElseThrow();
            assertThat(RunOwnershipTransfer.collectStoredPlan(prepared.fleet(), run, sha256)
                            .orElseThrow()
                            .planned()
                            .plan())
                    .isEqualTo(engine.findRun(run).plan());
        }
    }

    /** The run must not mistake a version that a batch wrote, or that its rollback restored, for an edit. */
    @Test
    @Tag("slow")
    void retriesBatchThatOverwritesFilesOfEarlierBatch() throws Exception {
        try (var prepared = prepare("steps: [" + copy("1", "first", "") + copy("2", "first", "") + "{checkpoint: {}},"
                + copy("1", "second", "") + copy("2", "second", "")
                + "{command: {argv: [test, -e, DIR/fixed], read_only: true}}]")) {
            var run = engine.apply(prepared, listener).run();
            assertThat(directory.resolve("a-2")).hasContent("first");
            Files.createFile(directory.resolve("fixed"));

            assertThat(engine.resume(engine.findRun(run), prepared.fleet(), List.of(), listener)
                            .outcome())
                    .isInstanceOf(RunOutcome.SuccessOutcome.class);
            assertThat(directory.resolve("a-2")).hasContent("second");
        }
    }
}
