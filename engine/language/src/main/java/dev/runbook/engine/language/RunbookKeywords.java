package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The keywords of the runbook format, excluding step types. The runbook loader and the JSON schema share these
 * definitions.
 */
public final class RunbookKeywords {
    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    private static final Set<String> RESERVED =
            Set.of("and", "or", "not", "in", "is", "if", "else", "true", "false", "none", "True", "False", "None");
    private static final List<String> COMMON_KEYS = List.of(
            "name", "hosts", "when", "timeout", "run_once", "tags", "on_failure", "allow", "vars", "delegate_to");
    public static final List<String> RUNBOOK_KEYS = List.of(
            "name",
            "description",
            "hosts",
            "require_hosts",
            "strategy",
            "inputs",
            "inputs_from",
            "serial",
            "vars",
            "environment",
            "allow",
            "steps",
            "handlers",
            "finally",
            "outputs");
    public static final List<String> STEP_KEYS = withCommonKeys("id", "if_present");

    /** The keys of a task with an Ansible module that the loader evaluates. */
    public static final List<String> MODULE_KEYS = withCommonKeys("environment");

    public static final List<String> BLOCK_KEYS =
            withCommonKeys("block", "rescue", "always", "serial", "environment", "notify", "ignore_errors", "no_log");
    public static final List<String> INCLUDE_KEYS =
            withCommonKeys("include", "with", "id", "serial", "environment", "notify");

    /** The keywords of Ansible that a typed step accepts in addition to {@link #STEP_KEYS}. The interpreter evaluates them. */
    public static final List<String> TASK_KEYS = List.of(
            "loop",
            "loop_control",
            "register",
            "notify",
            "listen",
            "until",
            "retries",
            "delay",
            "changed_when",
            "failed_when",
            "ignore_errors",
            "no_log",
            "diff");
    /** The step parameters that are written at the same YAML level as the step type, as in Ansible. */
    public static final List<String> PARAMETER_KEYS = List.of("environment", "retries", "delay", "no_log");

    public static final List<String> SUPPRESSION_KEYS = List.of("rule", "reason");
    public static final Map<String, ValueType> INPUT_TYPES = Map.of(
            "string",
            ValueType.STRING,
            "int",
            ValueType.INT,
            "bool",
            ValueType.BOOL,
            "duration",
            ValueType.DURATION,
            "path",
            ValueType.PATH,
            "list",
            ValueType.STRING_LIST,
            "secret",
            ValueType.SECRET);

    private RunbookKeywords() {}

    private static List<String> withCommonKeys(String... keys) {
        return Stream.concat(COMMON_KEYS.stream(), Stream.of(keys)).toList();
    }

    /** Returns a regular expression that matches a complete step ID or input name. */
    public static String buildNameRegex() {
        return "^(?!(?:" + String.join("|", new TreeSet<>(RESERVED)) + ")$)" + IDENTIFIER.pattern() + "$";
    }

    /** Returns whether a step ID or input name is a valid Jinja identifier, and reports a problem otherwise. */
    static boolean checkName(Scalar name, String noun, Consumer<Problem> problems) {
        if (IDENTIFIER.matcher(name.text()).matches() && !RESERVED.contains(name.text())) {
            return true;
        }
        problems.accept(Problem.at(
                name.position(),
                "bad-name",
                "\"" + name.text() + "\" is not a valid name for " + noun,
                RESERVED.contains(name.text())
                        ? "choose a different name; this name is a reserved word in expressions"
                        : "use only letters, digits and underscores, for example "
                                + name.text().replaceAll("[^A-Za-z0-9_]", "_")));
        return false;
    }

    /** Returns whether a key has a meaning of its own in a list of steps, and so cannot name a step type. */
    public static boolean isStepKeyword(String key) {
        return Stream.of(
                        STEP_KEYS, BLOCK_KEYS, INCLUDE_KEYS, PARAMETER_KEYS, TASK_KEYS, List.of("meta", "include_role"))
                .anyMatch(keys -> keys.contains(key));
    }
}
