package dev.runbook.cli.apply;

import dev.runbook.cli.snapshot.AftercareText;
import dev.runbook.cli.snapshot.DiffView;
import dev.runbook.cli.terminal.SoFar;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.etcd.aftercare.Consequence;
import dev.runbook.etcd.aftercare.ConsequenceFinder;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.objects.DiffCounts;
import dev.runbook.model.action.TransferAction;
import dev.runbook.node.NodeSet;
import dev.runbook.survey.LiveDiff;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What a restore would delete, restore and revert, shown before the confirmation. A failure here is shown and blocks nothing. */
final class RestoreImpact {
    private final PlanPreparation.Result.Ready ready;
    private final LongAdder read = new LongAdder();
    private Map<Consequence, List<String>> consequences = Map.of();
    private Supplier<List<String>> reading = List::of;
    private List<String> lines = List.of();
    private Optional<List<String>> overview = Optional.empty();

    RestoreImpact(PlanPreparation.Result.Ready ready) {
        this.ready = ready;
    }

    /** Reminds of what is left to do, once the restore is done. Nothing where it was not shown before. */
    void remind(Terminal terminal) {
        if (!terminal.json()) {
            terminal.lines(AftercareText.lines(consequences));
        }
    }

    /**
     * Begins to compare, which takes a member seconds for each gigabyte, while the plan is printed. Programs run {@code runbook snapshot diff --live
     * --json} instead.
     *
     * @param written whether a page or a saved plan contains it, so that it is needed with --json, too
     */
    void begin(Terminal terminal, boolean written) {
        if (written || !terminal.json()) {
            reading = NodeSet.begin(this::lines);
        }
    }

    /** Shows it to the operator. */
    void show(Terminal terminal, boolean details) {
        try (var _ = SoFar.comparing(terminal, read)) {
            lines = reading.get();
        }
        if (!terminal.json()) {
            terminal.lines(details ? lines : overview.orElse(lines));
        }
    }

    /** With all details, for pages and saved plans. */
    List<String> shown() {
        return lines;
    }

    /** Empty for a runbook that restores no snapshot. */
    private Optional<Path> sent() {
        return ready.plan().steps().stream()
                .filter(step -> step.type().equals("restore"))
                .flatMap(step -> step.hosts().values().stream())
                .flatMap(host -> host.actions().stream())
                .filter(TransferAction.SendFile.class::isInstance)
                .map(action -> ((TransferAction.SendFile) action).source())
                .findFirst();
    }

    private List<String> lines() {
        if (sent().isEmpty()) {
            return List.of();
        }
        var snapshot = sent().orElseThrow();
        if (!Files.exists(snapshot)) {
            return List.of(
                    "The snapshot is not on this machine, so the effect of a restore on current objects is unknown.");
        }
        var counts = new DiffCounts();
        var lines = new ArrayList<String>();
        try {
            var view = ready.snapshots().keys(snapshot);
            lines.add(DiffView.age(view, snapshot.toString()));
            var aftercare = new ConsequenceFinder(view);
            switch (LiveDiff.count(ready.fleet(), ready.plan().facts(), view, read, change -> {
                counts.accept(change);
                aftercare.accept(change);
            })) {
                case LiveDiff.Result.Compared(var host, var revision, var mirrorPods) -> {
                    consequences = aftercare.consequences(mirrorPods::contains);
                    overview = Optional.of(
                            Stream.of(lines, DiffView.overview(counts), AftercareText.overview(consequences))
                                    .flatMap(List::stream)
                                    .toList());
                    lines.addAll(DiffView.lines(counts));
                    lines.addAll(AftercareText.lines(consequences));
                    lines.add("Compared with " + host + " at revision " + revision + "; `runbook snapshot diff "
                            + snapshot + " --live -i INVENTORY` lists the objects.");
                }
                case LiveDiff.Result.NoMemberAnswers none ->
                    lines.add("No member answers, so the effect of a restore on current objects is unknown.");
                case LiveDiff.Result.Lost(var host, var reason) ->
                    lines.add("The effect of a restore on current objects is unknown: " + host + ": " + reason);
            }
        } catch (BadSnapshot bad) {
            lines.add("The effect of a restore on current objects is unknown: " + bad.getMessage());
        }
        return lines;
    }
}
