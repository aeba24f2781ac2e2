package dev.runbook.engine.interpreter.stage;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.language.LintRuleSuppression;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepBlock;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.language.bind.StepInvocation;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/** Collects what each host does for a task, and joins the work of different hosts into common steps. */
public final class StepWriter {
    /** The part of a step that all of its hosts share. */
    public record Kind(StepType<?> type, Optional<String> delegate, boolean isJudged, Optional<Duration> timeout) {
        /** Creates the kind of a step that sends nothing to a host, such as a message. */
        public Kind(ActionStep type) {
            this(type, Optional.empty(), false, Optional.empty());
        }
    }

    /**
     * What a later read could observe of a step.
     *
     * @param controllerPath the path on the controller at or below which the step may write
     * @param sharedPath the same for a host that is reached over SSH, and may be the controller
     * @param affectsAccounts whether the step may change the home directory of a user
     */
    public record Effects(
            boolean affectsReads, Optional<Path> controllerPath, Optional<Path> sharedPath, boolean affectsAccounts) {
        public static final Effects NONE = new Effects(false, Optional.empty());

        public Effects(boolean affectsReads, Optional<Path> controllerPath) {
            this(affectsReads, controllerPath, Optional.empty(), affectsReads);
        }
    }

    /** One step on one host. {@code key} is the name of the module in the source. */
    public record Entry(
            HostStep part,
            Kind kind,
            String name,
            Scalar key,
            Record parameters,
            HostTask task,
            Effects effects,
            Set<StepExecutionRole> roles) {}

    /** A step that has not been handed to the engine yet. */
    record Written(Step step, List<HostStep> parts, boolean isJudged, List<Effects> effects) {}

    private final List<Written> steps = new ArrayList<>();

    /** The entries of the current task, by host. */
    private final Map<String, List<Entry>> entries = new LinkedHashMap<>();

    /** The distinct effects of the pending steps. */
    private final Set<Effects> pendingEffects = new LinkedHashSet<>();

    private int nextIndex;
    private int lastNumber;

    private HostPattern hosts = HostPattern.all();
    private List<StepBlock> blocks = List.of();

    /** The step of a runbook to which the current task belongs. */
    private Optional<Step> source = Optional.empty();

    /** The definition of the current task, if that is a typed step. */
    private Optional<Step> typed = Optional.empty();

    /** The current task, if that belongs to a playbook. */
    private Optional<TaskOrigin> origin = Optional.empty();

    private Optional<TaskOrigin.Play> play = Optional.empty();
    private boolean runsOnce;
    private boolean isHandler;
    private boolean hasSecretOutput;
    private Set<TaskOrigin> guards = Set.of();

    public StepWriter(int nextIndex) {

        this.nextIndex = nextIndex;
    }

    public HostPattern hosts() {
        return hosts;
    }

    public void setHosts(HostPattern pattern) {
        hosts = pattern;
    }

    public void beginPlay(TaskOrigin.Play next) {
        play = Optional.of(next);
    }

    public Optional<TaskOrigin.Play> findPlay() {
        return play;
    }

    /** Makes the following steps belong to a task. */
    public void beginTask(Task task, Optional<Step> definition, boolean hasRunOnce) {
        source = task.source().map(RunbookPlay.Single::step);
        origin = source.isEmpty()
                ? Optional.of(new TaskOrigin(task.describe(), task.formatLocation(), play))
                : Optional.empty();
        typed = definition;
        guards = Set.of();
        hasSecretOutput = false;
        runsOnce = hasRunOnce && definition.isPresent();
    }

    /** Sets whether the following steps belong to a handler. */
    public void setHandler(boolean isInHandler) {
        isHandler = isInHandler;
    }

    /** Sets the reading tasks whose results may decide whether the current task runs. */
    public void setGuards(Set<TaskOrigin> reads) {
        guards = reads;
    }

    /** Sets whether the commands of the current task print a secret. */
    public void setSecretOutput(boolean value) {
        hasSecretOutput = value;
    }

