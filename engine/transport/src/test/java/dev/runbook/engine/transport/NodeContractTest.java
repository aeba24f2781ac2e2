package dev.runbook.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Contract tests that every node implementation must pass. The tests observe the node only through its own queries. */
public abstract class NodeContractTest extends FileActionContract {
    @Test
    void stopsBatchAtFirstFailure() throws Exception {
        var results = execute(
                new FileAction.CreateDirectory(directory() + "/one", fileAttributes("0700")),
                new FileAction.MovePath(directory() + "/none", directory() + "/nowhere"),
                new FileAction.CreateDirectory(directory() + "/three", fileAttributes("0700")));
        assertThat(results).hasSize(2);
        assertThat(results.getFirst().succeeded()).isTrue();
        assertThat(exists(directory() + "/three")).isFalse();
        assertDone(new FileAction.CreateDirectory(directory() + "/three", fileAttributes("0700")));
    }

    @Test
    void waitsUntilConditionIsMetOrTimeoutExpires() {
        var second = Duration.ofSeconds(1);
        assertDone(
                new WaitForProbeAction(new Probe.PathExistsProbe(directory()), second, ActionExecutionPhase.FORWARD));
        var results = execute(
                new WaitForProbeAction(new Probe.PathAbsentProbe(directory()), second, ActionExecutionPhase.FORWARD));
        assertThat(results.getLast())
                .isInstanceOfSatisfying(
                        ActionResult.FailedResult.class,
                        failed -> assertThat(failed.failure().summary()).contains("waited ", " s", "the path exists"));
    }

    @Test
    void reportsWhetherProbeSucceededAndWhyItFailed() throws Exception {
        assertThat(node.evaluateProbe(new Probe.PathExistsProbe(directory()), TIMEOUT))
                .isEqualTo(new ProbeResult.ProbeSuccess());
        assertThat(node.evaluateProbe(new Probe.PathAbsentProbe(directory()), TIMEOUT))
                .isEqualTo(new ProbeResult.ProbeFailure("the path exists"));
        assertThat(node.evaluateProbe(new Probe.FileUnlockedProbe(directory() + "/no-db"), TIMEOUT))
                .isEqualTo(new ProbeResult.ProbeSuccess());
    }

    @Test
    void allowsLockTakeoverOnlyBySameRun() throws Exception {
        assertThat(node.acquireLock(claim(1, "me@here"))).isEqualTo(new NodeLockResult.AcquiredLock());
        var other = new NodeLockRequest("other-run", 1, "you@there", Instant.EPOCH);
        assertThat(node.acquireLock(other)).isEqualTo(new NodeLockResult.LockConflict(claim(1, "me@here")));
        assertThat(node.acquireLock(claim(2, "you@there"))).isEqualTo(new NodeLockResult.AcquiredLock());
        assertThat(node.acquireLock(claim(1, "me@here")))
                .isEqualTo(new NodeLockResult.LockConflict(claim(2, "you@there")));

        assertFenced(
                new FileAction.CreateDirectory(directory() + "/late", fileAttributes("0700")),
                "taken over by you@there");
        assertThat(exists(directory() + "/late")).isFalse();
        assertThat(executeWithEpoch(2, new FileAction.CreateDirectory(directory() + "/late", fileAttributes("0700")))
                        .getLast()
                        .succeeded())
                .isTrue();
    }

    /** Two controllers that take over a run at the same time choose the same epoch. */
    @Test
    void grantsEachEpochToOnlyOneController() throws Exception {
        var first = claim(2, "you@there");
        assertThat(node.acquireLock(first)).isEqualTo(new NodeLockResult.AcquiredLock());

        assertThat(node.acquireLock(claim(2, "they@elsewhere"))).isEqualTo(new NodeLockResult.LockConflict(first));
        assertThat(node.acquireLock(first)).isEqualTo(new NodeLockResult.AcquiredLock());
    }

