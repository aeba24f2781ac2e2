package dev.runbook.model.action;

import dev.runbook.model.Attributes;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.NodeState;
import dev.runbook.model.PathState;
import dev.runbook.model.StoredFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Bytes between this machine and a node or a member on it: the controller has a part in each. */
public sealed interface TransferAction extends Action {
    @Override
    default boolean worksOutside() {
        return true;
    }

    /** Slower than any link over which a restore is worth trying. */
    int SLOWEST_BYTES_PER_SECOND = 1_000_000;

    /** How long a snapshot of a database may be under way. */
    static Duration timeFor(long databaseBytes) {
        return Duration.ofSeconds(600 + databaseBytes / SLOWEST_BYTES_PER_SECOND);
    }

    /**
     * The same transfer for a controller on another machine.
     *
     * @param paths where a file of the first machine lies on this one
     * @param files on this machine, by SHA-256: they replace files to be sent that have the same
     */
    TransferAction relocated(UnaryOperator<Path> paths, Map<String, Path> files);

    /**
     * Sends a file from this machine; complete only when the node computes an equal SHA-256.
     *
     * @param stored where the host may fetch the same bytes itself, if it reaches that store
     * @param sharedAt where other hosts that are sent the same file reach this one: then one of them is sent it, and the others
     *     fetch it there
     */
    record SendFile(
            Path source,
            String path,
            long size,
            String sha256,
            Attributes attributes,
            Optional<StoredFile> stored,
            Optional<String> sharedAt)
            implements TransferAction {
        /** From here, to this host alone, whoever else is sent it. */
        public SendFile(Path source, String path, long size, String sha256, Attributes attributes) {
            this(source, path, size, sha256, attributes, Optional.empty(), Optional.empty());
        }

        /** Whether this machine must have the file. */
        public boolean needsSource() {
            return stored.filter(StoredFile::staysThere).isEmpty();
        }

        @Override
        public String describe() {
            return "send " + source.getFileName() + " to " + path + " (" + size + " bytes"
                    + stored.map(from -> ", from " + from + " where the host reaches it")
                            .orElse("")
                    + (sharedAt.isPresent() ? ", once for all hosts)" : ")");
        }

        @Override
        public Duration deadline() {
            return Duration.ofSeconds(60 + size / SLOWEST_BYTES_PER_SECOND);
        }

        @Override
        public boolean needsSpace() {
            return true;
        }

        @Override
        public Compensation compensation() {
            return Compensation.by(new FileAction.RemoveSent(path));
        }

        @Override
        public NodeState effectOn(NodeState before) {
            return before.with(path, new PathState.OtherFile(attributes));
        }

        @Override
        public SendFile relocated(UnaryOperator<Path> paths, Map<String, Path> files) {
            return new SendFile(
                    files.getOrDefault(sha256, paths.apply(source)), path, size, sha256, attributes, stored, sharedAt);
        }
    }

    /** Brings a file from the node to this machine, SHA-256 compared. */
    record FetchFile(String path, Path target, Duration deadline) implements TransferAction {
        @Override
        public String describe() {
            return "fetch " + path + " to " + target;
        }

        @Override
        public boolean mutates() {
            return false;
        }

        @Override
        public boolean needsSpace() {
            return false;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("it only reads");
        }

        @Override
        public FetchFile relocated(UnaryOperator<Path> paths, Map<String, Path> files) {
            return new FetchFile(path, paths.apply(target), deadline);
        }
    }

    /**
     * Streams a snapshot from a member to this machine through the node, and checks its trailing SHA-256.
     *
     * @param database the member's file on the node, if it is known there
     */
    record StreamSnapshot(EtcdAccess access, Optional<String> database, Path target, Duration deadline)
            implements TransferAction {
        /** From a member whose file is not known. */
        public StreamSnapshot(EtcdAccess access, Path target, Duration deadline) {
            this(access, Optional.empty(), target, deadline);
        }

        @Override
        public String describe() {
            return "stream a snapshot of " + access.url() + " to " + target;
        }

        @Override
        public boolean mutates() {
            return false;
        }

        @Override
        public boolean needsSpace() {
            return false;
        }

        @Override
        public Compensation compensation() {
            return new Compensation.Nothing("a snapshot is retained");
        }

        @Override
        public StreamSnapshot relocated(UnaryOperator<Path> paths, Map<String, Path> files) {
            return new StreamSnapshot(access, database, paths.apply(target), deadline);
        }
    }
}
