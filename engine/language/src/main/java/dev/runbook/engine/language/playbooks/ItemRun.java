package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.StepWhenCondition;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.bind.PrivateValues;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs one item of a task on one host: evaluates it, writes its step, and applies the keywords that judge its result.
 * The order is that of {@code TaskExecutor._execute} in ansible-core.
 */
final class ItemRun {
    final Map<String, Object> loopVariables;

    /** The variables of {@code set_fact} or {@code include_vars}. */
    final Map<String, Object> variables = new HashMap<>();

    final Map<String, Object> facts = new HashMap<>();

    private final TaskRun owner;
    private final Task task;
    private final Expansion expansion;
    private final Stages stages;
    private final Map<String, Object> locals;

    /** In a forecast, the unknown value that decides whether the item runs. */
    private Optional<String> doubt;

    /** In a forecast, the unknown value that decides whether the item fails. */
    private Optional<String> possibleFailure = Optional.empty();

    private final Optional<RunbookPlay.Single> typed;
    private final List<StepWhenCondition.TaskCondition.PlannedCondition> plannedConditions = new ArrayList<>();
    private boolean isSkipped;

    private Trigger condition;
    private boolean hasPrivateInput;
    private Concealment concealment = Concealment.NONE;
    private Optional<TaskEvaluator.Evaluation> evaluation = Optional.empty();
    private Optional<HostStep> step = Optional.empty();
    private ModuleResult.Before before = ModuleResult.Before.UNKNOWN;
    private long attempts;
    private Optional<InventoryHost> factOwner = Optional.empty();
    private Supplier<Map<Object, Object>> result = () -> TaskResults.SKIPPED;
    private Trigger change = Trigger.NEVER;
    private boolean hasFailed;
    private Optional<Problem> failure = Optional.empty();
    private boolean endsLoop;

    /** The check of {@code creates} and {@code removes}, once its command has been written. */
    private Optional<Outcome.Command> skipCheck = Optional.empty();

    /** What to do after the stage has ended and {@link #pause} has passed. */
    private Optional<Runnable> continuation = Optional.empty();

    private Duration pause = Duration.ZERO;

    /** Creates an item that also sees the variables {@code earlier} of the previous items. */
    ItemRun(
            TaskRun owner,
            Map<String, Object> loopVariables,
            Map<String, Object> earlier,
            Optional<String> doubt,
            boolean isPrivate) {
        this.owner = owner;
        this.loopVariables = loopVariables;
        this.doubt = doubt;
        task = owner.task;
        expansion = owner.expansion;
        stages = expansion.stages;
        typed = expansion.typedSteps.find(task);
        condition = owner.notification;
        hasPrivateInput = isPrivate;
        locals = new HashMap<>(earlier);
        locals.putAll(exportLoopVariables());
    }

    /** Returns the loop variables for a scope, in which a private item stays private. */
    Map<String, Object> exportLoopVariables() {
        var exported = new HashMap<>(loopVariables);
        exported.replaceAll((_, value) -> hasPrivateInput ? Variable.ofPrivate(value) : value);
        return exported;
    }

    /** Returns what the item does, or empty if it is skipped or could not be evaluated. */
    Optional<Outcome> findOutcome() {
        return evaluation.map(TaskEvaluator.Evaluation::outcome);
    }

    /** Returns the host that executes the item. */
    InventoryHost getTarget() {
        return evaluation.flatMap(TaskEvaluator.Evaluation::delegate).orElse(owner.state.host);
    }

    /** Returns the host that receives the facts and variables that would otherwise go to the given host. */
    HostState getFactOwner(HostState receiver) {
        return factOwner.map(expansion::getState).orElse(receiver);
    }

    boolean delegatesFacts() {
        return factOwner.isPresent();
    }

    Optional<HostStep> findStep() {
        return step;
    }

    boolean isSkipped() {
        return isSkipped;
    }

    boolean hasUnknownItem() {
        return loopVariables.values().stream().anyMatch(value -> value instanceof Variable || value instanceof LazyMap);
    }

    Optional<String> doubt() {
        return doubt;
    }

    Optional<String> possibleFailure() {
        return possibleFailure;
    }

    Trigger change() {
        return change;
    }

    List<String> listTopics() {
        return evaluation
                .map(TaskEvaluator.Evaluation::notifications)
                .orElseGet(() -> change.isNever()
                        ? List.of()
                        : new TaskEvaluator(createScope().withPlaceholders()).listTopics());
    }

    /** Returns the result, or throws a {@link MissingValueException}. */
    Map<Object, Object> getResult() {
        return result.get();
    }

    /** Returns whether the item has failed, even if the task ignores that. */
    boolean hasFailed() {
        return hasFailed;
    }