    /**
     * The first controller is paused and its run is taken over. The host must then reject actions from the first
     * controller and accept actions from the new controller.
     */
    @Test
    void rejectsActionsFromStaleControllerAfterTakeover() throws Exception {
        assertDone(new FileAction.CreateDirectory(directory() + "/one", fileAttributes("0700")));
        assertThat(node.acquireLock(claim(2, "you@there"))).isEqualTo(new NodeLockResult.AcquiredLock());
        assertThat(executeWithEpoch(2, new FileAction.CreateDirectory(directory() + "/two", fileAttributes("0700")))
                        .getLast()
                        .succeeded())
                .isTrue();
        var records = node.readJournal(RUN).records();

        assertFenced(
                new FileAction.CreateDirectory(directory() + "/late", fileAttributes("0700")),
                "taken over by you@there");
        node.releaseLock(claim(1, "me@here"));
        org.assertj.core.api.Assertions.assertThatThrownBy(() -> node.writeRunFile(claim(1, "me@here"), "plan", "late"))
                .isInstanceOf(NodeUnreachableException.class);

        assertThat(node.readJournal(RUN).records()).isEqualTo(records);
        assertThat(node.readJournal(RUN).holder()).isEqualTo(java.util.Optional.of(claim(2, "you@there")));
        assertThat(node.readRunFile(RUN, "plan")).isEmpty();
        assertThat(executeWithEpoch(2, new FileAction.CreateDirectory(directory() + "/three", fileAttributes("0700")))
                        .getLast()
                        .succeeded())
                .isTrue();
        assertThat(exists(directory() + "/late")).isFalse();
    }

    @Test
    void reportsBatchOutcomeAfterConnectionLoss() throws Exception {
        var actions = List.<Action>of(
                new FileAction.CreateDirectory(directory() + "/one", fileAttributes("0700")),
                new FileAction.CreateDirectory(directory() + "/two", fileAttributes("0700")));
        var batch = new ActionBatch(RUN, 1, 500, actions);
        node.execute(batch, (index, result) -> {});
        var records = node.awaitPendingActions(batch).records();
        assertThat(records.stream().filter(record -> record.kind() == NodeJournalEntry.EntryType.STARTED))
                .extracting(NodeJournalEntry::number)
                .containsExactly(500L, 501L);
        assertThat(records.getLast()).isEqualTo(new NodeJournalEntry(1, NodeJournalEntry.EntryType.DONE, 501, ""));
        // No earlier action is still running on the host, so the next batch can start.
        assertAlreadyDone(new FileAction.CreateDirectory(directory() + "/one", fileAttributes("0700")));
    }

    @Test
    void readsJournalAndStoresRunFiles() throws Exception {
        assertDone(new FileAction.CreateDirectory(directory() + "/one", fileAttributes("0700")));
        assertAlreadyDone(new FileAction.CreateDirectory(directory() + "/one", fileAttributes("0700")));
        assertRefused(new FileAction.MovePath(directory() + "/none", directory() + "/nowhere"), "neither");
        node.appendJournalNote(claim(1, "me@here"), "commit");
        var journal = node.readJournal(RUN);
        assertThat(journal.records().stream().map(NodeJournalEntry::kind))
                .containsExactly(
                        NodeJournalEntry.EntryType.STARTED,
                        NodeJournalEntry.EntryType.DONE,
                        NodeJournalEntry.EntryType.STARTED,
                        NodeJournalEntry.EntryType.ALREADY,
                        NodeJournalEntry.EntryType.STARTED,
                        NodeJournalEntry.EntryType.REFUSED,
                        NodeJournalEntry.EntryType.NOTE);
        assertThat(journal.hasEntryWithText("commit")).isTrue();
        assertThat(journal.rebooted()).isFalse();
        assertThat(node.readRunFile(RUN, "plan")).isEmpty();
        node.writeRunFile(claim(1, "me@here"), "plan", NAME_WITH_SPECIAL_CHARACTERS);
        node.writeRunFile(claim(1, "me@here"), "plan", NAME_WITH_SPECIAL_CHARACTERS + " again\n");
        assertThat(node.readRunFile(RUN, "plan")).contains(NAME_WITH_SPECIAL_CHARACTERS + " again\n");
        assertThat(node.listRuns()).contains(RUN);
    }

    @Test
    void grantsLockToAnotherRunAfterRelease() throws Exception {
        node.appendJournalNote(claim(1, "me@here"), "commit");
        node.releaseLock(claim(1, "me@here"));
        node.releaseLock(claim(1, "me@here"));
        assertFenced(
                new FileAction.CreateDirectory(directory() + "/late", fileAttributes("0700")),
                "does not hold the lock");
        var other = new NodeLockRequest("other-run", 1, "you@there", Instant.EPOCH);
        assertThat(node.acquireLock(other)).isEqualTo(new NodeLockResult.AcquiredLock());
        node.releaseLock(other);
    }

    @Test
    void reportsNonexistentPathAsMissing() throws Exception {
        var none = directory() + "/none";
        assertThat(node.query(
                        List.of(
                                new HostQuery.FileStatQuery(none),
                                new HostQuery.TextFileQuery(none, 10),
                                new HostQuery.FileBlocksQuery(none, 0, 1),
                                new HostQuery.DirectoryListingQuery(none),
                                new HostQuery.DirectorySizeQuery(none),
                                new HostQuery.FileChecksumQuery(none)),
                        TIMEOUT))
                .containsOnly(new HostQueryResult.NotFoundResult())
                .hasSize(6);
    }

