package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.api.model.RunTimeText;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.DeferredValues;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Expands one task on one host: evaluates it for each item, writes its steps, and records its result. */
final class TaskRun {
    /** A dynamic include that the host has reached under a condition. */
    record Inclusion(Map<String, Object> arguments, Map<String, Object> loopVariables, Condition condition) {}

    /** Every exit status and HTTP status, except those that mean a timeout or a cancellation. */
    private static final List<Integer> ANY_STATUS = IntStream.range(0, 600)
            .filter(code -> code != 124 && code != 137 && code != 143)
            .boxed()
            .toList();

    private static final List<String> UNAVAILABLE_COMMAND_FIELDS =
            List.of("msg", "start", "end", "delta", "attempts", "failed_when_result", "exception");

    private static final RunTimeText FAILED_WHEN = RunTimeText.of("the condition of `failed_when` is true");

    private static final Map<Object, Object> SKIPPED =
            Map.of("changed", false, "skipped", true, "skip_reason", "Conditional result was False");

    final List<Inclusion> inclusions = new ArrayList<>();
    final Map<String, List<Condition>> notifications = new LinkedHashMap<>();
    final Map<String, Condition> metaActions = new LinkedHashMap<>();

    private final Expansion expansion;
    private final Branches branches;
    private final Play play;
    private final Task task;
    private final HostState state;

    /** The hosts that receive the task's variables. With {@code run_once}, these are all hosts of the batch. */
    private final Collection<HostState> receivers;

    private final boolean isRescued;
    private final Optional<String> register;
    private String name;
    private Concealment concealment = Concealment.NONE;
    private Optional<InventoryHost> delegate = Optional.empty();

    TaskRun(
            Expansion expansion,
            Play play,
            Task task,
            HostState state,
            Collection<HostState> receivers,
            boolean isRescued) {
        this.expansion = expansion;
        this.branches = expansion.branches;
        this.play = play;
        this.task = task;
        this.state = state;
        this.receivers = receivers;
        this.isRescued = isRescued;
        register = task.find("register").map(value -> String.valueOf(value.toJavaValue()));
        name = task.describe();
    }

    private TaskScope createScope(Map<String, Object> locals) {
        return new TaskScope(expansion, play, task, state, locals);
    }

    void run(Condition base) {
        concealment = createScope(Map.of()).findConcealment();
        int failures = expansion.countFailures();
        var results = new LinkedHashMap<Condition, Map<Object, Object>>();
        if (!TaskLoop.hasLoop(task)) {
            results.put(base, runItem(base, Map.of()));
        } else {
            for (var loop : explore(base, () -> new TaskLoop(createScope(Map.of())).listIterations())) {
                results.put(
                        loop.condition(),
                        runItems(loop.condition(), loop.value().orElseThrow()));
            }
        }
        var refused = Refusals.create(Refusals.FOLLOW_ON, "", "");
        boolean hasFailed = expansion.countFailures() > failures || results.isEmpty();
        register.ifPresent(variable -> assign(variable, base, hasFailed ? refused : branches.combine(results)));
        if (hasFailed && task.getModule().equals("set_fact")) {
            FreeForm.parse(task.getCall().value(), false).keySet().forEach(variable -> assign(variable, base, refused));
        }
    }

    private void assign(String variable, Condition condition, Object value) {
        receivers.forEach(host -> HostState.assign(host.variables, variable, condition, value));
    }

    private Map<Object, Object> runItems(Condition condition, List<Map<String, Object>> iterations) {
        var items = new ArrayList<Map<Object, Object>>();
        for (var locals : iterations) {
            // As in Ansible, the registered variable holds the result of the previous item.
            var visible = new HashMap<>(locals);
            if (register.isPresent() && !items.isEmpty()) {
                visible.put(register.get(), items.getLast());
            }
            var result = new LinkedHashMap<>(runItem(condition, visible));
            result.putAll(locals);
            items.add(result);
        }
        var all = new LinkedHashMap<Object, Object>(Map.of("results", items));
        all.put(LazyMap.UNAVAILABLE_KEYS, List.of("msg", "skipped_reason"));
        for (var flag : List.of("changed", "failed", "skipped")) {
            boolean needsAll = flag.equals("skipped");
            var values = items.stream()
                    .map(item -> item.getOrDefault(flag, false))
                    .distinct()
                    .toList();
            var open = values.stream()
                    .filter(JinjaValue.Deferred.class::isInstance)
                    .map(TaskRun::formatFlag)
                    .toList();
            all.put(
                    flag,
                    values.contains(!needsAll)
                            ? (Object) !needsAll
                            : open.isEmpty()
                                    ? (Object) needsAll
                                    : branches.defer("(" + String.join(needsAll ? " and " : " or ", open) + ")"));
        }
        return all;
    }

