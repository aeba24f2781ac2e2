package dev.runbook.engine.runtime.plan;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.HostStateFlag;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.interpreter.stage.ActionStep;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.StageSplit;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.Runbook;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.expression.ExpressionScope;
import dev.runbook.engine.language.expression.ParameterBindingResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Plans every step on every host, based on the state that the earlier steps are predicted to leave. */
public final class Planner {
    /** The role of a step of a handler. */
    public static final StepExecutionRole HANDLER = new StepExecutionRole("HANDLER");

    public sealed interface PlanningResult {
        record SuccessfulPlan(Plan plan) implements PlanningResult {}

        /** Planning found a blocking problem, so no host may be changed. {@code problems} also includes warnings. */
        record RejectedPlan(List<Problem> problems) implements PlanningResult {
            public RejectedPlan {
                problems = List.copyOf(problems);
            }
        }
    }

    /** Receives the progress of a planner after each step. */
    @FunctionalInterface
    public interface ProgressListener {
        ProgressListener NONE = (_, _, _) -> {};

        /** Reports the number of planned steps, the number of all steps, and the number of hosts of the last step. */
        void onStepPlanned(int planned, int total, int hosts);
    }

    private final RunbookLoadResult.LoadedRunbook loaded;
    private final Facts facts;
    private final List<PlanRule> rules;
    private final RunIdentity run;

    private final ControllerFileAccess files;
    private final UpcomingStateChangeIndex laterEffects;

    private final Map<String, PredictedHostState> states = new HashMap<>();
    /** The step outputs, keyed by step ID, host and output name. */
    private final Map<String, Map<String, Map<String, Object>>> outputs = new LinkedHashMap<>();

    /** The effects of the steps planned so far. */
    private final Set<HostStateFlag> earlierEffects = new HashSet<>();

    private final TriggerPlanner triggers = new TriggerPlanner();
    private final ContentConcealer concealer;
    private final StageContext stage;
    private final RollbackLimits limits;
    private final ControllerFileTracker controllerFiles;
    private final List<StageLayout.Placement> placements = new ArrayList<>();

    /** The outputs of the current step, by executing host. */
    private final Map<String, Map<String, Object>> currentOutputs = new HashMap<>();

    /** The reasons why the current step fails without rejecting the plan, by executing host. */
    private final Map<String, String> currentFailures = new HashMap<>();

    /** The number of planned steps that are not a forecast, including those of earlier stages. */
    private int exactStepCount;

    private final List<Problem> problems = new ArrayList<>();
    private final Set<String> reported = new HashSet<>();

    /** The confirmation prompts of the current step. */
    private final List<ConfirmationPrompt> questions = new ArrayList<>();

    /** The facts that are predicted to apply after the steps planned so far. */
    private Facts predicted;

    /** The position of the current step in the runbook. */
    private int position;

    /** Whether planning of the current step failed for any host. */
    private boolean refused;

    /** Whether the stage ends with the current task, because that task is certain to fail. */
    private boolean hasFailingTask;

    /** Creates a planner for one call of {@link #planStage}. */
    public Planner(
            Catalog catalog,
            RunbookLoadResult.LoadedRunbook loaded,
            Facts facts,
            RunIdentity run,
            ControllerFileAccess files,
            StageContext stage) {
        if (loaded.runbook().hasAnsibleContent()) {
            throw new IllegalArgumentException(
                    "the interpreter must turn the tasks of " + loaded.runbook().file() + " into steps first");
        }
        this.stage = stage;
        this.controllerFiles = new ControllerFileTracker(
                loaded.inventory().findHosts(facts.hosts().keySet()));
        this.limits = new RollbackLimits(loaded, stage.hasRollbackObstacle());
        this.concealer = new ContentConcealer(stage.earlier().privateFiles());
        earlierEffects.addAll(stage.earlier().flags());
        this.loaded = loaded;
        this.facts = facts;
        this.predicted = facts;
        this.rules = catalog.extensions(PlanRule.class);
        this.run = run;

        this.files = files;
        this.laterEffects = UpcomingStateChangeIndex.buildForRunbook(loaded);
        facts.hosts().keySet().forEach(host -> states.put(host, facts.createInitialState(host)));
    }

