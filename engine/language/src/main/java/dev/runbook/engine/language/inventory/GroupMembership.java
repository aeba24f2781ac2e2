package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.SourcePosition;
import java.util.List;

/** A host that a playbook adds to groups. The host and the groups may be new. Each group becomes a child of all {@code parents}. */
public record GroupMembership(String host, List<String> groups, List<String> parents, SourcePosition position) {
    /** Returns whether the host joins {@code all}, as with {@code add_host}. {@code group_by} only adds it to a group. */
    public boolean declaresHost() {
        return parents.isEmpty();
    }
}
