package dev.runbook.engine.language;

import java.util.Collections;
import java.util.Set;

/**
 * The operator's choices of what a run does. They apply to all of its stages.
 *
 * @param tags the tags that select steps, or an empty set for all steps
 * @param skippedTags the tags that exclude steps, even those that {@code tags} selects
 * @param allowsOutage whether a task may make a service unavailable that a plugin protects
 */
public record RunOptions(Set<String> tags, Set<String> skippedTags, boolean allowsOutage) {
    public static final RunOptions DEFAULT = ofTags(Set.of());

    static final String ALWAYS = "always";

    public RunOptions {
        tags = Set.copyOf(tags);
        skippedTags = Set.copyOf(skippedTags);
    }

    public static RunOptions ofTags(Set<String> tags) {
        return new RunOptions(tags, Set.of(), false);
    }

    public boolean hasTagFilter() {
        return !tags.isEmpty() || !skippedTags.isEmpty();
    }

    /** Returns whether an Ansible task with the given tags runs. Follows {@code Taggable.evaluate_tags} of ansible-core. */
    public boolean selectsTask(Set<String> taskTags) {
        boolean isWanted = taskTags.contains(ALWAYS)
                || (taskTags.contains("never")
                        ? !Collections.disjoint(taskTags, tags)
                        : tags.isEmpty() || tags.contains("all") || matches(tags, taskTags));
        boolean isSkipped = skippedTags.contains("all")
                ? !taskTags.contains(ALWAYS) || skippedTags.contains(ALWAYS)
                : matches(skippedTags, taskTags);
        return isWanted && !isSkipped;
    }

    private static boolean matches(Set<String> filter, Set<String> taskTags) {
        return !Collections.disjoint(filter, taskTags) || filter.contains(taskTags.isEmpty() ? "untagged" : "tagged");
    }
}
