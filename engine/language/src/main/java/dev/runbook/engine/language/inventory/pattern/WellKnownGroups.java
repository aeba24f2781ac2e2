package dev.runbook.engine.language.inventory.pattern;

import dev.runbook.engine.language.inventory.Inventory;
import java.util.List;

/**
 * The inventory groups that have a meaning to a plugin. A plugin declares its implementation in {@code META-INF/services}.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface WellKnownGroups {
    /** Returns the group names. A command that has neither a runbook nor a host pattern selects these groups. */
    List<String> names();

    /** Returns the hint for an inventory that has hosts, but lacks one of these groups. */
    String buildHintForMissingGroup(String name, Inventory inventory);
}
