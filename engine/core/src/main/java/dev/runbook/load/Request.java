package dev.runbook.load;

import dev.runbook.load.source.SudoPassword;
import dev.runbook.load.source.Surroundings;
import dev.runbook.load.vault.VaultPasswords;
import dev.runbook.step.RemoteFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What to load. Paths are as given on the command line.
 *
 * @param inventories merged in this order; with none, host patterns are not checked against hosts
 * @param values as given with {@code -e}; later ones override earlier ones
 * @param limit a host pattern that narrows every step's
 * @param tags only steps with one of these; empty means all steps
 * @param unreachable a pattern of hosts that are down, in addition to those of the inventories
 * @param sudoPassword whether the call gives one beside the inventories
 */
public record Request(
        Path runbook,
        List<Path> inventories,
        List<GivenText> values,
        Optional<String> limit,
        Set<String> tags,
        Optional<String> unreachable,
        Surroundings surroundings,
        SudoPassword sudoPassword) {
    /**
     * Values for inputs: {@code name=value}, {@code @file.yml}, or a mapping in YAML or JSON.
     *
     * @param origin name of the option for messages, such as {@code -e}
     * @param shared whether it may be for another runbook, so that a name without an input is no problem
     */
    public record GivenText(String text, String origin, boolean shared) {
        public GivenText(String text, String origin) {
            this(text, origin, false);
        }
    }

    /** A request of a call that connects to no host. */
    public Request(
            Path runbook,
            List<Path> inventories,
            List<GivenText> values,
            Optional<String> limit,
            Set<String> tags,
            Surroundings surroundings) {
        this(runbook, inventories, values, limit, tags, Optional.empty(), surroundings, SudoPassword.LATER);
    }

    public Request {
        inventories = List.copyOf(inventories);
        values = List.copyOf(values);
        tags = Set.copyOf(tags);
    }

    /** The same with files that can be fetched. */
    public Request with(RemoteFiles files) {
        return new Request(
                runbook, inventories, values, limit, tags, unreachable, surroundings.with(files), sudoPassword);
    }

    /** The same with a value more. */
    public Request with(GivenText value) {
        return new Request(
                runbook,
                inventories,
                Stream.concat(values.stream(), Stream.of(value)).toList(),
                limit,
                tags,
                unreachable,
                surroundings,
                sudoPassword);
    }

    public Request with(SudoPassword password) {
        return new Request(runbook, inventories, values, limit, tags, unreachable, surroundings, password);
    }

    /** The same with passwords for what Ansible Vault has encrypted. */
    public Request with(VaultPasswords passwords) {
        return new Request(
                runbook, inventories, values, limit, tags, unreachable, surroundings.with(passwords), sudoPassword);
    }

    /** The same without hosts that are down. */
    public Request without(Optional<String> unreachable) {
        return new Request(runbook, inventories, values, limit, tags, unreachable, surroundings, sudoPassword);
    }
}
