package dev.runbook.etcd.cluster.downtime;

import dev.runbook.engine.runtime.journal.RunEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The API downtime of a successful run. The measurement is stored as text next to the journal, because reading the
 * journal takes half a second.
 */
public record MeasuredApiDowntime(String run, Set<String> hosts, Map<ApiDowntimePhase, PhaseMeasurement> phases) {
    private static final String FORMAT = "outage 1";
    private static final String TAB = "\t";
    /** The last line of an API downtime measurement file. A file that lacks this line is truncated. */
    private static final String END = "end";

    public MeasuredApiDowntime {
        hosts = Set.copyOf(hosts);
        phases = Collections.unmodifiableMap(new EnumMap<>(phases));
    }

    /**
     * The duration of one phase of API downtime, and the kinds of actions in it. Phases with the same kinds of actions
     * are assumed to take equally long.
     */
    public record PhaseMeasurement(Duration length, Set<String> work) {
        public PhaseMeasurement {
            work = Set.copyOf(work);
        }
    }

    /** Measures the downtime of a run. Returns empty if the run did not succeed or stopped no API server. */
    public static Optional<MeasuredApiDowntime> of(String run, List<RunEvent> events) {
        var outage = ApiDowntimeCalculator.of(events);
        var hosts = new TreeSet<String>();
        var succeeded = false;
        for (var event : events) {
            if (event instanceof RunEvent.RunBegan began) {
                hosts.addAll(began.hosts());
            } else if (event instanceof RunEvent.RunEnded ended) {
                succeeded = ended.ending() == RunEvent.ExitState.SUCCEEDED;
            }
        }
        var work = DowntimeStepSummary.collectActionTypes(outage.steps());
        var phases = new EnumMap<ApiDowntimePhase, PhaseMeasurement>(ApiDowntimePhase.class);
        outage.computePhaseDurations()
                .forEach((phase, length) ->
                        phases.put(phase, new PhaseMeasurement(length, work.getOrDefault(phase, Set.of()))));
        return succeeded && !phases.isEmpty()
                ? Optional.of(new MeasuredApiDowntime(run, hosts, phases))
                : Optional.empty();
    }

    /**
     * Serializes the API downtime measurement as tab-separated text. One line lists the hosts. Each following line has
     * a phase's name, its duration in nanoseconds and its kinds of actions.
     */
    public String serialize() {
        var lines = new ArrayList<>(List.of(FORMAT, String.join(TAB, new TreeSet<>(hosts))));
        phases.forEach((phase, part) -> {
            var fields = new ArrayList<>(
                    List.of(phase.name(), Long.toString(part.length().toNanos())));
            fields.addAll(new TreeSet<>(part.work()));
            lines.add(String.join(TAB, fields));
        });
        lines.add(END);
        return String.join("\n", lines) + "\n";
    }

    /**
     * Parses a stored API downtime measurement. Returns empty if the text is incomplete or was written by another
     * version of runbook.
     */
    public static Optional<MeasuredApiDowntime> parse(String run, String text) {
        var lines = text.lines().toList();
        if (lines.size() < 4
                || !lines.getFirst().equals(FORMAT)
                || !lines.getLast().equals(END)) {
            return Optional.empty();
        }
        var phases = new EnumMap<ApiDowntimePhase, PhaseMeasurement>(ApiDowntimePhase.class);
        try {
            for (var line : lines.subList(2, lines.size() - 1)) {
                var fields = splitFields(line);
                phases.put(
                        ApiDowntimePhase.valueOf(fields.getFirst()),
                        new PhaseMeasurement(
                                Duration.ofNanos(Long.parseLong(fields.get(1))),
                                Set.copyOf(fields.subList(2, fields.size()))));
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException otherVersion) {
            return Optional.empty();
        }
        return Optional.of(new MeasuredApiDowntime(run, Set.copyOf(splitFields(lines.get(1))), phases));
    }

    private static List<String> splitFields(String line) {
        return Arrays.asList(line.split(TAB, -1));
    }
}
