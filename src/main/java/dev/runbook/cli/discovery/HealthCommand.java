package dev.runbook.cli.discovery;

import dev.runbook.cli.inventory.LiveCluster;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.PublicFile;
import dev.runbook.cli.terminal.ReportFile;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.health.Look;
import dev.runbook.health.MemberHealth;
import dev.runbook.health.Suspect;
import dev.runbook.report.page.HealthPage;
import dev.runbook.step.Durations;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code runbook inventory health}. */
@Command(
        name = "health",
        mixinStandardHelpOptions = true,
        description = "Watches the members for some seconds, and names the one that is slow, with the evidence."
                + " Exit code 6 if there is one, or several are beyond a limit; changes nothing.")
final class HealthCommand implements Callable<Integer> {
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** Of the plots: an hour. */
    private static final int MOST_MOMENTS = 1800;

    @Option(
            names = "--over",
            paramLabel = "DURATION",
            description = "The time that the table is of, 2s to 10m (default: 10s).")
    String over = "10s";

    @Option(names = "--watch", description = "Show it anew every 2 s, until Ctrl-C.")
    boolean watch;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Also write a page with plots over the time watched, an hour at most.")
    @Nullable
    Path html;

    @Mixin
    InventoryOptions inventory = new InventoryOptions();

    @Mixin
    ConnectionOptions connections = new ConnectionOptions();

    @Mixin
    OutputOptions output = new OutputOptions();

    private record Moment(Instant from, List<MemberHealth> members) {}

    @Override
    public Integer call() throws UsageError, InterruptedException {
        long pauses = Durations.parse(over)
                .map(time -> time.dividedBy(PAUSE))
                .filter(count -> count >= 1 && count <= 300)
                .orElseThrow(() -> new UsageError("--over " + over + " is no time from 2s to 10m; try 30s"));
        if (html != null) {
            ReportFile.check(html);
        }
        var terminal = Terminal.ofProcess(output);
        var opened = LiveCluster.open(terminal, inventory.required(), connections);
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT.number();
        }
        try (var cluster = opened.get()) {
            return (cluster.facts().hosts().isEmpty() ? ExitCode.PREFLIGHT : observe(terminal, cluster, pauses))
                    .number();
        }
    }

    private ExitCode observe(Terminal terminal, LiveCluster cluster, long pauses)
            throws UsageError, InterruptedException {
        var clock = Clock.systemUTC();
        var looks = new ArrayDeque<>(List.of(Look.at(cluster.fleet(), cluster.facts(), clock)));
        var moments = new ArrayDeque<Moment>();
        terminal.note("Watching the members" + (watch ? "; the table is of the last " : " for ") + over);
        while (true) {
            var from = clock.instant();
            Thread.sleep(PAUSE);
            var look = Look.at(cluster.fleet(), cluster.facts(), clock);
            moments.add(new Moment(from, look.since(looks.getLast())));
            var members = look.since(looks.getFirst());
            looks.add(look);
            if (!watch && looks.size() <= pauses) {
                continue;
            }
            new HealthView(members).show(terminal, watch);
            if (html != null) {
                PublicFile.write(
                        html,
                        HealthPage.of(
                                members,
                                moments.stream().map(Moment::members).toList(),
                                moments.getFirst().from(),
                                clock.instant()));
            }
            if (!watch) {
                return Suspect.among(members).isEmpty()
                                && Suspect.ofAll(members).isEmpty()
                        ? ExitCode.DONE
                        : ExitCode.CHANGES;
            }
            if (looks.size() > pauses) {
                looks.removeFirst();
            }
            if (moments.size() > MOST_MOMENTS) {
                moments.removeFirst();
            }
        }
    }
}