    private static String formatFlag(Object value) {
        return "(" + DeferredValues.format(value) + " | default(false))";
    }

    /** Returns the successful branches of an evaluation, and reports the others. */
    private <T> List<Branches.Branch<T>> explore(Condition base, Supplier<T> evaluation) {
        var found = branches.explore(base, evaluation);
        for (var branch : found) {
            branch.assumptions().forEach((condition, message) -> {
                if (expansion.assumptions.add(condition)) {
                    writeCheck(
                            condition,
                            "an earlier task has the result that the plan has used",
                            RunTimeText.of(message));
                }
            });
            branch.failure().ifPresent(failure -> {
                // If only some results leave a variable undefined, the task fails for those results, as in Ansible.
                boolean dependsOnResult = failure.kind() == JinjaException.Kind.UNDEFINED
                        && found.stream()
                                .flatMap(other -> other.value().stream())
                                .anyMatch(value -> !(value instanceof TaskEvaluator.Evaluation other
                                        && other.outcome() instanceof Outcome.Skipped));
                if (dependsOnResult) {
                    writeCheck(
                            branch.condition(),
                            "the variables of the task are defined",
                            RunTimeText.of(failure.reason()));
                } else if (branch.condition().isAlways() || !branches.isFalseNow(branch.condition())) {
                    expansion.report(failure, task, state.name(), concealment);
                } else {
                    // No host takes this branch now, so the task needs no support unless the run gets there.
                    var message = "the plan has assumed that this task is skipped, because " + failure.reason();
                    writeCheck(branch.condition(), "the task is skipped", RunTimeText.of(message));
                }
            });
        }
        return found.stream().filter(branch -> branch.value().isPresent()).toList();
    }

    private Map<Object, Object> runItem(Condition base, Map<String, Object> locals) {
        var scope = createScope(locals);
        concealment = scope.findConcealment();
        name = new TaskLoop(scope).describe(locals, concealment);
        var results = new LinkedHashMap<Condition, Map<Object, Object>>();
        for (var branch : explore(base, () -> new TaskEvaluator(createScope(locals)).evaluate())) {
            var evaluation = branch.value().orElseThrow();
            delegate = evaluation.delegate();
            results.put(
                    branch.condition(),
                    evaluation.outcome() instanceof Outcome.Skipped
                            ? SKIPPED
                            : perform(evaluation, branch.condition(), locals));
        }
        return branches.combine(results);
    }

