package dev.runbook.cli.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads the kernel parameters of the machine that runs the tests. */
public final class KernelParameters {
    private static final Path ROOT = Path.of("/proc/sys");

    /**
     * The entries that are left out. Each container has its own {@code net}, and the container engine changes that of the
     * machine. The other entries change without a write.
     */
    private static final Set<String> IGNORED = Set.of(
            "net",
            "fs/binfmt_misc",
            "kernel/hung_task_warnings",
            "kernel/ns_last_pid",
            "kernel/perf_event_max_sample_rate",
            "kernel/sched_domain",
            "kernel/tainted");

    private static final Set<PosixFilePermission> SETTING =
            Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OWNER_WRITE);

    private KernelParameters() {}

    /** Returns the lines of each parameter that everyone can read and root can set, by a name such as {@code kernel/panic}. */
    public static Map<String, List<String>> read() {
        var parameters = new TreeMap<String, List<String>>();
        try {
            collect(ROOT, parameters);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the kernel parameters", e);
        }
        return parameters;
    }

    private static void collect(Path path, Map<String, List<String>> parameters) throws IOException {
        var name = ROOT.relativize(path).toString();
        if (IGNORED.contains(name)) {
            return;
        }
        if (Files.isDirectory(path)) {
            try (var entries = Files.newDirectoryStream(path)) {
                for (var entry : entries) {
                    collect(entry, parameters);
                }
            }
        } else if (Files.getPosixFilePermissions(path).containsAll(SETTING)) {
            // The kernel returns a number only to the first read, for which Files.readString would ask for one byte.
            parameters.put(name, Files.readAllLines(path));
        }
    }
}
