package dev.runbook.engine.language.playbooks;

import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.language.bind.PrivateValues;
import java.time.Duration;
import java.util.Map;

/** The module {@code pause}. Without a duration, it is the step {@code confirm}. */
record PauseModule(TaskScope scope, ModuleArguments arguments) {
    Outcome evaluate() {
        var prompt = arguments
                .ignore("echo")
                .take("prompt")
                .map(text -> scope.hasReadPrivateValue() ? PrivateValues.HIDDEN_MESSAGE : Values.toText(text));
        boolean hasMinutes = arguments.values().containsKey("minutes");
        if (hasMinutes && arguments.values().containsKey("seconds")) {
            throw new IllegalArgumentException("`minutes` and `seconds` cannot be combined");
        }
        var amount = arguments.take(hasMinutes ? "minutes" : "seconds").map(Values::toText);
        if (amount.isEmpty()) {
            return confirm(prompt.orElse("Continue?"));
        }
        if (!amount.get().matches("-?\\d{1,6}(\\.\\d+)?")) {
            throw new IllegalArgumentException("the length of a pause must be a number");
        }
        // Ansible drops the fraction, and waits for at least a second.
        long count = (long) Double.parseDouble(amount.get());
        return new Outcome.Pause(Duration.ofSeconds(Math.max(1, hasMinutes ? count * 60 : count)), prompt);
    }

    private Outcome confirm(String question) {
        var type = scope.expansion
                .catalog
                .find("confirm")
                .orElseThrow(() -> Refusals.unsupported("a prompt without the step type confirm", "set `seconds`"));
        return new StepModules(scope, arguments.put("question", question)).bindParameters(type, "pause", Map.of());
    }
}