    Optional<Problem> findFailure() {
        return failure;
    }

    boolean endsLoop() {
        return endsLoop;
    }

    /** Returns whether the result must stay out of all output. */
    boolean isPrivate() {
        if (hasPrivateInput) {
            return true;
        }
        if (!(findOutcome().orElse(null) instanceof Outcome.Command command)) {
            return concealment == Concealment.ALL_VALUES && (hasFailed || step.isPresent());
        }
        var output = step.filter(HostStep::hasResult)
                .flatMap(done -> done.getResult().command());
        return concealment == Concealment.ALL_VALUES
                || (output.isPresent() && command.returnsPrivateData().test(output.get()));
    }

    /** Returns whether a secret is masked in the output. The output of a concealed command is never masked. */
    boolean hasMaskedOutput() {
        return getConcealment() != Concealment.ALL_VALUES
                && step.filter(done -> done.hasResult() && done.getResult().hasMaskedSecret())
                        .isPresent();
    }

    boolean isWaiting() {
        return continuation.isPresent();
    }

    Duration pause() {
        return pause;
    }

    void resume() {
        var next = continuation.orElseThrow();
        continuation = Optional.empty();
        pause = Duration.ZERO;
        try {
            next.run();
        } catch (JinjaException e) {
            failEvaluation(e);
        }
    }

    private void continueAfterStage(Duration delay, Runnable next) {
        pause = delay;
        continuation = Optional.of(next);
    }

    void startAfter(Duration delay) {
        continueAfterStage(delay, this::start);
        if (delay.isZero()) {
            resume();
        }
    }

    private TaskScope createScope() {
        return owner.createScope(locals);
    }

    private void start() {
        concealment = createScope().findConcealment();
        if (!checkConditions()) {
            isSkipped = true;
            return;
        }
        int maskedReads = expansion.maskedReads;
        try {
            evaluation = Optional.of(
                    trackPrivateReads(() -> stages.evaluate(task, () -> new TaskEvaluator(createScope()).evaluate())));
        } catch (MissingValueException e) {
            forecastUnknownArguments(e.subject());
            return;
        }
        var evaluated = evaluation.get();
        factOwner = evaluated.factOwner();
        if (condition.isNever() || (!canEngineDecideCondition(evaluated) && !decideCondition())) {
            isSkipped = true;
            evaluation = Optional.empty();
            return;
        }
        if ((owner.hasMaskedItems() || expansion.maskedReads > maskedReads)
                && !List.of("debug", "assert", "fail").contains(task.getModule())) {
            // The asterisks would replace a password in a file, or match every name in a shell.
            throw Refusals.create(
                    "expression-failed",
                    "the arguments use a result in which a secret is masked",
                    "set `no_log: true` on the task that registers the result");
        }
        if (!(evaluated.outcome() instanceof Outcome.Meta) && doubt.isEmpty()) {
            task.findRole().ifPresent(role -> owner.state.startedRoles.add(role.identity()));
        }
        attempt(evaluated);
    }

    private <T> T trackPrivateReads(Supplier<T> work) {
        int before = expansion.privateReads;
        try {
            return work.get();
        } finally {
            hasPrivateInput |= expansion.privateReads > before;
        }
    }

    private Concealment getConcealment() {
        return hasPrivateInput ? Concealment.ALL_VALUES : concealment;
    }

    /** Evaluates {@code when}. Returns false if the item is certain to be skipped. */
    private boolean checkConditions() {
        var scope = createScope();
        int privateReads = expansion.privateReads;
        for (var written : task.listConditions()) {
            if (condition.isNever()) {
                return false;
            }
            try {
                var changes = condition.isCertain() ? scope.findChangeTest(written) : Optional.<Trigger>empty();
                var planned = stages.evaluate(
                        task,
                        () -> typed.flatMap(
                                definition -> new TypedTask(scope, definition).findPlannedCondition(written)));
                if (planned.isPresent()) {
                    plannedConditions.add(planned.get());
                } else if (changes.isPresent()) {
                    condition = changes.get();
                } else if (!stages.evaluate(task, () -> scope.holds(List.of(written)))) {
                    return false;
                }
            } catch (MissingValueException e) {
                addDoubt(e.subject());
                SupportCheck.checkCondition(scope, written);
            } catch (JinjaException e) {
                // The message may quote a value.
                hasPrivateInput |= expansion.privateReads > privateReads;
                throw e;
            }
        }
        return !condition.isNever();
    }

    private void addDoubt(String subject) {
        if (doubt.isEmpty()) {
            doubt = Optional.of(subject);
        }
    }

