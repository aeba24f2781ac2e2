package dev.runbook.engine.interpreter.run;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.model.ProblemLog;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.modules.Evaluation;
import dev.runbook.engine.interpreter.modules.TaskResults;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.interpreter.stage.StepWriter;
import dev.runbook.engine.interpreter.stage.Trigger;
import dev.runbook.engine.interpreter.stage.Verdict;
import dev.runbook.engine.interpreter.variables.TaskLoop;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.OwnWording;
import dev.runbook.engine.language.Concealment;
import dev.runbook.engine.language.TaskStatus;
import dev.runbook.engine.language.expression.MissingValueException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Applies the keywords that judge the result of an item, and records its failure. */
record ItemJudge(ItemRun item, Task task, ItemResult result, Stages stages) {
    ItemJudge(ItemRun item) {
        this(item, item.task, item.result, item.sources.stages());
    }

    /** Returns whether the interpreter must see the result of an evaluated item before any later step runs. */
    boolean mustSeeResult() {
        var evaluated = item.evaluation.orElseThrow();
        var declaredChange = task.findConstantCondition("changed_when");
        return evaluated.ignoresErrors()
                || evaluated.isInCheckMode()
                // A resume must check `creates` and `removes` again, which only the interpreter can do.
                || (evaluated.call() instanceof ModuleCall.Command command
                        && command.skipCheck().isPresent())
                || (evaluated.call() instanceof ModuleCall.Step step
                        && step.report().readsHost())
                || evaluated.retries() > 0
                || item.owner.state.rescueDepth > 0
                || item.owner.isInAlways
                || task.find("failed_when").isPresent()
                || TaskLoop.findControl(task, "break_when").isPresent()
                || (task.find("changed_when").isPresent() && declaredChange.isEmpty())
                // Only a verdict can tell the engine that a request has changed something.
                || (item.has(ModuleTrait.SENDS_REQUEST) && declaredChange.orElse(false));
    }

    /** Finishes an item whose failure would stop the stage. Its result is built only if a later task reads it. */
    void accept(Supplier<Map<Object, Object>> fields, Trigger changes) {
        var declared = task.findConstantCondition("changed_when");
        var trigger = item.condition.trigger();
        result.change =
                declared.map(isChanged -> isChanged ? trigger : Trigger.NEVER).orElse(changes);
        boolean followsStep = item.step.filter(changes.steps()::contains).isPresent();
        result.isChanged = declared.isPresent() || followsStep ? declared : Optional.of(!changes.equals(Trigger.NEVER));
        result.set(() -> {
            if (!trigger.holds()) {
                return item.condition.createSkippedResult();
            }
            var found = fields.get();
            if (declared.isPresent() && TaskResults.isKnown(found)) {
                found.put("changed", declared.get());
            }
            return found;
        });
        item.doubt().ifPresent(subject -> item.forgetResult(subject, !result.change.isNever()));
    }

    /** Applies {@code changed_when}, {@code failed_when} and {@code until} to the result of an attempt. */
    void judge(Map<Object, Object> fields) {
        var evaluated = item.evaluation.orElseThrow();
        result.set(() -> fields);
        try {
            if (evaluated.retries() > 0) {
                fields.put("attempts", item.attempts);
            }
            var cause = applyKeywords(evaluated, fields);
            if (evaluated.retries() > 0 && !holds(task.find("until")).orElse(cause.isEmpty())) {
                if (item.attempts <= evaluated.retries() && stages.isUpToDate()) {
                    addVerdict(Verdict.Status.RETRIED, TaskResults.isSet(fields, "changed"));
                    item.continueAfterStage(evaluated.delay(), () -> item.attempt(evaluated));
                    return;
                }
                fields.put("attempts", (long) evaluated.retries());
                fields.put("failed", true);
                fields.put("exception", TaskResults.NO_TRACEBACK);
                // As in Ansible, a false `failed_when` still decides, although the result now counts as failed.
                if (cause.isPresent() || task.find("failed_when").isEmpty()) {
                    var reason = task.find("until").isPresent()
                            ? describeCondition("until") + " is false"
                            : "the task still fails";
                    cause = Optional.of(reason + " after " + item.attempts + " attempts"
                            + cause.map(text -> ": " + text).orElse(""));
                }
            }
            boolean isChanged = TaskResults.isSet(fields, "changed");
            result.change = isChanged ? Trigger.ALWAYS : Trigger.NEVER;
            result.endsLoop = holds(TaskLoop.findControl(task, "break_when")).orElse(false)
                    && item.doubt().isEmpty();
            if ((isChanged || cause.isPresent()) && !item.loopVariables.isEmpty() && result.steps.isEmpty()) {
                // No step has asked for the label.
                var _ = item.describe();
            }
            if (cause.isPresent()) {
                fail(
                        Refusals.create(item.step.isPresent() ? "task-failed" : "assertion-failed", cause.get(), ""),
                        evaluated.ignoresErrors(),
                        isChanged);
            } else {
                addVerdict(Verdict.Status.OK, isChanged);
                result.setOutcome(TaskResults.isSet(fields, "skipped") ? TaskStatus.SKIPPED : TaskStatus.OK, isChanged);
            }
            item.doubt().ifPresent(subject -> item.forgetResult(subject, isChanged));
        } catch (MissingValueException e) {
            new ItemForecast(item).noteUnknownJudgment(evaluated, e.subject());
        }
    }

