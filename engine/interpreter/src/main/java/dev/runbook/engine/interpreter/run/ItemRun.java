package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.MessageText;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.modules.ControlCall;
import dev.runbook.engine.interpreter.modules.Evaluation;
import dev.runbook.engine.interpreter.modules.TaskEvaluator;
import dev.runbook.engine.interpreter.modules.TaskResults;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.interpreter.stage.Trigger;
import dev.runbook.engine.interpreter.stage.Verdict;
import dev.runbook.engine.interpreter.variables.HostData;
import dev.runbook.engine.interpreter.variables.TaskLoop;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.interpreter.variables.Variable;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.TaskStatus;
import dev.runbook.engine.language.expression.MissingValueException;
import dev.runbook.engine.language.expression.Privacy;
import dev.runbook.engine.language.expression.Value;
import dev.runbook.engine.language.inventory.GroupMembership;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs one item of a task on one host: evaluates it, writes its step, and has its result judged. The order is that
 * of {@code TaskExecutor._execute} in ansible-core.
 */
final class ItemRun {
    /** What to do after the stage has ended and the pause has passed. {@code reads} only makes the reads of that work. */
    private record Continuation(Duration pause, Runnable reads, Runnable work) {}

    final TaskRun owner;
    final Task task;
    final VariableSources sources;
    final Map<String, Object> loopVariables;

    /** The loop variables, and the variables of the earlier items. */
    final Map<String, Object> locals;

    final ItemSecrecy secrecy;
    final ItemCondition condition;
    final ItemResult result = new ItemResult();

    /** The host that receives the facts and variables, for {@code delegate_facts}. */
    Optional<InventoryHost> factOwner = Optional.empty();

    Optional<Evaluation> evaluation = Optional.empty();

    /** The step of the current attempt. */
    Optional<HostStep> step = Optional.empty();

    long attempts;

    private boolean isSkipped;
    private boolean hasBegunCommand;
    private Optional<Continuation> continuation = Optional.empty();

    /** Creates an item that also sees the variables {@code earlier} of the previous items. */
    ItemRun(TaskRun owner, Map<String, Object> loopVariables, Map<String, Object> earlier, Optional<String> doubt) {
        this.owner = owner;
        this.loopVariables = loopVariables;
        task = owner.task;
        sources = owner.sources;
        secrecy = new ItemSecrecy(owner.itemPrivacy());
        condition = new ItemCondition(sources, task, owner.notification, doubt);
        result.set(condition::createSkippedResult);
        locals = new HashMap<>(earlier);
        locals.putAll(exportLoopVariables());
    }

    /** Returns the loop variables for a scope, in which a private item stays private. */
    Map<String, Object> exportLoopVariables() {
        var exported = new HashMap<>(loopVariables);
        exported.replaceAll((_, value) -> secrecy.protect(value));
        return exported;
    }

    /** Returns what the item does, or empty if it is skipped or could not be evaluated. */
    Optional<ModuleCall> findCall() {
        return evaluation.map(Evaluation::call);
    }

    /** Returns the host that executes the item. */
    InventoryHost getTarget() {
        return evaluation.flatMap(Evaluation::delegate).orElse(owner.state.host());
    }

    /** Returns the host that receives the facts and variables that would otherwise go to the given host. */
    HostData getFactOwner(HostState receiver) {
        return factOwner.map(sources.inventory()::getData).orElse(receiver.data);
    }

    Optional<RunbookPlay.Single> findTypedStep() {
        return sources.typedSteps().find(task);
    }

    boolean has(ModuleTrait trait) {
        return sources.modules().has(task, trait);
    }

    boolean isSkipped() {
        return isSkipped;
    }

    void skip() {
        isSkipped = true;
        evaluation = Optional.empty();
    }

    boolean hasUnknownItem() {
        return loopVariables.values().stream().anyMatch(value -> value instanceof Variable || value instanceof LazyMap);
    }

    Optional<String> doubt() {
        return condition.doubt();
    }

