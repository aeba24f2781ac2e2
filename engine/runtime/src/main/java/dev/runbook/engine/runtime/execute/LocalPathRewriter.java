package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.engine.language.bind.ParameterSchemaFactory;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Rewrites the local file paths of a run that continues on a different machine.
 *
 * @param from the run directory on the original machine
 * @param to the run directory on this machine
 * @param files the local files, keyed by SHA-256. Each is uploaded in place of the planned file with the same checksum.
 */
public record LocalPathRewriter(Path from, Path to, Map<String, Path> files) {
    public LocalPathRewriter {
        files = Map.copyOf(files);
    }

    public RunEvent rewriteLocalPaths(RunEvent event) {
        return switch (event) {
            case RunEvent.RunPlanned planned ->
                new RunEvent.RunPlanned(
                        planned.at(), rewriteLocalPaths(planned.plan()), planned.review(), planned.missing());
            case RunEvent.StagePlanned staged ->
                new RunEvent.StagePlanned(staged.at(), rewriteLocalPaths(staged.plan()), staged.review());
            case RunEvent.StepIntended intended ->
                new RunEvent.StepIntended(
                        intended.at(),
                        intended.step(),
                        intended.name(),
                        intended.type(),
                        intended.roles(),
                        rewriteLocalPaths(intended.actions()));
            case RunEvent other -> other;
        };
    }

    private RunPlan rewriteLocalPaths(RunPlan plan) {
        return plan.withSteps(plan.steps().stream().map(this::rewriteLocalPaths).toList());
    }

    private RunPlan.Step rewriteLocalPaths(RunPlan.Step step) {
        return step.withContent(step.name(), rewriteLocalPaths(step.actions()), step.question());
    }

    private Map<String, List<Action>> rewriteLocalPaths(Map<String, List<Action>> actions) {
        var changed = new TreeMap<>(actions);
        changed.replaceAll(
                (_, list) -> list.stream().map(this::rewriteLocalPaths).toList());
        return changed;
    }

    /** Rewrites each component of the type {@link Path}, which by convention is a path on the controller. */
    private Action rewriteLocalPaths(Action action) {
        var components = action.getClass().getRecordComponents();
        var types = Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        if (!Arrays.asList(types).contains(Path.class)) {
            return action;
        }
        var values = ParameterSchemaFactory.readComponents((Record) action).values().stream()
                .map(value ->
                        value instanceof Path path ? findFile(action, path).orElseGet(() -> toLocalPath(path)) : value)
                .toArray();
        try {
            var constructor = action.getClass().getDeclaredConstructor(types);
            constructor.setAccessible(true);
            return constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot copy " + action.getClass(), e);
        }
    }

    private Optional<Path> findFile(Action action, Path source) {
        return action.streamEffects(Effect.ReadsControllerFile.class)
                .filter(read -> read.source().equals(source))
                .findFirst()
                .map(read -> files.get(read.sha256()));
    }

    private Path toLocalPath(Path path) {
        return path.startsWith(from) ? to.resolve(from.relativize(path).toString()) : path;
    }

    /** Returns the file uploads of a run that have not completed or whose outcome is unknown. */
    public static List<Effect.ReadsControllerFile> findPendingTransfers(RunState state) {
        var sends = new ArrayList<Effect.ReadsControllerFile>();
        state.listPlannedSteps().forEach(step -> {
            var stepState = state.steps().get(step.index());
            step.actions().forEach((host, actions) -> {
                // When a paused run is resumed, it executes the rolled-back actions again.
                var pending =
                        stepState == null ? actions : stepState.listActions(host, status -> !status.hasSucceeded());
                pending.forEach(action ->
                        action.streamEffects(Effect.ReadsControllerFile.class).forEach(sends::add));
            });
        });
        return sends;
    }
}