    /** Replaces the name of the current task, as it is written, with the evaluated name. */
    public void nameTask(String name) {
        origin = origin.map(task -> new TaskOrigin(name, task.location(), play));
    }

    /** Makes the following steps run on the given hosts, as one batch of a rolling update if {@code batchSize} is present. */
    public void beginBatch(HostPattern hosts, OptionalInt batchSize, SourcePosition position) {
        this.hosts = hosts;
        blocks = batchSize.isPresent() ? List.of(new StepBlock(nextIndex++, hosts, batchSize, position)) : List.of();
    }

    public void add(Entry entry) {
        entries.computeIfAbsent(entry.part().host(), _ -> new ArrayList<>()).add(entry);
    }

    /** Turns the collected entries into steps. Each host keeps its order. */
    public void flush() {
        while (!entries.isEmpty()) {
            var first = entries.values().iterator().next().getFirst();
            var tasks = new HashMap<String, HostTask>();
            var parameters = new HashMap<String, Record>();
            var parts = new ArrayList<HostStep>();
            var effects = new ArrayList<Effects>();
            var roles = new HashSet<StepExecutionRole>();
            for (var queue : entries.values()) {
                if (queue.getFirst().kind().equals(first.kind())) {
                    var entry = queue.removeFirst();
                    tasks.put(entry.part().host(), entry.task());
                    parameters.put(entry.part().host(), entry.parameters());
                    parts.add(entry.part());
                    effects.add(entry.effects());
                    roles.addAll(entry.roles());
                    if (!guards.isEmpty() || entry.part().skipCheck().isPresent()) {
                        roles.add(StepWhenCondition.TaskCondition.GUARDED);
                    }
                }
            }
            if (hasSecretOutput && ActionStep.isCommand(first.kind().type())) {
                roles.add(StepWhenCondition.TaskCondition.PRINTS_SECRET);
            }
            entries.values().removeIf(List::isEmpty);
            StepInvocation<?> call = typed.isPresent()
                            && typed.get().call().type().equals(first.kind().type())
                    ? typed.get().call().withHostParameters(parameters)
                    : StepInvocation.ofValues(first.kind().type(), parameters, first.key());
            var step = createStep(
                    nextIndex++,
                    first.name(),
                    first.kind(),
                    Optional.of(new StepWhenCondition.TaskCondition(tasks, origin, isHandler, roles, guards)),
                    call);
            parts.forEach(part -> part.assignTo(step.index()));
            pendingEffects.addAll(effects);
            steps.add(new Written(step, parts, first.kind().isJudged(), effects));
        }
    }

    /** Adds a step in which no host has anything to do, because only the last stage may lack steps. */
    void addEmptyStep(String name, Task task) {
        var condition = new StepWhenCondition.TaskCondition(Map.of(), Optional.empty());
        var call = createCall(ActionStep.CHECK, "", List.of(), task);
        steps.add(new Written(createOwnStep(name, hosts, condition, call), List.of(), false, List.of()));
    }

    /** Adds a command for one host, ahead of the entries of the current task and without its settings. */
    void addCommandStep(String name, Task task, HostStep part, Action command, Effects effects) {

        var step = createOwnStep(
                name,
                new HostPatternParser(_ -> {}).parseArgument(part.host()).orElseThrow(),
                new StepWhenCondition.TaskCondition(
                        Map.of(part.host(), HostTask.UNCONDITIONAL),
                        Optional.of(new TaskOrigin(name, task.formatLocation(), play))),
                createCall(ActionStep.COMMAND, part.host(), List.of(command), task));
        part.assignTo(step.index());
        pendingEffects.add(effects);
        steps.add(new Written(step, List.of(part), false, List.of(effects)));
    }

    private static StepInvocation<?> createCall(ActionStep type, String host, List<Action> actions, Task task) {
        var key = task.own().entries().getFirst().key();
        return StepInvocation.ofValues(type, Map.of(host, new ActionStep.Parameters(actions)), key);
    }