    List<String> listTopics() {
        if (evaluation.isPresent()) {
            return evaluation.get().notifications();
        }
        return result.change.isNever()
                ? List.of()
                : createScope().withPlaceholders().keywords().listTopics();
    }

    /** Returns whether the result must stay out of all output. */
    boolean isPrivate() {
        if (secrecy.hasPrivateInput()) {
            return true;
        }
        if (!(findCall().orElse(null) instanceof ModuleCall.Command command)) {
            return secrecy.hidesAllValues() && (result.hasFailed || step.isPresent());
        }
        var output = step.flatMap(HostStep::findResult).flatMap(StepResult::command);
        return secrecy.hidesAllValues() || (output.isPresent() && isPrivate(command, output.get()));
    }

    private static boolean isPrivate(ModuleCall.Command command, CommandResult output) {
        return output.hasUnmaskedSecret() || command.returnsPrivateData().test(output);
    }

    /** Returns whether a secret is masked in the output. The output of a concealed command is never masked. */
    boolean hasMaskedOutput() {
        return !secrecy.hidesAllValues()
                && step.flatMap(HostStep::findResult)
                        .filter(StepResult::hasMaskedSecret)
                        .isPresent();
    }

    /** Returns a value that the item has computed, for a variable of a later task. */
    Object toVariable(Object value) {
        return doubt().isPresent()
                ? Variable.unknown(doubt().get(), secrecy.hasPrivateInput())
                : secrecy.protect(value);
    }

    GroupMembership toMembership(ModuleCall.Membership change) {
        return new GroupMembership(
                change.host(), change.groups(), change.parents(), task.own().position());
    }

    /** Makes the result unknown in a forecast, because it depends on {@code subject}. */
    void forgetResult(String subject, boolean mayChange) {
        result.forget(findCall().orElseGet(ModuleCall.Passed::new), subject, mayChange);
    }

    boolean isWaiting() {
        return continuation.isPresent();
    }

    Duration pause() {
        return continuation.orElseThrow().pause();
    }

    void resume() {
        var next = continuation.orElseThrow();
        continuation = Optional.empty();
        try {
            next.work().run();
        } catch (JinjaException e) {
            failEvaluation(e);
        }
    }

    /** Makes the reads with which {@link #resume} would begin, unless the item has been resumed. */
    void previewContinuation() {
        continuation.ifPresent(next -> previewReads(next.reads()));
    }

    /** Makes the reads of an item that is then discarded. */
    void previewStart() {
        previewReads(this::readForStart);
    }

    private void previewReads(Runnable reads) {
        var _ = sources.privacy().preview(() -> {
            reads.run();
            return true;
        });
    }

    void continueAfterStage(Duration pause, Runnable work) {
        continueAfterStage(pause, () -> {}, work);
    }

    private void continueAfterStage(Duration pause, Runnable reads, Runnable work) {
        continuation = Optional.of(new Continuation(pause, reads, work));
    }

    void startAfter(Duration delay) {
        continueAfterStage(delay, () -> new ItemRun(owner, loopVariables, locals, doubt()).readForStart(), this::start);
        if (delay.isZero()) {
            resume();
        }
    }

    TaskScope createScope() {
        return owner.createScope(locals);
    }

    /** Describes the item for the output, and keeps its label for the result of the task. */
    TaskLoop.Description describe() {
        var description = new TaskLoop(createScope()).describe(loopVariables, secrecy.concealment());
        result.label = description.label();
        return description;
    }

    void failEvaluation(JinjaException error) {
        new ItemJudge(this).failEvaluation(error);
    }

    private boolean checkCondition() {
        secrecy.request(createScope().findConcealment());
        return condition.check(createScope(), secrecy);
    }

    private Value<Evaluation> evaluate(Supplier<TaskScope> scope) {
        return sources.privacy()
                .resolve(task, () -> new TaskEvaluator(sources, scope.get(), owner.state.rescueDepth > 0).evaluate());
    }

