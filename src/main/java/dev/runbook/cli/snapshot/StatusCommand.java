package dev.runbook.cli.snapshot;

import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.options.StoreOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageException;
import dev.runbook.etcd.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.bbolt.Trailer;
import dev.runbook.etcd.snapshot.HashPrediction;
import dev.runbook.etcd.snapshot.SnapshotSummary;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runbook snapshot status} command, which verifies and describes a snapshot. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Checks every page and the SHA-256 of a snapshot and describes it, like etcdutl's"
                + " `snapshot status` but with more detail.")
final class StatusCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = SnapshotArgument.DESCRIPTION)
    String file = "";

    @Mixin
    StoreOptions keys = new StoreOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "${COMPLETION-CANDIDATES}; default: TABLE.")
    SnapshotFormat format = SnapshotFormat.TABLE;

    @Option(
            names = "--at",
            paramLabel = "REVISION",
            description = "Also print HashKV at this revision, as a member with this store reports it.")
    @Nullable
    Long at;

    @Option(
            names = "--skip-hash-check",
            description =
                    "Do not compute the file's SHA-256, to answer faster: pages are still checked, but changes of keys"
                            + " and values after the file was saved go undetected.")
    boolean skipHashCheck;

    @Mixin
    OutputOptions output = new OutputOptions();

    @Override
    public Integer call() throws InvalidSnapshotException, UsageException, IOException {
        var terminal = Terminal.forCurrentProcess(output.json(format == SnapshotFormat.JSON));
        try (var opened = new SnapshotArgument(file).open(terminal, keys)) {
            SnapshotSummary summary = skipHashCheck ? opened.summarizeWithoutChecksum() : opened.summarize();
            Optional<HashPrediction> hash = at == null ? Optional.empty() : Optional.of(opened.hashKv(at));
            terminal.emit(StatusView.toJsonLine(summary, hash));
            if (!terminal.json()) {
                terminal.lines(StatusView.lines(summary, hash));
            }
            if (summary.storage().trailer() instanceof Trailer.Mismatch) {
                terminal.note("runbook: " + file
                        + ": its SHA-256 does not match the one at its end, because the file was changed"
                        + " after it was saved; etcd refuses to restore it");
                return ExitCode.BAD_INPUT.number();
            }
            return ExitCode.DONE.number();
        }
    }
}