    /** Returns whether the item is only a step, so that nothing in the interpreter depends on whether it runs. */
    private boolean canEngineDecideCondition(TaskEvaluator.Evaluation evaluated) {
        var outcome = evaluated.outcome();
        boolean isOneStep = outcome instanceof Outcome.Change
                || outcome instanceof Outcome.Message
                || (outcome instanceof Outcome.Command command && command.fact().isEmpty());
        // A handler that is not notified leaves its variable as it is.
        boolean mayKeepVariable = owner.register.isPresent() && !owner.notification.isCertain();
        return isOneStep
                && typed.map(RunbookPlay.Single::step)
                        .filter(StepSafeguards::mustSucceed)
                        .filter(StepSafeguards::isClusterWide)
                        .isEmpty()
                && !isJudged(evaluated)
                && !mayKeepVariable
                && condition.doubt().isEmpty();
    }

    /** Waits for the steps on which the item depends. Returns false if the item is skipped. */
    private boolean decideCondition() {
        var open = condition;
        condition = Trigger.ALWAYS;
        try {
            return stages.evaluate(task, open::holds);
        } catch (MissingValueException e) {
            addDoubt(e.subject());
            return true;
        }
    }

    /** Returns whether the interpreter must see the item's result before any later step runs. */
    private boolean isJudged(TaskEvaluator.Evaluation evaluated) {
        return evaluated.ignoresErrors()
                || evaluated.isInCheckMode()
                // A resume must check `creates` and `removes` again, which only the interpreter can do.
                || isGuarded(evaluated)
                || findModuleResult(evaluated)
                        .filter(source -> !source.observed().isEmpty())
                        .isPresent()
                || evaluated.retries() > 0
                || owner.state.rescueDepth > 0
                || owner.isInAlways
                || task.find("failed_when").isPresent()
                || TaskLoop.findControl(task, "break_when").isPresent()
                || (task.find("changed_when").isPresent()
                        && task.findConstantCondition("changed_when").isEmpty())
                // Only a verdict can tell the engine that a request has changed something.
                || (task.getModule().equals("uri")
                        && task.findConstantCondition("changed_when").orElse(false));
    }

    private static boolean isGuarded(TaskEvaluator.Evaluation evaluated) {
        return evaluated.outcome() instanceof Outcome.Command command
                && command.skipCheck().isPresent();
    }

    private void attempt(TaskEvaluator.Evaluation evaluated) {
        attempts++;
        step = Optional.empty();
        switch (evaluated.outcome()) {
            case Outcome.Include _, Outcome.Meta _, Outcome.Setup _ ->
                judge(evaluated, TaskResults.createPartial(Map.of()));
            case Outcome.Passed(var fields) -> judge(evaluated, TaskResults.create(fields));
            case Outcome.Failure(var _, var fields) -> judge(evaluated, TaskResults.createFailure(fields));
            case Outcome.Variables(var values, var fields) -> {
                values.forEach((name, value) -> variables.put(name, toVariable(value)));
                judge(evaluated, TaskResults.create(fields));
            }
            case Outcome.Skipped(var fields) -> {
                result = () -> TaskResults.createPartial(fields);
                doubt.ifPresent(subject -> forgetResult(subject, false));
            }
            case Outcome.Membership membership -> {
                var fields = TaskResults.createPartial(DynamicInventory.describe(task.getModule(), membership));
                fields.put("changed", expansion.dynamicInventory.isChangedBy(membership) && !repeatsEarlierItem());
                judge(evaluated, fields);
            }
            case Outcome.Pause(var duration, var prompt, var fields) -> {
                writeMessage("pausing for " + duration.toSeconds() + " s"
                        + prompt.map(text -> ": " + text).orElse(""));
                continueAfterStage(duration, () -> judge(evaluated, TaskResults.createPartial(fields)));
            }
            case Outcome.Message message -> printMessage(evaluated, message);
            case Outcome.Change bound -> prepareChange(evaluated, bound);
            case Outcome.Command command
            when command.skipCheck().isPresent() && !owner.hasLeftPathsInDoubt(this) -> checkPaths(evaluated, command);
            case Outcome.Command command -> runCommand(evaluated, command);
        }
    }

    /** The inventory changes only after the whole task, but Ansible lets an item see the hosts of the earlier items. */
    private boolean repeatsEarlierItem() {
        return owner.items.stream()
                        .filter(item -> item.findOutcome().equals(findOutcome()))
                        .count()
                > 1;
    }

    private static Optional<ModuleResult> findModuleResult(TaskEvaluator.Evaluation evaluated) {
        return evaluated.outcome() instanceof Outcome.Change bound ? bound.result() : Optional.empty();
    }

