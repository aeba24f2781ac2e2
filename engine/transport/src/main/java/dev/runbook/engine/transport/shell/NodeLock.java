package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.LockLostException;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeLockResult;
import dev.runbook.engine.transport.RetainedDirectory;
import dev.runbook.engine.transport.RetentionRecords;
import dev.runbook.engine.transport.shell.result.CommandResultParser;
import dev.runbook.engine.transport.shell.result.NodeJournalReader;
import dev.runbook.engine.transport.shell.script.BatchScriptRenderer;
import dev.runbook.engine.transport.shell.script.ScriptArguments;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Manages a host's lock and the run's journal and files on that host, through a remote shell. */
record NodeLock(String host, RemoteShellSession shell) {
    /**
     * The timeout for operations on the host's lock. Taking over the lock may wait up to 20 s for an action of the
     * previous holder, and then kill that action.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The timeout for measuring or deleting directories, sized for about 10 GB on a slow disk. */
    private static final Duration DISK_USAGE_TIMEOUT = Duration.ofMinutes(10);

    /** The timeout for reading the longest output of a command at about 0.5 Mbit/s. */
    private static final Duration OUTPUT_TIMEOUT = Duration.ofMinutes(10);

    private static final int MAX_RECORD_BYTES = 220;

    private static final Pattern MISSING_PRIVILEGES = Pattern.compile("Permission denied|belongs to another user");

    NodeLockResult acquireLock(NodeLockRequest claim, int records, Optional<NodeLockRequest.RunMetadataFile> text)
            throws ShellDisconnectedException, NodeUnreachableException {
        var since = claim.since().toString();
        var epoch = Long.toString(claim.epoch());
        var words = new ArrayList<>(List.of(
                "rb_acquire_lock_as",
                host,
                claim.run(),
                epoch,
                requireSingleLine(claim.owner()),
                since,
                Integer.toString(records)));
        text.ifPresent(kept -> words.addAll(List.of(ScriptArguments.validateName(kept.name()), kept.text())));
        var outcome = callShellFunction(words, TIMEOUT);
        if (outcome.findMarker("ended").isPresent()) {
            return new NodeLockResult.EndedRun();
        }
        var alias = outcome.findMarker("alias");
        if (alias.isPresent()) {
            throw new NodeUnreachableException(
                    host + " and " + alias.get().text().strip() + " are the same machine",
                    "correct the inventory, or use --limit to run on one of these names at a time");
        }
        var held = outcome.findMarker("held");
        if (held.isPresent()) {
            return new NodeLockResult.LockConflict(
                    parseHolder(held.get().text().lines().toList()));
        }
        requireSuccess(outcome, "failed to acquire the host lock");
        return new NodeLockResult.AcquiredLock();
    }

    NodeLockRequest appendJournalNote(NodeLockRequest claim, String line, String session)
            throws ShellDisconnectedException, NodeUnreachableException {
        callInBatch(
                claim,
                session,
                List.of("rb_append_note", requireValidNote(line)),
                "failed to write the journal record");
        return claim;
    }

    NodeLockRequest appendRunFile(NodeLockRequest claim, String name, String text, int records, String session)
            throws ShellDisconnectedException, NodeUnreachableException {
        var call = List.of("rb_append_run_file", ScriptArguments.validateName(name), text, Integer.toString(records));
        callInBatch(claim, session, call, "failed to write the run artifacts");
        return claim;
    }

    private static String requireValidNote(String line) {
        if (requireSingleLine(line).getBytes(StandardCharsets.UTF_8).length > MAX_RECORD_BYTES) {
            throw new IllegalArgumentException(
                    "journal record exceeds the limit of " + MAX_RECORD_BYTES + " bytes: " + line);
        }
        return line;
    }

    /** Calls a function inside a batch, so that a takeover waits for its end. */
    private void callInBatch(NodeLockRequest claim, String session, List<String> call, String errorMessage)
            throws ShellDisconnectedException, NodeUnreachableException {
        var batch = new ActionBatch(claim.run(), claim.epoch(), 0, List.of());
        shell.sendScript(BatchScriptRenderer.renderBatchStart(batch, session, "-")
                + BatchScriptRenderer.renderQuery(0, call)
                + BatchScriptRenderer.renderBatchEnd());
        var deadline = Deadline.after(TIMEOUT);
        var opened = shell.readNextMarker(deadline);
        while (opened.hasType("text")) {
            opened = shell.readNextMarker(deadline);
        }
        var outcome = shell.awaitResult(0, deadline);
        shell.awaitMarker("closed", deadline);
        requireSuccess(outcome, errorMessage);
    }

