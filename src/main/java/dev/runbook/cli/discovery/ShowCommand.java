package dev.runbook.cli.discovery;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.ssh.SshConfigFile;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.AnsibleSettings;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "show",
        description =
                "Shows the hosts in an inventory (-i) with their connection details and groups. Does not connect to"
                        + " any host.")
final class ShowCommand extends AbstractCommand {
    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Option(names = "--graph", description = "Show the groups as a tree, like `ansible-inventory --graph`.")
    boolean graph;

    @Option(
            names = {"-v", "--verbose"},
            description =
                    "Also show the connection settings of each host and their source: an inventory, ansible.cfg, the"
                            + " environment, or an SSH configuration file.")
    boolean verbose;

    ShowCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) {
        var loaded = RunbookLoader.loadInventory(
                RunbookTargetOptions.buildInventoryRequest(environment, inventory.requireInventories()));
        terminal.printProblems(loaded.problems());
        terminal.printLines(graph ? renderTree(loaded.inventory()) : renderHosts(loaded.inventory()));
        return loaded.problems().stream().anyMatch(Problem::isError) ? ExitCode.BAD_INPUT : ExitCode.DONE;
    }

    private List<String> renderHosts(Inventory inventory) {
        List<String> lines = new ArrayList<>();
        for (var host : inventory.hosts()) {
            lines.add("%-20s %-40s %s"
                    .formatted(host.name(), describeConnection(host), String.join(", ", host.groups())));
            if (verbose) {
                ConnectionSetting.listForHost(host, RunbookTargetOptions.toInvocationEnvironment(environment))
                        .forEach(origin -> lines.add(
                                "    %s = %s  (%s)".formatted(origin.name(), origin.value(), origin.source())));
            }
        }
        return lines;
    }

    private static String describeConnection(InventoryHost host) {
        return switch (host.connectionSettings()) {
            case ConnectionSettingsResult.ValidSettings(HostConnectionConfig.SshConnection ssh, var _) ->
                ssh.user() + "@" + ssh.address() + (ssh.port() == 22 ? "" : ":" + ssh.port());
            case ConnectionSettingsResult.ValidSettings(HostConnectionConfig.LocalConnection _, var _) ->
                "this machine";
            case ConnectionSettingsResult.ValidSettings(HostConnectionConfig.SimulatedConnection _, var _) ->
                "simulated";
            case ConnectionSettingsResult.InvalidSettings(var problems) ->
                problems.getFirst().summary();
        };
    }

    private static List<String> renderTree(Inventory inventory) {
        var lines = new ArrayList<String>();
        appendGroup("all", "", inventory, lines);
        return lines;
    }

    /** Appends an inventory group to the tree in Ansible's order: child groups by name, then its own hosts by name. */
    private static void appendGroup(String name, String indent, Inventory inventory, List<String> lines) {
        var group = inventory.groups().get(name);
        lines.add((indent.isEmpty() ? "" : indent.substring(0, indent.length() - 2) + "--") + "@" + name + ":");
        if (group == null) {
            return;
        }
        Set<String> directHosts = new HashSet<>(group.hosts());
        group.children().stream().sorted().forEach(child -> {
            appendGroup(child, indent + "  |  ".substring(indent.isEmpty() ? 0 : 2), inventory, lines);
            var childGroup = inventory.groups().get(child);
            if (childGroup != null) {
                directHosts.removeAll(childGroup.hosts());
            }
        });
        directHosts.stream().sorted().forEach(host -> lines.add(indent + (indent.isEmpty() ? "  |--" : "|--") + host));
    }

    /** A connection setting and the file (with an optional line number) or environment variable that defines it. */
    private record ConnectionSetting(String name, String value, String source) {
        /** Returns a host's Ansible connection variables, followed by its settings from the SSH configuration files. */
        static List<ConnectionSetting> listForHost(InventoryHost host, InvocationEnvironment surroundings) {
            List<ConnectionSetting> collected = new ArrayList<>();
            AnsibleSettings.resolveConnectionVariables(host, surroundings).forEach((name, value) -> {
                if (name.startsWith("ansible_") && value instanceof Scalar scalar && !scalar.isEncryptedOrTemplated()) {
                    collected.add(new ConnectionSetting(name, scalar.text(), formatSource(scalar.position())));
                }
            });
            if (host.connectionSettings()
                            instanceof
                            ConnectionSettingsResult.ValidSettings(HostConnectionConfig.SshConnection ssh, var _)
                    && !ssh.arguments().isEmpty()) {
                addSshConfigSettings(ssh.arguments(), surroundings, collected);
            }
            return collected;
        }

        private static String formatSource(SourcePosition position) {
            return position.file().startsWith("$") ? position.file() : position.toString();
        }

        private static void addSshConfigSettings(
                List<String> arguments, InvocationEnvironment surroundings, List<ConnectionSetting> collected) {
            var configFile =
                    SshArguments.of(arguments.subList(0, arguments.size() - 1)).configuration();
            SshConfigFile.readUserAndSystemConfigs(
                            configFile.map(surroundings::resolvePath), surroundings.home(), arguments.getLast())
                    .forEach((file, config) -> config.settings()
                            .forEach((name, values) -> values.forEach(
                                    value -> collected.add(new ConnectionSetting(name, value, file.toString())))));
        }
    }
}
