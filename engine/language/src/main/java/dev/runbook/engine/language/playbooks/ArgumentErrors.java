package dev.runbook.engine.language.playbooks;

import dev.runbook.api.step.ModuleArguments;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The mistakes in arguments for which Ansible fails a task too. Unlike an argument that only we refuse, such a failure can
 * be ignored. The messages are Ansible's, because a playbook may search them.
 */
final class ArgumentErrors {
    /** The error applies if the task has all of the first names and none of the second. Spaces separate the names. */
    private record Rule(String modules, String present, String absent, String message) {
        boolean appliesTo(String module, Set<String> names) {
            return module.matches(modules)
                    && (present.isEmpty() || names.containsAll(List.of(present.split(" ", -1))))
                    && Collections.disjoint(names, List.of(absent.split(" ", -1)));
        }
    }

    private static final List<Rule> RULES = List.of(
            new Rule("copy", "", "src content", "src (or content) is required"),
            new Rule("copy", "", "dest", "dest is required"),
            new Rule("copy", "src content", "", "src and content are mutually exclusive"),
            new Rule("fetch|template", "", "src", "src and dest are required"),
            new Rule("fetch|template", "", "dest", "src and dest are required"),
            new Rule(
                    "file|stat|lineinfile|blockinfile|replace",
                    "",
                    "path dest destfile name",
                    "missing required arguments: path"),
            new Rule("file", "src", "state", "src option requires state to be 'link' or 'hard'."),
            new Rule(
                    "lineinfile",
                    "regexp search_string",
                    "",
                    "parameters are mutually exclusive: regexp|search_string"),
            new Rule(
                    "lineinfile|blockinfile",
                    "insertbefore insertafter",
                    "",
                    "parameters are mutually exclusive: insertbefore|insertafter"),
            new Rule("slurp", "", "src path", "missing required arguments: src"),
            new Rule("unarchive", "include exclude", "", "parameters are mutually exclusive: include|exclude"),
            new Rule(
                    "command|shell",
                    "",
                    "_raw_params cmd argv",
                    "one of the following is required: _raw_params, cmd, argv"),
            new Rule("script", "", "_raw_params cmd", "one of the following is required: _raw_params, cmd"),
            new Rule("command", "_raw_params argv", "", "parameters are mutually exclusive: _raw_params|cmd|argv"),
            new Rule(
                    "shell",
                    "expand_argument_vars",
                    "",
                    "Unsupported parameters for (shell) module: expand_argument_vars"));

    /** Becomes the result of a task that handles its own failure. For any other task, it rejects the playbook. */
    static final class InvalidArgumentException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        private InvalidArgumentException(String message) {
            super(message);
        }
    }

    private ArgumentErrors() {}

    /** Creates the error for an argument that Ansible rejects too. Never use it for a limit of this engine. */
    static InvalidArgumentException fail(String message) {
        return new InvalidArgumentException(message);
    }

    static Optional<String> find(String module, ModuleArguments arguments) {
        var names = new HashSet<>(arguments.values().keySet());
        if (names.contains(FreeForm.TEXT)
                && !List.of("command", "shell", "script").contains(module)) {
            // The text may supply any argument.
            return Optional.empty();
        }
        if ("".equals(arguments.values().get("src"))) {
            names.remove("src");
        }
        if (List.of("copy", "template", "lineinfile", "blockinfile", "replace").contains(module)
                && arguments.values().get("validate") instanceof String command
                && !command.isEmpty()
                && !command.contains("%s")) {
            return Optional.of("validate must contain %s: " + command);
        }
        return RULES.stream()
                .filter(rule -> rule.appliesTo(module, names))
                .map(Rule::message)
                .findFirst();
    }
}
