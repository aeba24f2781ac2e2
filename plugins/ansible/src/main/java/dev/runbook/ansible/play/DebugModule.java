package dev.runbook.ansible.play;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.LazyMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The module {@code debug}. */
public final class DebugModule extends AbstractModule<DebugModule.Arguments> {
    /** The value to print, or empty if the task prints nothing, and whether {@code verbosity} skips the task. */
    public record Arguments(Optional<Object> message, boolean isSkipped) {}

    public DebugModule() {
        super("debug", ModuleTrait.NEEDS_NO_HOST, ModuleTrait.ONLY_REPORTS);
    }

    @Override
    public ModuleSyntax syntax() {
        return ModuleSyntax.USUAL.withSharedName(
                new ModuleSyntax.SharedName("(?s)(msg|var)=.*", List.of("var", "verbosity"), List.of()));
    }

    @Override
    public Arguments read(ModuleContext context) {
        Messages.requireKnownArguments(context, "msg|var|verbosity");
        var written = context.writtenArguments();
        boolean isSkipped = !written.evaluate("verbosity").orElse(0L).toString().equals("0");
        if (isSkipped || context.keywords().hasNoLog()) {
            return new Arguments(Optional.empty(), isSkipped);
        }
        var variable = written.evaluate("var").orElse(null);
        if (variable == null) {
            return new Arguments(Optional.of(written.evaluate("msg").orElse("Hello world!")), false);
        }
        // A computed name may come from a host, and must not become an expression.
        if (!written.isLiteral("var") && !variable.toString().matches("\\w+(\\.\\w+|\\[\\d+])*")) {
            throw context.unsupported("a computed expression in `var`", "use `msg`");
        }
        try {
            return new Arguments(
                    Optional.of(context.evaluate("(" + variable + ") | default('VARIABLE IS NOT DEFINED!')", Map.of())),
                    false);
        } catch (JinjaException e) {
            // Playbooks often end by printing the output of a package manager, on which nothing depends.
            if (e.kind() == JinjaException.Kind.UNSUPPORTED
                    && !context.keywords().registersResult()
                    && variable.toString().matches("\\w+\\.std(out|err)(_lines)?")) {
                return new Arguments(Optional.of(e.reason()), false);
            }
            throw e;
        }
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        if (arguments.isSkipped()) {
            return new ModuleCall.Skipped(Map.of("skipped", true, "skipped_reason", "Verbosity threshold not met."));
        }
        var message = arguments.message().orElse(null);
        return message == null
                ? new ModuleCall.Passed(Map.of(LazyMap.UNAVAILABLE_KEYS, List.of("*", "msg")))
                : new ModuleCall.Message(Messages.format(message), message);
    }
}