    private void prepareChange(TaskEvaluator.Evaluation evaluated, Outcome.Change bound) {
        var source = bound.result().filter(ModuleResult::needsEarlierState);
        if (source.isEmpty()) {
            writeChange(evaluated, bound);
            return;
        }
        continueAfterStage(Duration.ZERO, () -> {
            before = source.get().readBefore();
            if (before.backup().isPresent()) {
                writeAddedStep(evaluated, source.get().createBackupStep(before));
            }
            writeChange(evaluated, bound);
        });
    }

    private void writeChange(TaskEvaluator.Evaluation evaluated, Outcome.Change bound) {
        owner.state.moduleFlags.addAll(bound.flags());
        var written = write(
                createKind(bound.type(), evaluated, evaluated.timeout()),
                bound.parameters(),
                bound.type() instanceof CheckModeStep ? StepWriter.Effects.NONE : describeEffects(bound.destination()));
        awaitResult(evaluated, written, Trigger.of(written));
    }

    /** Writes a step to which the keywords that judge the task do not apply. */
    private void writeAddedStep(TaskEvaluator.Evaluation evaluated, Outcome.Change added) {
        var kind = new StepWriter.Kind(
                added.type(), evaluated.delegate().map(InventoryHost::name), false, Optional.empty());
        write(kind, added.parameters(), describeEffects(before.backup()));
    }

    Object toVariable(Object value) {
        if (doubt.isPresent()) {
            return Variable.unknown(doubt.get(), hasPrivateInput);
        }
        return hasPrivateInput ? Variable.ofPrivate(value) : value;
    }

    private void writeMessage(String shown) {
        var action = new ControllerEvaluatedAction.PrintMessage(shown);
        write(
                new StepWriter.Kind(ActionStep.MESSAGE, Optional.empty(), false, Optional.empty()),
                new ActionStep.Parameters(List.of(action)),
                StepWriter.Effects.NONE);
    }

    private void printMessage(TaskEvaluator.Evaluation evaluated, Outcome.Message message) {
        writeMessage(hasPrivateInput ? PrivateValues.HIDDEN_MESSAGE : message.text());
        var fields = TaskResults.createPartial(Map.of("msg", message.value()));
        if (isJudged(evaluated)) {
            judge(evaluated, fields);
        } else {
            acceptWithoutJudgment(() -> fields, Trigger.NEVER);
        }
    }

    /** Checks {@code creates} and {@code removes}. Ansible does not count such a task as skipped, so its keywords apply. */
    private void checkPaths(TaskEvaluator.Evaluation evaluated, Outcome.Command command) {
        var check = command.skipCheck().orElseThrow();
        Consumer<StepResult> proceed = found -> {
            if (found.status() == StepResult.Status.FAILED
                    || !found.command().map(CommandResult::stdout).orElse("").isEmpty()) {
                judge(evaluated, TaskResults.ofStep(check, found));
            } else {
                addVerdict(Verdict.Status.OK, false);
                runCommand(evaluated, command);
            }
        };
        var early = readEarly(evaluated, check);
        if (early.isPresent()) {
            proceed.accept(early.get());
            return;
        }
        var written = writeCommand(evaluated, check, /* needsOutput= */ true);
        step = Optional.of(written);
        continueAfterStage(Duration.ZERO, () -> {
            if (written.hasResult()) {
                proceed.accept(written.getResult());
            } else {
                addDoubt("the state of the path in `creates` or `removes`");
                runCommand(evaluated, command);
            }
        });
    }

    /** Evaluates {@code creates} and {@code removes} now. A check that cannot be made counts as a reason to skip. */
    private boolean wouldBeSkipped(Outcome.Command check) {
        var output = expansion.reads.read(getTarget(), check.action());
        return output.isEmpty() || !output.get().stdout().isEmpty();
    }

    private void runCommand(TaskEvaluator.Evaluation evaluated, Outcome.Command command) {
        skipCheck = command.skipCheck();
        command.fact()
                .ifPresent(
                        name -> facts.put(name, new Variable(() -> getFact(name), this::isPrivate, Optional.empty())));
        var early = readEarly(evaluated, command);
        if (early.isPresent()) {
            judge(evaluated, TaskResults.ofStep(command, early.get()));
            return;
        }
        var written = writeCommand(
                evaluated, command, owner.register.isPresent() || command.fact().isPresent() || isJudged(evaluated));
        awaitResult(evaluated, written, command.purpose() == Outcome.Purpose.PROGRAM ? condition : Trigger.NEVER);
    }

    private Object getFact(String name) {
        return LazyMap.lookUp(
                LazyMap.lookUp(getResult(), "ansible_facts") instanceof Map<?, ?> found ? found : Map.of(), name);
    }