    /**
     * Evaluates an item of which the engine may still decide that it is skipped. A lookup that runs a command or writes a
     * file must wait for that decision. Returns empty if the item is skipped.
     */
    private Optional<Value<Evaluation>> evaluateUnlessSkipped() {
        if (!condition.trigger().isCertain()) {
            var value = evaluate(() -> createScope().withoutRunTimeLookups());
            if (!(value instanceof Value.Unknown<Evaluation>)) {
                return Optional.of(value);
            }
            if (sources.stages().isUpToDate() && !condition.decide()) {
                return Optional.empty();
            }
        }
        return Optional.of(evaluate(this::createScope));
    }

    private boolean isTriggered(Evaluation evaluated) {
        return !condition.trigger().isNever() && (canEngineDecideCondition(evaluated) || condition.decide());
    }

    /** Evaluates the item like {@link #start}, but does not begin its work. Returns false if the item is skipped. */
    boolean evaluateForPreview() {
        if (!checkCondition()) {
            return false;
        }
        evaluation = Optional.of(secrecy.use(evaluate(this::createScope)));
        return isTriggered(evaluation.get());
    }

    /**
     * Returns whether the later items of the loop may run before this item is judged. As in Ansible, a failure does not end
     * a loop, so the judgment only has to be possible afterwards.
     */
    boolean canBeJudgedLater() {
        var evaluated = evaluation.orElse(null);
        // A crash loses hidden output, and a resume cannot repeat the command after a later change.
        if (evaluated == null
                || evaluated.retries() > 0
                || secrecy.hidesAllValues()
                || findTypedStep().isPresent()) {
            return false;
        }
        // A condition can read a file on the controller, which the next item might change.
        if (ItemWriter.isLocal(getTarget()) && (hasExpression("changed_when") || hasExpression("failed_when"))) {
            return false;
        }
        if (evaluated.call() instanceof ModuleCall.Command command) {
            return command.skipCheck().isEmpty() && command.fact().isEmpty();
        }
        return evaluated.call() instanceof ModuleCall.Step call
                && call.destination().isPresent()
                && !call.report().readsHost()
                && !call.report().needsEarlierState();
    }

    private boolean hasExpression(String keyword) {
        return task.find(keyword).isPresent()
                && task.findConstantCondition(keyword).isEmpty();
    }

    /** The plan of a step assumes that the earlier steps succeed, which must not matter after a step that may fail. */
    boolean writesSamePathAs(ItemRun other) {
        if (findCall().orElse(null) instanceof ModuleCall.Step own
                && other.findCall().orElse(null) instanceof ModuleCall.Step theirs) {
            var first = own.destination().orElse("").replaceFirst("/*$", "/");
            var second = theirs.destination().orElse("").replaceFirst("/*$", "/");
            return first.startsWith(second) || second.startsWith(first);
        }
        return false;
    }

    private void readForStart() {
        if (evaluateForPreview() && findCall().orElseThrow() instanceof ModuleCall.Command command) {
            var _ = readEarly(evaluation.orElseThrow(), command.skipCheck().orElse(command));
        }
    }

    private void start() {
        var value = checkCondition() ? evaluateUnlessSkipped().orElse(null) : null;
        if (!loopVariables.isEmpty() && !(value instanceof Value.Failed)) {
            checkLabel(/* isRun= */ value != null);
        }
        if (value == null) {
            isSkipped = true;
            return;
        }
        Evaluation evaluated;
        try {
            evaluated = secrecy.use(value);
        } catch (MissingValueException e) {
            new ItemForecast(this).listWithUnknownArguments(e.subject());
            return;
        }
        evaluation = Optional.of(evaluated);
        factOwner = evaluated.factOwner();
        if (!isTriggered(evaluated)) {
            skip();
            return;
        }
        if (value.privacy().or(owner.itemPrivacy()).isMasked() && !has(ModuleTrait.ONLY_REPORTS)) {
            // The asterisks would replace a password in a file, or match every name in a shell.
            throw Refusals.create(
                    "secret-use",
                    "the arguments use a result in which a secret is masked",
                    "set `no_log: true` on the task that registers the result");
        }
        if (!(evaluated.call() instanceof ControlCall.Meta) && doubt().isEmpty()) {
            task.findRole().ifPresent(role -> owner.state.startedRoles.add(role.identity()));
        }
        attempt(evaluated);
    }

