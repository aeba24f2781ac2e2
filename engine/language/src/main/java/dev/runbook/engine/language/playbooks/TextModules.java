package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ModuleArguments;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The failures and warnings of the modules that edit, fetch and extract files. The messages in results are Ansible's, because a
 * playbook may search them.
 */
record TextModules(TaskScope scope) {
    /** Matches a backslash before a letter that has no meaning in a replacement of Python. */
    private static final Pattern BAD_ESCAPE = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*+(\\\\[A-Za-z&&[^abfgnrtv]])");

    /** Applies Ansible's rules to the values that the step would refuse. */
    void adaptArguments(String module, ModuleArguments arguments) {
        var values = arguments.values();
        if (module.equals("lineinfile") && !"absent".equals(values.get("state"))) {
            // With `state: absent`, the step's refusal stays, because the task would remove every line.
            findEmptySelector(values).ifPresent(name -> {
                arguments.ignore(name).put("regexp", "^");
                scope.expansion.report(Problem.at(
                                scope.task.getCall().key().position(),
                                "invalid-value",
                                "`" + name
                                        + "` is empty and matches every line, so the task replaces a line instead of adding one",
                                "check whether a variable is empty, or use regexp: '^'")
                        .asWarning());
            });
        } else if (module.equals("replace") && values.get("replace") instanceof String replacement) {
            var escape = BAD_ESCAPE.matcher(replacement);
            if (escape.find() && scope.handlesFailure()) {
                throw ArgumentErrors.fail("Unable to process replace due to error: bad escape " + escape.group(1));
            }
        } else if (module.equals("fetch") && (values.get("src") instanceof List || values.get("src") instanceof Map)) {
            throw ArgumentErrors.fail("Invalid type supplied for source option, it must be a string");
        }
    }

    private static Optional<String> findEmptySelector(Map<String, Object> arguments) {
        var given = Stream.of("regexp", "regex", "search_string")
                .filter(arguments::containsKey)
                .toList();
        return given.size() == 1 && "".equals(arguments.get(given.getFirst()))
                ? Optional.of(given.getFirst())
                : Optional.empty();
    }

    /** Returns the entry of the field {@code warnings}, given the arguments of a task and the parameters of its step. */
    static Optional<String> findWarning(String module, Map<String, Object> written, Map<String, Object> parameters) {
        if (module.equals("unarchive") && written.get("dest") instanceof String path && !path.matches("(?s)[/~$].*")) {
            return Optional.of("Relative destination path '" + path + "' was resolved to absolute path '"
                    + parameters.get("dest") + "'.");
        }
        if (!module.equals("lineinfile")) {
            return Optional.empty();
        }
        var consequence =
                " is an empty string, which will match every line in the file. This may have unintended consequences,"
                        + " such as replacing the last line in the file rather than appending.";
        return findEmptySelector(written)
                .map(
                        name -> name.equals("search_string")
                                ? "The search string" + consequence
                                : "The regular expression" + consequence
                                        + " If this is desired, use '^' to match every line in the file and avoid this warning.");
    }

    /**
     * Returns the {@code msg} of a {@code replace} task that has succeeded, or empty if the file is not in UTF-8.
     *
     * @param text the content of the file before the task
     */
    static Optional<String> describeReplacements(Map<String, Object> parameters, String text, boolean hasNewContent) {
        if (!parameters.getOrDefault("encoding", "utf-8").toString().matches("(?i)utf.?8")) {
            return Optional.empty();
        }
        var after = parameters.getOrDefault("after", "").toString();
        var before = parameters.getOrDefault("before", "").toString();
        var source = after + "(?P<subsection>.*" + (after.isEmpty() || before.isEmpty() ? ")" : "?)") + before;
        // The anchor keeps a search without a match from starting again at every character.
        var range = PythonPattern.forText((after.isEmpty() ? "^" : "") + source, "s");
        var found = range.search(text);
        if (found.isEmpty()) {
            return Optional.of("Pattern for before/after params did not match the given file: " + source);
        }
        if (!hasNewContent) {
            return Optional.of("");
        }
        var section = found.get().group(range.findGroup("subsection"));
        var pattern = PythonPattern.forText(String.valueOf(parameters.get("regexp")), "m");
        long count = pattern.guard(() -> pattern.toJava()
                .matcher(EvaluationGuard.addCheckpoints(section))
                .results()
                .count());
        return Optional.of(count + " replacements made");
    }

    /** Returns {@code rc} and {@code msg} for an edit that has just failed, if its path is missing or is a directory. */
    Map<String, Object> describeFailedEdit(Outcome.Change change) {
        var module = scope.task.getModule();
        if (!module.matches("lineinfile|blockinfile|replace")
                || change.destination().isEmpty()) {
            return Map.of();
        }
        var path = change.destination().get();
        var read = HostReads.createScript(CommandModules.readScript("readable"), "readable", path);
        var cause = scope.expansion
                .reads
                .read(new TaskUser(scope).findHost(), read)
                .map(CommandResult::stdout)
                .orElse("");
        if (cause.equals("directory")) {
            return Map.of("rc", 256L, "msg", "Path " + path + " is a directory !");
        }
        var create = scope.evaluateArgument(scope.readArguments().getOrDefault("create", false));
        if (cause.equals("missing")
                && !create.flatMap(ModuleArguments::parseBoolean).orElse(false)) {
            return Map.of(
                    "rc",
                    257L,
                    "msg",
                    (module.equals("lineinfile") ? "Destination " : "Path ") + path + " does not exist !");
        }
        return Map.of();
    }
}