    private Map<Object, Object> perform(
            TaskEvaluator.Evaluation evaluation, Condition condition, Map<String, Object> locals) {
        if (!(evaluation.outcome() instanceof Outcome.Meta)) {
            task.findRole()
                    .ifPresent(role -> state.executions
                            .computeIfAbsent(role.identity(), _ -> new ArrayList<>())
                            .add(condition));
        }
        var result = new LinkedHashMap<Object, Object>(Map.of("changed", false, "failed", false));
        result.put(LazyMap.UNAVAILABLE_KEYS, List.of("*"));
        var failureText = FAILED_WHEN;
        switch (evaluation.outcome()) {
            case Outcome.Skipped _, Outcome.Passed _ -> {}
            case Outcome.Include(var arguments) -> inclusions.add(new Inclusion(arguments, locals, condition));
            case Outcome.Meta(var action) -> metaActions.put(action, condition);
            case Outcome.Variables(var values, var isFromFile) -> {
                receivers.forEach(host -> values.forEach((variable, value) -> HostState.assign(
                        isFromFile ? host.includedVariables : host.variables, variable, condition, value)));
                if (!isFromFile) {
                    result.put("ansible_facts", values);
                }
            }
            case Outcome.Message(var text) ->
                write(
                        ActionStep.MESSAGE,
                        new ControllerEvaluatedAction.PrintMessage(text),
                        condition,
                        describe(condition));
            case Outcome.Failure(var text) -> {
                result.put("failed", true);
                failureText = text;
            }
            case Outcome.Prefetch(var action) ->
                expansion.prefetch(concealment == Concealment.ALL_VALUES ? action.conceal() : action, condition);
            case Outcome.Change(var type, var parameters, var flags) -> {
                // The run cannot tell a later task that such a step has failed, so only an unobserved failure is
                // ignored.
                boolean continues = register.isEmpty()
                        && evaluation.notifications().isEmpty()
                        && (evaluation.ignoresErrors() || TaskEvaluator.isLiterallyFalse(task.find("failed_when")));
                var id = registerResult(() -> {
                    throw new IllegalStateException("only a command has an output");
                });
                var kind =
                        new StepWriter.Kind(type, delegate.map(InventoryHost::name), continues, evaluation.timeout());
                expansion.writer.add(
                        state.name(),
                        new StepWriter.Entry(
                                kind,
                                name,
                                parameters,
                                toHostTask(id, condition, describe(condition), Optional.empty())));
                state.moduleFlags.addAll(flags);
                result.put("changed", branches.defer(id + ".changed"));
            }
            case Outcome.Command command -> {
                return runCommand(command, evaluation, condition, locals);
            }
        }
        applyKeywords(result, condition, locals);
        // A condition such as `result is succeeded` only asks for another attempt where the run rolls back instead.
        task.find("until")
                .filter(until -> !evaluateFlag(until, result, condition, locals).equals(true))
                .ifPresent(until -> {
                    throw Refusals.unsupported(
                                    "repeating " + task.getModule() + " until this condition holds",
                                    "wait in a `command` or `wait_for` task instead")
                            .at(until.position());
                });
        finish(result, evaluation, condition, failureText);
        return result;
    }

