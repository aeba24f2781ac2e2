package dev.runbook.api.step;

import java.nio.file.Path;
import java.time.Instant;
import java.util.regex.Pattern;

/**
 * The identity of a run, which is created once when the run is planned.
 *
 * @param id the run ID, consisting of letters, digits and dashes. It starts with the date so that directories sort
 *     chronologically.
 * @param token a unique cluster token, which prevents members of an earlier restore from joining
 * @param artifacts the directory on the controller for the run's retained artifacts
 */
public record RunIdentity(String id, String token, Instant planned, Path artifacts) {
    private static final Pattern RUN_DIRECTORY = Pattern.compile("[/.]runbook-\\d{8}-");

    /**
     * Returns the path of this run's working directory inside the given directory on a host. Files can be moved from
     * the given directory to the working directory without crossing file systems.
     */
    public String resolveRunDirectoryIn(String parent) {
        return (parent.equals("/") ? "" : parent) + "/runbook-" + id;
    }

    /** Returns whether a path belongs to this run, as its working directories and its drop-ins do. */
    public boolean ownsPath(String path) {
        return path.contains("runbook-" + id);
    }

    /** Returns whether a path is, or is in, a working directory of a run. See {@link #resolveRunDirectoryIn}. */
    public static boolean isInRunDirectory(String path) {
        return RUN_DIRECTORY.matcher(path).find();
    }

    public static boolean isValidRunId(String text) {
        return text.matches("\\d{8}-[0-9a-z-]+");
    }
}
