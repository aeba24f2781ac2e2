package dev.runbook.etcd.operations.restore;

/**
 * The temporary directory that a run creates on a host and later deletes. The name contains the run ID, so an instance
 * can never refer to an unrelated directory.
 */
public record RemoteTemporaryDirectory(String parent, String run) {
    public String path() {
        return (parent.equals("/") ? "" : parent) + "/" + name();
    }

    /** Returns the temporary directory's name, which also prefixes the names of its systemd units and containers. */
    public String name() {
        return "runbook-scratch-" + run;
    }
}