    private Map<Object, Object> runCommand(
            Outcome.Command command, TaskEvaluator.Evaluation evaluation, Condition base, Map<String, Object> locals) {
        var condition = base;
        var results = new LinkedHashMap<Condition, Map<Object, Object>>();
        boolean hasUntil =
                task.find("until").isPresent() || task.find("retries").isPresent();
        if (command.skipCheck().isPresent()) {
            if (hasUntil) {
                // Ansible checks the path before every attempt, but a run would check it only before the first.
                throw Refusals.unsupported(
                        "repeating a command that has `creates` or `removes`",
                        "test for the path in the command itself");
            }
            var check = command.skipCheck().get();
            var sample = createSample(check, Outcome.Preview.ALWAYS, base, false);
            var id = registerResult(sample);
            writeCommand(check, id, base, false, tryGet(sample));
            var reason = branches.defer(id + ".stdout");
            var skips = Condition.of(id + ".stdout");
            var unchanged = new LinkedHashMap<Object, Object>(Map.of("changed", false, "failed", false, "rc", 0L));
            unchanged.putAll(
                    Map.of("stdout", reason, "stdout_lines", List.of(reason), "stderr", "", "stderr_lines", List.of()));
            unchanged.put("cmd", branches.defer(command.fields().getOrDefault("cmd", "")));
            unchanged.put(
                    "msg",
                    branches.defer("(%s.stdout | regex_replace('^skipped, since (.*) (exists|does not exist)$', %s))"
                            .formatted(id, DeferredValues.format("Did not run command since '\\1' \\2"))));
            unchanged.put(LazyMap.UNAVAILABLE_KEYS, UNAVAILABLE_COMMAND_FIELDS);
            // Ansible does not count such a task as skipped, so its keywords apply.
            applyKeywords(unchanged, base.and(skips), locals);
            finish(unchanged, evaluation, base.and(skips), FAILED_WHEN);
            results.put(base.and(skips), unchanged);
            condition = base.and(skips.negate().orElseThrow());
        }
        boolean toleratesFailure = evaluation.ignoresErrors() || isRescued;
        boolean judgesResult =
                toleratesFailure || hasUntil || task.find("failed_when").isPresent();
        var action = judgesResult ? withOptions(command.action(), ANY_STATUS, Optional.empty()) : command.action();
        var sample = createSample(
                action,
                command.preview(),
                condition,
                command.action().description().isPresent());
        var id = registerResult(sample);
        var result = new LinkedHashMap<Object, Object>();
        command.fields()
                .forEach((field, text) -> result.put(field, branches.defer(text.replace(Outcome.Command.RESULT, id))));
        result.put("changed", command.reportsChange());
        result.put(LazyMap.UNAVAILABLE_KEYS, command.reportsChange() ? UNAVAILABLE_COMMAND_FIELDS : List.of("*"));
        if (!judgesResult) {
            result.put("failed", false);
        }
        for (var fact : command.facts().entrySet()) {
            var value = branches.defer(fact.getValue().replace(Outcome.Command.RESULT, id));
            for (var host : receivers) {
                HostState.assign(host.moduleFacts, fact.getKey(), condition, value);
            }
            result.put("ansible_facts", Map.of(fact.getKey(), value));
        }
        // The command precedes the checks that its keywords add, but those keywords decide when it is repeated.
        int position = expansion.writer.count(state.name());
        applyKeywords(result, condition, locals);
        if (hasUntil) {
            action = addRetries(action, id, result, condition, locals);
        }
        if (action.effect() instanceof RunCommandAction.CommandSideEffect.PermanentSideEffect) {
            action = action.withSideEffect(new RunCommandAction.CommandSideEffect.PermanentSideEffect(
                    toRollbackCondition(result.getOrDefault("changed", true)),
                    judgesResult && !toleratesFailure
                            ? toRollbackCondition(result.getOrDefault("failed", false))
                            : Optional.empty()));
        }
        boolean isEager = register.isPresent() || !command.facts().isEmpty();
        expansion.writer.insertAt(position);
        writeCommand(action, id, condition, hasUntil && toleratesFailure, isEager ? tryGet(sample) : Optional.empty());
        var text = DeferredValues.format("the task has failed with status ") + " ~ " + id + ".code"
                + (action.streamEffects(Effect.RunsCommand.class).anyMatch(Effect.RunsCommand::hidesOutput)
                        ? ""
                        : " ~ ': ' ~ " + id + ".stderr");
        finish(result, evaluation, condition, branches.toMessage(branches.defer(text)));
        if (command.reportsChange()) {
            expansion.recordCommand(task, delegate.orElse(state.host));
        }
        results.put(condition, result);
        return branches.combine(results);
    }

    /** Translates a flag of a command's result, or returns empty if a rollback could not compute it from stored output. */
    private Optional<RunTimeExpression> toRollbackCondition(Object flag) {
        if (flag.equals(false)) {
            return Optional.of(RunTimeExpression.FALSE);
        }
        var text = DeferredValues.format(flag);
        return text.contains(".changed")
                ? Optional.empty()
                : Optional.of(branches.toRunTimeExpression("true if " + text + " else false", ""));
    }

    private RunCommandAction addRetries(
            RunCommandAction action,
            String id,
            Map<Object, Object> result,
            Condition condition,
            Map<String, Object> locals) {
        var failed = DeferredValues.format(result.getOrDefault("failed", false));
        var until = task.find("until")
                .map(value -> DeferredValues.format(evaluateFlag(value, result, condition, locals)))
                .orElse("not " + failed);
        if (until.contains(".changed")) {
            throw Branches.createUnknownValueError("whether an earlier task has changed the host");
        }
        result.put("failed", branches.defer("(" + failed + " or not (" + until + "))"));
        var scope = createScope(locals);
        var translated = branches.toRunTimeExpression("true if " + until + " else false", id);
        var original = task.find("until").map(value -> quoteConditions(List.of(value), ""));
        var policy = new CommandOptions.RetryPolicy(
                TaskEvaluator.findNumber(scope, "retries").orElse(3),
                Duration.ofSeconds(TaskEvaluator.findNumber(scope, "delay").orElse(5)),
                Optional.of(new RunTimeExpression(
                        translated.source(),
                        translated.constants(),
                        translated.results(),
                        Optional.empty(),
                        original.or(() -> Optional.of("result is succeeded")))));
        return withOptions(action, ANY_STATUS, Optional.of(policy));
    }

