package dev.runbook.api.model;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A host's response to a {@code HostQuery}. */
public sealed interface HostQueryResult {
    /**
     * The user that runs commands on a host, the host's name, and the host's time when it was queried.
     *
     * @param umask the user's umask as four octal digits, or empty for {@link #USUAL_UMASK}
     * @param groups the IDs of the user's groups, or empty for root
     */
    record NodeIdentity(
            String user,
            int uid,
            String hostname,
            Instant clock,
            Optional<String> umask,
            Optional<List<Integer>> groups)
            implements HostQueryResult {
        public static final String USUAL_UMASK = "0022";

        public NodeIdentity(String user, int uid, String hostname, Instant clock) {
            this(user, uid, hostname, clock, Optional.empty(), Optional.empty());
        }

        /**
         * Returns how far the host's clock is certainly ahead of the controller's, or a negative duration if it is
         * behind. The host may have read its clock at any time during the query, so a slow login does not count as skew.
         *
         * @param sent the controller's time before it sent the query
         * @param received the controller's time after it received this result
         */
        public Duration computeClockSkew(Instant sent, Instant received) {
            if (clock.isBefore(sent)) {
                return Duration.between(sent, clock);
            }
            return clock.isAfter(received) ? Duration.between(received, clock) : Duration.ZERO;
        }
    }

    /**
     * The metadata of a path.
     *
     * @param size the size in bytes
     * @param modified the modification time, with nanosecond precision
     * @param device the device number of the file system that contains the path
     * @param label the SELinux label, or empty if there is none
     * @param sharedInode the inode number, if the path is a file with more than one hard link
     */
    record PathInfo(
            FileType kind,
            PathAttributes attributes,
            long size,
            Instant modified,
            boolean mountPoint,
            long device,
            Optional<String> label,
            Optional<String> sharedInode)
            implements HostQueryResult {}

    /**
     * A path with all symbolic links resolved. {@code readOnlyReason} is present if the user cannot modify the path.
     */
    record ResolvedPath(String path, Optional<ReadOnlyPathReason> readOnlyReason) implements HostQueryResult {}

    /** The reason why a path cannot be edited, moved or replaced. */
    enum ReadOnlyPathReason {
        /** The file has the immutable attribute, which {@code chattr +i} sets. */
        IMMUTABLE,
        /** The file system is mounted read-only. */
        READ_ONLY,
        /** The file is a mount point, so it cannot be renamed. */
        MOUNTED,
        /** The user is not root and has no permission to write to the path. */
        NOT_WRITABLE,
        /** The user is not root and has no permission to enter the directory, so its contents are unknown. */
        NOT_SEARCHABLE;

        /** Returns whether the reason also applies to root. */
        public boolean appliesToRoot() {
            return this != NOT_WRITABLE && this != NOT_SEARCHABLE;
        }
    }

    enum FileType {
        FILE,
        DIRECTORY,
        LINK,
        OTHER
    }

    record TextResult(String text) implements HostQueryResult {}

    record BinaryContent(ByteBuffer bytes) implements HostQueryResult {
        public byte[] toByteArray() {
            var copy = new byte[bytes.remaining()];
            bytes.duplicate().get(copy);
            return copy;
        }
    }

    record NameList(List<String> names) implements HostQueryResult {
        public NameList {
            names = List.copyOf(names);
        }
    }

    record ByteCount(long count) implements HostQueryResult {}

    /**
     * The state of a mounted file system.
     *
     * @param freeBytes the free space, excluding the blocks that are reserved for root
     * @param totalInodes the number of inodes, or 0 if the file system allocates inodes dynamically
     */
    record FileSystemInfo(
            String mountPoint, boolean readOnly, long totalBytes, long freeBytes, long totalInodes, long freeInodes)
            implements HostQueryResult {}

    /**
     * The mounts on the way to a path.
     *
     * @param type the type of the file system that holds the path now, as {@code stat -f} prints it
     * @param missing the outermost configured file system that is not mounted
     */
    record MountState(String type, Optional<MissingMount> missing) implements HostQueryResult {}

    record PropertyMap(Map<String, String> values) implements HostQueryResult {
        public PropertyMap {
            values = Map.copyOf(values);
        }
    }

    record ToolInfo(String path, String version) implements HostQueryResult {}

    record ContainerList(List<ContainerInfo> containers) implements HostQueryResult {
        public ContainerList {
            containers = List.copyOf(containers);
        }
    }

    /** A running container, with its name in the pod and its image as in the manifest. */
    record ContainerInfo(String id, String name, String pod, String image) {}

    /** The result of checking a requirement. The reason is empty if the requirement is met. */
    record RequirementCheckResult(Optional<String> reason) implements HostQueryResult {}

    /** The file, directory or other queried resource does not exist on the host. */
    record NotFoundResult() implements HostQueryResult {}

    /** The host could not execute the query. The reason is a single line. */
    record QueryFailure(String reason) implements HostQueryResult {}
}