    /** Ansible evaluates the label after the item, even after a skipped one, and then fails the item if that is undefined. */
    private void checkLabel(boolean isRun) {
        boolean setsVariables = has(ModuleTrait.SETS_NAMED_VARIABLES) || has(ModuleTrait.SETS_ANY_VARIABLE);
        if (TaskLoop.findControl(task, "label").isEmpty()
                || (isRun && setsVariables)
                || sources.stages().limits().hasUnreadVariables()) {
            return;
        }
        var visible = new HashMap<>(locals);
        owner.register.ifPresent(
                name -> visible.put(name, isRun ? Variable.unknown("the result of the item", false) : result.get()));
        new TaskLoop(owner.createScope(visible)).requireDefinedLabel();
    }

    /** Returns whether the item is only a step, so that nothing in the interpreter depends on whether it runs. */
    private boolean canEngineDecideCondition(Evaluation evaluated) {
        var call = evaluated.call();
        boolean isOneStep = call instanceof ModuleCall.Step
                || call instanceof ModuleCall.Message
                || (call instanceof ModuleCall.Command command && command.fact().isEmpty());
        // A handler that is not notified leaves its variable as it is.
        boolean mayKeepVariable = owner.register.isPresent() && !owner.notification.isCertain();
        return isOneStep
                && findTypedStep()
                        .map(RunbookPlay.Single::step)
                        .filter(StepSafeguards::mustSucceed)
                        .filter(StepSafeguards::isClusterWide)
                        .isEmpty()
                && !new ItemJudge(this).mustSeeResult()
                && !mayKeepVariable
                && condition.trigger().doubt().isEmpty();
    }

    void attempt(Evaluation evaluated) {
        attempts++;
        step = Optional.empty();
        var judge = new ItemJudge(this);
        switch (evaluated.call()) {
            case ModuleCall.Control _, ModuleCall.GatherFacts _ -> judge.judge(TaskResults.createPartial(Map.of()));
            case ModuleCall.Passed passed -> judge.judge(TaskResults.create(passed.fields()));
            case ModuleCall.Failure failure -> judge.judge(TaskResults.createFailure(failure.fields()));
            case ModuleCall.Variables set -> {
                set.values().forEach((name, value) -> result.variables.put(name, toVariable(value)));
                if (set.origin() == ModuleCall.Variables.Origin.FACT) {
                    result.facts.putAll(result.variables);
                }
                judge.judge(TaskResults.create(set.fields()));
            }
            case ModuleCall.Skipped skipped -> {
                result.set(() -> TaskResults.createPartial(skipped.fields()));
                result.setOutcome(TaskStatus.SKIPPED, false);
                doubt().ifPresent(subject -> forgetResult(subject, false));
            }
            case ModuleCall.Membership membership -> {
                var fields = TaskResults.createPartial(membership.fields());
                fields.put("changed", sources.inventory().isChangedBy(membership) && !repeatsEarlierItem(membership));
                judge.judge(fields);
            }
            case ModuleCall.Pause(var duration, var prompt, var fields) -> {
                new ItemWriter(this)
                        .writePause("pausing for " + duration.toSeconds() + " s"
                                + prompt.map(text -> ": " + text).orElse(""));
                continueAfterStage(duration, () -> judge.judge(TaskResults.createPartial(fields)));
            }
            case ModuleCall.Prompt prompt -> {
                new ItemWriter(this).writePause("asking for input: " + prompt.text());
                continueAfterStage(Duration.ZERO, () -> judge.judge(ask(prompt)));
            }
            case ModuleCall.Message message -> printMessage(message);
            case ModuleCall.Step call -> prepareStep(evaluated, call);
            case ModuleCall.Command command when needsCheck(command) -> checkPaths(evaluated, command);
            case ModuleCall.Command command -> runCommand(evaluated, command);
        }
    }

