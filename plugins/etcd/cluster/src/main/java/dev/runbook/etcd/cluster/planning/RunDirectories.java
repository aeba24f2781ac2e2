package dev.runbook.etcd.cluster.planning;

import dev.runbook.api.model.PathAttributes;

/** Paths and attributes of the directories that a run creates on a host. */
public final class RunDirectories {
    /** The attributes of world-readable directories, such as the drop-in directory of a systemd unit. */
    public static final PathAttributes PUBLIC = new PathAttributes("0755", 0, 0);

    private RunDirectories() {}

    /** Returns the parent directory of an absolute path. */
    public static String getParentPath(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "/" : path.substring(0, slash);
    }

    public static String getFileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
