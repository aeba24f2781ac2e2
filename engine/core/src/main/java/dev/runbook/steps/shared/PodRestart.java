package dev.runbook.steps.shared;

import dev.runbook.model.Probe;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.ContainerAction;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.ServiceAction;
import dev.runbook.step.StepContext;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Restarts a static pod around an edit of its manifest. The kubelet is stopped meanwhile: one that runs would notice the edit after up
 * to 20 s, and leave an API server up to 30 s for its open watches (measured: 31 s instead of 9 s). A rollback does the same around the
 * undone edit.
 *
 * @param stops one after the other
 * @param deadline for its start
 */
public record PodRestart(StepContext context, List<Stop> stops, Duration deadline) {
    /**
     * Containers that are stopped together.
     *
     * @param grace from SIGTERM to SIGKILL
     */
    public record Stop(List<String> components, Duration grace) {}

    public PodRestart(StepContext context, List<String> components, Duration grace, Duration deadline) {
        this(context, List.of(new Stop(components, grace)), deadline);
    }

    /** An edit that adds its actions. */
    @FunctionalInterface
    public interface Edit<E extends Exception> {
        void add() throws E;
    }

    /** Whether the pod runs, and a kubelet that would restart it. */
    public boolean applies(Actions actions) {
        return components().allMatch(context.facts()::runsContainer)
                && actions.state().unitRuns(ControlPlaneComponent.KUBELET_UNIT);
    }

    /** Adds the edit with the restart; whoever calls it adds what is awaited before and after, in either direction. */
    public <E extends Exception> void around(Actions actions, Edit<E> edit) throws E {
        running(actions, Direction.BACKWARD);
        actions.add(new ServiceAction.StopUnit(ControlPlaneComponent.KUBELET_UNIT));
        // In either direction after the manifest has changed: a kubelet that is started meanwhile runs what it finds.
        stop(actions, stops.reversed(), Direction.BACKWARD);
        edit.add();
        stop(actions, stops, Direction.FORWARD);
        actions.add(new ServiceAction.StartUnit(ControlPlaneComponent.KUBELET_UNIT));
        running(actions, Direction.FORWARD);
    }

    private static void stop(Actions actions, List<Stop> stops, Direction direction) {
        stops.forEach(stop -> actions.add(new ContainerAction.StopContainers(
                ControlPlaneComponent.KUBELET_UNIT, stop.components(), stop.grace(), direction)));
    }

    private Stream<String> components() {
        return stops.reversed().stream().flatMap(stop -> stop.components().stream());
    }

    private void running(Actions actions, Direction direction) {
        components()
                .filter(component -> direction.forward() || context.facts().runsContainer(component))
                .forEach(component ->
                        actions.add(new Await(new Probe.ContainerRunning(component), deadline, direction)));
    }
}
