package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.bind.ParameterSchema;
import dev.runbook.engine.language.bind.ParameterSchemaFactory;
import dev.runbook.engine.language.catalog.Catalog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Tells typed steps from Ansible modules, and the keys of the interpreter from those that the loader evaluates. */
public final class TaskSyntax {
    /** The keys of a task that are not a module, from Ansible's list of playbook keywords. */
    public static final Set<String> KEYWORDS = Set.of("""
            name when tags notify listen register vars args loop loop_control changed_when failed_when ignore_errors \
            until retries delay timeout become become_user become_method become_flags become_exe environment \
            delegate_to delegate_facts run_once no_log check_mode diff throttle any_errors_fatal ignore_unreachable \
            collections debugger async poll connection remote_user port module_defaults""".split(" ", -1));

    /** The keys that a typed step has in addition to Ansible's keywords. */
    public static final Set<String> TYPED_STEP_KEYS = Set.of("id", "if_present", "allow", "on_failure");

    /** A regular expression for the prefixes of the collections into which Ansible's own modules have moved. */
    public static final String COLLECTION = "(ansible\\.(builtin|legacy|posix)|community\\.general)\\.";

    private static final Pattern COLLECTION_PREFIX = Pattern.compile("^" + COLLECTION);

    private TaskSyntax() {}

    /** Returns the names of the supported modules, without their collection. */
    public static Set<String> listModules(Catalog catalog) {
        var modules = new TreeSet<>(catalog.moduleNames());
        for (var control : PlayControl.values()) {
            modules.add(control.moduleName());
        }
        return modules;
    }

    /** Returns whether the call in a task of a playbook or a role is a typed step. There, a module has precedence. */
    public static boolean isTypedStep(MappingEntry call, Catalog catalog) {
        if (catalog.find(call.name()).isEmpty() || PlayControl.find(call.name()).isPresent()) {
            return false;
        }
        var module = catalog.findModule(call.name());
        return module.isEmpty()
                || hasAnyKey(call.value(), module.get().syntax().sharedName().stepParameters());
    }

    /** Returns the forms that tell a step type from the module with its name. */
    public static ModuleSyntax.SharedName findSharedName(String name, Catalog catalog) {
        return catalog.findModule(name)
                .map(module -> module.syntax().sharedName())
                .orElse(ModuleSyntax.SharedName.USUAL);
    }

    /** Returns the entry that calls a module in a step of a runbook. There, a step type has precedence. */
    static Optional<MappingEntry> findModule(Mapping step, Catalog catalog) {
        for (var entry : step.entries()) {
            if (catalog.find(entry.name()).isPresent()) {
                return hasModuleArguments(entry, findSharedName(entry.name(), catalog))
                        ? Optional.of(entry)
                        : Optional.empty();
            }
        }
        var modules = listModules(catalog);
        return step.entries().stream()
                .filter(entry -> modules.contains(removeCollection(entry.name())))
                .findFirst();
    }

    private static boolean hasModuleArguments(MappingEntry call, ModuleSyntax.SharedName forms) {
        if (call.value() instanceof Scalar text && !text.isNull()) {
            return text.text().matches(forms.moduleText());
        }
        return hasAnyKey(call.value(), forms.moduleArguments()) && !hasAnyKey(call.value(), forms.stepParameters());
    }

    /** Returns a module without its {@link #COLLECTION}. */
    public static String removeCollection(String module) {
        return module.indexOf('.') < 0
                ? module
                : COLLECTION_PREFIX.matcher(module).replaceFirst("");
    }

    static boolean isLoop(String key) {
        return key.equals("loop") || key.startsWith("with_");
    }

    /** Returns the keys of a typed step that need the interpreter. */
    static List<String> listInterpretedKeys(Mapping step, Catalog catalog) {
        var keys = new ArrayList<>(step.keys());
        keys.removeIf(key -> !RunbookKeywords.TASK_KEYS.contains(key) && !isLoop(key));
        // A download can repeat itself and a command can discard its output, unless another keyword needs the result.
        for (var key : keys.isEmpty() ? keys : step.keys()) {
            var type = catalog.find(key);
            if (type.isPresent()
                    && ParameterSchemaFactory.ofRecord(type.get().parameters()).fields().stream()
                            .map(ParameterSchema.ParameterField::name)
                            .toList()
                            .containsAll(keys)) {
                return List.of();
            }
        }
        return List.copyOf(keys);
    }

    /** Reports the forms of a step that runbooks once had in place of Ansible's. */
    static void rejectRemovedSyntax(Mapping step, Consumer<Problem> problems) {
        for (var entry : step.entries()) {
            var at = entry.key().position();
            if (entry.name().equals("until")
                    && !step.keys().contains("register")
                    && UntypedValueParser.streamVariableNames(entry.value(), true)
                            .anyMatch("result"::equals)) {
                problems.accept(
                        Problem.at(
                                at,
                                "not-supported",
                                "\"until\" can read the result of the step only through \"register\"",
                                "add `register: result`. The exit status is `result.rc`, and the body of a response is `result.content`"));
            } else if (entry.name().equals("delay")
                    && entry.value() instanceof Scalar delay
                    && delay.text().matches("(\\d+(ms|s|m|h))+")) {
                problems.accept(Problem.at(
                        delay.position(),
                        "wrong-type",
                        "\"delay\" must be a number of seconds",
                        "write the number without a unit, such as `delay: 5`"));
            } else if (entry.name().equals("id") && step.keys().stream().anyMatch(TaskSyntax::isLoop)) {
                problems.accept(Problem.at(
                        at,
                        "not-supported",
                        "a step with a loop cannot have an \"id\"",
                        "use `register: NAME`, and read the list `NAME.results`"));
            }
        }
    }

    private static boolean hasAnyKey(YamlValue value, List<String> keys) {
        return !keys.isEmpty() && value instanceof Mapping mapping && !Collections.disjoint(mapping.keys(), keys);
    }
}
