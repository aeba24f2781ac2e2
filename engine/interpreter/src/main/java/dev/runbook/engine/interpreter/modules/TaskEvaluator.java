package dev.runbook.engine.interpreter.modules;

import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.LoginStep;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.api.module.TaskFailedException;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.playbook.PlayReader;
import dev.runbook.engine.interpreter.variables.ConnectionVariables;
import dev.runbook.engine.interpreter.variables.TaskScope;
import dev.runbook.engine.interpreter.variables.TaskUser;
import dev.runbook.engine.interpreter.variables.VariableSources;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.OwnWording;
import dev.runbook.engine.language.PlayControl;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.TaskSyntax;
import dev.runbook.engine.language.expression.MissingValueException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Works out what a task does for one item on one host. It changes no state, so that the evaluation can be repeated.
 *
 * @param isRescued whether a {@code rescue} section covers the task
 */
public record TaskEvaluator(VariableSources sources, TaskScope scope, boolean isRescued) {
    private static final int DEFAULT_RETRIES = 3;
    private static final Duration DEFAULT_DELAY = Duration.ofSeconds(5);

    /** Evaluates the task. Call it through the {@link PrivacyTracker}. */
    public Evaluation evaluate() {
        var position = scope.task().getCall().key().position();
        try {
            new ConnectionCheck(scope, sources.reads()).check();
            var context = new TaskContext(sources, scope, isRescued);
            var call = evaluateCall(context);
            requireLocalConnection(call);
            return addKeywords(call, context.flags());
        } catch (IllegalArgumentException e) {
            throw Refusals.create("invalid-value", String.valueOf(e.getMessage()), "")
                    .at(position);
        } catch (JinjaException e) {
            throw e.at(position);
        } finally {
            scope.clearCache();
        }
    }

    private void requireLocalConnection(ModuleCall call) {
        if (sources.inventory().isModified()
                && !(call instanceof ControlCall)
                && !sources.modules().has(scope.task(), ModuleTrait.NEEDS_NO_HOST)
                && sources.inventory().hasLostLocalConnection(new TaskUser(scope).findHost())
                && !scope.findKeyword("connection").equals(Optional.of("local"))) {
            throw Refusals.unsupported(
                    "reaching localhost over SSH, as Ansible does after add_host has added that name,",
                    "give `ansible_connection: local` to add_host");
        }
    }

    private Evaluation addKeywords(ModuleCall call, Set<String> flags) {
        var task = scope.task();
        var keywords = scope.keywords();
        // The keyword has no other use that would report an invalid value.
        var _ = scope.findFlag("diff");
        var checkMode = keywords.checkMode();
        var factOwner = keywords.findFactOwner();
        if (factOwner.isEmpty() && scope.findFlag("delegate_facts").orElse(false)) {
            // This refuses an unknown delegate, whose variables would otherwise go to the task's own host.
            var _ = keywords.findNamedDelegate();
        }
        return new Evaluation(
                call,
                // Setting variables needs no connection, so it does not add the delegate to the run.
                call instanceof ModuleCall.Variables ? Optional.empty() : keywords.findDelegate(),
                keywords.ignoresErrors(),
                keywords.listTopics(),
                keywords.findTimeout(call instanceof ModuleCall.Step step ? step.timeout() : Optional.empty()),
                keywords.findNumber("retries").orElse(task.find("until").isPresent() ? DEFAULT_RETRIES : 0),
                task.find("delay")
                        .flatMap(value -> keywords.evaluateSeconds(value, "delay"))
                        .orElse(DEFAULT_DELAY),
                !checkMode.orElse(true),
                checkMode.orElse(false),
                factOwner,
                flags);
    }

    private ModuleCall evaluateCall(TaskContext context) {
        var task = scope.task();
        var typed = sources.typedSteps().find(task);
        if (scope.keywords().isDetached()
                && (typed.isPresent() || !sources.modules().has(task, ModuleTrait.CAN_DETACH))) {
            throw context.unsupportedDetachment();
        }
        try {
            if (typed.isPresent()) {
                return evaluateTypedStep(typed.get(), context);
            }
            if (task.getModule().equals(PlayReader.ARGUMENT_SPECS)) {
                return new ArgumentSpecs(scope).check();
            }
            if (task.findControl().isPresent()) {
                return evaluateControl(context);
            }
            var module = sources.modules().find(task).orElseThrow(() -> refuseModule(context));
            var variant = module.findVariant(context);
            var call = callModule(variant.orElse(module), context);
            reportDifferences(module, context);
            return call;
        } catch (TaskFailedException e) {
            return e.failure();
        } catch (InvalidArgumentException e) {
            if (!context.handlesFailure()) {
                throw e;
            }
            return new ModuleCall.Failure(OwnWording.mark(String.valueOf(e.getMessage())));
        }
    }