    NodeLockRequest writeRunFile(NodeLockRequest claim, String name, String text)
            throws ShellDisconnectedException, NodeUnreachableException {
        var epoch = Long.toString(claim.epoch());
        callShellFunctionOrThrow(
                List.of("rb_write_run_file", claim.run(), epoch, ScriptArguments.validateName(name), text),
                TIMEOUT,
                "failed to write the run artifacts");
        return claim;
    }

    NodeLockRequest acknowledgeReboot(NodeLockRequest claim)
            throws ShellDisconnectedException, NodeUnreachableException {
        callShellFunctionOrThrow(
                List.of("rb_acknowledge_reboot", claim.run(), Long.toString(claim.epoch())),
                TIMEOUT,
                "failed to record the boot ID");
        return claim;
    }

    void awaitPendingActions(ActionBatch inDoubt, String session)
            throws ShellDisconnectedException, NodeUnreachableException {
        shell.sendScript(BatchScriptRenderer.renderWaitForPendingActions(inDoubt, session)
                + BatchScriptRenderer.renderBatchEnd());
        var deadline = Deadline.after(TIMEOUT.plus(BatchScriptRenderer.findLongestTimeoutOfBackgroundActions(inDoubt)));
        for (var mark = shell.readNextMarker(deadline);
                !mark.hasType("closed");
                mark = shell.readNextMarker(deadline)) {
            if (mark.hasType("blocked")) {
                throw new NodeUnreachableException(
                        host + ": " + mark.text(),
                        "check that the run's files in /var/lib/runbook/runs on " + host
                                + " are intact and that the disk is not full");
            }
        }
    }

    Optional<String> readRunFile(String run, String name) throws ShellDisconnectedException, NodeUnreachableException {
        // The name of a unit's record contains the name of the unit, in which only a slash is impossible.
        if (name.contains("/")) {
            throw new IllegalArgumentException("not the name of a file: " + name);
        }
        var outcome = callShellFunctionOrThrow(
                List.of("rb_read_run_file", ScriptArguments.validateName(run), name),
                TIMEOUT,
                "failed to read the run artifacts");
        return outcome.findMarker("missing").isPresent() ? Optional.empty() : Optional.of(outcome.decodeOutput());
    }

    Optional<CommandResult> readCommandResult(String run, long number)
            throws ShellDisconnectedException, NodeUnreachableException {
        var call = List.of("rb_send_stored_result", ScriptArguments.validateName(run), Long.toString(number), "whole");
        return CommandResultParser.findCommandResult(
                callShellFunctionOrThrow(call, OUTPUT_TIMEOUT, "failed to read the result of a command"));
    }

    NodeJournal readJournal(String run) throws ShellDisconnectedException, NodeUnreachableException {
        try {
            return NodeJournalReader.parse(callShellFunctionOrThrow(
                            List.of("rb_print_journal", ScriptArguments.validateName(run)),
                            TIMEOUT,
                            "failed to read the host's journal")
                    .decodeOutput());
        } catch (IllegalArgumentException e) {
            throw new NodeUnreachableException(
                    host + ": " + e.getMessage(),
                    "check that the run's files in /var/lib/runbook/runs on " + host
                            + " are intact and that the disk is not full");
        }
    }

    List<String> listRuns() throws ShellDisconnectedException, NodeUnreachableException {
        return callShellFunctionOrThrow(List.of("rb_list_runs"), TIMEOUT, "failed to list runs")
                .decodeOutput()
                .lines()
                .toList();
    }

    Optional<String> findInaccessibleRunDirectory(String run)
            throws ShellDisconnectedException, NodeUnreachableException {
        var directory = callShellFunctionOrThrow(
                        List.of("rb_print_inaccessible_root", ScriptArguments.validateName(run)),
                        TIMEOUT,
                        "failed to look for runs")
                .decodeOutput();
        return directory.isEmpty() ? Optional.empty() : Optional.of(directory);
    }

    List<RetainedDirectory> readRetainedDirectories(String function, String run, List<String> directories)
            throws ShellDisconnectedException, NodeUnreachableException {
        var words = new ArrayList<>(List.of(function, ScriptArguments.validateName(run)));
        words.addAll(directories);
        var outcome = callShellFunctionOrThrow(
                words, DISK_USAGE_TIMEOUT, "failed to measure or remove the retained artifacts");
        return outcome.decodeOutput()
                .lines()
                .map(NodeLock::parseRetainedDirectory)
                .toList();
    }

