package dev.runbook.api.action;

import dev.runbook.api.model.BackupStoreFile;
import dev.runbook.api.model.Checksum;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.StoredName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A data transfer to or from a host. */
public sealed interface TransferAction extends Action {

    /**
     * The transfer rate, in bytes per second, from which timeouts are computed. A restore over a slower network link
     * would be impractical.
     */
    int SLOWEST_BYTES_PER_SECOND = 1_000_000;

    /** The start of a path that the host replaces with the location of a run's directory. */
    String RUN_DIRECTORY_PREFIX = "/<runbook-";

    /** Returns a path for {@link SendFile} that stands for a file in the run's directory, wherever the host keeps it. */
    static String toPathInRunDirectory(String run, String name) {
        return RUN_DIRECTORY_PREFIX + run + ">/" + name;
    }

    @Override
    default boolean mayChangeUnknownPaths() {
        return false;
    }

    @Override
    default boolean isTransfer() {
        return true;
    }

    /**
     * Uploads a file from the controller to a target host. The upload is complete only when the SHA-256 checksum on the
     * host matches.
     *
     * @param stored the file's location in a backup store, from which the target host can download it directly
     * @param sharedAt the address at which other hosts can reach the target host. If present, the file is uploaded only
     *     once and then copied between the hosts.
     * @param heldBy another host of the run that has the file. If present, {@code source} is only a name, and is not read.
     */
    @StoredName("transfer.send")
    record SendFile(
            Path source,
            String path,
            long size,
            String sha256,
            PathAttributes attributes,
            Optional<BackupStoreFile> stored,
            Optional<String> sharedAt,
            Optional<FileOnHost> heldBy)
            implements TransferAction {
        /**
         * A file on a host of the run.
         *
         * @param address the address at which other hosts can download the file. If it is empty, or the download
         *     fails, the controller relays the file.
         */
        public record FileOnHost(String host, String path, Optional<String> address) {}

        /** Creates an action that sends a file which no host has yet. */
        public SendFile(
                Path source,
                String path,
                long size,
                String sha256,
                PathAttributes attributes,
                Optional<BackupStoreFile> stored,
                Optional<String> sharedAt) {
            this(source, path, size, sha256, attributes, stored, sharedAt, Optional.empty());
        }

        /** Creates an action that uploads a file directly from the runbook controller to a single host. */
        public SendFile(Path source, String path, long size, String sha256, PathAttributes attributes) {
            this(source, path, size, sha256, attributes, Optional.empty(), Optional.empty());
        }

        /** Returns whether the file to upload must exist on the runbook controller. */
        public boolean needsLocalSourceFile() {
            return heldBy.isEmpty()
                    && stored.filter(BackupStoreFile::requiresDirectDownload).isEmpty();
        }

        @Override
        public List<Effect> effects() {
            var effects = new ArrayList<Effect>(List.of(new Effect.ReceivesFile(path, heldBy.map(FileOnHost::host))));
            stored.ifPresent(_ -> effects.add(new Effect.UsesControllerCredentials()));
            if (needsLocalSourceFile()) {
                effects.add(new Effect.ReadsControllerFile(source, size, sha256));
            }
            return effects;
        }

        @Override
        public String describe() {
            if (heldBy.isPresent()) {
                return "copy " + heldBy.get().host() + ":" + heldBy.get().path() + " to " + path + " (" + size
                        + " bytes)";
            }
            return "upload " + source.getFileName() + (path.startsWith(RUN_DIRECTORY_PREFIX) ? "" : " to " + path)
                    + " (" + size + " bytes"
                    + stored.map(from -> ", directly from " + from + " if the host can reach it")
                            .orElse("") + (sharedAt.isPresent() ? ", once for all hosts)" : ")");
        }

        @Override
        public Duration deadline() {
            return Duration.ofSeconds(60 + size / SLOWEST_BYTES_PER_SECOND);
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new FileAction.RemoveUploadedFile(path));
        }

