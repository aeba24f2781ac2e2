package dev.runbook.ansible.play;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.SharedNotes;
import dev.runbook.api.model.EvaluatedCondition;
import dev.runbook.api.module.InvalidArgumentException;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import java.util.Map;
import java.util.Optional;

/** The module {@code assert}. */
public final class AssertModule extends AbstractModule<AssertModule.Arguments> {
    /** The arguments, of which only the message that applies is evaluated. */
    public record Arguments(Optional<String> falseCondition, Optional<Object> message) {}

    public AssertModule() {
        super("assert", ModuleTrait.NEEDS_NO_HOST, ModuleTrait.ONLY_REPORTS);
    }

    @Override
    public ModuleSyntax syntax() {
        return ModuleSyntax.USUAL
                .withConditions("that")
                .withSharedName(ModuleSyntax.SharedName.withModuleArguments("msg", "success_msg", "quiet"));
    }

    @Override
    public Arguments read(ModuleContext context) {
        var written = context.writtenArguments();
        if (!written.names().contains("that")) {
            throw new InvalidArgumentException("missing required arguments: that");
        }
        Messages.requireKnownArguments(context, "that|msg|fail_msg|success_msg|quiet");
        var condition = written.findFalseCondition("that");
        if (condition.isPresent()) {
            return new Arguments(condition, written.evaluate("fail_msg").or(() -> written.evaluate("msg")));
        }
        // Evaluating a message that nothing can read might end the stage.
        return new Arguments(
                condition, context.keywords().registersResult() ? written.evaluate("success_msg") : Optional.empty());
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        var condition = arguments.falseCondition().orElse(null);
        if (condition == null) {
            return new ModuleCall.Passed(Map.of("msg", arguments.message().orElse("All assertions passed")));
        }
        var message = arguments.message().map(Messages::format);
        return new ModuleCall.Failure(
                message.orElse(new EvaluatedCondition(condition, /* holds= */ false).describe()),
                Map.of("msg", message.orElse("Assertion failed"), "assertion", condition, "evaluated_to", false));
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY.differsHarmlessly(
                "success_msg quiet",
                "an assertion that holds prints nothing. `success_msg` is only the `msg` of the result",
                SharedNotes.NOT_ON_HOST);
    }
}