    private String describeCondition(String keyword) {
        return "the `" + keyword + "` condition" + (item.isPrivate() ? "" : " " + task.quoteCondition(keyword));
    }

    /** Sets the fields {@code changed} and {@code failed}. Returns the cause of a failure. */
    private Optional<String> applyKeywords(Evaluation evaluated, Map<Object, Object> fields) {
        var keyword = "changed_when";
        try {
            holds(task.find(keyword)).ifPresent(isChanged -> fields.put("changed", isChanged));
            keyword = "failed_when";
            var fails = holds(task.find(keyword));
            if (fails.isPresent()) {
                fields.put("failed", fails.get());
                fields.put("failed_when_result", fails.get());
                if (fails.get()) {
                    fields.put("exception", TaskResults.NO_TRACEBACK);
                } else if (TaskResults.isKnown(fields) && fields.remove("exception") != null) {
                    fields.put("failed_when_suppressed_exception", TaskResults.NO_TRACEBACK);
                }
                return fails.get() ? Optional.of(describeCondition(keyword) + " is true") : Optional.empty();
            }
        } catch (JinjaException e) {
            boolean isHandled = evaluated.ignoresErrors() || item.owner.state.rescueDepth > 0;
            if (!Refusals.isTaskFailure(e) || !(stages.hasStarted() || isHandled)) {
                throw e;
            }
            fields.put("failed", true);
            fields.put("exception", TaskResults.NO_TRACEBACK);
            fields.put(keyword + "_result", toMessage(e));
            return Optional.of("cannot evaluate `" + keyword + "`" + (item.isPrivate() ? "" : ": " + e.reason()));
        }
        if (!TaskResults.isSet(fields, "failed")) {
            return Optional.empty();
        }
        return Optional.of(
                evaluated.call() instanceof ModuleCall.Failure requested
                        ? requested.text()
                        : item.step.orElseThrow().getResult().message());
    }

    /** Evaluates a keyword that can use the item's own result. Returns empty if the task does not have the keyword. */
    private Optional<Boolean> holds(Optional<YamlValue> keyword) {
        if (keyword.isEmpty()) {
            return Optional.empty();
        }
        var owner = item.owner;
        var visible = new HashMap<>(item.locals);
        visible.putAll(result.variables);
        owner.register.ifPresent(name -> visible.put(name, result.get()));
        item.getFactOwner(owner.state).setModuleFacts(result.facts);
        var holds = item.sources
                .privacy()
                .resolve(task, () -> owner.createScope(visible).holds(List.of(keyword.get())));
        return Optional.of(item.secrecy.useCondition(holds));
    }

    void addVerdict(Verdict.Status status, boolean isChanged) {
        var found = item.step.flatMap(HostStep::findResult).orElse(null);
        if (found == null || !mustSeeResult()) {
            return;
        }
        // A command that has timed out reports no change, but may have made one.
        boolean isIncomplete = found.status() == StepResult.Status.FAILED
                && found.command().isEmpty()
                && task.findConstantCondition("changed_when").orElse(true);
        stages.addVerdict(new Verdict(
                item.step.orElseThrow().key(),
                status,
                (isChanged || isIncomplete) && !item.evaluation.orElseThrow().isInCheckMode()));
    }