        @Override
        public PredictedHostState applyToPredictedState(PredictedHostState before) {
            return before.withPath(path, new PathState.FileWithUnknownContent(attributes));
        }
    }

    /**
     * Downloads a file from a host to the runbook controller and verifies its SHA-256 checksum.
     *
     * @param replaces whether the download replaces a regular file with other content. Empty means false.
     */
    @StoredName("transfer.fetch")
    record FetchFile(String path, Path target, Duration deadline, Optional<Boolean> replaces)
            implements TransferAction {
        /** Creates a download that fails if the target exists with other content. */
        public FetchFile(String path, Path target, Duration deadline) {
            this(path, target, deadline, Optional.empty());
        }

        @Override
        public String describe() {
            return "download " + path + " to " + target;
        }

        @Override
        public boolean countsAsChange() {
            return replaces.orElse(false);
        }

        @Override
        public boolean changesHostState() {
            return false;
        }
    }

    /**
     * Downloads a URL with the host's curl, and verifies its checksum.
     *
     * @param path a result of {@link #toPathInRunDirectory}
     * @param destination a file, or a directory with the file {@code fileName}. If that file has the checksum, it is
     *     copied and no request is sent.
     * @param curlArguments the options of curl, which must not contain secrets
     */
    @StoredName("transfer.download-url")
    record DownloadUrl(
            CommandOptions.HttpRequest request,
            String path,
            Checksum checksum,
            String destination,
            String fileName,
            List<String> curlArguments,
            Map<String, SecretText> environment,
            Duration timeout,
            Optional<Boolean> concealed)
            implements TransferAction {
        /**
         * An entry of {@code curlArguments} that the host replaces with a conditional request. If the server has nothing
         * newer than the file {@code destination}, the content of that file counts as the download.
         */
        public static final String IF_MODIFIED = "--if-modified";

        public DownloadUrl(
                CommandOptions.HttpRequest request,
                String path,
                Checksum checksum,
                String destination,
                String fileName,
                List<String> curlArguments,
                Map<String, SecretText> environment,
                Duration timeout) {
            this(request, path, checksum, destination, fileName, curlArguments, environment, timeout, Optional.empty());
        }

        public DownloadUrl {
            curlArguments = List.copyOf(curlArguments);
            environment = Collections.unmodifiableSortedMap(new TreeMap<>(environment));
        }

        @Override
        public String describe() {
            if (isConcealed()) {
                return "download a URL that `no_log` hides";
            }
            return "download " + SecretMasker.maskSecrets(request.url().toString()) + " (" + checksum + ")";
        }

        @Override
        public DownloadUrl conceal() {
            return new DownloadUrl(
                    request,
                    path,
                    checksum,
                    destination,
                    fileName,
                    curlArguments,
                    environment,
                    timeout,
                    Optional.of(true));
        }

        @Override
        public boolean isConcealed() {
            return concealed.orElse(false);
        }

        /** Adds time for the checksums to the timeout of curl. */
        @Override
        public Duration deadline() {
            return timeout.plusMinutes(2);
        }

        @Override
        public Stream<String> streamSecretNames() {
            return Stream.of(List.of(request.url()), request.headers().values(), environment.values())
                    .flatMap(Collection::stream)
                    .flatMap(SecretText::streamSecretNames);
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new FileAction.RemoveUploadedFile(path));
        }
    }

    /**
     * Transfers a file from another host of the run, as that file is when the action runs. The content passes through
     * the controller's memory. Neither the content nor its checksum is stored there.
     *
     * @param path a result of {@link #toPathInRunDirectory}
     */
    @StoredName("transfer.relay")
    record RelayFile(String sourceHost, String source, String path, Duration deadline) implements TransferAction {
        @Override
        public List<Effect> effects() {
            return List.of(new Effect.ReceivesFile(path, Optional.of(sourceHost)));
        }

        @Override
        public String describe() {
            return "transfer " + source + " from " + sourceHost + " as a secret";
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new FileAction.RemoveUploadedFile(path));
        }
    }
}
