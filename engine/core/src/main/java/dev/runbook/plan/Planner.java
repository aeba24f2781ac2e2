package dev.runbook.plan;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.NewSite;
import dev.runbook.load.Loaded;
import dev.runbook.load.Runbook;
import dev.runbook.load.Step;
import dev.runbook.load.expression.Bound;
import dev.runbook.load.expression.Scope;
import dev.runbook.load.inventory.Host;
import dev.runbook.model.NodeState;
import dev.runbook.model.Problem;
import dev.runbook.model.Question;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.step.Availability;
import dev.runbook.step.Effect;
import dev.runbook.step.LocalFiles;
import dev.runbook.step.NeededFacts;
import dev.runbook.step.RunIdentity;
import dev.runbook.step.Snapshots;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Plans every step on every host, each on the state predicted after the earlier steps. */
public final class Planner {
    /** Result of planning. */
    public sealed interface Result {
        record Planned(Plan plan) implements Result {}

        /** A problem blocks the run, so no host may be changed. Warnings are among the problems. */
        record Refused(List<Problem> problems) implements Result {
            public Refused {
                problems = List.copyOf(problems);
            }
        }
    }

    /** More could not be told apart in the journals of the nodes. */
    private static final int MOST_STEPS = 1000;

    private final Loaded.Ok loaded;
    private final ClusterFacts facts;
    private final NewSite site;
    private final RunIdentity run;
    private final Snapshots snapshots;
    private final LocalFiles files;
    private final LaterEffects later;

    private final Map<String, NodeState> states = new HashMap<>();
    /** Outputs by step id, then host, then name. */
    private final Map<String, Map<String, Map<String, Object>>> outputs = new LinkedHashMap<>();

    /** Effects of the steps that are planned so far. */
    private final Set<Effect> earlier = EnumSet.noneOf(Effect.class);

    private final List<Problem> problems = new ArrayList<>();
    private final Set<String> reported = new HashSet<>();

    /** Questions of the step that is planned now. */
    private final List<Question> questions = new ArrayList<>();

    /** The facts, with the control planes that the steps so far make. */
    private ClusterFacts predicted;

    /** The members and API servers that serve after the steps so far. */
    private Availability availability;

    /** The place in the runbook of the step that is planned now. */
    private int position;

    /** Whether the step that is planned now is refused on a host. */
    private boolean refused;

    private Planner(
            Loaded.Ok loaded,
            ClusterFacts facts,
            NewSite site,
            RunIdentity run,
            Snapshots snapshots,
            LocalFiles files) {
        this.loaded = loaded;
        this.facts = facts;
        this.predicted = facts;
        this.availability = Availability.of(facts);
        this.site = site;
        this.run = run;
        this.snapshots = snapshots;
        this.files = files;
        this.later = LaterEffects.of(loaded);
        facts.hosts().forEach((host, found) -> states.put(host, InitialState.of(found)));
    }

    public static Result plan(
            Loaded.Ok loaded, ClusterFacts facts, RunIdentity run, Snapshots snapshots, LocalFiles files) {
        return plan(loaded, facts, NewSite.NONE, run, snapshots, files, List.of());
    }

    /**
     * Plans without the hosts that the facts lack.
     *
     * @param leftOut warnings, one for each of them
     */
    public static Result plan(
            Loaded.Ok loaded,
            ClusterFacts facts,
            NewSite site,
            RunIdentity run,
            Snapshots snapshots,
            LocalFiles files,
            List<Problem> leftOut) {
        var planner = new Planner(loaded, facts, site, run, snapshots, files);
        leftOut.forEach(planner::report);
        return planner.plan();
    }

