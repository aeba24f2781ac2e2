package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.requireDefined;

import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import java.util.Optional;
import java.util.Set;

/** Dispatches filters and tests, and applies the rules for undefined values and secrets that all of them share. */
final class Filters {
    /** A filter or a test. */
    @FunctionalInterface
    interface Operation {
        Object apply(Object input, Arguments arguments);
    }

    static final Set<String> ACCEPTING_UNDEFINED =
            Set.of("default", "d", "mandatory", "ternary", "defined", "undefined");

    private Filters() {}

    static String removeBuiltinPrefix(String name) {
        return name.startsWith("ansible.builtin.") ? name.substring("ansible.builtin.".length()) : name;
    }

    static Optional<Operation> find(String name) {
        return ScalarFilters.find(name)
                .or(() -> TextFilters.find(name))
                .or(() -> CollectionFilters.find(name))
                .or(() -> GroupingFilters.find(name))
                .or(() -> PathFilters.find(name))
                .or(() -> AddressFilters.find(name));
    }

    static Object applyFilter(String qualifiedName, Object input, Arguments arguments) {
        var name = removeBuiltinPrefix(qualifiedName);
        var filter = find(name).orElseThrow(() -> unsupported("the filter \"" + name + "\""));
        try {
            return apply(name, filter, input, arguments);
        } catch (JinjaException e) {
            // A failure with a position comes from a variable that the filter has read.
            if (e.kind() == JinjaException.Kind.SECRET && e.position().isEmpty()) {
                return SecretValues.applyFilter(name, input, arguments);
            }
            throw e;
        }
    }

    static Object applyTest(String qualifiedName, Object input, Arguments arguments) {
        var name = removeBuiltinPrefix(qualifiedName);
        var test = Predicates.find(name).orElseThrow(() -> unsupported("the test \"" + name + "\""));
        return input instanceof Secret && !ACCEPTING_UNDEFINED.contains(name)
                ? SecretValues.hideFailure(
                        "the test \"" + name + "\"", () -> apply(name, test, SecretValues.reveal(input), arguments))
                : apply(name, test, input, arguments);
    }

    /** As in Ansible, an operation that meets an undefined value has an undefined result. */
    private static Object apply(String name, Operation operation, Object input, Arguments arguments) {
        try {
            if (!ACCEPTING_UNDEFINED.contains(name)) {
                requireDefined(input);
                if (!name.equals("map")) {
                    arguments.stream().forEach(Values::requireDefined);
                }
            }
            return OwnWording.check(
                    name, input, arguments.passTo("\"" + name + "\"", given -> operation.apply(input, given)));
        } catch (JinjaException e) {
            if (e.kind() == JinjaException.Kind.UNDEFINED) {
                return new Undefined(e);
            }
            throw e;
        }
    }
}
