package dev.runbook.cli.terminal;

import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.writer.NoSuitableMemberException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.objects.undelete.ApiException;
import dev.runbook.etcd.objects.undelete.UndeleteException;
import java.io.IOException;
import java.util.Optional;

/** An error that the user can correct. The text is one line that says what happened and what to do next. */
public record CommandError(String text, ExitCode code) {
    /** Converts an exception to a user-facing error, or returns empty if the exception is an internal error. */
    public static Optional<CommandError> of(Exception failure) {
        return switch (failure) {
            case UsageException _, UndeleteException _, InvalidSnapshotException _ ->
                Optional.of(new CommandError(String.valueOf(failure.getMessage()), ExitCode.BAD_INPUT));
            case ApiException api ->
                withHint(
                        api,
                        "check that `kubectl get namespaces` works with the same kubeconfig and context",
                        ExitCode.PREFLIGHT);
            case BackupStoreException store ->
                withHint(store, store.hint(), store.isCausedByInput() ? ExitCode.BAD_INPUT : ExitCode.PREFLIGHT);
            case UnreachablePointException point -> withHint(point, point.hint(), ExitCode.PREFLIGHT);
            case BackupCryptoException crypto -> withHint(crypto, crypto.hint(), ExitCode.BAD_INPUT);
            case BackupException backup -> withHint(backup, backup.hint(), ExitCode.BAD_INPUT);
            case NoSuitableMemberException members -> withHint(members, members.advice(), ExitCode.PREFLIGHT);
            // Do not add the hint, because the backup writer has already appended it to the message.
            case IOException explained
            when explained.getCause() instanceof Exception cause ->
                of(cause).map(known -> new CommandError(String.valueOf(explained.getMessage()), known.code()));
            default -> Optional.empty();
        };
    }

    private static Optional<CommandError> withHint(Exception failure, String next, ExitCode code) {
        return Optional.of(new CommandError(failure.getMessage() + "; " + next, code));
    }
}
