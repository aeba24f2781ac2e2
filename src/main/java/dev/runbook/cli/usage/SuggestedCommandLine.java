package dev.runbook.cli.usage;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.language.InputDeclaration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Builds a corrected command line from the arguments that a user passed to the wrong command. The value of a runbook
 * input is included only if it is known not to be secret.
 */
final class SuggestedCommandLine {
    private static final String EXTRA_VARS = "--extra-vars";
    private static final String MASK = "...";

    private static final Set<String> PUBLIC_HOST_VARIABLES = Set.of(
            "ansible_host",
            "ansible_port",
            "ansible_user",
            "ansible_connection",
            "ansible_become",
            "ansible_become_user",
            "ansible_ssh_private_key_file");

    /** Matches the names in {@code a=1 b=2}, which Ansible reads as two variables. */
    private static final Pattern ASSIGNED_NAME = Pattern.compile("(?:^|\\s)([^\\s=]+)\\s*=");

    private static final Pattern URL_PASSWORD = Pattern.compile("(://[^/:@]*:)[^@]+@");

    private final List<String> words = new ArrayList<>();
    private final TypedArguments typed;
    private final List<InputDeclaration> inputs;
    private final Deque<String> unusedOperands;
    private boolean hasMaskedValue;

    /**
     * Starts a command with the options that the user typed.
     *
     * @param command the command and its operands, such as {@code apply restore}
     * @param inputs the inputs of the runbook, or an empty list if they are unknown
     */
    SuggestedCommandLine(List<String> command, TypedArguments typed, List<InputDeclaration> inputs) {
        this.typed = typed;
        this.inputs = inputs;
        unusedOperands = new ArrayDeque<>(typed.operands());
        command.forEach(unusedOperands::removeFirstOccurrence);
        words.addAll(command);
        typed.options().forEach(this::addOption);
    }

    /** Adds a placeholder for the inventory, unless the user specified an inventory. */
    SuggestedCommandLine addMissingInventory() {
        if (!typed.hasOption("--inventory")) {
            words.addAll(List.of("-i", "INVENTORY"));
        }
        return this;
    }

    /**
     * Adds the required runbook inputs that the user did not set. If only one input is missing, an otherwise unused
     * positional argument becomes its value, as in {@code runbook restore backup.db}.
     */
    SuggestedCommandLine addMissingInputs() {
        var values = typed.listValues(EXTRA_VARS);
        // A variables file (-e @FILE) may set any input. The file is not read here, because it may be a pipe.
        if (values.stream().anyMatch(value -> value.startsWith("@"))) {
            return this;
        }
        var provided = values.stream()
                .flatMap(value -> listVariableNames(value).stream())
                .toList();
        var missing = inputs.stream()
                .filter(input -> input.mustBeProvided() && !provided.contains(input.name()))
                .toList();
        if (missing.size() == 1
                && unusedOperands.size() == 1
                && !unusedOperands.element().contains("=")) {
            words.addAll(List.of("-e", maskInputs(missing.getFirst().name() + "=" + unusedOperands.remove())));
        } else {
            missing.stream()
                    .map(InputDeclaration::formatPlaceholder)
                    .distinct()
                    .forEach(placeholder -> words.addAll(List.of("-e", placeholder)));
        }
        return this;
    }

    /** Returns the command in one line, followed by a line for each kind of argument that was not repeated. */
    List<String> render() {
        var lines = new ArrayList<>(List.of("  " + SuggestedCommand.of(words)));
        if (!typed.unknownOptions().isEmpty()) {
            lines.add("hint: these options do not apply and were left out: "
                    + String.join(
                            ", ", typed.unknownOptions().stream().distinct().toList()));
        }
        if (!unusedOperands.isEmpty()) {
            lines.add("hint: unexpected arguments were left out; set inputs with -e NAME=VALUE");
        }
        if (hasMaskedValue) {
            lines.add("hint: values that may be secret are shown as \"" + MASK + "\"; pass secrets with -e @FILE");
        }
        return lines;
    }

    /** Adds a path or a URL, without the password that the URL may contain. */
    SuggestedCommandLine addOperand(String location) {
        unusedOperands.remove(location);
        words.add(maskUrlPassword(location));
        return this;
    }

    private void addOption(TypedArguments.TypedOption option) {
        words.add(option.name());
        option.value().ifPresent(value -> {
            if (option.longName().equals(EXTRA_VARS)) {
                words.add(maskInputs(value));
            } else {
                // Mask the value of a password command option, because the command line may itself contain the
                // password.
                words.add(option.longName().endsWith("-password-command") ? maskValue("") : maskUrlPassword(value));
            }
        });
    }

    private String maskInputs(String value) {
        var names = listVariableNames(value);
        if (value.startsWith("@") || (!names.isEmpty() && names.stream().allMatch(this::isNonSecretVariable))) {
            return maskUrlPassword(value);
        }
        return maskValue(names.isEmpty() || value.strip().startsWith("{") ? "" : names.getFirst() + "=");
    }

    private String maskUrlPassword(String value) {
        return URL_PASSWORD.matcher(value).replaceAll(_ -> maskValue("$1") + "@");
    }

    private String maskValue(String visiblePrefix) {
        hasMaskedValue = true;
        return visiblePrefix + MASK;
    }

    private boolean isNonSecretVariable(String name) {
        return PUBLIC_HOST_VARIABLES.contains(name)
                || inputs.stream().anyMatch(input -> input.name().equals(name) && input.type() != ValueType.SECRET);
    }

    /** Returns the names that an argument of {@code -e} sets, or an empty list if the argument is malformed. */
    private static List<String> listVariableNames(String value) {
        if (value.strip().startsWith("{")) {
            Optional<YamlValue> root =
                    YamlDocument.parse("-e", value, YamlDialect.INVENTORY).root();
            return root.orElse(null) instanceof YamlValue.Mapping mapping ? mapping.keys() : List.of();
        }
        return ASSIGNED_NAME
                .matcher(value)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
