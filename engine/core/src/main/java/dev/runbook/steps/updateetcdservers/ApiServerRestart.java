package dev.runbook.steps.updateetcdservers;

import dev.runbook.etcd.config.ConfigProblem;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.step.StepContext;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ApiServerAddress;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.PodRestart;
import dev.runbook.steps.shared.StartAgain;
import java.time.Duration;
import java.util.List;

/** Restarts an API server around an edit of its manifest, once it is ready; so does a rollback around the undone edit. */
final class ApiServerRestart {
    /** For requests under way; watches are opened again at another API server. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** One that is not ready before is not helped by a restart. */
    private static final Duration IS_READY = Duration.ofSeconds(30);

    /** An API server with a large cache is not ready for long. */
    private static final Duration READY = Duration.ofMinutes(5);

    private final StepContext context;

    ApiServerRestart(StepContext context) {
        this.context = context;
    }

    /** Adds the edit, with a restart where the API server runs. */
    void around(Actions actions, PodRestart.Edit<ConfigProblem> edit) throws ConfigProblem {
        var deadline = context.membersTimeoutOr(READY);
        var restart = new PodRestart(context, List.of(ControlPlaneComponent.API_SERVER), GRACE, deadline);
        if (!restart.applies(actions)) {
            edit.add();
            return;
        }
        StartAgain.check(context, actions, List.of(ControlPlaneComponent.API_SERVER, "kubelet"));
        ready(actions, IS_READY, Direction.FORWARD);
        ready(actions, deadline, Direction.BACKWARD);
        restart.around(actions, edit);
        ready(actions, deadline, Direction.FORWARD);
    }

    private void ready(Actions actions, Duration deadline, Direction direction) {
        ApiServerAddress.of(context.facts())
                .map(ApiServerAddress::ready)
                .ifPresent(probe -> actions.add(new Await(probe, deadline, direction)));
    }
}
