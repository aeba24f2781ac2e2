package dev.runbook.api.step;

/** How a file step affects its path. A resume with a fix decides from this which finished steps it can repeat. */
public enum PathScope {
    /** The step may write at or below its path. */
    CONTENT,
    /** The step creates a missing path or sets its attributes, and leaves the existing content as it is. */
    ATTRIBUTES,
    /** The step removes its path with everything below it. */
    REMOVAL;

    /** The parameters of a step whose scope is not always {@link #CONTENT}. */
    public interface Provider {
        PathScope pathScope();
    }
}