    /** Hides in a step the content of the files that are private in the result of {@link #planStage}. */
    public PlannedStep concealPrivateFiles(PlannedStep step) {
        return concealer.complete(step, states);
    }

    /** Returns the layout of the stage that {@link #planStage} has planned. */
    public StageLayout layout() {
        return new StageLayout(placements, concealer.privateFiles());
    }

    /** Returns the forecast within the result of {@link #planStage}, for the first stage of a run. */
    public PlanForecast extractForecast(Plan plan) {
        return new PlanForecast(
                stage.boundaries().firstEntry().getValue(),
                plan.steps().subList(exactStepCount, plan.steps().size()));
    }

    /** Plans the steps. The plan does not repeat the steps of earlier stages, but continues their indexes. */
    public PlanningResult planStage(List<Problem> skippedHostWarnings, ProgressListener progress) {
        skippedHostWarnings.forEach(this::reportProblem);
        // A playbook reports the hosts that it skips, but an earlier warning may also have the reason.
        var skipped = UnreachableHostPolicy.findHostsDeclaredUnreachable(List.copyOf(problems));
        for (var warning : loaded.warnings()) {
            if (Collections.disjoint(skipped, UnreachableHostPolicy.findHostsDeclaredUnreachable(List.of(warning)))) {
                reportProblem(warning);
            }
        }
        var steps = new ArrayList<>(stage.earlier().steps());
        int firstStep = steps.size();
        exactStepCount = firstStep;

        var checkedPositions = new HashSet<Integer>();
        var boundaryProblems = new ArrayList<Problem>();
        boolean previousWasFree = false;
        boolean previousWasFileStep = false;
        boolean previousWasRead = false;
        var batchOrder = orderBatches(rules, facts);
        var schedule = ScheduledStep.schedule(
                loaded, facts, batchOrder, stage.earlier().findLastBatch());
        for (int index = 0; index < schedule.size(); index++) {
            var scheduled = schedule.get(index);
            if (hasFailingTask && !limits.continuesTask(scheduled)) {
                break;
            }
            var step = scheduled.step();
            position = scheduled.position();
            if (checkedPositions.add(position)) {
                stage.checkBoundary(position, earlierEffects, rules, predicted).ifPresent(boundaryProblems::add);
            }
            currentOutputs.clear();
            currentFailures.clear();
            refused = false;
            var nodes = collectStates(scheduled);
            var scopes = new LinkedHashMap<String, ExpressionScope>();
            var planned = planStep(scheduled, steps.size(), scopes);
            var pending = new PlanRule.PendingStep(facts, predicted, nodes, planned.actionsByHost());
            var checkpoint = limits.findCheckpointBefore(
                    scheduled, planned, () -> rules.stream().anyMatch(rule -> rule.changesProtectedService(pending)));
            if (checkpoint.isPresent()) {
                steps.add(checkpoint.get());
                planned = planned.withIndex(steps.size());
                previousWasFree = false;
                previousWasFileStep = false;
                previousWasRead = false;
            }
            boolean rolling = step.call().type().hasRole(StepExecutionRole.ROLLING)
                    || rules.stream().anyMatch(rule -> rule.requiresRollingUpdate(pending));
            boolean free = !rolling && canHostsRunStepIndependently(step, planned);
            boolean fileStep = !rolling && isBatchableFileStep(step, planned);
            boolean isRead = !rolling && isBatchableRead(step, planned);
            // A run that stops undoes nothing, so no host may be in a later task than the one that has failed.
            boolean mayRunAhead = !limits.mayStop()
                    || limits.continuesTask(scheduled)
                    || planned.listSelectedHosts().size() == 1;
            if ((free && previousWasFree && steps.getLast().rollsBack() == planned.rollsBack())
                    || (fileStep
                            && previousWasFileStep
                            && mayRunAhead
                            && continuesOnSameHosts(steps.getLast(), planned))
                    || (isRead
                            && previousWasRead
                            && limits.continuesTask(scheduled)
                            && continuesOnSameHosts(steps.getLast(), planned))) {
                planned = planned.withoutBarrierAfter(steps.getLast());
            }
            previousWasFileStep = fileStep;
            previousWasRead = isRead;
            previousWasFree = free;
            for (var proposed : rolling ? planned.splitByHost(orderHosts(rules, pending)) : List.of(planned)) {
                var part = limits.mark(scheduled, applyRules(step, proposed, nodes), rolling);
                steps.add(part);
                recordPlacements(step, part, scopes);
                triggers.recordChanges(step, part, scopes, nodes, currentFailures.keySet());
            }
            controllerFiles.recordStep(planned, states);
            if (index + 1 < schedule.size() && isJudged(scheduled) && isJudged(schedule.get(index + 1))) {
                doubtChanges(planned);
            }
            progress.onStepPlanned(index + 1, schedule.size(), scheduled.hosts().size());
            // The state after a step that cannot be planned is unknown, so later steps would report spurious errors.
            if (refused && !stage.isForecast(position) && !step.call().type().hasRole(StepExecutionRole.READ_ONLY)) {
                break;
            }
        }
        if (!refused && !hasFailingTask) {
            stage.checkBoundary(loaded.selectedSteps().size(), earlierEffects, rules, predicted)
                    .ifPresent(boundaryProblems::add);
        }
        if (!boundaryProblems.isEmpty()) {
            problems.add(boundaryProblems.getFirst());
        }
        steps.subList(firstStep, steps.size()).replaceAll(step -> concealer.complete(step, states));
        if (problems.stream().anyMatch(Problem::isError)) {
            return new PlanningResult.RejectedPlan(deduplicateProblems());
        }
        var plan = new Plan(run, loaded.runbook().name(), steps.subList(firstStep, steps.size()), facts, problems);
        for (var rule : rules) {
            plan = rule.completePlan(plan);
        }
        return new PlanningResult.SuccessfulPlan(plan);
    }

