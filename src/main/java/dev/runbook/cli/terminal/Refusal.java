package dev.runbook.cli.terminal;

import dev.runbook.backup.catalogue.BackupFailure;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.node.etcd.NoMember;
import dev.runbook.seal.SealFailure;
import dev.runbook.store.StoreFailure;
import dev.runbook.undelete.UndeleteFailure;
import java.io.IOException;
import java.util.Optional;

/**
 * Why a command was not carried out, for failures that the operator can correct.
 *
 * @param text one line: what happened, and what to do next
 */
public record Refusal(String text, ExitCode code) {
    /** Empty for an error of the program. */
    public static Optional<Refusal> of(Exception failure) {
        return switch (failure) {
            case UsageError _, UndeleteFailure _, BadSnapshot _ ->
                Optional.of(new Refusal(String.valueOf(failure.getMessage()), ExitCode.BAD_INPUT));
            case StoreFailure store ->
                advised(
                        store,
                        store.next(),
                        store.kind() == StoreFailure.Kind.UNREACHABLE ? ExitCode.PREFLIGHT : ExitCode.BAD_INPUT);
            case SealFailure seal -> advised(seal, seal.next(), ExitCode.BAD_INPUT);
            case BackupFailure backup -> advised(backup, backup.next(), ExitCode.BAD_INPUT);
            case NoMember members -> advised(members, members.next(), ExitCode.PREFLIGHT);
            // What writes backups adds the next step to the message.
            case IOException explained
            when explained.getCause() instanceof Exception cause ->
                of(cause).map(known -> new Refusal(String.valueOf(explained.getMessage()), known.code()));
            default -> Optional.empty();
        };
    }

    private static Optional<Refusal> advised(Exception failure, String next, ExitCode code) {
        return Optional.of(new Refusal(failure.getMessage() + "; " + next, code));
    }
}