    @Test
    void reportsContentAndMetadataOfExistingFile() throws Exception {
        createFile(directory() + "/file", "12345\n");
        assertThat(query(new HostQuery.TextFileQuery(directory() + "/file", 5)))
                .isInstanceOf(HostQueryResult.QueryFailure.class);
        assertThat(query(new HostQuery.TextFileQuery(directory() + "/file", 6)))
                .isEqualTo(new HostQueryResult.TextResult("12345\n"));
        assertThat(query(new HostQuery.FileBlocksQuery(directory() + "/file", 0, 2)))
                .isEqualTo(
                        new HostQueryResult.BinaryContent(ByteBuffer.wrap("12345\n".getBytes(StandardCharsets.UTF_8))));
        assertThat(query(new HostQuery.FileBlocksQuery(directory() + "/file", 1, 1)))
                .isEqualTo(new HostQueryResult.BinaryContent(ByteBuffer.allocate(0)));
        assertThat(query(new HostQuery.FileChecksumQuery(directory() + "/file")))
                .isEqualTo(new HostQueryResult.TextResult(Hashes.sha256("12345\n")));
        assertThat(query(new HostQuery.DirectoryListingQuery(directory())))
                .isEqualTo(new HostQueryResult.NameList(List.of("file")));
        assertThat(query(new HostQuery.FreeSpaceQuery(directory() + "/a/b/c")))
                .isInstanceOf(HostQueryResult.ByteCount.class);
        assertThat(query(new HostQuery.HostIdentityQuery()))
                .isInstanceOfSatisfying(
                        HostQueryResult.NodeIdentity.class,
                        who -> assertThat(who.hostname()).isNotEmpty());
        assertThat(query(new HostQuery.FileStatQuery(directory() + "/file")))
                .isInstanceOfSatisfying(HostQueryResult.PathInfo.class, info -> {
                    assertThat(info.kind()).isEqualTo(HostQueryResult.FileType.FILE);
                    assertThat(info.size()).isEqualTo(6);
                    assertThat(info.attributes()).isEqualTo(fileAttributes("0600"));
                });
    }

    /** One script may query many paths, and each result must belong to the path that was queried. */
    @Test
    void returnsSeparateResultForEachPath() throws Exception {
        var names = List.of("b", "a b", "none", "b", "long/b", "long");
        assertDone(new FileAction.CreateDirectory(directory() + "/long", fileAttributes("0700")));
        createFile(directory() + "/b", "1");
        createFile(directory() + "/a b", "22");
        createFile(directory() + "/long/b", "333");
        var sizes = node
                .query(
                        names.stream()
                                .map(name -> (HostQuery) new HostQuery.FileStatQuery(directory() + "/" + name))
                                .toList(),
                        TIMEOUT)
                .stream()
                .map(answer ->
                        answer instanceof HostQueryResult.PathInfo info && info.kind() == HostQueryResult.FileType.FILE
                                ? Long.toString(info.size())
                                : answer.getClass().getSimpleName())
                .toList();
        assertThat(sizes).containsExactly("1", "2", "NotFoundResult", "1", "3", "PathInfo");
    }

    /**
     * All files are read by a single command, and one file contains text that looks like the separator between two
     * files.
     */
    @Test
    void returnsCorrectContentOfEachFileWhenOneCommandReadsSeveralFiles() throws Exception {
        assertDone(new FileAction.CreateDirectory(directory() + "/long", fileAttributes("0700")));
        createFile(directory() + "/a b", "no end of line");
        createFile(directory() + "/empty", "");
        createFile(directory() + "/ümlaut", "ß\n\n");
        assertThat(readFiles("a b", "none", "empty", "long", "ümlaut", "a b"))
                .containsExactly("no end of line", "NotFoundResult", "", "QueryFailure", "ß\n\n", "no end of line");
        createFile(directory() + "/copy", "1\n==> " + directory() + "/empty <==\n2\n");
        assertThat(readFiles("a b", "copy", "empty", "none"))
                .containsExactly("no end of line", "1\n==> " + directory() + "/empty <==\n2\n", "", "NotFoundResult");
    }

    private List<String> readFiles(String... names) throws NodeUnreachableException {
        var queries = Stream.of(names)
                .map(name -> (HostQuery) new HostQuery.TextFileQuery(directory() + "/" + name, 100))
                .toList();
        return node.query(queries, TIMEOUT).stream()
                .map(answer -> answer instanceof HostQueryResult.TextResult(var text)
                        ? text
                        : answer.getClass().getSimpleName())
                .toList();
    }
}