    /** The inventory changes only after the whole task, but Ansible lets an item see the hosts of the earlier items. */
    private boolean repeatsEarlierItem(ModuleCall.Membership own) {
        int count = 0;
        for (var item : owner.items) {
            if (item.findCall().orElse(null) instanceof ModuleCall.Membership other
                    && toMembership(other).equals(toMembership(own))
                    && other.variables().equals(own.variables())) {
                count++;
            }
        }
        return count > 1;
    }

    private Map<Object, Object> ask(ModuleCall.Prompt prompt) {
        secrecy.use(new Value.Known<>(prompt, Privacy.of(!prompt.echoes())));
        if (sources.stages().isForecast()) {
            return TaskResults.createUnknown(prompt, "the answer to \"" + task.describe() + "\"");
        }
        var answer = sources.reader()
                .ask(prompt.text(), prompt.echoes())
                .orElseThrow(() -> Refusals.create("task-failed", "the run was interrupted at this prompt", ""));
        return TaskResults.createPartial(prompt.fields().apply(answer));
    }

    private void printMessage(ModuleCall.Message message) {
        new ItemWriter(this).writeMessage(secrecy.hasPrivateInput() ? MessageText.HIDDEN : message.text());
        var fields = TaskResults.create(Map.of(message.field(), message.value()));
        // `debug: {var: failed}` must not make the task fail.
        fields.put("failed", false);
        var judge = new ItemJudge(this);
        if (judge.mustSeeResult()) {
            judge.judge(fields);
        } else {
            judge.accept(() -> fields, Trigger.NEVER);
        }
    }

    private void prepareStep(Evaluation evaluated, ModuleCall.Step call) {
        if (!call.report().needsEarlierState()) {
            runStep(evaluated, call);
            return;
        }
        continueAfterStage(Duration.ZERO, call.report()::prepare, () -> {
            call.report().prepare();
            runStep(evaluated, call);
        });
    }

    private void runStep(Evaluation evaluated, ModuleCall.Step call) {
        if (!call.isPrediction()) {
            owner.state.data.addModuleFlags(evaluated.flags());
        }
        var written = new ItemWriter(this).writeStep(call, evaluated.timeout());
        awaitResult(evaluated, written, Trigger.of(written));
    }

    private boolean needsCheck(ModuleCall.Command command) {
        var check = findSkipCheck(command);
        return check.isPresent()
                && !owner.hasLeftPathsInDoubt(this)
                && !sources.reader().takePassedCheck(check.get());
    }

    private Optional<HostReader.Read> findSkipCheck(ModuleCall.Command command) {
        return command.skipCheck()
                .map(check -> new HostReader.Read(getTarget(), check.action(), /* followsFailure= */ false));
    }

    /** Checks {@code creates} and {@code removes}. Ansible does not count such a task as skipped, so its keywords apply. */
    private void checkPaths(Evaluation evaluated, ModuleCall.Command command) {
        var check = command.skipCheck().orElseThrow();
        Consumer<StepResult> proceed = found -> {
            if (found.status() == StepResult.Status.FAILED
                    || !found.command().map(CommandResult::stdout).orElse("").isEmpty()) {
                new ItemJudge(this).judge(TaskResults.ofStep(check, found));
            } else {
                new ItemJudge(this).addVerdict(Verdict.Status.OK, false);
                runCommand(evaluated, command);
            }
        };
        var early = readEarly(evaluated, check);
        if (early.isPresent()) {
            proceed.accept(early.get());
            return;
        }
        var written = new ItemWriter(this).writeCommand(check, /* needsOutput= */ true);
        step = Optional.of(written);
        continueAfterStage(Duration.ZERO, () -> {
            if (written.hasResult()) {
                proceed.accept(written.getResult());
            } else {
                condition.addDoubt("the state of the path in `creates` or `removes`");
                runCommand(evaluated, command);
            }
        });
    }