    /** Performs one of our own reads without a step, if no earlier step can change the answer. */
    private Optional<StepResult> readEarly(TaskEvaluator.Evaluation evaluated, Outcome.Command command) {
        if (command.purpose() != Outcome.Purpose.READ
                || !stages.isUpToDate()
                || expansion.writer.hasPendingChanges(owner.state.name())
                || evaluated.retries() > 0
                || getConcealment() == Concealment.ALL_VALUES) {
            return Optional.empty();
        }
        // The first stage can become a saved plan, so private data is left to a step.
        var found = expansion
                .reads
                .read(getTarget(), command.action())
                .filter(output ->
                        !output.truncated() && !command.returnsPrivateData().test(output));
        if (found.isPresent() && command.fact().isEmpty() && !task.getModule().equals("find")) {
            expansion.reads.checkAgainBeforeRun(getTarget(), command.action(), found.get());
        }
        return found.map(StepResult::ofRead);
    }

    private void awaitResult(TaskEvaluator.Evaluation evaluated, HostStep written, Trigger changes) {
        step = Optional.of(written);
        if (isJudged(evaluated)) {
            continueAfterStage(Duration.ZERO, () -> judge(evaluated, readResult(evaluated, written)));
        } else {
            acceptWithoutJudgment(() -> readResult(evaluated, written), changes);
        }
    }

    private Map<Object, Object> readResult(TaskEvaluator.Evaluation evaluated, HostStep written) {
        if (!written.isPending() && !written.hasResult()) {
            written.finish(runProbe(evaluated));
            if (!written.hasResult()) {
                return TaskResults.createUnknown(
                        task.getModule(),
                        evaluated.outcome(),
                        written.createMissingResultError().subject());
            }
        }
        var fields = TaskResults.ofStep(evaluated.outcome(), written.getResult());
        findModuleResult(evaluated).ifPresent(source -> {
            int privateReads = expansion.privateReads;
            if (TaskResults.isSet(fields, "failed")) {
                source.addFailureFields(fields);
            } else if (!TaskResults.isSet(fields, "skipped")) {
                source.addFields(before, fields);
            }
            // A diff may contain a private file.
            hasPrivateInput |= expansion.privateReads > privateReads;
            source.findBackupRemoval(before, fields).ifPresent(removal -> writeAddedStep(evaluated, removal));
        });
        if (typed.isEmpty()
                && evaluated.outcome() instanceof Outcome.Change bound
                && TaskResults.isSet(fields, "failed")) {
            fields.putAll(new TreeMap<>(new TextModules(createScope()).describeFailedEdit(bound)));
        }
        if (typed.isPresent()
                && evaluated.outcome() instanceof Outcome.Change bound
                && task.getModule().equals("command")
                && written.getResult().command().isPresent()) {
            // As for the module, a command that has failed may have changed something.
            var call = typed.get().step().call().withHostParameters(Map.of(written.host, bound.parameters()));
            fields.put(
                    "changed",
                    !call.resolveStaticParameters(Map.of()).field("read_only").hasValue(true));
        }
        return fields;
    }

    /** Runs a command for a forecast, if both its author and the user permit that. */
    private Optional<StepResult> runProbe(TaskEvaluator.Evaluation evaluated) {
        if (evaluated.outcome() instanceof Outcome.Command command
                && evaluated.isSafeInCheckMode()
                && expansion.reader.allowsCommands()
                && (command.purpose() == Outcome.Purpose.PROGRAM
                        || (command.purpose() == Outcome.Purpose.REQUEST
                                && command.action().isObservation()
                                && !task.getModule().equals("wait_for")))
                && doubt.isEmpty()
                && condition.isCertain()
                && !isPrivate()) {
            expansion.hasEstimates = true;
            return expansion.reads.read(getTarget(), command.action()).map(StepResult::ofRead);
        }
        return Optional.empty();
    }

    /** Finishes an item whose failure would stop the stage. Its result is built only if a later task reads it. */
    private void acceptWithoutJudgment(Supplier<Map<Object, Object>> fields, Trigger changes) {
        var declared = task.findConstantCondition("changed_when");
        change =
                declared.map(isChanged -> isChanged ? condition : Trigger.NEVER).orElse(changes);
        result = () -> {
            if (!condition.holds()) {
                return TaskResults.SKIPPED;
            }
            var found = fields.get();
            if (declared.isPresent() && TaskResults.isKnown(found)) {
                found.put("changed", declared.get());
            }
            return found;
        };
        doubt.ifPresent(subject -> forgetResult(subject, !change.isNever()));
    }