    private boolean isJudged(ScheduledStep scheduled) {
        return stage.judgedSteps().contains(scheduled.step().index());
    }

    /** The next item of a loop also runs if this step fails, so its plan must not assume the changes of this step. */
    private void doubtChanges(PlannedStep planned) {
        planned.hosts().forEach((host, plan) -> {
            if (plan.actions().stream().anyMatch(Action::changesHostState)) {
                states.computeIfPresent(host, (_, state) -> state.withStaleFiles());
            }
        });
    }

    /** Returns the current state of the hosts on which a step runs. */
    private Map<String, PredictedHostState> collectStates(ScheduledStep scheduled) {
        var selected = new HashMap<String, PredictedHostState>();
        for (var host : scheduled.hosts()) {
            var target = scheduled.findTargetHost(host).name();
            var state = states.get(target);
            // An unreachable delegate has no state.
            if (state != null) {
                selected.put(target, state);
            }
        }
        return selected;
    }

    private void recordPlacements(Step step, PlannedStep planned, Map<String, ExpressionScope> scopes) {
        if (stage.isForecast(position)) {
            return;
        }
        exactStepCount = planned.index() + 1;
        for (var host : planned.hosts().keySet()) {
            var scope = scopes.get(host);
            if (scope != null) {
                placements.add(new StageLayout.Placement(
                        new StepResult.Key(step.index(), scope.host().name()),
                        planned.index(),
                        host,
                        !currentOutputs.containsKey(host),
                        Optional.ofNullable(currentFailures.get(host)),
                        currentOutputs.getOrDefault(host, Map.of())));
            }
        }
    }