    private static RunCommandAction withOptions(
            RunCommandAction action, List<Integer> codes, Optional<CommandOptions.RetryPolicy> retry) {
        var options = action.options().orElseThrow();
        return action.withOptions(new CommandOptions(
                options.environment(),
                codes.stream()
                        .filter(code -> code < 256 || options.request().isPresent())
                        .toList(),
                options.repeatable() || retry.isPresent(),
                false,
                retry,
                options.request(),
                Optional.empty()));
    }

    /** Returns the result that a command has before the run. It is read at most once. */
    private Supplier<CommandResult> createSample(
            RunCommandAction action, Outcome.Preview preview, Condition condition, boolean isDescribed) {
        var host = delegate.orElse(state.host);
        var subject = "the output of " + describeTask();
        boolean hidesOutput = concealment == Concealment.ALL_VALUES;
        var read = new ArrayList<Optional<CommandResult>>();
        return () -> {
            if (preview == Outcome.Preview.NEVER
                    || (read.isEmpty() && !condition.isAlways() && branches.isFalseNow(condition))) {
                throw Branches.createUnknownValueError(subject);
            }
            if (preview != Outcome.Preview.ALWAYS && !hidesOutput) {
                expansion.requireCommands(subject);
                // The command may be safe only under its condition, so an unknown condition is not enough.
                if (!condition.isAlways()
                        && !branches.isFalseNow(condition.negate().orElseThrow())) {
                    throw Branches.createUnknownValueError(subject);
                }
            }
            if (read.isEmpty() && !hidesOutput) {
                read.add(expansion.read(host, action));
            }
            if (hidesOutput
                    || read.getFirst()
                            .filter(result -> isDescribed && result.stderr().equals("private"))
                            .isPresent()) {
                throw Refusals.create(
                        "secret-use",
                        "the plan would contain " + subject + ", which is private",
                        "to pass a private file to another host, use a runbook's `copy` step with `src_host`");
            }
            return read.getFirst().orElseThrow(() -> Branches.createUnknownValueError(subject));
        };
    }

    private static Optional<CommandResult> tryGet(Supplier<CommandResult> sample) {
        try {
            return Optional.of(sample.get());
        } catch (JinjaException unavailable) {
            return Optional.empty();
        }
    }

    private void applyKeywords(Map<Object, Object> result, Condition condition, Map<String, Object> locals) {
        for (var flag : List.of("changed", "failed")) {
            task.find(flag + "_when")
                    .ifPresent(value -> result.put(flag, evaluateFlag(value, result, condition, locals)));
        }
    }

    /** Evaluates a keyword such as {@code changed_when}, which can use the task's own result. */
    private Object evaluateFlag(
            YamlValue value, Map<Object, Object> result, Condition base, Map<String, Object> locals) {
        var all = new HashMap<>(locals);
        register.ifPresent(variable -> all.put(variable, new LinkedHashMap<>(result)));
        return explore(base, () -> createScope(all).holds(List.of(value))).stream()
                .filter(branch -> branch.value().orElseThrow())
                .map(branch -> new Condition(branch.condition().literals().stream()
                        .filter(each -> !base.literals().contains(each))
                        .toList()))
                .map(holds -> holds.isAlways()
                        ? (Object) true
                        : branches.defer("(true if " + holds.toJinja() + " else false)"))
                .findFirst()
                .orElse(false);
    }