    /** Applies {@code changed_when}, {@code failed_when} and {@code until} to the result of an attempt. */
    private void judge(TaskEvaluator.Evaluation evaluated, Map<Object, Object> fields) {
        result = () -> fields;
        try {
            if (evaluated.retries() > 0) {
                fields.put("attempts", attempts);
            }
            var cause = applyKeywords(evaluated, fields);
            if (evaluated.retries() > 0 && !holds(task.find("until")).orElse(cause.isEmpty())) {
                if (attempts <= evaluated.retries() && stages.isUpToDate()) {
                    addVerdict(Verdict.Status.RETRIED, TaskResults.isSet(fields, "changed"));
                    continueAfterStage(evaluated.delay(), () -> attempt(evaluated));
                    return;
                }
                fields.put("attempts", (long) evaluated.retries());
                fields.put("failed", true);
                var reason = task.find("until").isPresent()
                        ? describeCondition("until") + " is false"
                        : "the task still fails";
                cause = Optional.of(reason + " after " + attempts + " attempts"
                        + cause.map(text -> ": " + text).orElse(""));
            }
            boolean isChanged = TaskResults.isSet(fields, "changed");
            change = isChanged ? Trigger.ALWAYS : Trigger.NEVER;
            endsLoop = holds(TaskLoop.findControl(task, "break_when")).orElse(false) && doubt.isEmpty();
            if (cause.isPresent()) {
                fail(
                        Refusals.create(step.isPresent() ? "task-failed" : "assertion-failed", cause.get(), ""),
                        evaluated.ignoresErrors(),
                        isChanged);
            } else {
                addVerdict(Verdict.Status.OK, isChanged);
            }
            doubt.ifPresent(subject -> forgetResult(subject, isChanged));
        } catch (MissingValueException e) {
            SupportCheck.checkResultKeywords(createScope());
            expansion.hasEstimates |= TaskLoop.findControl(task, "break_when").isPresent();
            forgetResult(e.subject(), task.findConstantCondition("changed_when").orElse(true));
            if (!evaluated.ignoresErrors()
                    && (evaluated.retries() > 0
                            || task.findConstantCondition("failed_when").orElse(true))) {
                possibleFailure = Optional.of(e.subject());
            }
        }
    }

    private String describeCondition(String keyword) {
        return "the `" + keyword + "` condition" + (isPrivate() ? "" : " " + task.quoteCondition(keyword));
    }

    /** Sets the fields {@code changed} and {@code failed}. Returns the cause of a failure. */
    private Optional<String> applyKeywords(TaskEvaluator.Evaluation evaluated, Map<Object, Object> fields) {
        var keyword = "changed_when";
        try {
            holds(task.find(keyword)).ifPresent(isChanged -> fields.put("changed", isChanged));
            keyword = "failed_when";
            var fails = holds(task.find(keyword));
            if (fails.isPresent()) {
                fields.put("failed", fails.get());
                fields.put("failed_when_result", fails.get());
                return fails.get() ? Optional.of(describeCondition(keyword) + " is true") : Optional.empty();
            }
        } catch (JinjaException e) {
            if (!Refusals.isTaskFailure(e) || !stages.hasStarted()) {
                throw e;
            }
            fields.put("failed", true);
            fields.put(keyword + "_result", e.reason());
            return Optional.of("cannot evaluate `" + keyword + "`" + (isPrivate() ? "" : ": " + e.reason()));
        }
        if (!TaskResults.isSet(fields, "failed")) {
            return Optional.empty();
        }
        return Optional.of(
                evaluated.outcome() instanceof Outcome.Failure requested
                        ? requested.text()
                        : step.orElseThrow().getResult().message());
    }

    /** Evaluates a keyword that can use the item's own result. Returns empty if the task does not have the keyword. */
    private Optional<Boolean> holds(Optional<YamlValue> keyword) {
        if (keyword.isEmpty()) {
            return Optional.empty();
        }
        var visible = new HashMap<>(locals);
        visible.putAll(variables);
        owner.register.ifPresent(name -> visible.put(name, getResult()));
        getFactOwner(owner.state).moduleFacts.putAll(facts);
        int privateReads = expansion.privateReads;
        try {
            return Optional.of(
                    stages.evaluate(task, () -> owner.createScope(visible).holds(List.of(keyword.get()))));
        } catch (JinjaException e) {
            hasPrivateInput |= expansion.privateReads > privateReads;
            throw e;
        }
    }

    private void addVerdict(Verdict.Status status, boolean isChanged) {
        if (step.isEmpty() || !step.get().hasResult() || !isJudged(evaluation.orElseThrow())) {
            return;
        }
        var found = step.get().getResult();
        // A command that has timed out reports no change, but may have made one.
        boolean isIncomplete = found.status() == StepResult.Status.FAILED
                && found.command().isEmpty()
                && task.findConstantCondition("changed_when").orElse(true);
        stages.addVerdict(new Verdict(
                step.get().key(),
                status,
                (isChanged || isIncomplete) && !evaluation.orElseThrow().isInCheckMode()));
    }