    /** Handles an error in a template or an argument. Like Ansible's own errors, it can be ignored or rescued. */
    void failEvaluation(JinjaException error) {
        item.secrecy.request(item.createScope().findConcealment());
        if (stages.limits().hasUnreadVariables()
                && item.step.isEmpty()
                && error.kind() == JinjaException.Kind.UNDEFINED) {
            new ItemForecast(item).listWithUnknownArguments("the variables of an earlier task");
        } else if (Refusals.isUnsupported(error) && item.step.isEmpty()) {
            refuseIfReached(error);
        } else if (!Refusals.isTaskFailure(error)) {
            refuse(error);
        } else if (item.condition.decide()) {
            var message = toMessage(error);
            result.set(() -> TaskResults.createFailure(Map.of("msg", message)));
            fail(error, item.createScope().mayHaveFlag("ignore_errors", true), item.step.isPresent());
            item.doubt().ifPresent(subject -> item.forgetResult(subject, false));
        } else {
            result.setOutcome(TaskStatus.SKIPPED, false);
        }
    }

    /** A `rescue` section may search the message for Ansible's words. */
    private static String toMessage(JinjaException error) {
        return OwnWording.mark(
                "Task failed: " + error.reason().replaceFirst("variable \"(\\w+)\" is undefined", "'$1' is undefined"));
    }

    /** Refuses an unsupported item, unless it is skipped or only the run can tell whether it is reached. */
    private void refuseIfReached(JinjaException error) {
        if (!item.condition.decide()) {
            item.skip();
        } else if (item.doubt().isEmpty()) {
            refuse(error);
        } else {
            var problem = describe(error);
            var hint = problem.next().isEmpty() ? "" : "; " + problem.next();
            stages.problems()
                    .report(problem.withHint("the task fails if the run reaches it" + hint)
                            .asWarning());
            // Nothing can rescue this failure, so the later tasks run only if the item has been skipped.
            new ItemWriter(item)
                    .writeNote("may fail, depending on " + item.doubt().get(), StepWriter.Effects.NONE);
            item.forgetResult(item.doubt().get(), false);
        }
    }

    private void refuse(JinjaException error) {
        stages.problems().report(describe(error));
        addVerdict(Verdict.Status.FAILED, true);
        result.setOutcome(TaskStatus.FAILED, false);
        suppressFollowOnErrors();
    }

    private void fail(JinjaException cause, boolean isIgnored, boolean isChanged) {
        var owner = item.owner;
        boolean isHandled = isIgnored || owner.state.rescueDepth > 0;
        addVerdict(isHandled ? Verdict.Status.HANDLED : Verdict.Status.FAILED, isChanged);
        if (item.doubt().isPresent()) {
            if (Refusals.isTaskFailure(cause) && !isIgnored && !stages.limits().hasEstimates()) {
                stages.problems()
                        .report(describe(cause)
                                .withHint("the task fails if the run reaches it")
                                .asWarning());
            }
            new ItemForecast(item).notePossibleFailure(isIgnored);
            return;
        }
        var unignored = isHandled ? TaskStatus.RESCUED : TaskStatus.FAILED;
        result.setOutcome(isIgnored ? TaskStatus.IGNORED : unignored, isChanged);
        result.hasFailed = true;
        result.failure = isIgnored ? Optional.empty() : Optional.of(describe(cause));
        if (!isHandled) {
            if (stages.hasStarted() && item.wouldSkipOwnCommand()) {
                owner.recordPathsInDoubt(item);
            }
            if (stages.failRun(describe(cause), owner.state.name())) {
                result.endsLoop |= !owner.isInAlways;
                suppressFollowOnErrors();
            }
        } else if (item.step.isEmpty()) {
            // No step reports this failure.
            stages.problems()
                    .report(describe(cause)
                            .withHint(
                                    isIgnored ? "the task ignores this error" : "a `rescue` section handles this error")
                            .asWarning());
        }
    }

    private void suppressFollowOnErrors() {
        result.suppressFollowOnErrors(item.sources.modules().listAssignedVariables(task));
    }

    private Problem describe(JinjaException cause) {
        return ProblemLog.describe(
                cause,
                task,
                item.owner.state.name(),
                item.isPrivate() ? Concealment.ALL_VALUES : item.secrecy.concealment());
    }
}