    private PlannedStep applyRules(Step step, PlannedStep proposed, Map<String, PredictedHostState> nodes) {
        var planned = proposed;
        var actions = proposed.actionsByHost();
        for (var rule : rules) {
            var pending = new PlanRule.PendingStep(facts, predicted, nodes, actions);
            planned = rule.createActionAdjuster(step, pending, loaded.options())
                    .map(planned::mapActions)
                    .orElse(planned);
            if (!refused) {
                var found = rule.checkStep(step, pending, loaded.options());
                found.forEach(this::reportProblem);
                refused = found.stream().anyMatch(Problem::isError);
            }
            predicted = rule.predictFacts(pending);
        }
        return planned;
    }

    /** Returns the order in which a serial block changes the hosts that have the given facts. */
    public static Comparator<String> orderBatches(List<PlanRule> rules, Facts facts) {
        return orderHosts(rules, new PlanRule.PendingStep(facts, facts, Map.of(), Map.of()));
    }

    private static Comparator<String> orderHosts(List<PlanRule> rules, PlanRule.PendingStep step) {
        return rules.stream().map(rule -> rule.orderHosts(step)).reduce((_, _) -> 0, Comparator::thenComparing);
    }

    /** Returns whether each host can run the step independently, without waiting for the other hosts. */
    private boolean canHostsRunStepIndependently(Step step, PlannedStep planned) {
        var type = step.call().type();
        boolean independent =
                loaded.runbook().strategy() == Runbook.ExecutionStrategy.FREE && !requiresBarrier(step, planned);
        return (independent || type.hasRole(StepExecutionRole.PREPARATION_ONLY))
                // No host may begin a change without an undo while another host can still fail an earlier step.
                && !planned.canPreventRollback()
                && planned.question().isEmpty()
                && Collections.disjoint(
                        planned.roles(),
                        Set.of(StepExecutionRole.CHECKPOINT, StepExecutionRole.SERIAL, StepExecutionRole.DELEGATED))
                && step.onFailure() != Step.FailurePolicy.CONTINUE
                && planned.streamActions()
                        // A reboot ends the session, so the check of a new login must be able to precede it.
                        .noneMatch(action -> action.hasEffect(Effect.RebootsHost.class)
                                || action.streamEffects(Effect.ReceivesFile.class)
                                        .anyMatch(file -> file.sourceHost().isPresent()))
                && planned.hosts().values().stream()
                        .allMatch(plan -> plan.triggers().isEmpty())
                && !stage.judgedSteps().contains(step.index())
                && !step.runOnce();
    }

    private boolean requiresBarrier(Step step, PlannedStep planned) {
        return planned.commits()
                || !step.call().requiredFacts(loaded.inputs()).isEmpty()
                || rules.stream()
                        .anyMatch(rule -> rule.requiresBarrier(
                                step.call().type(),
                                step.call().resolveStaticParameters(loaded.inputs()),
                                planned,
                                facts));
    }

    /**
     * Returns whether a step can share a round trip with adjacent file steps, whatever the strategy is. A failure must
     * roll the step back, so that the result does not depend on how far each host got. Hosts with critical services keep
     * their barriers, because such a service may reload a certificate that the other hosts do not trust yet. A step on
     * a single host, as with {@code serial: 1}, has no other host to wait for.
     */
    private boolean isBatchableFileStep(Step step, PlannedStep planned) {
        return planned.changesOnlyFiles()
                && planned.rollsBack()
                && planned.question().isEmpty()
                && Set.of(
                                StepExecutionRole.SERIAL,
                                StepExecutionRole.BEGINS_BATCH,
                                StepWhenCondition.TaskCondition.GUARDED)
                        .containsAll(planned.roles())
                && planned.findSkipReason().isEmpty()
                && (planned.listSelectedHosts().size() == 1
                        || planned.hosts().keySet().stream()
                                .allMatch(host -> facts.listCriticalUnits(host).isEmpty()))
                && !requiresBarrier(step, planned);
    }

