package dev.runbook.engine.transport;

/**
 * The marker of a run's directory on a host that holds the only copy of the data that the run replaced. The host itself
 * refuses to remove a marked directory unless the operator has named the run (see {@code cleanup.sh}), so the
 * protection does not depend on any controller's state.
 *
 * <p>The marker is an empty directory. A step creates the marker before the data is replaced, so a rollback removes the
 * marker only after the data is back in place.
 */
public final class OnlyCopyMarker {
    private static final String SUFFIX = "/ONLY-COPY";

    private OnlyCopyMarker() {}

    /** Returns the path of the marker in a directory of a run. */
    public static String resolveIn(String runDirectory) {
        return runDirectory + SUFFIX;
    }

    public static boolean isMarker(String path) {
        return path.endsWith(SUFFIX);
    }
}
