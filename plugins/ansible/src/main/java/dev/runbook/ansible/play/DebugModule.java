package dev.runbook.ansible.play;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.OwnWording;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The module {@code debug}. */
public final class DebugModule extends AbstractModule<DebugModule.Arguments> {
    /** Matches a {@code var}, or the first expression of a {@code msg}, that begins with an output of a result. */
    private static final Pattern OUTPUT =
            Pattern.compile("(?:[^{]*\\{\\{\\s*)?([A-Za-z_]\\w*\\.std(?:out|err)(?:_lines)?)\\b");

    /** The message, or empty if the task prints nothing, and whether {@code verbosity} skips the task. */
    public record Arguments(Optional<ModuleCall.Message> message, boolean isSkipped) {}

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
        try {
            return new Arguments(Optional.of(evaluateMessage(context)), false);
        } catch (JinjaException e) {
            // Playbooks often end by printing the output of a package manager, on which nothing depends.
            if (e.problem()
                            .filter(problem -> problem.code().equals("ansible-construct"))
                            .isPresent()
                    && !context.keywords().registersResult()
                    && printsUnrecordedOutput(context)) {
                return new Arguments(Optional.of(new ModuleCall.Message(e.reason(), e.reason())), false);
            }
            throw e;
        }
    }

    private static ModuleCall.Message evaluateMessage(ModuleContext context) {
        var written = context.writtenArguments();
        var variable = written.evaluate("var").orElse(null);
        if (variable == null) {
            var message = written.evaluate("msg").orElse("Hello world!");
            return new ModuleCall.Message(Messages.format(message), message);
        }
        // A computed name may come from a host, and must not become an expression.
        if (!written.isLiteral("var") && !variable.toString().matches("\\w+(\\.\\w+|\\[\\d+])*")) {
            throw context.unsupported("a computed expression in `var`", "use `msg`");
        }
        var expression = variable.toString();
        try {
            var value = context.evaluate("(" + expression + ")", Map.of());
            return new ModuleCall.Message(Messages.format(value), value, expression);
        } catch (JinjaException e) {
            // A value that is only partly undefined fails the task.
            if (e.kind() != JinjaException.Kind.UNDEFINED
                    || context.evaluate("(" + expression + ") is defined", Map.of())
                            .equals(true)) {
                throw e;
            }
            var error = e.undefinedVariable()
                    .map(name -> "<< error 1 - '" + name + "' is undefined >>")
                    .orElseGet(() -> OwnWording.mark("<< error 1 - " + e.reason() + " >>"));
            return new ModuleCall.Message("VARIABLE IS NOT DEFINED!", error, expression);
        }
    }

    private static boolean printsUnrecordedOutput(ModuleContext context) {
        var written = context.writtenArguments();
        var source =
                written.findSource("var").or(() -> written.findSource("msg")).orElse("");
        var output = OUTPUT.matcher(source);
        try {
            if (output.lookingAt()) {
                var _ = context.evaluate(output.group(1) + " is defined", Map.of());
            }
            return false;
        } catch (JinjaException e) {
            return e.kind() == JinjaException.Kind.UNSUPPORTED;
        }
    }

    @Override
    public ModuleCall call(Arguments arguments, ModuleContext context) {
        if (arguments.isSkipped()) {
            return new ModuleCall.Skipped(Map.of("skipped", true, "skipped_reason", "Verbosity threshold not met."));
        }
        var message = arguments.message().orElse(null);
        return message == null ? new ModuleCall.Passed(Map.of(LazyMap.UNAVAILABLE_KEYS, List.of("*", "msg"))) : message;
    }
}
