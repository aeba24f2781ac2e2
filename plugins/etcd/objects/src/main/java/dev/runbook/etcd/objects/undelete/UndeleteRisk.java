package dev.runbook.etcd.objects.undelete;

import java.util.Locale;

/** A reason why a plan may write other objects or values than the user wants. {@code --yes} does not accept it. */
public enum UndeleteRisk {
    OLDER_BACKUP("the plan uses an older backup, which may have objects that were deleted on purpose"),
    UNMATCHED_EXCLUDE("a pattern of --exclude matches nothing, so the plan may restore an unwanted object"),
    OUTDATED_VALUES("some values may be older than those that the change replaced"),
    HISTORY_GAP("the history lacks a part of the range, so the undo may be incomplete"),
    ESTIMATED_REVISIONS("the revisions are estimates, so the range may select other changes"),
    OBSOLETE_API_SERVER("the kubeconfig may lead to an API server of the obsolete etcd cluster");

    private final String summary;

    UndeleteRisk(String summary) {
        this.summary = summary;
    }

    public String summary() {
        return summary;
    }

    /** Returns the problem code, which {@code --allow} accepts. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
