package dev.runbook.steps.shared.rolling;

import dev.runbook.model.Need;
import dev.runbook.model.Probe;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.RunProgram;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.Actions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Brings images to a host before what runs them is stopped. */
public final class Images {
    /** Starts the pull of an image only where it is not there: a registry may be out of reach. */
    private static final String PULL = "crictl --timeout 20s inspecti \"$0\" >/dev/null 2>&1 || crictl pull \"$0\"";

    private Images() {}

    /** Pulls those among the needs, and then looks for all needs. */
    public static void pull(StepContext context, Actions actions, List<Need> needs) {
        for (var need : needs) {
            if (need instanceof Need.Image image && context.facts().tools().containsKey("crictl")) {
                actions.add(new RunProgram(
                        List.of("sh", "-c", PULL, image.name()),
                        Optional.empty(),
                        context.timeoutOr(Duration.ofMinutes(10)),
                        new RunProgram.ProgramEffect.ReadOnly()));
            }
        }
        actions.add(new Await(new Probe.CanStart(needs), Duration.ofSeconds(10), Direction.FORWARD));
    }
}