    /** Returns whether a step is a read of an Ansible task, which can share a round trip with the other items of its loop. */
    private boolean isBatchableRead(Step step, PlannedStep planned) {
        return ActionStep.isCommand(step.call().type())
                && planned.streamForwardActions().allMatch(Action::isObservation)
                && planned.rollsBack()
                && Set.of(
                                StepExecutionRole.SERIAL,
                                StepExecutionRole.BEGINS_BATCH,
                                StepWhenCondition.TaskCondition.GUARDED)
                        .containsAll(planned.roles())
                && planned.findSkipReason().isEmpty()
                && planned.hosts().values().stream()
                        .allMatch(plan -> plan.triggers().isEmpty())
                && !stage.judgedSteps().contains(step.index())
                && !requiresBarrier(step, planned);
    }

    private static boolean continuesOnSameHosts(PlannedStep previous, PlannedStep next) {
        return previous.listSelectedHosts().equals(next.listSelectedHosts())
                && !next.roles().contains(StepExecutionRole.BEGINS_BATCH)
                && previous.roles().contains(StepExecutionRole.SERIAL)
                        == next.roles().contains(StepExecutionRole.SERIAL);
    }

    private void rejectCurrentStep(List<Problem> causes) {
        refused = true;
        causes.forEach(this::reportProblem);
    }

    /**
     * Records a problem, ignoring duplicates from other steps. If one step downgrades the problem to a warning and
     * another step does not, the problem remains an error.
     */
    private void reportProblem(Problem problem) {
        var where = problem.where() instanceof Problem.ProblemLocation.HostLocation onHost ? onHost.host() : "";
        if (reported.add(where + "\n" + problem.isError() + problem.code() + "\n" + problem.summary())) {
            // The hosts may be in another state when the run reaches a step of the forecast.
            problems.add(stage.isForecast(position) && !isCertain(problem) ? problem.asWarning() : problem);
        }
    }

    private static boolean isCertain(Problem problem) {
        return problem.code().equals(PlanRule.CANNOT_PASS);
    }

    /** Returns the problems without warnings that duplicate an error. */
    private List<Problem> deduplicateProblems() {
        var errors = problems.stream().filter(Problem::isError).toList();
        return problems.stream()
                .filter(problem -> problem.isError()
                        || errors.stream()
                                .noneMatch(error -> error.where().equals(problem.where())
                                        && error.code().equals(problem.code())
                                        && error.summary().equals(problem.summary())))
                .toList();
    }

