package dev.runbook.cli.discovery;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.step.ValueType;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.Mixins;
import dev.runbook.cli.options.RunbookTargetOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The user's command with an inventory in place of a host.
 *
 * @param host the value of {@code -i} to replace
 */
public record RepeatedCommand(CommandEnvironment environment, CommandSpec command, String host) {
    private static final Pattern ASSIGNMENT = Pattern.compile("(\\w+)=.*", Pattern.DOTALL);

    SuggestedCommand withInventory(Path inventory) {
        return SuggestedCommand.of(listArguments(inventory)).withConnectionOptions();
    }

    /** Returns the arguments of a parsed command, without its connection options and without possible secrets. */
    public static List<String> listArguments(CommandEnvironment environment, CommandSpec command) {
        return new RepeatedCommand(environment, command, "").listArguments(Path.of(""));
    }

    private List<String> listArguments(Path inventory) {
        var parsed = command.commandLine().getParseResult();
        var words = new ArrayList<>(List.of(command.qualifiedName().split(" ", -1)));
        parsed.matchedPositionalsSet().forEach(operand -> words.addAll(operand.originalStringValues()));
        // SuggestedCommand repeats these options, but neither a password command nor --accept-new-host-keys.
        var connectionOptions = CommandSpec.forAnnotatedObject(new ConnectionOptions(environment));
        for (var option : parsed.matchedOptionsSet()) {
            if (connectionOptions.findOption(option.longestName()) != null) {
                continue;
            }
            for (var value : option.originalStringValues()) {
                words.add(option.shortestName());
                if (option.longestName().equals("--inventory") && Path.of(value).equals(Path.of(host))) {
                    words.add(inventory.toString());
                } else if (option.longestName().equals("--extra-vars")) {
                    words.add(maskPossibleSecret(value));
                } else if (option.arity().min() > 0 || (option.arity().max() > 0 && !value.isEmpty())) {
                    words.add(value);
                }
            }
        }
        return words.subList(1, words.size());
    }

    /** Replaces a value that may be a secret with a placeholder. The shipped runbooks have no secret inputs. */
    private String maskPossibleSecret(String input) {
        boolean isShipped = Mixins.find(command, RunbookTargetOptions.class)
                .filter(RunbookTargetOptions::isShipped)
                .isPresent();
        if (input.startsWith("@")
                || input.matches(
                        "(snapshot|until|work_dir|survivor|database_only|data_dir|skip_hash_check)=\\S+|allow=.*")
                || (isShipped && !input.contains("ansible_"))) {
            return input;
        }
        var assignment = ASSIGNMENT.matcher(input);
        if (assignment.matches()
                && isPublicInput(assignment.group(1))
                && SecretMasker.maskSecrets(input).equals(input)) {
            return input;
        }
        // Name a file that does not exist, so that the suggested command fails until the user supplies the input.
        return "@FILE-WITH-" + (assignment.matches() ? assignment.group(1) : "INPUTS");
    }

    /** Returns whether the runbook declares an input that is no secret. The variables of a playbook have no types. */
    private boolean isPublicInput(String name) {
        return !SecretMasker.mentionsSecret(name)
                && Mixins.find(command, RunbookTargetOptions.class).flatMap(RunbookTargetOptions::readOutline).stream()
                        .flatMap(outline -> outline.inputs().stream())
                        .anyMatch(input -> input.name().equals(name) && input.type() != ValueType.SECRET);
    }
}