    /**
     * Returns whether a command that has begun would now be skipped. A check that cannot be made counts as a reason to
     * skip.
     */
    boolean wouldSkipOwnCommand() {
        if (!hasBegunCommand
                || !(findCall().orElse(null) instanceof ModuleCall.Command command)
                || command.skipCheck().isEmpty()) {
            return false;
        }
        var output = sources.reads().read(getTarget(), command.skipCheck().get().action(), /* followsFailure= */ true);
        return output.isEmpty() || !output.get().stdout().isEmpty();
    }

    private void runCommand(Evaluation evaluated, ModuleCall.Command command) {
        hasBegunCommand = true;
        command.fact()
                .ifPresent(name -> result.facts.put(name, Variable.computed(() -> getFact(name), this::isPrivate)));
        var judge = new ItemJudge(this);
        var early = readEarly(evaluated, command);
        if (early.isPresent()) {
            judge.judge(TaskResults.ofStep(command, early.get()));
            return;
        }
        var written = new ItemWriter(this)
                .writeCommand(
                        command, owner.register.isPresent() || command.fact().isPresent() || judge.mustSeeResult());
        findSkipCheck(command).ifPresent(written::setSkipCheck);
        awaitResult(
                evaluated,
                written,
                command.purpose() == ModuleCall.Purpose.PROGRAM ? condition.trigger() : Trigger.NEVER);
    }

    private Object getFact(String name) {
        return LazyMap.lookUp(
                LazyMap.lookUp(result.get(), "ansible_facts") instanceof Map<?, ?> found ? found : Map.of(), name);
    }

    /** Performs one of our own reads without a step, if no earlier step can change the answer. */
    private Optional<StepResult> readEarly(Evaluation evaluated, ModuleCall.Command command) {
        var stages = sources.stages();
        if (command.purpose() != ModuleCall.Purpose.READ || evaluated.retries() > 0 || secrecy.hidesAllValues()) {
            return Optional.empty();
        }
        boolean isCurrent = stages.isUpToDate() && !stages.writer().hasPendingChanges(owner.state.name());
        boolean isRepeated =
                !(isCurrent && stages.isFirstStage()) && sources.reader().repeatsLaterRead(task.formatLocation());
        if (!isCurrent && !isRepeated) {
            return Optional.empty();
        }
        // The first stage can become a saved plan, so private data is left to a step.
        var found = sources.reads()
                .read(getTarget(), command.action())
                .filter(output -> !output.truncated() && !isPrivate(command, output));
        if (found.isPresent() && command.isStable()) {
            sources.reads().checkAgainBeforeRun(getTarget(), command.action(), found.get());
        } else if (found.isPresent()) {
            sources.reader().noteUnstableRead();
        }
        return found.map(StepResult::ofRead);
    }

    private void awaitResult(Evaluation evaluated, HostStep written, Trigger changes) {
        step = Optional.of(written);
        var judge = new ItemJudge(this);
        if (judge.mustSeeResult()) {
            continueAfterStage(
                    Duration.ZERO,
                    () -> readForResult(evaluated, written),
                    () -> judge.judge(readResult(evaluated, written)));
        } else {
            judge.accept(() -> readResult(evaluated, written), changes);
        }
    }

    private void readForResult(Evaluation evaluated, HostStep written) {
        if (!written.hasResult()) {
            var _ = new ItemForecast(this).runProbe(evaluated);
        } else if (evaluated.call() instanceof ModuleCall.Step call) {
            var _ = TaskResults.ofStep(call, written.getResult());
        }
    }

    private Map<Object, Object> readResult(Evaluation evaluated, HostStep written) {
        var call = evaluated.call();
        if (!written.isPending() && !written.hasResult()) {
            written.finish(new ItemForecast(this).runProbe(evaluated));
            if (!written.hasResult()) {
                return TaskResults.createUnknown(
                        call, written.createMissingResultError().subject());
            }
        }
        var found = written.getResult();
        // A field such as a diff may contain a private file.
        return secrecy.use(sources.privacy().track(() -> {
            var fields = TaskResults.ofStep(call, found);
            TaskResults.addTimeLimit(fields, found, task, evaluated);
            return fields;
        }));
    }
}
