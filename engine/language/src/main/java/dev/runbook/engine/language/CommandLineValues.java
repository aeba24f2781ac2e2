package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.RunbookLoadRequest.InputArgument;
import dev.runbook.engine.language.inventory.WrittenSecrets;
import dev.runbook.engine.language.inventory.sops.SopsDecryptor;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The input values and host variables provided on the command line. Later values override earlier ones. */
final class CommandLineValues {
    /** The prefix of Ansible's own variables. These variables apply to hosts and override the inventories. */
    static final String HOST_VARIABLE_PREFIX = "ansible_";

    sealed interface ProvidedValue {
        /**
         * A command-line value of the form {@code name=value}, which has not yet been converted to the input's type.
         */
        record RawValue(String text, String origin) implements ProvidedValue {}

        /** A value provided on the command line through a YAML file or an inline YAML mapping. */
        record TypedValue(Scalar key, YamlValue value) implements ProvidedValue {}

        /** Returns the value as YAML. A raw value is read as the given type. */
        default YamlValue toYaml(ValueType type) {
            return switch (this) {
                case RawValue(var text, var origin) -> RunbookInputBinder.toYamlValue(text, origin, type);
                case TypedValue(var _, var value) -> value;
            };
        }
    }

    private final InvocationEnvironment environment;
    private final Consumer<Problem> problems;
    private final Map<String, ProvidedValue> values = new LinkedHashMap<>();
    private final Set<String> shared = new HashSet<>();
    private final Set<String> files = new HashSet<>();

    CommandLineValues(List<InputArgument> texts, InvocationEnvironment environment, Consumer<Problem> problems) {
        this.environment = environment;
        this.problems = problems;
        texts.forEach(this::addArgument);
        values.forEach((name, value) -> WrittenSecrets.note(name, value.toYaml(ValueType.STRING)));
    }

    /** Returns the values for the runbook's inputs, given the names of the inputs that the runbook declares. */
    Map<String, ProvidedValue> collectInputValues(List<String> declared) {
        Map<String, ProvidedValue> inputs = new LinkedHashMap<>(values);
        inputs.keySet()
                .removeIf(name ->
                        name.startsWith(HOST_VARIABLE_PREFIX) || (shared.contains(name) && !declared.contains(name)));
        return inputs;
    }

    /** Returns the {@code ansible_*} variables from the command line, which apply to every host. */
    Map<String, YamlValue> collectHostVariables() {
        Map<String, YamlValue> variables = new LinkedHashMap<>();
        values.forEach((name, provided) -> {
            if (name.startsWith(HOST_VARIABLE_PREFIX)) {
                variables.put(name, provided.toYaml(ValueType.STRING));
            }
        });
        return variables;
    }

    /** Removes the quoted source line from an error in a {@code -e @FILE} file, because it may contain a secret. */
    Problem hideSourceLine(Problem problem) {
        boolean isInFile =
                problem.where() instanceof Problem.ProblemLocation.FileLocation(var at) && files.contains(at.file());
        return isInFile ? Concealment.FILE_CONTENT.applyTo(problem) : problem;
    }

    private void addArgument(InputArgument provided) {
        var before = new HashMap<>(values);
        parseArgument(provided);
        if (provided.shared()) {
            values.keySet().stream().filter(name -> !before.containsKey(name)).forEach(shared::add);
        }
    }

    private void parseArgument(InputArgument provided) {
        var text = provided.text().strip();
        var equals = text.indexOf('=');
        if (text.startsWith("@")) {
            var name = text.substring(1);
            TextFile.readSource(environment.resolvePath(name), name, problems)
                    .ifPresent(content -> readMapping(name, content));
        } else if (text.startsWith("{")) {
            readMapping(provided.origin(), text);
        } else if (equals > 0) {
            var name = text.substring(0, equals).strip();
            var value = text.substring(equals + 1);
            var replaced = values.put(name, new ProvidedValue.RawValue(value, provided.origin()));
            // Each hint suggests one code, so an operator who follows two of them would alternate between two errors.
            if (name.equals(AllowedProblems.NAME)
                    && replaced instanceof ProvidedValue.RawValue(var earlier, var _)
                    && !Arrays.stream(earlier.split(",", -1)).allMatch(value::contains)) {
                problems.accept(Problem.onCommandLine(
                                "invalid-extra-vars",
                                "`allow` is given more than once, and only the last value counts",
                                "to accept several problems, list their codes in one value, as in -e allow=CODE,CODE")
                        .asWarning());
            }
        } else {
            problems.accept(Problem.onCommandLine(
                    "invalid-extra-vars",
                    provided.origin() + " expects name=value, but got \"" + text + "\"",
                    "you can also pass @file.yml or a mapping such as '{name: value}'"));
        }
    }

    private void readMapping(String file, String content) {
        files.add(file);
        // A failed export leaves such a file, and the run would then use the defaults.
        if (content.isBlank()) {
            problems.accept(Problem.onCommandLine(
                    "invalid-extra-vars", file + " is empty", "write the values into the file, or omit -e @" + file));
            return;
        }
        var document = YamlDocument.parse(file, content, YamlDialect.INVENTORY);
        document.problems().forEach(problems);
        document.root().ifPresent(root -> {
            SopsDecryptor.refuseOutsideInventory(root).ifPresent(problems);
            if (root instanceof Mapping mapping) {
                mapping.entries()
                        .forEach(entry ->
                                values.put(entry.name(), new ProvidedValue.TypedValue(entry.key(), entry.value())));
            } else if (!(root instanceof Scalar scalar && scalar.isNull())) {
                problems.accept(Problem.at(
                        root.position(),
                        "invalid-extra-vars",
                        "expected a mapping of input names to values, but got " + root.describe(),
                        "use the form `name: value`"));
            }
        });
    }
}
