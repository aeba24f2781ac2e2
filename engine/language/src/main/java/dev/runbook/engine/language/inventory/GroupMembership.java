package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.SourcePosition;
import java.util.List;

/** A host that a playbook adds to groups. The host and the groups may be new. Each group becomes a child of all {@code parents}. */
public record GroupMembership(String host, List<String> groups, List<String> parents, SourcePosition position) {
    /** Returns false for {@code group_by}, which names parents. It leaves the implicit localhost outside {@code all}. */
    public boolean declaresHost() {
        return parents.isEmpty();
    }
}
