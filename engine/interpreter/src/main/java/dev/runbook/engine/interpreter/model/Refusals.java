package dev.runbook.engine.interpreter.model;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;
import java.util.Collection;

/** Creates the failures of a task. They are Jinja's exceptions, so that they pass through any template. */
public final class Refusals {
    /** The code of a failure that only follows from one that has been reported. */
    public static final String FOLLOW_ON = "follow-on";

    private Refusals() {}

    public static JinjaException create(String code, String summary, String hint) {
        return create(Problem.onCommandLine(code, summary, hint));
    }

    public static JinjaException create(Problem problem) {
        var failure = JinjaException.of(JinjaException.Kind.UNSUPPORTED, problem);
        return problem.where() instanceof Problem.ProblemLocation.FileLocation(var position)
                ? failure.at(position)
                : failure;
    }

    public static JinjaException unsupported(String construct, String hint) {
        return create("ansible-construct", construct + " is not supported", hint);
    }

    public static JinjaException invalid(YamlValue value, String expectation) {
        return create("wrong-type", expectation + ", not " + value.describe(), "")
                .at(value.position());
    }

    /** Returns whether Ansible would fail too. Nothing can ignore or rescue any other error, because it is our limit. */
    public static boolean isTaskFailure(JinjaException error) {
        return error.kind() == JinjaException.Kind.UNDEFINED
                || error.kind() == JinjaException.Kind.INVALID
                || error.problem()
                        .map(Problem::code)
                        .orElse("")
                        .matches("file-missing|unknown-variable|expression-failed|template-failed");
    }

    /** Returns whether an error names a construct, rather than a value. */
    public static boolean isUnsupported(JinjaException error) {
        return error.kind() == JinjaException.Kind.UNSUPPORTED
                && error.problem()
                        .map(problem -> problem.code().matches("ansible-construct|unknown-function"))
                        .orElse(true);
    }

    /** Refuses the arguments that nothing has consumed. */
    public static void requireNoneLeft(ModuleArguments arguments) {
        requireNone(arguments.values().keySet(), arguments.knownNames(), ModuleReference.EMPTY);
    }

    /** Refuses arguments by their names, with the first reason in the reference of their module, or else a similar name. */
    public static void requireNone(Collection<String> names, Collection<String> known, ModuleReference reference) {
        if (names.isEmpty()) {
            return;
        }
        var reason = names.stream()
                .filter(reference.refused()::containsKey)
                .map(reference.refused()::get)
                .findFirst();
        throw unsupported(
                names.contains(ModuleSyntax.FREE_FORM)
                        ? "text that is not NAME=VALUE"
                        : "the argument " + String.join(" and ", names),
                reason.orElseGet(
                                () -> suggestName(names, known) + "remove the argument, or do this work with a command")
                        + ". docs/reference/modules.md lists the supported arguments");
    }

    private static String suggestName(Collection<String> names, Collection<String> known) {
        for (var name : names) {
            var similar = SpellingSuggester.findMostSimilarName(name, known);
            // A known name remains if the module refuses its value.
            if (similar.isPresent() && !known.contains(name)) {
                return "did you mean " + similar.get() + "? If not, ";
            }
        }
        return "";
    }
}
