package dev.runbook.engine.controller.stages;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.runs.LeftoverHandlers;
import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.planfile.SavedEvaluation;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compares the decisions of a saved plan with those that its tasks make now. */
public final class SavedDecisions {
    private final EngineContext engine;
    private final RunIdentity run;
    private final SavedEvaluation saved;
    private final RunbookLoadRequest request;
    private final RunbookLoadResult.LoadedRunbook loaded;
    private final InheritedHandlers inherited;

    /** Present once {@link #findChange} has confirmed the decisions. */
    private Optional<ReadGuard> guard = Optional.empty();

    private SavedDecisions(EngineContext engine, RunIdentity run, SavedEvaluation saved, RunbookLoadRequest request)
            throws UsageException {
        this.engine = engine;
        this.run = run;
        this.saved = saved;
        this.request = request;
        loaded = RunSources.loadTasks(engine.catalog(), request, saved.hostFacts());
        inherited = new InheritedHandlers(LeftoverHandlers.find(engine.store(), request.runbook(), request));
    }

    /**
     * Loads the tasks of a plan that has an evaluation. Throws {@link ReplayException} if that is not possible.
     *
     * @param current provides the inventories, the passwords and the secret inputs
     */
    public static SavedDecisions load(EngineContext engine, SavedPlan plan, RunbookLoadRequest current)
            throws UsageException {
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
        return new SavedDecisions(engine, plan.plan().run(), saved, request);
    }

    public static boolean hasArguments(RunbookLoadRequest request) {
        return !request.values().stream().allMatch(Interpreter.ESCALATION::equals);
    }

    /** The plan cannot tell whether a value that it does not store is the cause. */
    private PlanChange addUnstoredValues(PlanChange change) {
        var names = new ArrayList<String>(saved.lacksArguments() ? List.of("-e") : List.of());
        saved.environment().forEach(name -> names.add("$" + name));
        if (!inherited.due().isEmpty()) {
            names.add("the handlers that an earlier run has left due");
        }
        return names.isEmpty()
                ? change
                : new PlanChange(
                        change.host(), change.description() + " (possibly in " + String.join(", ", names) + ")");
    }

    /** Repeats the reads of the tasks, and records them for a resume. Removes the secrets from the nodes. */
    public Optional<PlanChange> findChange(NodeSet fleet) {
        var secrets = new SecretResolver(loaded.inventory(), Secrets.of(loaded.inputs()));
        try (var reader =
                new PlaybookHostReader(Optional.of(engine.connector()), new HostFactGatherer(), secrets, false)) {
            reader.useConnections(fleet);
            var tasks = new Reevaluation(engine.catalog(), request, loaded, run, reader, fleet, inherited);
            try (var now = tasks.evaluate(Answers.ofConstants(saved.constants()))) {
                var change = now.findChangeFrom(new Decisions(saved.decisions()), /* includesSecrets= */ false)
                        .map(this::addUnstoredValues)
                        .or(() -> findChangedUpload(saved.uploads()));
                if (change.isEmpty()) {
                    var files = now.stage().runbook().runbook().includedFiles();
                    var sources = RunSources.of(run, request, loaded, files, saved.hostFacts(), Map.of(), inherited);
                    guard = Optional.of(new ReadGuard(engine.store(), tasks, now.reader(), Optional.of(sources)));
                    guard.get().recordStart();
                }
                return change;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** See {@link ReadGuard#observeStop}. */
    public void observeStop(RunOutcome outcome) {
        guard.ifPresent(known -> known.observeStop(outcome));
    }

    static Optional<PlanChange> findChangedUpload(List<LocalFileReader.Digest> uploads) {
        return uploads.stream()
                .filter(upload -> !upload.isCurrent())
                .findFirst()
                .map(upload -> new PlanChange("localhost", upload.path() + " has changed"));
    }
}
