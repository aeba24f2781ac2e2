package dev.runbook.engine.controller.stages;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.planfile.SavedEvaluation;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeSet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Compares the decisions of a saved plan with those that its tasks make now. */
public record SavedDecisions(
        EngineContext engine,
        RunIdentity run,
        SavedEvaluation saved,
        RunbookLoadRequest request,
        RunbookLoadResult.LoadedRunbook loaded) {
    /**
     * Loads the tasks of a plan that has an evaluation. Throws {@link ReplayException} if that is not possible.
     *
     * @param current provides the inventories, the passwords and the secret inputs
     */
    public static SavedDecisions load(EngineContext engine, SavedPlan plan, RunbookLoadRequest current) {
        var saved = plan.evaluation().orElseThrow();
        if (saved.lacksArguments() && !hasArguments(current)) {
            throw new ReplayException("the plan does not store the arguments of -e, because they may be secret");
        }
        for (var name : saved.environment()) {
            if (!current.environment().ansible().containsKey(name)) {
                throw new ReplayException("the environment variable " + name + " is not set");
            }
        }
        var values = new ArrayList<RunbookLoadRequest.InputArgument>();
        saved.arguments().forEach(text -> values.add(new RunbookLoadRequest.InputArgument(text, "recorded input")));
        values.addAll(current.values());
        var recorded = new RecordedArguments(plan.call().inputs());
        var request = new RunbookLoadRequest(
                Path.of(saved.runbook()),
                RunSources.listAbsoluteInventories(current),
                values,
                recorded.findLimit(),
                recorded.toOptions(),
                saved.unreachable(),
                current.environment().withWorkingDirectory(saved.workingDirectory()),
                current.sudoPassword());
        return new SavedDecisions(
                engine,
                plan.plan().run(),
                saved,
                request,
                RunSources.loadTasks(engine.catalog(), request, saved.hostFacts()));
    }

    public static boolean hasArguments(RunbookLoadRequest request) {
        return !request.values().stream().allMatch(Interpreter.ESCALATION::equals);
    }

    /** The plan cannot tell whether a value that it does not store is the cause. */
    private PlanChange addUnstoredValues(PlanChange change) {
        var names = new ArrayList<String>(saved.lacksArguments() ? List.of("-e") : List.of());
        saved.environment().forEach(name -> names.add("$" + name));
        return names.isEmpty()
                ? change
                : new PlanChange(
                        change.host(), change.description() + " (possibly in " + String.join(", ", names) + ")");
    }

    /** Repeats the reads of the tasks. Removes the secrets from the nodes. */
    public Optional<PlanChange> findChange(NodeSet fleet) {
        var secrets = new SecretResolver(loaded.inventory(), Secrets.of(loaded.inputs()));
        try (var reader =
                new PlaybookHostReader(Optional.of(engine.connector()), new HostFactGatherer(), secrets, false)) {
            reader.useConnections(fleet);
            try (var now = new Reevaluation(engine.catalog(), request, loaded, run, reader, fleet)
                    .evaluate(Answers.ofConstants(saved.constants()))) {
                return now.findChangeFrom(new Decisions(saved.decisions()), /* includesSecrets= */ false)
                        .map(this::addUnstoredValues)
                        .or(() -> findChangedUpload(saved.uploads()));
            }
        }
    }

    static Optional<PlanChange> findChangedUpload(List<LocalFileReader.Digest> uploads) {
        return uploads.stream()
                .filter(upload -> !upload.isCurrent())
                .findFirst()
                .map(upload -> new PlanChange("localhost", upload.path() + " has changed"));
    }
}
