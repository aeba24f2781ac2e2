package dev.runbook.etcd.history.protection;

import dev.runbook.etcd.backup.BackupName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The names and paths of the service that protects a cluster. The cluster's name is the last directory of its store. */
public record ServiceLayout(String cluster) {
    /** The file in the runtime directory that has one line for each failing duty. */
    public static final String PROBLEMS = "problems";

    /** Has those lines of {@link #PROBLEMS} that keep the service from becoming {@link #READY}. */
    public static final String OBSTACLES = "obstacles";

    /** Exists while the service ships the log, and the store has a backup with the present settings. Each round renews its time. */
    public static final String READY = "ready";

    /** Asks for a drill. Unless the file is empty, it is the recovery file, and the drill uses no other key. */
    public static final String DRILL_REQUEST = "drill-request";

    /** Replaces the request. The file is empty if the drill has passed, and otherwise has its output. */
    public static final String DRILL_RESULT = "drill-result";

    public static ServiceLayout ofStore(String url) {
        return new ServiceLayout(BackupName.parseClusterName(url));
    }

    /** Returns whether the service in a runtime directory is ready, and has ended a round recently. A service that hangs has not. */
    public static boolean isReady(Path runtimeDirectory, Instant now) throws IOException {
        try {
            var renewed = Files.getLastModifiedTime(runtimeDirectory.resolve(READY));
            return !ProtectionVerdict.isOlder(Optional.of(renewed.toInstant()), Duration.ofSeconds(20), now);
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    public String name() {
        return "runbook-protect-" + cluster;
    }

    public Path unitFile() {
        return Path.of("/etc/systemd/system", name() + ".service");
    }

    public Path configDirectory() {
        return Path.of("/etc/runbook", cluster);
    }

    public Path inventory() {
        return configDirectory().resolve("inventory.yml");
    }

    public Path serviceKey() {
        return configDirectory().resolve("service.key");
    }

    public Path runtimeDirectory() {
        return Path.of("/run", name());
    }
}
