package dev.runbook.engine.interpreter;

import static dev.runbook.api.module.ModuleTrait.ALWAYS_FAILS;
import static dev.runbook.api.module.ModuleTrait.CAN_DETACH;
import static dev.runbook.api.module.ModuleTrait.CHANGES_GROUPS;
import static dev.runbook.api.module.ModuleTrait.NEEDS_NO_HOST;
import static dev.runbook.api.module.ModuleTrait.ONLY_REPORTS;
import static dev.runbook.api.module.ModuleTrait.RUNS_ON_FIRST_HOST;
import static dev.runbook.api.module.ModuleTrait.RUNS_PROGRAM;
import static dev.runbook.api.module.ModuleTrait.SETS_ANY_VARIABLE;
import static dev.runbook.api.module.ModuleTrait.SETS_NAMED_VARIABLES;

import dev.runbook.api.Plugin;
import dev.runbook.api.action.Action;
import dev.runbook.api.action.CommandOptions;
import dev.runbook.api.action.ControllerEvaluatedAction.PrintMessage;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.RunCommandAction.CommandSideEffect;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.MessageText;
import dev.runbook.api.module.AnsibleModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleHost;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.jinja.Values;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Provides one small module for each kind of {@link ModuleCall} that the cases need, because the engine must not depend
 * on a plugin. Each has the name and the traits of a real module, so that Ansible can run the same playbooks.
 */
public final class MinimalPlugin implements Plugin {
    private static final ModuleSyntax USUAL = ModuleSyntax.USUAL;
    private static final ModuleSyntax COMMAND_LINE = USUAL.withText(ModuleSyntax.Text.COMMAND_LINE);

    @Override
    public int apiVersion() {
        return API_VERSION;
    }

    @Override
    public String name() {
        return "minimal";
    }

    @Override
    public List<StepType<?>> steps() {
        return List.of(new DebugStep());
    }

    @Override
    public List<AnsibleModule<?>> modules() {
        return List.of(
                new SmallModule("debug", USUAL, Set.of(NEEDS_NO_HOST, ONLY_REPORTS), MinimalPlugin::debug),
                new SmallModule(
                        "assert",
                        USUAL.withConditions("that"),
                        Set.of(NEEDS_NO_HOST, ONLY_REPORTS),
                        MinimalPlugin::check),
                new SmallModule(
                        "fail",
                        USUAL,
                        Set.of(NEEDS_NO_HOST, ONLY_REPORTS, ALWAYS_FAILS),
                        _ -> new ModuleCall.Failure("Failed as requested from task")),
                new SmallModule("set_fact", USUAL, Set.of(NEEDS_NO_HOST, SETS_NAMED_VARIABLES), MinimalPlugin::setFact),
                new SmallModule("group_by", USUAL, Set.of(NEEDS_NO_HOST, CHANGES_GROUPS), MinimalPlugin::groupBy),
                new SmallModule(
                        "add_host",
                        USUAL,
                        Set.of(NEEDS_NO_HOST, RUNS_ON_FIRST_HOST, CHANGES_GROUPS, SETS_ANY_VARIABLE),
                        MinimalPlugin::addHost),
                new SmallModule("pause", USUAL, Set.of(NEEDS_NO_HOST, RUNS_ON_FIRST_HOST), MinimalPlugin::pause),
                new SmallModule(
                        "ping",
                        USUAL,
                        Set.of(),
                        _ -> new ModuleCall.Command(
                                ModuleHost.createScript(":"), ModuleCall.Purpose.REQUEST, _ -> Map.of())),
                new SmallModule("command", COMMAND_LINE, Set.of(CAN_DETACH, RUNS_PROGRAM), MinimalPlugin::command),
                new SmallModule("copy", USUAL, Set.of(), MinimalPlugin::copy));
    }

