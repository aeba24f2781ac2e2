package dev.runbook.engine.transport;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.engine.formats.text.Secrets;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A host on which runbook executes actions. Real and simulated hosts share this interface. Only one thread at a time
 * may call its methods, except for {@link #cancel}. While no batch is executed, several threads may read from the host.
 */
public interface Node extends HostConnection, AutoCloseable {
    /** An ID that no run has, for requests that concern the host rather than a run. */
    String NO_RUN = "none";

    /**
     * Connects unless a session is open. Every request does so too, but the result of an action lacks the type of a
     * failure.
     */
    default void connect() throws NodeUnreachableException {}

    /** Returns the clock of the simulation that this host belongs to, or empty for a real host. */
    default Optional<Clock> findVirtualClock() {
        return Optional.empty();
    }

    /** Describes each operation that this host could not simulate and assumed to succeed. A real host has none. */
    default List<String> listOperationsAssumedToSucceed() {
        return List.of();
    }

    /**
     * Executes the actions of a batch in order and stops at the first action that does not succeed. The remaining
     * actions have no result. Failures on the host are reported in the results and are never thrown.
     */
    BatchResult execute(ActionBatch batch, ActionListener listener);

    /**
     * Sets the secrets that later actions refer to by name. The secrets are masked in the output of commands. A
     * simulated host ignores them.
     */
    default void setSecrets(Secrets secrets) {}

    /**
     * Returns the SHA-256, in hexadecimal, of a text as this host would write it, or empty if one of its secrets is not
     * set. The hash can reveal a weak secret, so it must not be stored or printed.
     */
    default Optional<String> findSha256(SecretText text) {
        // A simulated host writes the name of a secret in place of its value.
        return Optional.of(Sha256.hashText(text.toString()));
    }

    /** Sets further secrets to mask in the output of commands. The controller masks them, and never sends them. */
    default void setMaskedSecrets(Secrets secrets) {}

    /**
     * Acquires this host's lock for a run and creates the run's directory on the host. The lock is acquired with an
     * atomic rename. The same run can take over the lock with a higher epoch, but a different run cannot.
     *
     * @param records the number of journal records to reserve space for, so that a full disk cannot block them later.
     *     Applies only to a new run.
     * @param text a file to store immediately, as with {@link #writeRunFile}. Applies only to a new run.
     */
    NodeLockResult acquireLock(NodeLockRequest claim, int records, Optional<NodeLockRequest.RunMetadataFile> text)
            throws NodeUnreachableException;

    /** Acquires this host's lock for a run, without reserving journal space or storing a file. */
    default NodeLockResult acquireLock(NodeLockRequest claim) throws NodeUnreachableException {
        return acquireLock(claim, 0, Optional.empty());
    }

    /** Appends a record to the run's journal on this host and syncs it to disk. The host's lock must be held. */
    void appendJournalNote(NodeLockRequest claim, String line) throws NodeUnreachableException;

    /**
     * Atomically writes a text file, readable only by root, to the run's directory on the host. Replaces any file with
     * the same name. The host's lock must be held.
     *
     * @param name the file name, consisting of letters, digits and dashes
     */
    void writeRunFile(NodeLockRequest claim, String name, String text) throws NodeUnreachableException;

    /** Stores a file whose text is computed on demand. */
    default void writeRunFile(NodeLockRequest claim, NodeLockRequest.RunMetadataFile file)
            throws NodeUnreachableException {
        writeRunFile(claim, file.name(), file.text());
    }

    /**
     * Appends to an existing file in the run's directory, and syncs the file. A failure can leave a part of the text. The host's lock must be held. Does nothing on the controller.
     *
     * @param records the number of journal records that the whole run now needs. The space is reserved before the text is written.
     */
    void appendRunFile(NodeLockRequest claim, String fileName, String text, int records)
            throws NodeUnreachableException;

    /**
     * Reads the complete result of an author's command. Does not require the host's lock.
     *
     * @param number the sequence number under which the command ran
     * @param action the command, which decides whether secrets are masked
     * @return empty if the command has no exit status of its own, has {@code no_log}, or if the host could not store all of its output
     */
    default Optional<CommandResult> readCommandResult(String run, long number, Action action)
            throws NodeUnreachableException {
        return Optional.empty();
    }

    /** Reads a file in the run's directory, or returns empty if it does not exist. Does not require the host's lock. */
    Optional<String> readRunFile(String run, String name) throws NodeUnreachableException;

    /** Reads a run's journal on this host, and the current holder of the host's lock. Does not require the lock. */
    NodeJournal readJournal(String run) throws NodeUnreachableException;

    /**
     * Waits for or stops any unfinished actions that this process sent to the host over an earlier connection. A
     * command that outlives its shell keeps running. No action sent over the earlier connection can start afterwards.
     *
     * @param inDoubt the actions whose outcome is unknown
     * @return the host's journal after the wait
     */
    default NodeJournal awaitPendingActions(ActionBatch inDoubt) throws NodeUnreachableException {
        return readJournal(inDoubt.run());
    }

    /**
     * Records the host's current boot ID, so that {@link NodeJournal#rebooted} reports only later reboots. The host's
     * lock must be held. Does nothing on a simulated host, which reboots only on request.
     */
    default void acknowledgeReboot(NodeLockRequest claim) throws NodeUnreachableException {}

    /**
     * Returns whether the host's lock and journal persist after this process exits. Returns false for the controller,
     * which keeps only the records for an undo, so that the run can be resumed from another machine.
     */
    default boolean hasPersistentLockAndJournal() {
        return true;
    }

    /** Returns the IDs of the runs that have a directory on this host, in the order in which they first locked it. */
    List<String> listRuns() throws NodeUnreachableException;

    /**
     * Returns the directory with the lock and the runs of root, if the directory exists and the user of this connection cannot use it.
     * The other methods then see only the user's own lock and runs.
     *
     * @param run the run that the caller looks for, or {@link #NO_RUN}. The result is empty if the user's own directory has that run.
     */
    default Optional<String> findInaccessibleRunDirectory(String run) throws NodeUnreachableException {
        return Optional.empty();
    }

    /** Throws if {@link #findInaccessibleRunDirectory} finds a directory. Call this method before reporting that a lock or a run does not exist. */
    default void requireAccessToRuns(String run) throws NodeUnreachableException {
        var directory = findInaccessibleRunDirectory(run);
        if (directory.isPresent()) {
            throw new NodeUnreachableException(
                    name() + ": cannot read the lock and the runs in " + directory.get(),
                    "log in as root, or set `ansible_become: true` without `ansible_become_user` for " + name());
        }
    }

    /**
     * Lists the directories that a finished run has left on this host, including the run's own directory. A simulated
     * host has none.
     *
     * @param directories the directories that the run created, each named after the run
     */
    default List<RetainedDirectory> listRetainedDirectories(String run, List<String> directories)
            throws NodeUnreachableException {
        return List.of();
    }

    /**
     * Deletes the directories that a finished run has left on this host, except for those in use.
     *
     * @param named whether the operator has named the run. If not, nothing is deleted if any directory is marked as the
     *     only copy of data. A directory that contains the marker of another run is never deleted.
     * @return the directories that remain
     * @throws NodeUnreachableException if the host is unreachable or the run still holds the host's lock
     */
    default List<RetainedDirectory> deleteRetainedDirectories(String run, List<String> directories, boolean named)
            throws NodeUnreachableException {
        return List.of();
    }

    /**
     * Reads what a finished run retains on this host, and the entries of the other runs in a series.
     *
     * @param series a name that consists of lowercase letters, digits and dashes
     */
    default RetentionRecords readRetentionRecords(String run, String series) throws NodeUnreachableException {
        return RetentionRecords.NONE;
    }

    /**
     * Adds a finished run to a series on this host. Does nothing on a simulated host.
     *
     * @param entry one line that starts with the name of the series and a space
     * @param directories the directories that the run created, which are deleted when the run expires
     * @param expired the runs to delete, like {@link #deleteRetainedDirectories} for runs that are not named
     */
    default void addToSeries(String run, String entry, List<String> directories, List<String> expired)
            throws NodeUnreachableException {}

    /** Releases the host's lock and leaves the run's files in place. Succeeds if the lock was already released. */
    void releaseLock(NodeLockRequest claim) throws NodeUnreachableException;

    /** Evaluates a probe once, without retrying. */
    ProbeResult evaluateProbe(Probe probe, Duration deadline) throws NodeUnreachableException;

    /**
     * Opens a new login with the same privilege escalation, and closes it again. The open session stays as it is.
     * Accepts at once if the host needs neither a login nor sudo.
     */
    default LoginResult checkNewLogin(LoginRequest request) {
        return LoginResult.ACCEPTED;
    }

    /** Returns whether a session to the host is open, as far as is known without a request. */
    default boolean hasOpenSession() {
        return false;
    }

    /** Returns the settings that the latest session has reported, without a request. */
    default SessionLimits sessionLimits() {
        return SessionLimits.NONE;
    }

    default SudoLogPolicy sudoLogPolicy() {
        return SudoLogPolicy.REFUSE;
    }

    /** Returns whether output goes to a log of sudo that nobody has accepted, so that optional reads of secrets are omitted. */
    default boolean hasUnacceptedOutputLog() {
        return sessionLimits().logsOutput() && sudoLogPolicy() != SudoLogPolicy.ACCEPT;
    }

    /** Sets the policy for sudo's I/O log, unless the current policy is less strict. */
    default void relaxSudoLogPolicy(SudoLogPolicy policy) {}

    /**
     * Throws the {@link SudoLogException} with which this node would refuse the actions. Every batch, query and transfer
     * is checked anyway, so this method only lets a command refuse before it changes anything.
     */
    default void checkSudoLog(List<Action> actions) throws NodeUnreachableException {}

    /** Like {@link #checkSudoLog}, for a caller that will read the confidential {@code data} from the host. */
    default void checkSudoLogBeforeReading(String data) throws NodeUnreachableException {}

    /** Fails the running action and skips the rest of the batch. May be called from any thread. */
    void cancel();

    @Override
    void close();

    /** Executes a read-only action outside of any run, without locking the host or storing anything on it. */
    default ActionResult executeReadOnlyActionWithoutLock(Action action) {
        return executeReadOnlyActionsWithoutLock(List.of(action)).getFirst();
    }

    /**
     * Executes independent read-only actions in one round trip, and returns a result for each. The actions after a failure
     * need another round trip. If the connection is lost, they get the result of the action that has lost it.
     */
    default List<ActionResult> executeReadOnlyActionsWithoutLock(List<? extends Action> actions) {
        var results = new ArrayList<ActionResult>();
        while (results.size() < actions.size()) {
            var remaining = List.<Action>copyOf(actions.subList(results.size(), actions.size()));
            results.addAll(execute(new ActionBatch("no-run", 1, 0, remaining), (_, _) -> {})
                    .results());
            var last = results.getLast();
            if (last instanceof ActionResult.UndeliveredResult || last instanceof ActionResult.UnknownOutcomeResult) {
                results.addAll(Collections.nCopies(actions.size() - results.size(), last));
            }
        }
        return results;
    }
}
