package dev.runbook.report;

import dev.runbook.journal.RunEvent;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.ScratchAction;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Measures rehearsals of a restore: from the begin of the transfer to the last proof. */
final class RehearsalTime {
    /** One that is under way. */
    private record Rehearsal(Instant begun, Instant proven, Optional<Instant> youngest) {}

    private final Map<String, Rehearsal> byHost = new HashMap<>();

    /** A sentence when an action ends a rehearsal that was proven. */
    Optional<String> accept(RunEvent.ActionEnded ended, Action action) {
        var host = ended.host();
        if (action instanceof ScratchAction.MakeScratch made) {
            byHost.put(host, new Rehearsal(ended.at(), ended.at(), made.youngest()));
        } else if (action instanceof Await) {
            byHost.computeIfPresent(host, (_, now) -> new Rehearsal(now.begun(), ended.at(), now.youngest()));
        } else if (action instanceof ScratchAction.RemoveScratch) {
            return Optional.ofNullable(byHost.remove(host))
                    .filter(done -> done.proven().isAfter(done.begun()))
                    .map(done -> host + ": " + sentence(done));
        }
        return Optional.empty();
    }

    private static String sentence(Rehearsal done) {
        return String.format(
                        Locale.ROOT,
                        "recovered in %.1f s, from the begin of the transfer to the proof",
                        Duration.between(done.begun(), done.proven()).toMillis() / 1e3)
                + done.youngest()
                        .filter(youngest -> !youngest.isAfter(done.begun()))
                        .map(youngest -> "; the data is " + age(Duration.between(youngest, done.begun()))
                                + " old, by its youngest object (" + youngest + ")")
                        .orElse("");
    }

    private static String age(Duration age) {
        return age.toHours() >= 48
                ? age.toDays() + " days"
                : age.toMinutes() >= 120 ? age.toHours() + " h" : age.toMinutes() + " min";
    }
}