    RetentionRecords readRetentionRecords(String run, String series)
            throws ShellDisconnectedException, NodeUnreachableException {
        var call = List.of(
                "rb_print_retention_records", ScriptArguments.validateName(run), ScriptArguments.validateName(series));
        var fields = callShellFunctionOrThrow(call, DISK_USAGE_TIMEOUT, "failed to read the records of the runs")
                .decodeOutput()
                .split("\0", -1);
        var created = new HashSet<String>();
        var modified = new HashSet<String>();
        var removed = new HashSet<String>();
        var entries = new HashMap<String, String>();
        boolean holdsMovedData = false;
        for (int start = 0; start + 2 < fields.length; start += 2) {
            var value = fields[start + 1];
            switch (fields[start]) {
                case "changed" -> {
                    var path = value.substring(value.indexOf(' ') + 1);
                    switch (value.split(" ", 2)[0]) {
                        case "created", "directories", "tree" -> created.add(path);
                        case "replaced", "attributes" -> modified.add(path);
                        case "removed" -> removed.add(path);
                        // The other records describe a group of changes, or the data of another program.
                        case String _ -> {}
                    }
                }
                case "modified" -> modified.add(value);
                case "moved-data" -> holdsMovedData = true;
                case String other -> {
                    // A directory with another name, such as an operator's copy of a run, is not ours to remove.
                    if (ScriptArguments.isValidName(other)) {
                        entries.put(other, value);
                    }
                }
            }
        }
        return new RetentionRecords(created, modified, removed, holdsMovedData, entries);
    }

    ScriptResult addToSeries(String run, String entry, List<String> directories, List<String> expired)
            throws ShellDisconnectedException, NodeUnreachableException {
        expired.forEach(ScriptArguments::validateName);
        var words = new ArrayList<>(
                List.of("rb_add_to_series", ScriptArguments.validateName(run), entry, String.join(" ", expired)));
        // The host stores one path per line. A directory with a line break in its path is left to `runs clean`.
        directories.stream().filter(path -> !path.contains("\n")).forEach(words::add);
        return callShellFunctionOrThrow(words, DISK_USAGE_TIMEOUT, "failed to remove expired runs");
    }

    private static RetainedDirectory parseRetainedDirectory(String line) {
        var words = line.split("\t", 3);
        return new RetainedDirectory(
                words[1], Long.parseLong(words[0]), Optional.of(words[2]).filter(user -> !user.isEmpty()));
    }

    private ScriptResult callShellFunctionOrThrow(List<String> call, Duration timeout, String errorMessage)
            throws ShellDisconnectedException, NodeUnreachableException {
        var outcome = callShellFunction(call, timeout);
        requireSuccess(outcome, errorMessage);
        return outcome;
    }

    private ScriptResult callShellFunction(List<String> call, Duration timeout) throws ShellDisconnectedException {
        shell.sendScript(BatchScriptRenderer.renderQuery(0, call));
        return shell.awaitResult(0, Deadline.after(timeout));
    }

    NodeLockRequest releaseLock(NodeLockRequest claim) throws ShellDisconnectedException, NodeUnreachableException {
        callShellFunctionOrThrow(
                List.of("rb_release_lock", claim.run(), Long.toString(claim.epoch())),
                TIMEOUT,
                "failed to release the host lock");
        return claim;
    }

    private void requireSuccess(ScriptResult outcome, String errorMessage) throws NodeUnreachableException {
        if (outcome.findMarker("fenced").isPresent()) {
            throw new LockLostException(
                    host + ": " + outcome.describeFailure(), "continue on the controller that took over the run");
        }
        if (outcome.status() != 0) {
            throw new NodeUnreachableException(
                    host + ": " + errorMessage + ": " + outcome.describeFailure(),
                    MISSING_PRIVILEGES.matcher(outcome.describeFailure()).find()
                            ? "set `ansible_become: true` for " + host + ", or give the user a writable home directory"
                            : "check that the run's files in /var/lib/runbook/runs on " + host
                                    + " are intact and that the disk is not full");
        }
    }

    private static NodeLockRequest parseHolder(List<String> lines) {
        return NodeJournalReader.parseLockHolder(lines.get(0), lines.get(1), lines.get(2), lines.get(3));
    }

    private static String requireSingleLine(String text) {
        if (text.chars().anyMatch(character -> character < ' ')) {
            throw new IllegalArgumentException(
                    "a lock owner or journal record must be a single line without control characters");
        }
        return text;
    }
}
