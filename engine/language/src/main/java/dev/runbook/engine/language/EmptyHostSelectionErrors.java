package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.language.inventory.HostNameFormatter;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.HostPattern;
import dev.runbook.engine.language.inventory.pattern.HostPatternTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Explains why a host pattern matches no hosts, and creates the errors for runs that would do nothing. */
public final class EmptyHostSelectionErrors {
    private static final String CODE = "no-hosts";

    private EmptyHostSelectionErrors() {}

    /** Returns why a host pattern matches no hosts, such as an empty group or the {@code --limit} option. */
    public static String describeReason(HostPattern pattern, Inventory inventory, Optional<HostPattern> limit) {
        return findReason(pattern, inventory, limit).orElse("no inventory host matches the pattern");
    }

    private static Optional<String> findReason(HostPattern pattern, Inventory inventory, Optional<HostPattern> limit) {
        var selected = pattern.select(inventory).hosts().stream()
                .map(InventoryHost::name)
                .toList();
        if (!selected.isEmpty() && limit.isPresent()) {
            return Optional.of("--limit \"" + limit.get() + "\" excludes all matching hosts ("
                    + HostNameFormatter.format(selected) + ")");
        }
        var groups = findReferencedGroups(pattern, inventory);
        if (groups.isEmpty()) {
            return inventory.hosts().isEmpty() ? Optional.of("the inventory has no hosts") : Optional.empty();
        }
        return groups.stream()
                .map(group -> describeGroup(group, inventory))
                .reduce((first, next) -> first + "; " + next);
    }

    private static String describeGroup(String group, Inventory inventory) {
        var hosts = inventory.listHostsInGroup(group).stream()
                .map(InventoryHost::name)
                .toList();
        return hosts.isEmpty()
                ? "group " + group + " has no hosts"
                : "group " + group + " contains " + HostNameFormatter.format(hosts);
    }

    private static List<String> findReferencedGroups(HostPattern pattern, Inventory inventory) {
        List<String> groups = new ArrayList<>();
        for (var term : pattern.terms()) {
            var matcher = term.matcher() instanceof HostPatternTerm.TermMatcher.SubscriptMatcher nth
                    ? nth.of()
                    : term.matcher();
            if (matcher instanceof HostPatternTerm.TermMatcher.NameMatcher(var name)
                    && inventory.groups().containsKey(name)
                    && !groups.contains(name)) {
                groups.add(name);
            }
        }
        return groups;
    }

    /** Creates the error for a command-line host pattern, such as {@code --limit}, that matches no hosts. */
    static Problem createCommandLineProblem(String subject, HostPattern pattern, Inventory inventory) {
        return Problem.onCommandLine(
                CODE,
                buildSummary(subject, pattern, inventory, Optional.empty()),
                inventory.hosts().isEmpty()
                        ? "add hosts to the inventory, or pass a different inventory with -i"
                        : "the inventory contains "
                                + HostNameFormatter.format(inventory.hosts().stream()
                                        .map(InventoryHost::name)
                                        .toList()));
    }

    /** Creates the error for a host pattern in a runbook that matches no hosts. */
    static Problem createProblem(
            String subject, HostPattern pattern, Inventory inventory, Optional<HostPattern> limit) {
        var hint = pattern.select(inventory).hosts().isEmpty()
                ? "add the hosts to the inventory, or use -i to pass an inventory that contains them"
                : "remove --limit, or include at least one of these hosts in the limit";
        return pattern.terms()
                .getFirst()
                .location()
                .createProblem(CODE, buildSummary(subject, pattern, inventory, limit), hint);
    }

    private static String buildSummary(
            String subject, HostPattern pattern, Inventory inventory, Optional<HostPattern> limit) {
        var reason = findReason(pattern, inventory, limit).map(text -> ": " + text);
        return subject + " \"" + pattern + "\" matches no hosts" + reason.orElse("");
    }
}
