package dev.runbook.cli.apply;

import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.journal.RunEvent;
import dev.runbook.plan.Plan;
import dev.runbook.report.line.OutageLineMapper;
import dev.runbook.report.outage.MeasuredOutage;
import dev.runbook.report.outage.OutageForecast;
import dev.runbook.report.outage.OutageText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The predicted outage of a plan, from the last run on the same hosts where this machine has its journal. */
record PlannedOutage(Optional<OutageForecast> forecast) {
    /** A machine may have run much else since. */
    private static final int JOURNALS = 20;

    private static final String STOP = "stop-apiserver";

    static PlannedOutage of(Plan plan, RunStore store) {
        var withoutJournals = OutageForecast.of(plan, Optional.empty());
        return new PlannedOutage(
                withoutJournals.isEmpty()
                        ? withoutJournals
                        : OutageForecast.of(plan, earlier(plan.run().id(), new HashSet<>(plan.hosts()), store)));
    }

    /** The same for a run of this machine, from the runs before it. */
    static PlannedOutage of(List<RunEvent> events, RunStore store) {
        var run = events.stream()
                .filter(RunEvent.RunBegan.class::isInstance)
                .map(event -> ((RunEvent.RunBegan) event).run())
                .findFirst();
        return new PlannedOutage(events.stream()
                .filter(RunEvent.RunPlanned.class::isInstance)
                .map(event -> ((RunEvent.RunPlanned) event).plan())
                .findFirst()
                .flatMap(plan -> OutageForecast.of(plan, Optional.empty())
                        .flatMap(_ -> OutageForecast.of(plan, run.flatMap(id -> earlier(id, hosts(events), store))))));
    }

    /** Shows it below the plan. */
    void show(Terminal terminal) {
        forecast.ifPresent(predicted -> {
            terminal.emit(OutageLineMapper.of(predicted));
            if (!terminal.json()) {
                terminal.line(OutageText.of(predicted));
            }
        });
    }

    /** Stores what the next plan for the same hosts needs of a run. */
    static void store(String run, List<RunEvent> events, RunStore store) {
        var measured = MeasuredOutage.of(run, events);
        if (measured.isPresent()) {
            try {
                Files.writeString(store.outageOf(run), measured.get().text());
            } catch (IOException notStored) {
                // That plan reads the journal. What this run did is complete all the same.
                return;
            }
        }
    }

    private static Optional<MeasuredOutage> earlier(String now, Set<String> hosts, RunStore store) {
        boolean simulated = NewRun.isSimulated(now);
        try {
            for (var run : store.runs().stream()
                    .filter(run -> NewRun.isSimulated(run) == simulated && run.compareTo(now) < 0)
                    .limit(JOURNALS)
                    .toList()) {
                var measured = measured(store, run);
                if (measured.filter(outage -> outage.hosts().equals(hosts)).isPresent()) {
                    return measured;
                }
            }
        } catch (IOException unreadable) {
            // The figures of other clusters remain.
            return Optional.empty();
        }
        return Optional.empty();
    }

    private static Optional<MeasuredOutage> measured(RunStore store, String run) throws IOException {
        if (Files.exists(store.outageOf(run))) {
            var measured = MeasuredOutage.parse(run, Files.readString(store.outageOf(run)));
            if (measured.isPresent()) {
                return measured;
            }
        }
        try {
            // Most runs are backups, and to look for a word takes less than to read a journal.
            return Files.readString(store.journalOf(run), StandardCharsets.ISO_8859_1)
                            .contains(STOP)
                    ? MeasuredOutage.of(run, store.events(run).orElse(List.of()))
                    : Optional.empty();
        } catch (UsageError damaged) {
            // The commands that need this journal say so.
            return Optional.empty();
        }
    }

    private static Set<String> hosts(List<RunEvent> events) {
        var hosts = new HashSet<String>();
        events.forEach(event -> {
            if (event instanceof RunEvent.RunBegan began) {
                hosts.addAll(began.hosts());
            }
        });
        return hosts;
    }
}
