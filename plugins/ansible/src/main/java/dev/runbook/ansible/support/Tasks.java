package dev.runbook.ansible.support;

import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleHost;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The conditions under which a difference from Ansible affects a task. A value that a forecast does not know counts. */
public final class Tasks {
    /** The syntax of Python's regular expressions that PCRE lacks, or reads differently. */
    private static final Pattern PYTHON_SYNTAX =
            Pattern.compile("\\\\[ZuUNv]|\\{,\\d|\\(\\?[a-z]*[aLu][a-z]*[:)]|\\[:\\w+:]");

    private Tasks() {}

    /** Tests whether a task has one of the arguments, with a value other than false. */
    public static Predicate<ModuleContext> enables(String... names) {
        return context -> Stream.of(names)
                .anyMatch(name -> ModuleArguments.parseBoolean(
                                context.givenArguments().getOrDefault(name, false))
                        .orElse(true));
    }

    /** Tests whether a task has an argument whose text matches a regular expression. */
    public static Predicate<ModuleContext> has(String name, String pattern) {
        var compiled = Pattern.compile(pattern, Pattern.DOTALL);
        return context -> context.givenArguments().containsKey(name)
                && compiled.matcher(String.valueOf(context.givenArguments().get(name)))
                        .matches();
    }

    /** Tests whether the playbook may read one of the fields of a task's result. */
    public static Predicate<ModuleContext> reads(String... fields) {
        return context -> Stream.of(fields).anyMatch(context::usesResultField);
    }

    /** Returns whether a handler or a later task may depend on the change that the module reports. */
    public static boolean usesChange(ModuleContext context) {
        return !context.keywords().hasKeyword("changed_when")
                && (context.keywords().hasKeyword("notify") || context.usesResultField("changed"));
    }

    /** Tests whether a regular expression in an argument has syntax that only Python reads as intended. */
    public static Predicate<ModuleContext> hasPythonSyntax(String name) {
        return has(name, ".*(" + PYTHON_SYNTAX.pattern() + ").*");
    }

    /** Returns whether a shell script prints anything on the host, given the first of the arguments that a task has as its path in {@code $1}. */
    public static boolean testPath(ModuleContext context, String script, String... names) {
        for (var name : names) {
            if (context.givenArguments().get(name) instanceof String path) {
                return testHost(context, script, context.host().resolvePath(path));
            }
        }
        return false;
    }

    /** Returns whether a shell script prints anything on the host, before the pending tasks have run. */
    public static boolean testHost(ModuleContext context, String script, String argument) {
        return context.host()
                .read(ModuleHost.createScript(script, "sh", argument))
                .filter(output -> !output.stdout().isBlank())
                .isPresent();
    }

    /**
     * Call this after a failure. Refuses to let the playbook handle it if the host lacks curl, which Ansible does not need.
     */
    public static void requireCurl(ModuleContext context) {
        if (context.handlesFailure() && testHost(context, "command -v \"$1\" >/dev/null || echo missing", "curl")) {
            throw context.unsupported("this task on a host without curl", "install curl in an earlier task");
        }
    }
}
