package dev.runbook.cli.usage;

import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.options.ReportOptions;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Lays out the help of a command: a short usage line, examples, and the options grouped by purpose. The argument groups
 * of picocli cannot do this, because the options of one group come from several mixins.
 */
public final class CommandHelp {

    /** The options under each heading. All other options of a command come first, as its common options. */
    private static final List<String> GROUPS = List.of(
            "Hosts and steps: --limit --tags --skip-tags --allow-outage --unreachable --strict --facts",
            "Objects: --namespace --kind --selector --release --include --exclude --all --skip-unreadable --drop-unknown-fields",
            "Kubernetes API: --kubeconfig --context --wait --allow-other-cluster",
            "Taking over a run: --from-node --take-over --trust-plan --file",
            "SSH connections: --user --become --private-key --known-hosts --accept-new-host-keys --connect-timeout --lost-node-timeout",
            "Passwords: --ask-become-pass --become-password-file --become-password-command --ask-vault-pass --vault-password-file",
            "Backups: --identity --passphrase-file --allowed-signers --encryption-config --no-download",
            "Output and reports: --json --diff --no-color --timings --html --junit --sarif --summary --metrics",
            "Other options: --debug --help --version");

    /** The mixins whose options mean the same in every command, and their names in the line that stands for them. */
    private static final List<Map.Entry<Class<?>, String>> SHARED = List.of(
            Map.entry(ConnectionOptions.class, "SSH, passwords"),
            Map.entry(BackupKeyOptions.class, "backup keys"),
            Map.entry(ReportOptions.class, "reports"),
            Map.entry(OutputOptions.class, "output"));

    private static final ResourceBundle EXAMPLES =
            ResourceBundle.getBundle("dev.runbook.cli.usage.examples", Locale.ROOT);

    private CommandHelp() {}

    /** Installs the layout, and the examples from {@code examples.properties}. The shared options take one line. */
    public static void install(CommandSpec command) {
        var usage = command.usageMessage().abbreviateSynopsis(true);
        var key = command.qualifiedName(".");
        if (EXAMPLES.containsKey(key)) {
            usage.footer(("\nExamples:\n" + EXAMPLES.getString(key).indent(2) + "\n")
                    .lines()
                    .toArray(String[]::new));
        }
        var sections = new ArrayList<>(usage.sectionKeys());
        sections.remove(UsageMessageSpec.SECTION_KEY_FOOTER);
        sections.add(
                sections.indexOf(UsageMessageSpec.SECTION_KEY_DESCRIPTION) + 1, UsageMessageSpec.SECTION_KEY_FOOTER);
        usage.sectionKeys(sections).commandListHeading("%nCommands:%n");
        usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, CommandHelp::renderOwnOptions);
        usage.parameterListHeading("%nArguments:%n");
        // A wrapped example could not be copied.
        usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_FOOTER, _ -> String.join("\n", usage.footer()));
    }

    /** Returns the help of a command with the descriptions of the shared options, which {@code -hh} asks for. */
    public static String renderComplete(CommandLine command) {
        command.getHelpSectionMap()
                .put(
                        UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                        help -> renderGroups(help, help.commandSpec().options()));
        return command.getUsageMessage();
    }

    private static String renderOwnOptions(Help help) {
        var own = new ArrayList<>(help.commandSpec().options());
        var topics = new ArrayList<String>();
        for (var shared : SHARED) {
            if (own.removeIf(option ->
                    option.userObject() instanceof Field field && field.getDeclaringClass() == shared.getKey())) {
                topics.add(shared.getValue());
            }
        }
        if (topics.isEmpty()) {
            return renderGroups(help, own);
        }
        own.removeIf(option -> option.usageHelp() || option.versionHelp());
        return renderGroups(help, own) + "\nShared options (" + String.join(", ", topics) + "): see -hh.\n";
    }

    private static String renderGroups(Help help, List<OptionSpec> shown) {
        var text = new StringBuilder();
        var common = new ArrayList<>(shown);
        for (var group : GROUPS) {
            var parts = group.split(": ", 2);
            var options = Stream.of(parts[1].split(" ", -1))
                    .map(help.commandSpec()::findOption)
                    .filter(common::contains)
                    .toList();
            common.removeAll(options);
            text.append(renderGroup(help, parts[0], options));
        }
        return renderGroup(help, "Common options", common) + text;
    }

    private static String renderGroup(Help help, String heading, List<OptionSpec> options) {
        return options.isEmpty()
                ? ""
                : "\n" + heading + ":\n"
                        + help.optionListExcludingGroups(
                                options, help.createDefaultLayout(), null, help.parameterLabelRenderer());
    }
}
