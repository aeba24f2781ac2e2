package dev.runbook.cli.testing;

import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;

/**
 * A new namespace whose ConfigMaps are watched by a client. After a backup, one ConfigMap is left unchanged, one is
 * changed, one is deleted and one is added.
 */
public record WatchedNamespace(TestCluster fleet, String name, ConfigMapWatcher watcher) implements AutoCloseable {
    public static final Map<String, String> AT_BACKUP = Map.of("kept", "old", "changed", "old", "deleted", "old");
    public static final Map<String, String> AFTER_BACKUP = Map.of("kept", "old", "changed", "new", "added", "new");
    public static final Duration WATCH_LIMIT = Duration.ofMinutes(1);

    /** Creates the namespace with the ConfigMaps in {@link #AT_BACKUP}. */
    public static WatchedNamespace create(TestCluster fleet) throws IOException, GeneralSecurityException {
        var name = "watched-" + Long.toHexString(System.nanoTime());
        fleet.changeObject("POST", "/api/v1/namespaces", "{\"metadata\":{\"name\":\"%s\"}}".formatted(name));
        var namespace = new WatchedNamespace(fleet, name, ConfigMapWatcher.start(fleet, name));
        AT_BACKUP.forEach((configMap, value) -> namespace.request("POST", "", body(configMap, value)));
        namespace.watcher.awaitContent(AT_BACKUP, WATCH_LIMIT);
        return namespace;
    }

    /**
     * Changes the namespace's ConfigMaps to {@link #AFTER_BACKUP}, and waits until the watching client has seen the
     * changes.
     */
    public void change() {
        request("PUT", "/changed", body("changed", "new"));
        request("DELETE", "/deleted", "");
        request("POST", "", body("added", "new"));
        watcher.awaitContent(AFTER_BACKUP, WATCH_LIMIT);
    }

    private void request(String method, String path, String body) {
        fleet.changeObject(method, "/api/v1/namespaces/" + name + "/configmaps" + path, body);
    }

    private static String body(String configMap, String value) {
        return "{\"metadata\":{\"name\":\"%s\"},\"data\":{\"value\":\"%s\"}}".formatted(configMap, value);
    }

    @Override
    public void close() {
        watcher.close();
    }
}