    private static ModuleCall debug(ModuleContext context) {
        var written = context.writtenArguments();
        var value = written.findSource("var")
                .map(expression -> context.evaluate(expression, Map.of()))
                .or(() -> written.evaluate("msg"))
                .orElseThrow();
        return new ModuleCall.Message(Values.toText(value), value);
    }

    private static ModuleCall check(ModuleContext context) {
        var condition = context.writtenArguments().findFalseCondition("that");
        return condition.isPresent()
                ? new ModuleCall.Failure("`" + condition.get() + "` is false")
                : new ModuleCall.Passed();
    }

    private static ModuleCall setFact(ModuleContext context) {
        return new ModuleCall.Variables(takeRemainingArguments(context), Map.of(), ModuleCall.Variables.Origin.TASK);
    }

    private static ModuleCall groupBy(ModuleContext context) {
        var group = context.arguments().takeText("key");
        return new ModuleCall.Membership(context.hostName(), List.of(group), List.of("all"), Map.of(), Map.of());
    }

    private static ModuleCall addHost(ModuleContext context) {
        var host = context.arguments().takeText("name");
        var groups = context.arguments().take("groups").map(Values::splitList).orElse(List.of());
        return new ModuleCall.Membership(host, groups, List.of(), takeRemainingArguments(context), Map.of());
    }

    private static ModuleCall pause(ModuleContext context) {
        var duration = Duration.ofSeconds(Long.parseLong(context.arguments().takeText("seconds")));
        return new ModuleCall.Pause(duration, Optional.empty(), Map.of());
    }

    private static ModuleCall command(ModuleContext context) {
        var action = new RunCommandAction(
                CommandText.splitCommandLine(context.arguments().takeText(ModuleSyntax.FREE_FORM)),
                Optional.empty(),
                Action.NO_DEADLINE,
                new CommandSideEffect.PermanentSideEffect(),
                Optional.empty(),
                Optional.of(CommandOptions.of(Map.of(), List.of(0))));
        return new ModuleCall.Command(action, ModuleCall.Purpose.PROGRAM, _ -> Map.of());
    }

    private static ModuleCall copy(ModuleContext context) {
        var parameters = context.bind(CopyStep.Target.class);
        return ModuleCall.step(new CopyStep(), parameters).writingTo(parameters.dest());
    }

    private static Map<String, Object> takeRemainingArguments(ModuleContext context) {
        var values = new LinkedHashMap<>(context.arguments().values());
        context.arguments().values().clear();
        return values;
    }

    private record SmallModule(
            String name, ModuleSyntax syntax, Set<ModuleTrait> traits, Function<ModuleContext, ModuleCall> body)
            implements AnsibleModule<SmallModule.Arguments> {
        record Arguments(ModuleCall call) {}

        @Override
        public List<String> names() {
            return List.of(name);
        }

        @Override
        public Arguments read(ModuleContext context) {
            return new Arguments(body.apply(context));
        }

        @Override
        public ModuleCall call(Arguments arguments, ModuleContext context) {
            return arguments.call();
        }
    }

    /** The typed step that prints a message. */
    public static final class DebugStep extends AbstractStepType<DebugStep.Parameters> {
        public record Parameters(@Doc("The message.") MessageText msg) {}

        DebugStep() {
            super("debug", Parameters.class, "Prints a message.", StepExecutionRole.READ_ONLY);
        }

        @Override
        public StepPlan plan(Parameters parameters, StepContext context) {
            return StepPlan.PlannedActions.of(
                    List.of(new PrintMessage(parameters.msg().text())));
        }
    }

    /** A step that has a destination. The interpreter never sees the actions of a step, so this one has none. */
    public static final class CopyStep extends AbstractStepType<CopyStep.Target> {
        public record Target(
                @Doc("The text.") String content,
                @Doc("The path.") String dest) {}

        CopyStep() {
            super("copy", Target.class, "Writes a file.");
        }

        @Override
        public StepPlan plan(Target parameters, StepContext context) {
            return StepPlan.PlannedActions.of(List.of());
        }
    }
}
