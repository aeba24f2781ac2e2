package dev.runbook.engine.language;

import dev.runbook.api.step.RemoteFileResolver;
import dev.runbook.engine.language.inventory.InventoryLoader;
import dev.runbook.engine.language.inventory.sops.AgeIdentities;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import dev.runbook.engine.language.inventory.vault.AnsibleVaultPasswordProvider;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A request to load a runbook. Paths are as provided on the command line.
 *
 * @param inventories the inventories, merged in this order. If there are none, host patterns are not checked.
 * @param values the {@code -e} values, of which later ones override earlier ones
 * @param limit a host pattern that restricts the hosts of every step
 * @param unreachable a pattern of hosts that are down, in addition to those marked in the inventories
 * @param sudoPassword whether the command line provides a sudo password in addition to the inventories
 */
public record RunbookLoadRequest(
        Path runbook,
        List<Path> inventories,
        List<InputArgument> values,
        Optional<String> limit,
        RunOptions options,
        Optional<String> unreachable,
        InvocationEnvironment environment,
        SudoPasswordAvailability sudoPassword) {
    /**
     * A command-line argument with input values, written as {@code name=value}, {@code @file.yml}, or a YAML or JSON
     * mapping.
     *
     * @param origin the option name for messages, such as {@code -e}
     * @param shared whether the values may be meant for another runbook, in which case undeclared names are ignored
     */
    public record InputArgument(String text, String origin, boolean shared) {
        public InputArgument(String text, String origin) {
            this(text, origin, false);
        }
    }

    /** Creates a request to load a runbook for a CLI command that does not connect to any host. */
    public RunbookLoadRequest(
            Path runbook,
            List<Path> inventories,
            List<InputArgument> values,
            Optional<String> limit,
            Set<String> tags,
            InvocationEnvironment environment) {
        this(
                runbook,
                inventories,
                values,
                limit,
                RunOptions.ofTags(tags),
                Optional.empty(),
                environment,
                SudoPasswordAvailability.LATER);
    }

    public RunbookLoadRequest {
        inventories = List.copyOf(inventories);
        values = List.copyOf(values);
    }

    public RunbookLoadRequest with(RemoteFileResolver files) {
        return new RunbookLoadRequest(
                runbook, inventories, values, limit, options, unreachable, environment.with(files), sudoPassword);
    }

    public RunbookLoadRequest with(InputArgument value) {
        return withValues(Stream.concat(values.stream(), Stream.of(value)).toList());
    }

    /** Returns a copy of this request to load a runbook, with the input values replaced. */
    public RunbookLoadRequest withValues(List<InputArgument> other) {
        return new RunbookLoadRequest(
                runbook, inventories, other, limit, options, unreachable, environment, sudoPassword);
    }

    public RunbookLoadRequest withInventories(List<Path> other) {
        return new RunbookLoadRequest(runbook, other, values, limit, options, unreachable, environment, sudoPassword);
    }

    public RunbookLoadRequest with(SudoPasswordAvailability password) {
        return new RunbookLoadRequest(runbook, inventories, values, limit, options, unreachable, environment, password);
    }

    public RunbookLoadRequest with(AnsibleVaultPasswordProvider passwords) {
        return new RunbookLoadRequest(
                runbook, inventories, values, limit, options, unreachable, environment.with(passwords), sudoPassword);
    }

    public RunbookLoadRequest with(AgeIdentities identities) {
        return new RunbookLoadRequest(
                runbook, inventories, values, limit, options, unreachable, environment.with(identities), sudoPassword);
    }

    public RunbookLoadRequest with(RunOptions other) {
        return new RunbookLoadRequest(
                runbook, inventories, values, limit, other, unreachable, environment, sudoPassword);
    }

    /** Returns a request with one of Ansible's settings, which is named by its environment variable. */
    public RunbookLoadRequest withAnsibleSetting(String variable, String value) {
        var variables = new HashMap<>(environment.ansible());
        variables.put(variable, value);
        return new RunbookLoadRequest(
                runbook, inventories, values, limit, options, unreachable, environment.with(variables), sudoPassword);
    }

    public RunbookLoadRequest withUnreachableHosts(Optional<String> unreachable) {
        return new RunbookLoadRequest(
                runbook, inventories, values, limit, options, unreachable, environment, sudoPassword);
    }

    /** Returns a request whose inventories end with the {@code group_vars} and {@code host_vars} next to the runbook, if there are any. */
    public RunbookLoadRequest withVariablesNextToRunbook() {
        var all = new LinkedHashSet<>(inventories);
        Stream.of("group_vars", "host_vars")
                .map(runbook::resolveSibling)
                .filter(path -> !inventories.isEmpty()
                        && InventoryLoader.isVariablesDirectory(
                                environment.workingDirectory().resolve(path)))
                .limit(1)
                .forEach(all::add);
        return withInventories(List.copyOf(all));
    }
}
