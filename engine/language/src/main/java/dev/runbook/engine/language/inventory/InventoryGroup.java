package dev.runbook.engine.language.inventory;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A group of hosts.
 *
 * @param children the direct child groups
 * @param hosts the names of the hosts in this group and its descendants, in inventory order
 * @param subscriptOrder the same hosts in the order used by subscripts such as {@code web[0]}, with the group's own
 *     hosts first
 */
public record InventoryGroup(String name, List<String> children, Set<String> hosts, List<String> subscriptOrder) {
    public static final String ALL = "all";

    public static final String UNGROUPED = "ungrouped";

    public InventoryGroup {
        children = List.copyOf(children);
        subscriptOrder = List.copyOf(subscriptOrder);
        hosts = Collections.unmodifiableSet(new LinkedHashSet<>(hosts));
    }
}
