package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Measures the duration of a test restore, from the start of the snapshot transfer to the last verification. */
public final class RestoreDrillTimer {
    private record ActiveDrill(Instant startedAt, Instant verifiedAt, Optional<Instant> newestObjectTime) {}

    private final Map<String, ActiveDrill> byHost = new HashMap<>();

    /** Records a finished action. Returns a timing summary if the action completes a verified test restore. */
    public Optional<String> accept(RunEvent.ActionEnded ended, Action action) {
        var host = ended.host();
        if (action instanceof CreateTemporaryDirectory made) {
            byHost.put(host, new ActiveDrill(ended.at(), ended.at(), made.newestObjectTime()));
        } else if (action instanceof WaitForProbeAction) {
            byHost.computeIfPresent(
                    host, (_, current) -> new ActiveDrill(current.startedAt(), ended.at(), current.newestObjectTime()));
        } else if (action instanceof RemoveTemporaryDirectory) {
            return Optional.ofNullable(byHost.remove(host))
                    .filter(drill -> drill.verifiedAt().isAfter(drill.startedAt()))
                    .map(RestoreDrillTimer::describeRecoveryTime);
        }
        return Optional.empty();
    }

    private static String describeRecoveryTime(ActiveDrill drill) {
        return String.format(
                        Locale.ROOT,
                        "recovered in %.1f s, measured from the start of the transfer to the end of verification",
                        Duration.between(drill.startedAt(), drill.verifiedAt()).toMillis() / 1e3)
                + drill.newestObjectTime()
                        .filter(newestObjectTime -> !newestObjectTime.isAfter(drill.startedAt()))
                        .map(newestObjectTime -> "; the data is "
                                + Durations.describe(Duration.between(newestObjectTime, drill.startedAt()))
                                + " old, based on the newest object (" + newestObjectTime + ")")
                        .orElse("");
    }
}