    /** Fails or notifies according to a result. */
    private void finish(
            Map<Object, Object> result,
            TaskEvaluator.Evaluation evaluation,
            Condition condition,
            RunTimeText failureText) {
        var failure = toCondition(result.getOrDefault("failed", false));
        if (failure.isPresent() && !evaluation.ignoresErrors()) {
            var failed = condition.and(failure.get());
            if (isRescued) {
                receivers.forEach(host -> host.failures.add(failed));
            } else if (failed.isAlways()) {
                expansion.report(
                        Refusals.create("assertion-failed", failureText.toString(), ""),
                        task,
                        state.name(),
                        concealment);
            } else {
                writeCheck(failed, "the task succeeds", failureText);
            }
        }
        var changed = toCondition(result.getOrDefault("changed", false))
                .flatMap(holds -> HostState.exclude(holds, failure.stream().toList()));
        // A skipped step changes nothing, so its own result is enough.
        boolean isOwnResult = evaluation.outcome() instanceof Outcome.Change
                && task.find("changed_when").isEmpty();
        changed.ifPresent(holds -> evaluation
                .notifications()
                .forEach(topic -> notifications
                        .computeIfAbsent(topic, _ -> new ArrayList<>())
                        .add(isOwnResult ? holds : condition.and(holds))));
    }

    private static Optional<Condition> toCondition(Object flag) {
        if (flag instanceof JinjaValue.Deferred deferred) {
            return Optional.of(Condition.of(deferred.expression()));
        }
        if (flag.equals(true)) {
            return Optional.of(Condition.ALWAYS);
        }
        return Optional.empty();
    }

    private String describeTask() {
        var position = task.own().position();
        return "\"" + name + "\" (" + position.file() + ":" + position.line() + ")";
    }

    /** Describes a guard by the tasks that decide it, or else by the task's own condition. */
    private String describe(Condition condition) {
        var text = condition.toJinja();
        var tasks = branches.listResults(text).values().stream()
                .map(Branches.Result::task)
                .distinct();
        if (text.matches("\\(?(\\w+\\.changed( or )?)+\\)?")) {
            return tasks.collect(Collectors.joining(" or ", "", " changes something"));
        }
        if (text.matches("not \\w+\\.stdout") && task.find("when").isEmpty()) {
            return "the path of `creates` is missing, or that of `removes` exists";
        }
        var written = quoteConditions(task.listInherited("when"), "`");
        return written.isEmpty()
                ? tasks.collect(Collectors.joining(" and ", "the result of ", " calls for this step"))
                : written;
    }

    private static String quoteConditions(List<YamlValue> conditions, String quote) {
        return conditions.stream()
                .flatMap(YamlValue::streamScalars)
                .map(scalar -> quote + scalar.text().strip().replaceAll("\\s+", " ") + quote)
                .collect(Collectors.joining(" and "));
    }

    private String registerResult(Supplier<CommandResult> sample) {
        return branches.register(
                register.filter(variable -> variable.matches("[A-Za-z_]\\w*")).orElse("task"),
                new Branches.Result(describeTask(), delegate.orElse(state.host).name(), sample));
    }

    private HostTask toHostTask(String id, Condition condition, String description, Optional<CommandResult> sample) {
        return new HostTask(
                id,
                Optional.of(condition).filter(holds -> !holds.isAlways()).map(Condition::toJinja),
                description,
                sample,
                concealment);
    }

    private void writeCommand(
            RunCommandAction action,
            String id,
            Condition condition,
            boolean continues,
            Optional<CommandResult> sample) {
        var named = action.withOptions(action.options().orElseThrow().withResultName(HostTask.toFileName(id)));
        expansion.writer.add(
                state.name(),
                new StepWriter.Entry(
                        new StepWriter.Kind(
                                ActionStep.COMMAND, delegate.map(InventoryHost::name), continues, Optional.empty()),
                        name,
                        new ActionStep.Parameters(List.of(named)),
                        toHostTask(id, condition, describe(condition), sample)));
    }

    private void writeCheck(Condition failed, String expectation, RunTimeText message) {
        var shown = concealment == Concealment.ALL_VALUES ? RunTimeText.of(Concealment.HIDDEN_FAILURE) : message;
        write(ActionStep.CHECK, new ControllerEvaluatedAction.Fail(expectation, shown), failed, "");
    }

    private void write(ActionStep type, Action action, Condition condition, String description) {
        expansion.writer.add(
                state.name(),
                new StepWriter.Entry(
                        new StepWriter.Kind(type, Optional.empty(), false, Optional.empty()),
                        name,
                        new ActionStep.Parameters(List.of(action)),
                        toHostTask("", condition, description, Optional.empty())));
    }
}
