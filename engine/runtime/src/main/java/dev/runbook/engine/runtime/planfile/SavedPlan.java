package dev.runbook.engine.runtime.planfile;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A plan saved for later use. The run ID must be unique and is fixed in the plan, so the
 * plan can be applied only once.
 *
 * @param plan the plan, with secrets masked in its facts but with its actions unchanged
 * @param call the command line that created the plan, which contains no secrets
 * @param fingerprints the fingerprints of the hosts that the plan is based on. The plan becomes stale if any of them
 *     changes.
 * @param inventory the hashes of the inventory entries of the plan's hosts
 * @param impact sentences that describe the impact on the current data, if that is known
 * @param tasks for a playbook, the tasks that its run prints and counts
 * @param evaluation present if the interpreter has evaluated the tasks
 */
public record SavedPlan(
        Plan plan,
        RunEvent.RunInvocation call,
        SequencedMap<String, HostFingerprint> fingerprints,
        SortedMap<String, String> inventory,
        List<String> impact,
        Optional<List<TaskRecord>> tasks,
        Optional<SavedEvaluation> evaluation) {
    public SavedPlan {
        impact = List.copyOf(impact);
        inventory = Collections.unmodifiableSortedMap(new TreeMap<>(inventory));
        fingerprints = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(fingerprints));
    }

    public static SavedPlan of(
            Catalog catalog,
            Plan plan,
            RunEvent.RunInvocation call,
            SortedMap<String, String> inventory,
            List<String> impact) {
        var codec = SavedPlanFile.createFactsCodec(catalog);
        var facts = plan.facts();
        var masked = codec.read(List.copyOf(codec.write(facts).values()), facts.groups())
                .withUnreachableHosts(facts.unreachable())
                .withPaths(facts.paths().stream()
                        .map(InspectedPath::withContentReplacedByHash)
                        .toList());
        var shown = new Plan(plan.run(), plan.runbook(), plan.steps(), masked, plan.warnings());
        return new SavedPlan(
                shown,
                call,
                new StalePlanCheck(catalog).computeFingerprints(facts),
                inventory,
                impact,
                Optional.empty(),
                Optional.empty());
    }

    /** Returns whether the reads of the tasks can be repeated only with the original arguments of {@code -e}. */
    public boolean lacksArguments() {
        return evaluation.filter(SavedEvaluation::lacksArguments).isPresent();
    }

    public SavedPlan withTasks(Optional<List<TaskRecord>> records, Optional<SavedEvaluation> evaluated) {
        return new SavedPlan(plan, call, fingerprints, inventory, impact, records, evaluated);
    }

    public List<Problem> findChangedFiles(Catalog catalog, ControllerFileAccess files) {
        return Stream.concat(
                        findChangedUploadFiles(files).stream(),
                        DriftDetector.findAll(catalog)
                                .flatMap(detector -> detector.checkLocalFiles(this, files).stream()))
                .toList();
    }

    public <A extends Action> Stream<A> findActionsOfType(Class<A> type) {
        return plan.steps().stream()
                .flatMap(PlannedStep::streamActions)
                .filter(type::isInstance)
                .map(type::cast);
    }

    private List<Problem> findChangedUploadFiles(ControllerFileAccess files) {
        return findActionsOfType(Action.class)
                .flatMap(action -> action.streamEffects(Effect.ReadsControllerFile.class))
                .filter(send -> files.read(send.source())
                        .filter(file -> file.sha256().equals(send.sha256()))
                        .isEmpty())
                .map(Effect.ReadsControllerFile::source)
                .distinct()
                .map(path -> createChangedFileProblem(path, files))
                .toList();
    }

    public List<Problem> findInventoryChanges(Map<String, String> currentHashes) {
        return plan.hosts().stream()
                .filter(host ->
                        !Optional.ofNullable(inventory.get(host)).equals(Optional.ofNullable(currentHashes.get(host))))
                .map(host -> Problem.onCommandLine(
                        "plan-is-stale",
                        "the inventory entry for " + host + " has changed since the plan was made",
                        "create a new plan, or pass the original inventory with -i"))
                .toList();
    }

    private static Problem createChangedFileProblem(Path path, ControllerFileAccess files) {
        return Problem.onCommandLine(
                "plan-is-stale",
                files.read(path).isPresent() ? path + " has changed since the plan was made" : path + " does not exist",
                "restore the file, or create a new plan");
    }
}
