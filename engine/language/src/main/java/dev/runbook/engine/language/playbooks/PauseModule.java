package dev.runbook.engine.language.playbooks;

import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.bind.PrivateValues;
import java.time.Duration;
import java.util.Map;

/** The module {@code pause}. Without a duration, it is the step {@code confirm}. */
record PauseModule(TaskScope scope, ModuleArguments arguments) {
    Outcome evaluate() {
        boolean echoes = ModuleArguments.parseBoolean(arguments.take("echo").orElse(true))
                .orElseThrow(() -> ArgumentErrors.fail("`echo` is not a valid boolean"));
        var prompt = arguments
                .take("prompt")
                .map(text -> scope.hasReadPrivateValue() ? PrivateValues.HIDDEN_MESSAGE : Values.toText(text));
        boolean hasMinutes = arguments.values().containsKey("minutes");
        if (hasMinutes && arguments.values().containsKey("seconds")) {
            throw ArgumentErrors.fail("parameters are mutually exclusive: minutes|seconds");
        }
        var unit = hasMinutes ? "minutes" : "seconds";
        var amount = arguments.take(unit).map(Values::toText).map(String::strip);
        if (!arguments.values().isEmpty()) {
            throw ArgumentErrors.fail("Unsupported parameters for (pause) module: "
                    + String.join(", ", arguments.values().keySet()) + ".");
        }
        if (amount.isEmpty()) {
            return confirm(prompt.orElse("Continue?"));
        }
        if (!amount.get().matches("-?\\d{1,12}(\\.\\d+)?")) {
            throw ArgumentErrors.fail("the length of a pause must be a number: unable to convert to int");
        }
        // Ansible drops the fraction, and waits for at least a second.
        long count = (long) Double.parseDouble(amount.get());
        long seconds = Math.max(1, hasMinutes ? count * 60 : count);
        double length = hasMinutes ? Math.round(seconds * 100 / 60.0) / 100.0 : seconds;
        return new Outcome.Pause(
                Duration.ofSeconds(seconds),
                prompt,
                Map.of(
                        "rc",
                        0L,
                        "stdout",
                        "Paused for " + length + " " + unit,
                        "stderr",
                        "",
                        "user_input",
                        "",
                        "echo",
                        echoes,
                        "delta",
                        seconds));
    }

    private Outcome confirm(String question) {
        var type = scope.expansion
                .catalog
                .find("confirm")
                .orElseThrow(() -> Refusals.unsupported("a prompt without the step type confirm", "set `seconds`"));
        return new StepModules(scope, arguments.put("question", question)).bindParameters(type, "pause", Map.of());
    }
}