    private Step createOwnStep(String name, HostPattern pattern, StepWhenCondition when, StepInvocation<?> call) {
        return new Step(
                nextIndex++,
                name,
                Optional.empty(),
                pattern,
                Optional.empty(),
                Optional.of(when),
                Optional.empty(),
                false,
                false,
                Set.of("always"),
                Step.FailurePolicy.ROLLBACK,
                List.of(),
                call,
                blocks,
                call.position());
    }

    /** Drops the entries of a task that has failed on another host. */
    void discardEntries() {
        for (var queue : entries.values()) {
            queue.forEach(entry -> entry.part().finish(Optional.of(StepResult.NOT_RUN)));
        }
        entries.clear();
    }

    /** Returns a number for a name that must be unique in the run. */
    public int nextNumber() {
        lastNumber++;
        return lastNumber;
    }

    /** Returns an index that is higher than that of every step so far. */
    public int nextIndex() {
        return nextIndex;
    }

    List<Written> listSteps() {
        return List.copyOf(steps);
    }

    public int countSteps() {
        return steps.size();
    }

    /** Removes and returns the oldest steps. */
    public List<Written> take(int count) {
        var taken = List.copyOf(steps.subList(0, count));
        steps.subList(0, count).clear();
        pendingEffects.clear();
        steps.forEach(step -> pendingEffects.addAll(step.effects()));
        return taken;
    }

    /** Returns whether a read must wait for the steps of earlier tasks. A step on any host can affect any other host. */
    public boolean hasPendingChanges() {
        return pendingEffects.stream().anyMatch(Effects::affectsReads);
    }

    /** Returns whether a read must wait for earlier tasks, or for the host's earlier items of the current task. */
    public boolean hasPendingChanges(String host) {
        return hasPendingChanges()
                || entries.getOrDefault(host, List.of()).stream()
                        .anyMatch(entry -> entry.effects().affectsReads());
    }

    /** Returns where the earlier tasks, and the earlier items of the host's current task, may write on the controller. */
    public List<Path> listPendingControllerPaths(String host) {
        var paths = new ArrayList<>(listPendingControllerPaths());
        for (var entry : entries.getOrDefault(host, List.of())) {
            entry.effects().controllerPath().ifPresent(paths::add);
        }
        return paths;
    }

    List<Path> listPendingControllerPaths() {
        return pendingEffects.stream()
                .flatMap(effects -> effects.controllerPath().stream())
                .toList();
    }

    /** Like {@link #listPendingControllerPaths(String)}, for the hosts that may be the controller. */
    public List<Path> listPendingSharedPaths(String host) {
        return Stream.concat(
                        pendingEffects.stream(),
                        entries.getOrDefault(host, List.of()).stream().map(Entry::effects))
                .flatMap(effects -> effects.sharedPath().stream())
                .toList();
    }

    public boolean hasPendingAccountChanges() {
        return pendingEffects.stream().anyMatch(Effects::affectsAccounts);
    }

    /** Creates a step with the hosts and the settings of the current task. */
    public Step createStep(
            int index, String name, Kind kind, Optional<StepWhenCondition> when, StepInvocation<?> call) {
        var onFailure = Step.FailurePolicy.ROLLBACK;
        var suppressions = new LinkedHashSet<LintRuleSuppression>();
        for (var step : Stream.concat(source.stream(), typed.stream()).toList()) {
            suppressions.addAll(step.suppressions());
            if (step.onFailure() != Step.FailurePolicy.ROLLBACK) {
                onFailure = step.onFailure();
            }
        }
        return new Step(
                index,
                name,
                typed.flatMap(Step::id),
                hosts,
                kind.delegate().flatMap(new HostPatternParser(_ -> {})::parseArgument),
                when,
                kind.timeout(),
                runsOnce,
                typed.filter(Step::ifPresent).isPresent(),
                Set.of("always"),
                onFailure,
                List.copyOf(suppressions),
                call,
                blocks,
                typed.map(Step::position).orElse(call.position()));
    }
}