    /** Plans a step, and fills {@code scopes} with the scope in which each executing host was planned. */
    private PlannedStep planStep(ScheduledStep scheduled, int index, Map<String, ExpressionScope> scopes) {
        var step = scheduled.step();
        var plans = new LinkedHashMap<String, HostPlan>();
        boolean commits = false;
        questions.clear();

        for (var host : scheduled.hosts()) {
            var target = scheduled.findTargetHost(host).name();
            if (!facts.hosts().containsKey(target)) {
                rejectCurrentStep(List.of(Problem.at(
                        step.position(),
                        "unreachable",
                        "this step is delegated to " + target + ", which is unreachable",
                        "delegate the step to another host")));
                continue;
            }

            var scope = new ExpressionScope(host, loaded.inputs(), collectStepOutputsForHost(host.name()), run.id());
            switch (step.when()
                    .map(condition -> condition.evaluate(scope))
                    .orElse(new ParameterBindingResult.BoundValue<>(true))) {
                case ParameterBindingResult.BindFailure<Boolean>(var causes) -> rejectCurrentStep(causes);
                case ParameterBindingResult.BoundValue<Boolean>(Boolean holds) -> {
                    if (holds) {
                        scopes.put(target, scope);
                    } else if (!step.runOnce()) {
                        recordOutputs(step, scope.host().name(), Map.of());
                    }
                    plans.put(target, HostPlan.CONDITION_FALSE);
                }
            }
            if (step.runOnce() && !scopes.isEmpty()) {
                plans.keySet().retainAll(scopes.keySet());
                break;
            }
        }
        // Pass only the hosts that meet the step's condition, so that work that runs on a single host is never assigned
        // to a skipped host.
        var names = List.copyOf(scopes.keySet());
        for (var each : scopes.entrySet()) {
            commits |= planIfTriggered(step, index, names, each.getKey(), each.getValue(), plans);

            ControllerActionValidator.checkActionsAllowedOnController(
                            step,
                            scheduled.findTargetHost(each.getValue().host()),
                            plans.getOrDefault(each.getKey(), HostPlan.CONDITION_FALSE)
                                    .actions())
                    .ifPresent(this::reportProblem);
        }
        if (!scopes.isEmpty()) {
            EarlierStages.applyEffects(earlierEffects, step, loaded);
        }
        return new PlannedStep(
                index,
                scheduled.name(),
                step.call().type().name(),
                collectExecutionRoles(scheduled.roles(), step),
                plans,
                commits,
                step.onFailure() != Step.FailurePolicy.STOP,
                combineConfirmationPrompts(),
                Optional.empty(),
                scheduled.serial(),
                step.when().orElse(null) instanceof StepWhenCondition.TaskCondition task
                        ? task.origin()
                        : Optional.empty());
    }

    /** Combines the confirmation prompts of all hosts into one, so that the user confirms only once. */
    private Optional<ConfirmationPrompt> combineConfirmationPrompts() {
        return questions.isEmpty()
                ? Optional.empty()
                : Optional.of(new ConfirmationPrompt(
                        questions.stream()
                                .map(ConfirmationPrompt::text)
                                .distinct()
                                .collect(Collectors.joining("\n")),
                        questions.getFirst().limit()));
    }

    private boolean planIfTriggered(
            Step step, int index, List<String> names, String host, ExpressionScope scope, Map<String, HostPlan> plans) {
        switch (TriggerPlanner.findTask(step, scope)
                .map(triggers::decide)
                .orElse(new TriggerPlanner.Decision.Runs(""))) {
            case TriggerPlanner.Decision.Skipped(var note) ->
                plans.put(host, new HostPlan(List.of(), List.of(note), List.of()));
            case TriggerPlanner.Decision.Runs(var note) -> {
                boolean commits = planOnHost(step, index, names, host, scope, plans);
                plans.computeIfPresent(
                        host, (_, plan) -> note.isEmpty() || plan.actions().isEmpty() ? plan : plan.withNote(note));
                return commits;
            }
            case TriggerPlanner.Decision.Open(var causes, var note) -> {
                // The trigger may be what keeps the step from failing, so the host decides. Later steps cannot rely on
                // the step, and their diffs start from the state before it.
                var before = Objects.requireNonNull(states.get(host));
                states.put(host, causes.isPresent() ? before.withUnpredictableChanges() : before);
                var _ = planOnHost(step, index, names, host, scope, plans);
                plans.computeIfPresent(
                        host,
                        (_, plan) -> causes.isPresent() && plan.actions().isEmpty()
                                ? plan
                                : plan.withNote(note).withTriggers(causes));
                boolean isUnknown = Forecast.isUnknownChange(step);

                states.put(
                        host, isUnknown || changesHost(plans.get(host)) ? before.withUnpredictableChanges() : before);
            }
        }
        return false;
    }

    private static boolean changesHost(@Nullable HostPlan plan) {
        return plan != null && plan.actions().stream().anyMatch(Action::changesHostState);
    }

