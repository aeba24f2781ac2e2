package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.modules.TaskResults;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.interpreter.stage.Trigger;
import dev.runbook.engine.interpreter.variables.TaskLoop;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.interpreter.variables.Variable;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.language.expression.MissingValueException;
import dev.runbook.engine.language.expression.Privacy;
import dev.runbook.engine.language.expression.Value;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Runs one task on one host, item by item. The hosts of a task share their stages, so {@link #advance} returns whenever
 * this host needs the stage to end.
 */
final class TaskRun {
    /** Without a list, a skipped task has the result of a task without a loop. */
    private record Loop(Duration pause, List<Map<String, Object>> iterations, boolean hasItems) {}

    /** The result of an item that has not been judged yet. */
    private static final Variable PREVIOUS_RESULT =
            Variable.of(new Value.Pending<>("the result of the previous item", Privacy.PUBLIC));

    final VariableSources sources;
    final Task task;
    final HostState state;

    /** What decides whether a handler runs. For any other task, this is {@link Trigger#ALWAYS}. */
    final Trigger notification;

    /** Whether the other hosts must continue after a failure, because the task is in an {@code always} section. */
    final boolean isInAlways;

    final Optional<String> register;
    final List<ItemRun> items = new ArrayList<>();

    /** The items that wait for the end of the current stage. */
    private final List<ItemRun> waiting = new ArrayList<>();

    private final PlayScopes scopes;
    private final Deque<Map<String, Object>> iterations = new ArrayDeque<>();
    /** The items from before a resume, in the order of {@link #iterations}. */
    private final Deque<ItemRun> earlierAttempts = new ArrayDeque<>();

    /**
     * The positions of the items whose failed command has itself satisfied {@code creates} or {@code removes}, as a partial
     * dump does. A resume repeats such a command without the check. Any other command may have been finished by hand.
     */
    private final Set<Integer> itemsWithPathsInDoubt = new HashSet<>();

    /** The variables that the items before the last one have set for this host. */
    private final Map<String, Object> earlierVariables = new HashMap<>();

    private boolean isLoop;
    private Privacy itemPrivacy = Privacy.PUBLIC;
    private Optional<String> unknownItems = Optional.empty();
    private Duration itemPause = Duration.ZERO;

    /** The number of items that {@link #listPreviews} may still return. */
    private int previewLimit = Integer.MAX_VALUE;

    TaskRun(PlayScopes scopes, Task task, HostState state, Trigger notification, boolean isInAlways) {
        this.scopes = scopes;
        this.task = task;
        this.state = state;
        this.notification = notification;
        this.isInAlways = isInAlways;
        sources = scopes.sources();
        register = task.findRegister();
    }

    TaskScope createScope(Map<String, Object> locals) {
        return scopes.create(task, state, locals);
    }

    /** Evaluates the task's loop. */
    void start() {
        if (!TaskLoop.hasLoop(task)) {
            iterations.add(Map.of());
            return;
        }
        var loop = new TaskLoop(createScope(Map.of()));
        var listed = sources.privacy().resolve(task, () -> evaluateLoop(loop));
        itemPrivacy = listed.privacy();
        if (listed instanceof Value.Unknown<Loop> unknown) {
            unknownItems = Optional.of(unknown.subject());
            iterations.add(loop.createUnknownIteration(unknown.subject()));
        } else if (listed instanceof Value.Failed<Loop> failed) {
            var item = new ItemRun(this, Map.of(), Map.of(), state.findDoubt());
            items.add(item);
            item.failEvaluation(failed.cause());
        } else {
            itemPause = listed.get().pause();
            iterations.addAll(listed.get().iterations());
            isLoop = listed.get().hasItems();
        }
    }

    private static Loop evaluateLoop(TaskLoop loop) {
        try {
            return new Loop(loop.getPause(), loop.listIterations(), /* hasItems= */ true);
        } catch (JinjaException e) {
            if (e.kind() == JinjaException.Kind.UNDEFINED && loop.isSkippedWithoutItem()) {
                return new Loop(Duration.ZERO, List.of(Map.of()), /* hasItems= */ false);
            }
            throw e;
        }
    }

    /** Returns the number of items that have not started. */
    int countRemainingItems() {
        return iterations.size();
    }

    /** Returns what the items of the loop derive from. */
    Privacy itemPrivacy() {
        return itemPrivacy;
    }

    /** Starts items until the next one has to wait for the end of the stage. */
    void advance() {
        while (!iterations.isEmpty() && (waiting.isEmpty() || canNextItemShareStage())) {
            var earlier = earlierAttempts.pollFirst();
            if (earlier != null && earlier.result.failure.isEmpty()) {
                iterations.removeFirst();
                addItem(earlier);
                continue;
            }
            // As in Ansible, an item sees the facts of the earlier items and the result of the previous item.
            var visible = new HashMap<String, Object>();
            var doubt = state.findDoubt().or(() -> unknownItems);
            if (!items.isEmpty()) {
                var previous = items.getLast();
                if (previous.result.endsLoop) {
                    return;
                }
                visible.putAll(earlierVariables);
                visible.putAll(listOwnVariables(previous));
                var result = previous.isWaiting()
                        ? PREVIOUS_RESULT
                        : Variable.computed(() -> getResultWithItem(previous), previous::isPrivate);
                register.ifPresent(name -> visible.put(name, result));
            }
            var item = new ItemRun(this, iterations.removeFirst(), visible, doubt);
            addItem(item);
            item.startAfter(items.size() == 1 ? Duration.ZERO : itemPause);
            if (item.isWaiting()) {
                waiting.add(item);
            }
        }
    }

    private void addItem(ItemRun item) {
        if (items.isEmpty()) {
            earlierVariables.clear();
        } else {
            earlierVariables.putAll(listOwnVariables(items.getLast()));
        }
        items.add(item);
    }

    private static Map<String, Object> listOwnVariables(ItemRun item) {
        return item.factOwner.isEmpty() ? item.result.variables : Map.of();
    }

    /** Returns whether the next item is skipped, or is a step that needs nothing from the items that wait. */
    private boolean canNextItemShareStage() {
        if (!earlierAttempts.isEmpty()
                || !hasIndependentItems()
                || !waiting.getLast().canBeJudgedLater()) {
            return false;
        }
        var next = createPreview(iterations.getFirst(), items.size());
        return sources.privacy()
                .preview(() -> !next.evaluateForPreview()
                        || (next.canBeJudgedLater() && waiting.stream().noneMatch(next::writesSamePathAs)))
                .orElse(false);
    }

    /** Returns the items that wait for the end of the stage, in their order. */
    List<ItemRun> listWaitingItems() {
        return List.copyOf(waiting);
    }

    /** Continues the items that have waited for the stage. An item may then wait for the next stage. */
    void resume() {
        waiting.forEach(ItemRun::resume);
        waiting.removeIf(item -> !item.isWaiting());
    }

    /** Lists previews of the items that {@link #advance} may start next. */
    List<Runnable> listPreviews() {
        if (!waiting.isEmpty() || !earlierAttempts.isEmpty()) {
            return List.of();
        }
        int count = Math.min(iterations.size(), hasIndependentItems() ? previewLimit : items.isEmpty() ? 1 : 0);
        // Each stage discards the answers. If every item ends one, this keeps the wasted reads linear in the items.
        previewLimit = Math.max(1, count / 2);
        var previews = new ArrayList<Runnable>();
        for (var iteration : iterations.stream().limit(count).toList()) {
            int position = items.size() + previews.size();
            previews.add(() -> {
                if (items.size() <= position) {
                    createPreview(iteration, position).previewStart();
                }
            });
        }
        return List.copyOf(previews);
    }

    /** Returns whether only its registered result lets an item influence the evaluation of the later items. */
    private boolean hasIndependentItems() {
        return itemPause.isZero()
                && TaskLoop.findControl(task, "break_when").isEmpty()
                && !sources.modules().has(task, ModuleTrait.SETS_NAMED_VARIABLES)
                && !sources.modules().has(task, ModuleTrait.SETS_ANY_VARIABLE);
    }

    /** Creates an item for a preview, which ends if it needs the result of the previous item. */
    private ItemRun createPreview(Map<String, Object> iteration, int position) {
        var visible = new HashMap<String, Object>();
        if (position > 0) {
            register.ifPresent(name -> visible.put(name, PREVIOUS_RESULT));
        }
        return new ItemRun(this, iteration, visible, state.findDoubt().or(() -> unknownItems));
    }

    /** Makes {@link #advance} evaluate the items that have failed again. The other items keep their results. */
    void reopenFailedItems() {
        if (findFailure().isEmpty()) {
            return;
        }
        if (isLoop) {
            earlierAttempts.addAll(items);
            items.reversed().forEach(item -> iterations.addFirst(item.loopVariables));
            items.clear();
        } else {
            items.clear();
            start();
        }
    }

    void recordPathsInDoubt(ItemRun item) {
        itemsWithPathsInDoubt.add(items.indexOf(item));
    }

    boolean hasLeftPathsInDoubt(ItemRun item) {
        return !itemsWithPathsInDoubt.isEmpty() && itemsWithPathsInDoubt.contains(items.indexOf(item));
    }

    /** Returns the first failure that the task does not ignore. */
    Optional<Problem> findFailure() {
        for (var item : items) {
            if (item.result.failure.isPresent()) {
                return item.result.failure;
            }
        }
        return Optional.empty();
    }

    /** Returns whether the task has failed, even if the interpreter had gone on before the result of its step was known. */
    boolean hasFailed() {
        return findFailure().isPresent()
                || items.stream()
                        .flatMap(item -> item.step.flatMap(HostStep::findResult).stream())
                        .anyMatch(result -> result.status() == StepResult.Status.FAILED);
    }

    /** Returns the unknown value that decides in a forecast whether the task fails. */
    Optional<String> findPossibleFailure() {
        for (var item : items) {
            if (item.result.possibleFailure.isPresent()) {
                return item.result.possibleFailure;
            }
        }
        return Optional.empty();
    }

    private Trigger getChange() {
        return Trigger.anyOf(items.stream().map(item -> item.result.change).toList());
    }

    /** Returns the names and topics that the task notifies. As in Ansible, a change of any item counts for all items. */
    Map<String, Trigger> listNotifications() {
        var topics = new LinkedHashMap<String, Trigger>();
        var change = getChange();
        if (!change.isNever() && items.stream().noneMatch(item -> item.result.hasFailed)) {
            items.forEach(item -> item.listTopics().forEach(topic -> topics.put(topic, change)));
        }
        return topics;
    }

    private static Map<Object, Object> getResultWithItem(ItemRun item) {
        var fields = item.result.get();
        Map<Object, Object> result =
                TaskResults.isKnown(fields) ? new LinkedHashMap<>(fields) : LazyMap.transform(fields, value -> value);
        result.putAll(item.loopVariables);
        if (TaskResults.isKnown(fields) && fields.containsKey("cmd")) {
            // Ansible removes the arguments of a module only from the result of the whole task.
            TaskResults.addUnavailableFields(result, List.of("invocation"));
        }
        return result;
    }

    private Object getResult() {
        if (unknownItems.isPresent()) {
            throw MissingValueException.unknown(unknownItems.get());
        }
        if (!isLoop) {
            return items.getFirst().result.get();
        }
        var results = items.stream().map(TaskRun::getResultWithItem).toList();
        if (results.stream().allMatch(TaskResults::isKnown)) {
            return TaskResults.ofLoop(results);
        }
        // A forecast knows the items, but not their results.
        Function<Object, Object> fields =
                key -> key.equals("results") ? results : LazyMap.lookUp(TaskResults.ofLoop(results), key);
        return new LazyMap(List.of("results", "changed"), fields, fields);
    }

    /** Returns the result for a later task, and reports output that is not the command's own. */
    private Value<Object> readResult() {
        boolean isMasked = items.stream().anyMatch(ItemRun::hasMaskedOutput);
        if (isMasked) {
            sources.stages()
                    .problems()
                    .report(Problem.at(
                                    task.own().position(),
                                    "masked-output",
                                    "the output of this task contains a secret, so later tasks see asterisks in its place",
                                    "to pass on the real output, set `no_log: true` on this task")
                            .asWarning());
        }
        return Value.of(this::getResult)
                .derivedFrom(new Privacy(items.stream().anyMatch(ItemRun::isPrivate), isMasked));
    }

    /** Returns the task's result as a variable. */
    private Variable toVariable() {
        return new Variable(this::readResult, Optional.of(getChange()));
    }

    /** Stores the task's variables. No host sees them before all hosts have evaluated the task. */
    void publish(HostState receiver) {
        if (notification.isNever() || (!isLoop && items.isEmpty())) {
            return;
        }

        if (items.stream().noneMatch(item -> item.result.hasFailed)) {
            for (var item : items) {
                var owner = item.getFactOwner(receiver);
                owner.setVariables(
                        item.result.variables,
                        item.findCall().orElse(null) instanceof ModuleCall.Variables set && set.isFromFile());
                owner.setModuleFacts(item.result.facts);
            }
        }
        register.ifPresent(name -> receiver.data.setVariable(name, toVariable()));
    }

    /** Stores the variables that describe this task's failure to a {@code rescue} section. */
    void publishFailure() {
        var name = new TaskLoop(createScope(Map.of())).findName();
        var description = new TreeMap<String, Object>(Map.of(
                "name",
                name.orElse(""),
                "action",
                task.getCall().name(),
                LazyMap.UNAVAILABLE_KEYS,
                List.of("*", "!parent")));
        state.data.setVariable("ansible_failed_task", description);
        state.data.setVariable("ansible_failed_result", toVariable());
    }
}
