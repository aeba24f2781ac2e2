package dev.runbook.cli.browse;

import dev.runbook.cli.apply.RunStore;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.objects.ObjectManifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code runbook browse}. */
@Command(
        name = "browse",
        mixinStandardHelpOptions = true,
        description = {
            "Serves a page on 127.0.0.1 to search backups, compare versions of objects, and bring deleted ones back.",
            "Its address works once, for one browser. Ctrl-C ends it."
        })
public final class BrowseCommand implements Callable<Integer> {
    @Parameters(arity = "1..*", paramLabel = "BACKUPS", description = "A store, backups in it, or snapshot files.")
    List<String> places = new ArrayList<>();

    @Option(names = "--port", paramLabel = "PORT", description = "Port of the page; by default a free one.")
    int port;

    @Mixin
    HistoryOptions options = new HistoryOptions();

    @Override
    public Integer call() throws IOException, BadSnapshot, UsageError, InterruptedException {
        var terminal = Terminal.ofProcess(options.output);
        var patience = options.patience();
        var server = PrivateServer.at(port);
        return options.with(places, terminal, history -> {
            var leftOut = history.indexAll();
            leftOut.forEach(terminal::note);
            var audit = new AuditLog(RunStore.ofEnvironment().browseLog(), terminal);
            var search = new SearchPage(history, leftOut);
            var object = new ObjectPage(history, options.kubectl(), audit);
            var undelete = new UndeletePage(history, options, patience, audit);
            terminal.line("Open "
                    + server.serve(Map.of(
                            "GET ",
                            search::show,
                            "GET object",
                            asked -> object.show(asked, ObjectManifest.Secrets.HIDDEN),
                            "POST object",
                            asked -> object.show(asked, ObjectManifest.Secrets.SHOWN),
                            "GET undelete",
                            undelete::plan,
                            "POST undelete",
                            undelete::perform)));
            terminal.note("The address works once, for one browser. Ctrl-C ends the page.");
            new CountDownLatch(1).await();
            return ExitCode.DONE;
        });
    }
}