    private boolean planOnHost(
            Step step, int index, List<String> names, String host, ExpressionScope scope, Map<String, HostPlan> plans) {
        var context = new StepContext(
                host,
                index,
                names,
                predicted,
                states,
                run,
                files,
                Set.copyOf(earlierEffects),
                laterEffects.effectsAfter(host, position),
                step.timeout());
        var concealment =
                TriggerPlanner.findTask(step, scope).map(HostTask::concealment).orElse(Concealment.NONE);
        var plan = bindParametersAndPlanStep(step.call(), scope, context, rules);
        if (plan instanceof StepPlan.PlannedActions planned
                && TriggerPlanner.findTask(step, scope)
                        .filter(HostTask::needsOutput)
                        .isPresent()) {
            plan = planned.withStoredResult("result-step-" + step.index());
        }
        return switch (plan) {
            case StepPlan.PlanningFailure(var causes)
            when causes.size() == 1 && causes.getFirst().code().equals(StepPlan.PlanningFailure.COMPONENT_MISSING) -> {
                var missing = causes.getFirst();
                if (step.ifPresent()) {
                    recordOutputs(step, scope.host().name(), Map.of());
                    plans.put(host, new HostPlan(List.of(), List.of(missing.summary()), List.of()));
                } else {
                    rejectCurrentStep(
                            List.of(missing.withSummary("step \"" + step.name() + "\" cannot run: " + missing.summary())
                                    .withHint("check the inventory and the hosts of the step at " + step.position()
                                            + ". To skip such hosts, add `if_present: true` to the step")));
                }
                yield false;
            }
            case StepPlan.PlanningFailure(var causes)
            when stage.judgedSteps().contains(step.index())
                    || (stage.isForecast(position) && !isCertain(causes.getFirst())) -> {
                var reason = concealment.applyTo(causes.getFirst()).summary();
                currentFailures.put(host, reason);

                var note = (stage.isForecast(position) ? "cannot be planned before the run: " : "fails: ") + reason;
                plans.put(host, new HostPlan(List.of(), List.of(note), List.of()));
                yield false;
            }
            case StepPlan.PlanningFailure(var causes)
            when canFailInRun(step) -> {
                var cause = concealment.applyTo(causes.getFirst());
                var reason = cause.summary() + (cause.next().isEmpty() ? "" : "; " + cause.next());
                currentFailures.put(host, reason);
                plans.put(host, new HostPlan(List.of(), List.of("fails: " + reason), List.of()));
                hasFailingTask = true;
                yield false;
            }
            case StepPlan.PlanningFailure(var causes) -> {
                // An exceeded limit is a mistake in the runbook, even if only a host's file reveals it.
                rejectCurrentStep(causes.stream()
                        .map(concealment::applyTo)
                        .map(cause -> cause.code().equals("evaluation-limit")
                                        && cause.where() instanceof Problem.ProblemLocation.HostLocation
                                ? Problem.at(
                                        step.position(),
                                        cause.code(),
                                        "on host " + host + ": " + cause.summary(),
                                        cause.next())
                                : cause)
                        .toList());
                yield false;
            }
            case StepPlan.PlannedActions planned -> {
                planned.warnings().forEach(this::reportProblem);
                currentOutputs.put(host, planned.outputs());
                var actions = new ArrayList<Action>();
                var state = context.predictedHostState();

                for (var action : planned.actions()) {

                    var before = state;
                    state = action.predictState(before);
                    actions.add(concealer.inspect(action, step.call().type(), concealment, context, before, state));
                }
                if (HostPlan.exceedsLimit(actions)) {
                    reportProblem(Problem.at(
                            step.position(),
                            "too-many-actions",
                            "the step needs more than " + HostPlan.MAX_ACTIONS + " actions on " + host,
                            "split the step"));
                }
                ReadOnlyPathCheck.findProblems(actions, context).forEach(this::reportProblem);
                PrivilegeCheck.findProblem(actions, context).ifPresent(this::reportProblem);
                states.put(host, state);
                predicted = step.call().type().predictFacts(context);
                recordOutputs(step, scope.host().name(), planned.outputs());

                // The notes about a change can quote its old and new values.
                boolean hidesNotes = concealment == Concealment.ALL_VALUES && !actions.isEmpty();
                plans.put(
                        host,
                        new HostPlan(
                                actions,
                                hidesNotes ? List.of() : planned.notes(),
                                planned.diffs(),
                                Optional.empty(),
                                hidesNotes ? Optional.empty() : planned.routineNote()));
                planned.question().ifPresent(questions::add);
                if (planned.question().isPresent()
                        && step.when().orElse(null)
                                instanceof StepWhenCondition.TaskCondition(var _, var origin, var _, var _, var _)
                        && origin.isPresent()) {
                    // The operator may change any host before the answer, so no later task may be planned as done.
                    states.replaceAll((_, known) -> known.withStaleFiles());
                }
                yield planned.commits();
            }
        };
    }

