package dev.runbook.etcd.core.client;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Provides direct access to a member's database file, {@code member/snap/db}, bypassing the etcd API. */
@FunctionalInterface
public interface DatabaseFile {
    /**
     * A placeholder for a database file that cannot be opened. It is used for members whose data is accessible only
     * through the etcd API.
     */
    DatabaseFile UNREACHABLE = Optional::empty;

    /** Opens the file, or returns empty if it is not readable. The member may write to the file concurrently. */
    Optional<InputStream> open() throws IOException;
}