    private void reportDifferences(AnsibleModule<?> module, TaskContext context) {
        for (var difference : sources.modules().listDifferences(module)) {
            if (!difference.affects().test(context)) {
                continue;
            }
            var summary = "`" + String.join("`, `", difference.names()) + "` of " + context.moduleName() + ": "
                    + difference.text();
            if (difference.handling() == ModuleReference.Difference.Handling.REFUSES) {
                throw Refusals.create("ansible-construct", summary, difference.note());
            }
            sources.stages()
                    .problems()
                    .warnOfDifference(scope.task().getCall().key().position(), summary, difference.note());
        }
    }

    private ModuleCall evaluateTypedStep(RunbookPlay.Single definition, TaskContext context) {
        var call = new TypedTask(sources, scope, definition).evaluate();
        if (isInCheckMode() && call instanceof ModuleCall.Step) {
            throw context.unsupportedCheckMode();
        }
        return call;
    }

    private ModuleCall evaluateControl(TaskContext context) {
        var arguments = context.arguments();
        if (!scope.task().is(PlayControl.META)) {
            return new ControlCall.Include(Map.copyOf(arguments.values()));
        }
        var action = arguments.takeText(ModuleSyntax.FREE_FORM).strip();
        context.requireNoneLeft();
        if (!action.equals("reset_connection")) {
            return new ControlCall.Meta(action);
        }
        return isInCheckMode() ? ModuleCall.Skipped.NO_CHECK_MODE : LoginStep.call(Duration.ZERO, Optional.empty());
    }

    private boolean isInCheckMode() {
        return scope.keywords().checkMode().orElse(false);
    }

    private <A extends Record> ModuleCall callModule(AnsibleModule<A> module, TaskContext context) {
        var arguments = module.read(context);
        context.requireNoneLeft();
        var call = isInCheckMode() ? module.callInCheckMode(arguments, context) : module.call(arguments, context);
        if (call instanceof ModuleCall.Step step) {
            return adaptToUserAndCheckMode(step, module);
        }
        if (call instanceof ModuleCall.Membership membership) {
            sources.inventory().checkVariables(membership, scope.task().getModule());
        }
        if (call instanceof ModuleCall.Variables variables && !variables.isFromFile()) {
            variables.values().forEach(TaskEvaluator::checkVariable);
        }
        return call;
    }

    private static void checkVariable(String name, Object value) {
        if (name.equals(ModuleSyntax.FREE_FORM) || (ConnectionVariables.includes(name) && !TaskScope.isEmpty(value))) {
            throw Refusals.unsupported(
                    "setting \"" + name + "\"", "use NAME: VALUE. Set connection variables in the inventory");
        }
    }

    private ModuleCall.Step adaptToUserAndCheckMode(ModuleCall.Step step, AnsibleModule<?> module) {
        var type = step.type();
        var user = type.hasRole(StepExecutionRole.READ_ONLY)
                ? Optional.<String>empty()
                : new TaskUser(scope).findOtherUser();
        if (user.isPresent() && step.supportsOtherUser()) {
            type = new OtherUserStep<>(type, user.get());
        } else if (user.isPresent()
                && type.declarePreAndPostconditions(new RawStepParameter.AbsentValue())
                                .nature()
                        == StepConditions.StepCategory.CHANGES) {
            throw Refusals.unsupported(
                    "running this " + scope.task().getModule() + " task as " + user.get()
                            + " in a run that has root's privileges",
                    "set `become: true` without `become_user` on the task, and set the `owner` and `group` of a file");
        }
        if (!step.isPrediction()) {
            return step.plannedBy(type);
        }
        // After a pending change, a plan keeps actions that may turn out to do nothing.
        if (sources.stages().writer().hasPendingChanges()) {
            throw MissingValueException.pending("the state of the host after the earlier tasks");
        }
        return step.plannedBy(new CheckModeStep<>(type, module));
    }

    private JinjaException refuseModule(TaskContext context) {
        // As in Ansible, an error in the arguments comes first.
        var _ = context.arguments();
        var module = scope.task().getModule();
        var catalog = sources.modules().catalog();
        var known = TaskSyntax.listModules(catalog);
        known.addAll(catalog.names());
        return Refusals.unsupported(
                "the module " + module,
                SpellingSuggester.findMostSimilarName(module, known)
                                .map(name -> "did you mean " + name + "? If not, ")
                                .orElse("")
                        + "use a module from docs/reference/playbooks.md, or a `command` task, which a rollback does not undo");
    }
}
