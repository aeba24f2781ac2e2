package dev.runbook.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.WriteOptions;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.SecretText;
import java.time.Duration;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * The base class of the tests that every {@code Node} implementation must pass. Provides a locked host and an empty
 * directory on it.
 */
public abstract class NodeContract {
    protected static final Duration TIMEOUT = Duration.ofSeconds(20);
    protected static final String RUN = "test-run";
    protected static final String NAME_WITH_SPECIAL_CHARACTERS = "odd 'name'\nwith \"$(quotes)\" and *";

    protected Node node;
    private long number = 1;

    /** Opens a node without acquiring its lock. */
    protected abstract Node open() throws Exception;

    /** Returns an empty directory on the host for the exclusive use of the test. */
    protected abstract String directory();

    /** Returns the attributes for a new file, owned by the user that executes the actions. */
    protected PathAttributes fileAttributes(String mode) {
        return new PathAttributes(mode, 0, 0);
    }

    @BeforeEach
    void openAndLockNode() throws Exception {
        node = open();
        assertThat(node.acquireLock(claim(1, "me@here"))).isEqualTo(new NodeLockResult.AcquiredLock());
    }

    @AfterEach
    void closeNode() {
        node.close();
    }

    protected static NodeLockRequest claim(long epoch, String owner) {
        return new NodeLockRequest(RUN, epoch, owner, Instant.parse("2026-01-01T00:00:00Z"));
    }

    protected List<ActionResult> execute(Action... actions) {
        return executeWithEpoch(1, actions);
    }

    /** The progress messages of waiting actions since the list was last cleared. Written by the host's threads. */
    protected final List<String> waitMessages = new CopyOnWriteArrayList<>();

    /** The byte counts from each transfer progress report. */
    protected final List<Long> transferredBytes = new CopyOnWriteArrayList<>();

    /** Actions that reported progress while not running. A background thread cannot fail the test directly. */
    private final List<String> misplacedReports = new CopyOnWriteArrayList<>();

    @AfterEach
    void checkProgressReports() {
        assertThat(misplacedReports).isEmpty();
    }

    /** An action shares its record with its repetitions and with the result of {@link #compensationFor}. */
    private final IdentityHashMap<Action, String> records = new IdentityHashMap<>();

    private String nameRecord(Action action) {
        records.putIfAbsent(action, "1." + (records.size() + 1));
        return Objects.requireNonNull(records.get(action));
    }

    protected List<ActionResult> executeWithEpoch(long epoch, Action... actions) {
        var batch = new ActionBatch(
                RUN,
                epoch,
                LongStream.range(number, number + actions.length).boxed().toList(),
                Stream.of(actions).map(this::nameRecord).toList(),
                List.of(actions));
        number += actions.length;
        var reported = new CopyOnWriteArrayList<ActionResult>();
        var result = node.execute(batch, new ActionListener() {
            @Override
            public void onFinished(int index, ActionResult ended) {
                assertThat(index).isEqualTo(reported.size());
                reported.add(ended);
            }

            @Override
            public void onWaiting(int index, String found) {
                checkIsCurrent(index);
                waitMessages.add(found);
            }

            @Override
            public void onTransferProgress(int index, long bytes, OptionalLong total) {
                checkIsCurrent(index);
                transferredBytes.add(bytes);
            }

            private void checkIsCurrent(int index) {
                if (index != reported.size()) {
                    misplacedReports.add(actions[index].describe());
                }
            }
        });
        assertThat(result.results()).isEqualTo(reported);
        return reported;
    }

    protected HostQueryResult query(HostQuery query) throws NodeUnreachableException {
        return node.query(List.of(query), TIMEOUT).getFirst();
    }

    protected String read(String path) throws NodeUnreachableException {
        return query(new HostQuery.TextFileQuery(path, 1 << 20)) instanceof HostQueryResult.TextResult(var text)
                ? text
                : "(no text)";
    }

    protected boolean exists(String path) throws NodeUnreachableException {
        return !(query(new HostQuery.FileStatQuery(path)) instanceof HostQueryResult.NotFoundResult);
    }

    protected void createFile(String path, String content) {
        assertDone(createFileAction(path, content));
    }

    protected static PathAction createFileAction(String path, String content) {
        return PathAction.write(path, SecretText.of(content)).withMode("0600").expecting(WriteOptions.MISSING);
    }

    protected void assertDone(Action... actions) {
        assertThat(execute(actions))
                .hasSize(actions.length)
                .allSatisfy(ended -> assertThat(ended).isInstanceOf(ActionResult.SuccessResult.class));
    }

    protected void assertAlreadyDone(Action... actions) {
        assertThat(execute(actions))
                .hasSize(actions.length)
                .allSatisfy(ended -> assertThat(ended).isInstanceOf(ActionResult.UnchangedResult.class));
    }

    protected void assertRefused(Action action, String... messageParts) {
        assertThat(execute(action).getLast())
                .isInstanceOfSatisfying(
                        ActionResult.PreconditionFailedResult.class,
                        refused -> assertThat(refused.failure().summary()).contains(messageParts));
    }

    /** Asserts that the host rejects the action because of the lock, regardless of the state of its files. */
    protected void assertFenced(Action action, String... messageParts) {
        assertThat(execute(action).getLast())
                .isInstanceOfSatisfying(
                        ActionResult.LockLostResult.class,
                        fenced -> assertThat(fenced.failure().summary()).contains(messageParts));
    }

    protected Action[] compensationFor(Action action) {
        var undo = switch (action.rollbackStrategy()) {
            case RollbackStrategy.CompensatingActions(var actions) -> actions.toArray(Action[]::new);
            case RollbackStrategy.NoOpRollback _,
                    RollbackStrategy.PermanentChange _,
                    RollbackStrategy.UnsupportedRollback _ -> new Action[0];
        };
        var record = nameRecord(action);
        Stream.of(undo).forEach(each -> records.put(each, record));
        return undo;
    }

    /** Asserts that the action and its compensation both succeed and are idempotent. */
    protected void assertIdempotentAndReversible(Action action) {
        assertDone(action);
        assertAlreadyDone(action);
        assertDone(compensationFor(action));
        assertAlreadyDone(compensationFor(action));
    }
}