    /** Handles an error in a template or an argument. Like Ansible's own errors, it can be ignored or rescued. */
    void failEvaluation(JinjaException error) {
        concealment = createScope().findConcealment();
        if (expansion.hasUnreadVariables && step.isEmpty() && error.kind() == JinjaException.Kind.UNDEFINED) {
            forecastUnknownArguments("the variables of an earlier task");
        } else if (!Refusals.isTaskFailure(error)) {
            expansion.report(describe(error));
            addVerdict(Verdict.Status.FAILED, true);
            suppressFollowOnErrors();
        } else if (decideCondition()) {
            // A `rescue` section may search the message for Ansible's words.
            var message = error.reason().replaceFirst("variable \"(\\w+)\" is undefined", "'$1' is undefined");
            result = () -> TaskResults.createFailure(Map.of("msg", message));
            fail(error, createScope().mayHaveFlag("ignore_errors", true), step.isPresent());
            doubt.ifPresent(subject -> forgetResult(subject, false));
        }
    }

    private void fail(JinjaException cause, boolean isIgnored, boolean isChanged) {
        boolean isHandled = isIgnored || owner.state.rescueDepth > 0;
        addVerdict(isHandled ? Verdict.Status.HANDLED : Verdict.Status.FAILED, isChanged);
        if (doubt.isPresent()) {
            possibleFailure = isIgnored ? Optional.empty() : doubt;
            if (Refusals.isTaskFailure(cause) && !isIgnored && !expansion.hasEstimates) {
                expansion.report(describe(cause)
                        .withHint("the task fails if the run reaches it")
                        .asWarning());
            }
            if (step.isEmpty()) {
                writeNote("may fail, depending on " + doubt.get(), StepWriter.Effects.NONE);
            }
            return;
        }
        hasFailed = true;
        failure = isIgnored ? Optional.empty() : Optional.of(describe(cause));
        if (!isHandled) {
            if (stages.hasStarted() && skipCheck.isPresent() && wouldBeSkipped(skipCheck.get())) {
                owner.recordPathsInDoubt(this);
            }
            if (expansion.failRun(describe(cause), owner.state.name())) {
                endsLoop |= !owner.isInAlways;
                suppressFollowOnErrors();
            }
        } else if (step.isEmpty()) {
            // No step reports this failure.
            expansion.report(describe(cause)
                    .withHint(isIgnored ? "the task ignores this error" : "a `rescue` section handles this error")
                    .asWarning());
        }
    }

    private Problem describe(JinjaException cause) {
        return Expansion.describe(cause, task, owner.state.name(), isPrivate() ? Concealment.ALL_VALUES : concealment);
    }

    /** Lets the search for problems continue, without reports about the variables that this task has not set. */
    private void suppressFollowOnErrors() {
        var refused = Refusals.create(Refusals.FOLLOW_ON, "", "");
        hasFailed = false;
        failure = Optional.empty();
        result = () -> {
            throw refused;
        };
        task.listFactNames().forEach(name -> variables.put(name, refused));
    }

    private void forgetResult(String subject, boolean mayChange) {
        var unknown =
                TaskResults.createUnknown(task.getModule(), findOutcome().orElseGet(Outcome.Passed::new), subject);
        result = () -> unknown;
        change = mayChange ? Trigger.unknown(subject) : Trigger.NEVER;
    }

    /** Lists an item whose arguments a forecast does not know, and checks as much of it as possible. */
    private void forecastUnknownArguments(String subject) {
        var module = task.getModule();
        var guess = trackPrivateReads(() -> SupportCheck.checkTask(createScope()));
        factOwner = TaskEvaluator.findFactOwner(createScope().withPlaceholders());
        if (List.of("group_by", "add_host").contains(module)) {
            expansion.dynamicInventory.markUndecided(
                    guess.orElse(null) instanceof Outcome.Membership(var member, var _)
                            ? Optional.of(member)
                            : Optional.empty(),
                    subject);
        }
        expansion.hasUnreadVariables |= module.equals("add_host")
                || (factOwner.isEmpty() && createScope().mayHaveFlag("delegate_facts", true));
        boolean onlyReads = List.of(
                                "set_fact", "group_by", "add_host", "pause", "include_vars", "debug", "assert", "fail")
                        .contains(module)
                || (guess.orElse(null) instanceof Outcome.Command command && command.purpose() == Outcome.Purpose.READ);
        task.listFactNames().forEach(name -> variables.put(name, Variable.unknown(subject, hasPrivateInput)));
        if (guess.orElse(null) instanceof Outcome.Command command) {
            command.fact().ifPresent(name -> facts.put(name, Variable.unknown(subject, hasPrivateInput)));
        }
        // Such a task may define any variable.
        expansion.hasEstimates |= module.matches("include_.*|meta|setup")
                || task.listFactNames().stream().anyMatch(name -> name.contains("{"));
        expansion.hasUnreadVariables |= module.equals("include_vars");
        expansion.mayUseAnyHost |= task.includes("tasks|role");
        possibleFailure = Optional.of(subject);
        forgetResult(
                subject,
                task.findConstantCondition("changed_when")
                        .orElse(!onlyReads || task.find("changed_when").isPresent()));
        if (module.equals("set_fact")) {
            return;
        }
        boolean mayWriteOnController =
                module.equals("fetch") || task.findInherited("delegate_to").isPresent() || isLocal(owner.state.host);
        var effects = new StepWriter.Effects(
                true, mayWriteOnController ? Optional.of(PlaybookFiles.ANYWHERE) : Optional.empty());
        var written =
                writeNote("known during the run: needs " + subject, onlyReads ? StepWriter.Effects.NONE : effects);
        step = Optional.of(written);
        result = () -> {
            var missing = written.createMissingResultError();
            if (missing.isPending() || guess.isEmpty()) {
                throw missing;
            }
            return TaskResults.createUnknown(task.getModule(), guess.get(), missing.subject());
        };
    }