    /**
     * Returns whether the stage runs up to a step that cannot be planned, as in Ansible. Otherwise, a run that cannot roll
     * back would stop before the tasks that finish the work of its command, such as the start of a service.
     */
    private boolean canFailInRun(Step step) {
        return limits.mustStop() && !StepSafeguards.mustSucceed(step) && !StageSplit.bindsStage(earlierEffects);
    }

    private void recordOutputs(Step step, String host, Map<String, Object> values) {
        step.id()
                .ifPresent(id ->
                        outputs.computeIfAbsent(id, _ -> new LinkedHashMap<>()).put(host, values));
    }

    /**
     * Returns the outputs of earlier steps for a host. If a step did not target the host, the outputs of that step's
     * first host are used. If the step's condition skipped the host, there are no outputs.
     */
    private Map<String, Map<String, Object>> collectStepOutputsForHost(String host) {
        var visible = new LinkedHashMap<String, Map<String, Object>>();
        outputs.forEach((id, byHost) -> Optional.ofNullable(byHost.get(host))
                .or(() -> byHost.values().stream()
                        .filter(values -> !values.isEmpty())
                        .findFirst())
                .ifPresent(values -> visible.put(id, values)));
        return visible;
    }

    private Set<StepExecutionRole> collectExecutionRoles(Set<StepExecutionRole> scheduledRoles, Step step) {
        var roles = new HashSet<>(scheduledRoles);
        if (Forecast.isUnknownChange(step) || (stage.isForecast(position) && !currentFailures.isEmpty())) {
            roles.add(PlanForecast.UNKNOWN);
        }
        if (step.onFailure() == Step.FailurePolicy.CONTINUE) {
            roles.add(StepExecutionRole.CONTINUES_AFTER_FAILURE);
        }
        if (step.when().orElse(null) instanceof StepWhenCondition.TaskCondition task) {
            roles.addAll(task.roles());
            if (task.isHandler()) {
                roles.add(HANDLER);
            }
        }
        return roles;
    }

    public static <P extends Record> StepPlan bindParametersAndPlanStep(
            StepInvocation<P> call, ExpressionScope scope, StepContext context, List<PlanRule> rules) {
        return switch (call.bindParameters(scope)) {
            case ParameterBindingResult.BindFailure<P>(var problems) -> new StepPlan.PlanningFailure(problems);
            case ParameterBindingResult.BoundValue<P>(P parameters) -> {
                Optional<StepPlan> refusal = Optional.empty();
                for (var rule : rules) {
                    refusal = refusal.or(() -> rule.findRefusal(parameters, context));
                }
                var plan = refusal.orElseGet(() -> call.type().plan(parameters, context));
                for (var rule : rules) {
                    if (plan instanceof StepPlan.PlannedActions planned) {
                        plan = rule.adjustActions(call.type(), parameters, planned, context);
                    }
                }
                yield plan;
            }
        };
    }
}