    private Result plan() {
        loaded.warnings().forEach(this::report);
        var steps = new ArrayList<PlannedStep>();
        boolean mayFollow = false;
        for (position = 0; position < loaded.steps().size(); position++) {
            var step = loaded.steps().get(position);
            refused = false;
            var hosts = loaded.hostsOf(step).stream()
                    .filter(host -> facts.hosts().containsKey(host.name()))
                    .toList();
            if (step.runOnce() && hosts.size() > 1) {
                hosts = hosts.subList(0, 1);
            }
            var nodes = Map.copyOf(states);
            var planned = planned(step, steps.size(), hosts);
            availability = availability.with(predicted);
            var check = new AvailabilityCheck(availability, nodes, planned);
            boolean rolling = step.call().type().inTurn() || check.needsRolling();
            boolean free = !rolling && isFree(step, planned);
            var before = free && mayFollow ? Optional.of(steps.getLast()) : Optional.<PlannedStep>empty();
            if (before.isPresent() && before.get().rollsBack() == planned.rollsBack()) {
                planned = planned.behind(before.get());
            }
            mayFollow = free;
            for (var part : rolling ? planned.inTurn(restartOrder(check)) : List.of(planned)) {
                checkAvailability(step, part, nodes);
                steps.add(part);
            }
            // The state after a refused step is unknown, so problems of later steps would only follow from it.
            if (refused && !step.call().type().isReadOnly()) {
                break;
            }
        }
        if (steps.size() > MOST_STEPS) {
            report(Problem.ofCall(
                    "too-many-steps",
                    "the plan has " + steps.size() + " steps, and a run has " + MOST_STEPS + " at most",
                    "divide the runbook, or let one `command` do what several do"));
        }
        return problems.stream().anyMatch(Problem::isError)
                ? new Result.Refused(withoutRepetitions())
                : new Result.Planned(
                        new Plan(run, loaded.runbook().name(), RollbackRestarts.defer(steps), facts, problems));
    }

    /** Unhealthy hosts restart first, because the others cannot be spared before that. The etcd leader restarts last. */
    private Comparator<String> restartOrder(AvailabilityCheck check) {
        return Comparator.<String, Boolean>comparing(host ->
                        !check.restartsUnhealthy(host) && !facts.of(host).hasUnresponsiveMember())
                .thenComparing(host -> facts.of(host).leads());
    }

    private void checkAvailability(Step step, PlannedStep planned, Map<String, NodeState> nodes) {
        var check = new AvailabilityCheck(availability, nodes, planned);
        if (!refused && !step.call().type().declaresOutage()) {
            var found = check.problems(step.name());
            found.forEach(this::report);
            refused = found.stream().anyMatch(Problem::isError);
        }
        availability = check.after();
    }

    /** Whether the step concerns each host alone, in a runbook whose hosts need not wait for each other. */
    private boolean isFree(Step step, PlannedStep planned) {
        var type = step.call().type();
        boolean alone = loaded.runbook().strategy() == Runbook.Strategy.FREE
                && step.call().facts(loaded.inputs()) == NeededFacts.LOGIN;
        return (alone || type.preparesOnly()) && planned.question().isEmpty() && !step.runOnce();
    }

    private void refuse(List<Problem> why) {
        refused = true;
        why.forEach(this::report);
    }

    /** A problem that two steps find is reported once; one that a step accepts and another does not is an error. */
    private void report(Problem problem) {
        var where = problem.where() instanceof Problem.Where.OnHost onHost ? onHost.host() : "";
        if (reported.add(where + "\n" + problem.isError() + problem.code() + "\n" + problem.summary())) {
            problems.add(problem);
        }
    }

    /** A warning says nothing beside an error of the same words. */
    private List<Problem> withoutRepetitions() {
        var errors = problems.stream().filter(Problem::isError).toList();
        return problems.stream()
                .filter(problem -> problem.isError()
                        || errors.stream()
                                .noneMatch(error -> error.where().equals(problem.where())
                                        && error.code().equals(problem.code())
                                        && error.summary().equals(problem.summary())))
                .toList();
    }