    private static boolean isLocal(InventoryHost host) {
        return host.connection() instanceof HostConnectionConfig.LocalConnection;
    }

    private StepWriter.Effects describeEffects(Optional<String> destination) {
        if (typed.isPresent() && List.of("debug", "assert").contains(task.getModule())) {
            return StepWriter.Effects.NONE;
        }
        // A step such as snapshot writes on the controller.
        boolean mayDownload = task.getModule().equals("fetch")
                || typed.map(RunbookPlay.Single::step)
                        .filter(StepSafeguards::mustSucceed)
                        .isPresent();
        if (!isLocal(getTarget()) && !mayDownload) {
            return new StepWriter.Effects(true, Optional.empty());
        }
        var path = destination
                .filter(text -> text.matches("/\\p{Print}*"))
                .map(Path::of)
                .orElse(PlaybookFiles.ANYWHERE);
        return new StepWriter.Effects(true, Optional.of(path.normalize()));
    }

    private StepWriter.Kind createKind(
            StepType<?> type, TaskEvaluator.Evaluation evaluated, Optional<Duration> timeout) {
        return new StepWriter.Kind(type, evaluated.delegate().map(InventoryHost::name), isJudged(evaluated), timeout);
    }

    private HostStep writeCommand(TaskEvaluator.Evaluation evaluated, Outcome.Command command, boolean needsOutput) {
        var action = command.action();
        if (needsOutput) {
            action = action.withOptions(action.options().orElseThrow().withResultName(expansion.createResultName()));
        }
        var effects =
                command.purpose() == Outcome.Purpose.READ ? StepWriter.Effects.NONE : describeEffects(Optional.empty());
        return write(
                createKind(ActionStep.COMMAND, evaluated, Optional.empty()),
                new ActionStep.Parameters(List.of(action)),
                effects);
    }

    private HostStep writeNote(String note, StepWriter.Effects effects) {
        var kind = new StepWriter.Kind(
                effects.affectsReads() ? ActionStep.UNKNOWN : ActionStep.CHECK,
                Optional.empty(),
                false,
                Optional.empty());
        return write(kind, new ActionStep.Parameters(List.of()), effects, Optional.of(note));
    }

    private HostStep write(StepWriter.Kind kind, Record parameters, StepWriter.Effects effects) {
        return write(
                kind,
                parameters,
                effects,
                doubt.map(subject -> "known during the run: whether this step runs depends on " + subject));
    }

    private HostStep write(
            StepWriter.Kind kind, Record parameters, StepWriter.Effects effects, Optional<String> uncertainty) {
        var name = new TaskLoop(createScope()).describe(loopVariables, getConcealment());
        var position = task.own().position();
        var part =
                new HostStep(owner.state.name(), "\"" + name + "\" (" + position.file() + ":" + position.line() + ")");
        var triggers = new ArrayList<HostTask.Cause>();
        for (var cause : condition.resolve().steps()) {
            triggers.add(new HostTask.Cause(cause.key().step(), cause.host, cause.task));
        }
        var hostTask = new HostTask(
                List.copyOf(triggers),
                uncertainty,
                getConcealment(),
                typed.isPresent() && (owner.register.isPresent() || kind.isJudged()),
                List.copyOf(plannedConditions));
        expansion.writer.add(new StepWriter.Entry(
                part,
                kind,
                attempts > 1 ? name + " (attempt " + attempts + ")" : name,
                task.getCall().key(),
                parameters,
                hostTask,
                effects));
        return part;
    }
}
