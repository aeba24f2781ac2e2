package dev.runbook.ansible.play;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.api.model.MessageText;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.jinja.Values;
import dev.runbook.system.ConfirmStep;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The module {@code pause}. Without a duration, it is the step {@code confirm}, unless the task registers the answer. */
public final class PauseModule extends AbstractModule<PauseModule.Arguments> {
    private static final ConfirmStep CONFIRM = new ConfirmStep();

    /** The arguments. {@code amount} is a number of minutes or seconds. */
    public record Arguments(Optional<String> prompt, boolean echoes, Optional<String> amount, boolean isInMinutes) {}

    public PauseModule() {
        super("pause", ModuleTrait.NEEDS_NO_HOST, ModuleTrait.RUNS_ON_FIRST_HOST);
    }

    @Override
    public Arguments read(ModuleContext context) {
        var arguments = context.arguments();
        boolean echoes = ModuleArguments.parseBoolean(arguments.take("echo").orElse(true))
                .orElseThrow(() -> new InvalidArgumentException("`echo` is not a valid boolean"));
        var prompt =
                arguments.take("prompt").map(text -> context.isPrivate() ? MessageText.HIDDEN : Values.toText(text));
        boolean hasMinutes = arguments.values().containsKey("minutes");
        if (hasMinutes && arguments.values().containsKey("seconds")) {
            throw new InvalidArgumentException("parameters are mutually exclusive: minutes|seconds");
        }
        var amount = arguments
                .take(hasMinutes ? "minutes" : "seconds")
                .map(Values::toText)
                .map(String::strip);
        if (!arguments.values().isEmpty()) {
            throw new InvalidArgumentException("Unsupported parameters for (pause) module: "
                    + String.join(", ", arguments.values().keySet()) + ".");
        }
        return new Arguments(prompt, echoes, amount, hasMinutes);
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        var amount = arguments.amount().orElse(null);
        if (amount == null && context.keywords().registersResult()) {
            return new ModuleCall.Prompt(
                    arguments.prompt().orElse("Press Enter to continue"),
                    arguments.echoes(),
                    answer -> Map.of("rc", 0L, "stderr", "", "user_input", answer, "echo", arguments.echoes()));
        }
        if (amount == null) {
            return ModuleCall.step(
                    CONFIRM,
                    context.convert(
                            CONFIRM.parameters(),
                            Map.of("question", arguments.prompt().orElse("Continue?"))));
        }
        if (!amount.matches("-?\\d{1,12}(\\.\\d+)?")) {
            throw new InvalidArgumentException("the length of a pause must be a number: unable to convert to int");
        }
        // Ansible drops the fraction, and waits for at least a second.
        long count = (long) Double.parseDouble(amount);
        long seconds = Math.max(1, arguments.isInMinutes() ? count * 60 : count);
        var length = arguments.isInMinutes()
                ? Math.round(seconds * 100 / 60.0) / 100.0 + " minutes"
                : (double) seconds + " seconds";
        return new ModuleCall.Pause(
                Duration.ofSeconds(seconds),
                arguments.prompt(),
                Map.of(
                        "rc",
                        0L,
                        "stdout",
                        "Paused for " + length,
                        "stderr",
                        "",
                        "user_input",
                        "",
                        "echo",
                        arguments.echoes(),
                        "delta",
                        seconds));
    }

    @Override
    public ModuleCall callInCheckMode(Arguments arguments, ModuleContext context) {
        return call(arguments, context);
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .differsHarmlessly(
                        "prompt echo",
                        "without `register`, a prompt asks only for a confirmation",
                        "without `register`, no task can read the answer")
                .returns("user_input echo", ModuleReference.ALWAYS)
                .returns("delta stdout", "after a timed pause")
                .lacks("start stop", "a resumed run does not repeat the wait");
    }
}
