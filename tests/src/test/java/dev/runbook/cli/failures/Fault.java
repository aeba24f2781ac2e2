package dev.runbook.cli.failures;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The cause of a failure.
 *
 * @param name a task, a loop item, a service or a package, which fails while {@code /run/faults} has a file with that
 *     name. The name {@link #OPTIONAL_BINARY} removes that binary instead.
 */
record Fault(String name, List<String> hosts) {
    static final String OPTIONAL_BINARY = "/run/optional-task";
    static final Fault NONE = new Fault("nothing", List.of());

    void inject(BootedHosts booted) throws IOException {
        for (var host : hosts) {
            if (name.equals(OPTIONAL_BINARY)) {
                Files.delete(booted.resolve(host, name));
            } else {
                Files.createFile(booted.resolve(host, "/run/faults/" + name));
            }
        }
    }

    void remove(BootedHosts booted) throws IOException {
        for (var host : hosts) {
            if (name.equals(OPTIONAL_BINARY)) {
                Files.createSymbolicLink(booted.resolve(host, name), Path.of("/opt/bin/task"));
            } else {
                Files.delete(booted.resolve(host, "/run/faults/" + name));
            }
        }
    }
}