    private PlannedStep planned(Step step, int index, List<Host> hosts) {
        var plans = new LinkedHashMap<String, HostPlan>();
        boolean commits = false;
        questions.clear();
        var scopes = new LinkedHashMap<String, Scope>();
        for (var host : hosts) {
            var scope = new Scope(host, loaded.inputs(), outputsFor(host.name()), run.id());
            switch (step.when().map(condition -> condition.holds(scope)).orElse(new Bound.Ok<>(true))) {
                case Bound.Failed<Boolean>(var why) -> refuse(why);
                case Bound.Ok<Boolean>(Boolean holds) -> {
                    if (holds) {
                        scopes.put(host.name(), scope);
                    }
                    plans.put(
                            host.name(),
                            new HostPlan(List.of(), List.of("skipped: its condition is false here"), List.of()));
                }
            }
        }
        // What is done once, on one of the hosts, must not fall to one that the step skips.
        var names = List.copyOf(scopes.keySet());
        for (var each : scopes.entrySet()) {
            commits |= onHost(step, names, each.getKey(), each.getValue(), plans);
        }
        if (!scopes.isEmpty()) {
            var effects = step.call().effects(loaded.inputs());
            earlier.addAll(effects.sets());
            earlier.removeAll(effects.clears());
        }
        return new PlannedStep(
                index,
                step.name(),
                step.call().type().name(),
                plans,
                commits,
                step.onFailure() == Step.OnFailure.ROLLBACK,
                question(),
                Optional.empty());
    }

    /** The questions of all hosts as one, which the operator answers at once. */
    private Optional<Question> question() {
        return questions.isEmpty()
                ? Optional.empty()
                : Optional.of(new Question(
                        questions.stream().map(Question::text).distinct().collect(Collectors.joining("\n")),
                        questions.getFirst().limit()));
    }

    private boolean onHost(Step step, List<String> names, String host, Scope scope, Map<String, HostPlan> plans) {
        var context = new PlanningContext(
                host,
                names,
                predicted,
                site,
                states,
                availability,
                run,
                snapshots,
                files,
                Set.copyOf(earlier),
                later.on(host, position),
                step.timeout());
        return switch (StepPlanning.plan(step.call(), scope, context)) {
            case StepPlan.Refused(var why) -> {
                refuse(why);
                yield false;
            }
            case StepPlan.Planned planned -> {
                planned.warnings().forEach(this::report);
                FixedPaths.changedBy(planned.actions(), context.facts()).forEach(this::report);
                var state = context.state();
                for (var action : planned.actions()) {
                    state = action.after(state);
                }
                states.put(host, state);
                site.host(host)
                        .filter(_ -> InputFiles.wantedHost(step.call(), scope).isPresent())
                        .ifPresent(made -> predicted = predicted.with(made.predicted()));
                step.id()
                        .ifPresent(id -> outputs.computeIfAbsent(id, _ -> new LinkedHashMap<>())
                                .put(host, planned.outputs()));
                plans.put(
                        host,
                        new HostPlan(withTimeToRollBack(planned.actions(), context), planned.notes(), planned.diffs()));
                planned.question().ifPresent(questions::add);
                yield planned.commits();
            }
        };
    }

    /** Here and not in the step types, because neither one of them nor a step's timeout may give a rollback up while members still read. */
    private static List<Action> withTimeToRollBack(List<Action> actions, StepContext context) {
        var reading = Duration.ofSeconds(context.largestData() / StepContext.SLOWEST_DISK);
        return actions.stream()
                .map(action -> action instanceof Await wait ? wait.allowingInRollback(reading) : action)
                .toList();
    }

    /** Outputs of earlier steps; a host on which a step did not run gets those of the step's first host. */
    private Map<String, Map<String, Object>> outputsFor(String host) {
        var visible = new LinkedHashMap<String, Map<String, Object>>();
        outputs.forEach((id, byHost) -> visible.put(
                id, byHost.getOrDefault(host, byHost.values().iterator().next())));
        return visible;
    }
}
