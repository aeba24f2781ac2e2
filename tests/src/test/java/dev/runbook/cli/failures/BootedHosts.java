package dev.runbook.cli.failures;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalBinaries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Three new hosts with real systemd, apt and dpkg. Each has its own namespaces and a small root file system in memory,
 * and shares only a read-only {@code /usr} with the test machine. The script {@code host.sh} defines their files.
 */
final class BootedHosts implements AutoCloseable {
    static final List<String> NAMES = List.of("a", "b", "c");
    static final Path RESOURCES = Path.of("src/test/resources/failures").toAbsolutePath();

    private static final String SCRIPT = RESOURCES.resolve("host.sh").toString();
    private static final String PACKAGE_DATABASE = "/var/lib/dpkg/status";

    /** The files of the test machine and the kernel, and the caches and logs, which no comparison includes. */
    private static final Set<String> UNREAD = Set.of(
            "/usr", "/proc", "/sys", "/dev", "/run", "/etc/ld.so.cache", "/var/log", "/var/cache", "/var/lib/apt");

    private final Map<String, Process> processes = new TreeMap<>();
    private final Map<String, String> initPids = new TreeMap<>();

    /** Builds the files with which every host starts. */
    static Path buildImage(Path parent) throws IOException, InterruptedException {
        LocalBinaries.require("systemctl");
        var image = Files.createDirectory(parent.resolve("image"));
        LocalBinaries.run(parent, "sh", SCRIPT, "build", image.toString());
        return image;
    }

    BootedHosts(Path image) throws IOException {
        for (var host : NAMES) {
            var builder =
                    new ProcessBuilder("unshare", "--mount", "--cgroup", "sh", SCRIPT, "run", image.toString(), host);
            processes.put(host, builder.redirectErrorStream(true).start());
        }
        for (var entry : processes.entrySet()) {
            var line = entry.getValue().inputReader(UTF_8).readLine();
            assertThat(line).as("the process ID of a booted host").containsOnlyDigits();
            initPids.put(entry.getKey(), line);
        }
    }

    /** Writes an inventory whose replacement for sudo enters a host. */
    Path writeInventory(Path directory) throws IOException {
        var inventory =
                new StringBuilder("all:\n  vars: {ansible_connection: local, ansible_become: true}\n  hosts:\n");
        for (var entry : initPids.entrySet()) {
            var sudo = Files.writeString(directory.resolve("sudo-" + entry.getKey()), """
                    #!/bin/sh
                    while [ "$1" != -- ]; do shift; done
                    shift
                    umask 022
                    PATH=/usr/sbin:/usr/bin exec nsenter --mount --pid --target %s "$@"
                    """.formatted(entry.getValue()));
            Files.setAttribute(sudo, "unix:mode", 0755);
            // On a local connection, commands run in the directory of the playbook.
            Files.createDirectories(resolve(entry.getKey(), directory.toString()));
            inventory.append("    %s: {ansible_become_exe: %s}\n".formatted(entry.getKey(), sudo));
        }
        return Files.writeString(directory.resolve("inventory.yml"), inventory);
    }

    /** Writes an inventory for the connection plugin {@code entered.py}. */
    Path writeInventoryForAnsible(Path directory) throws IOException {
        var inventory = new StringBuilder("all:\n  vars: {ansible_connection: entered}\n  hosts:\n");
        initPids.forEach((host, pid) -> inventory.append("    %s: {ansible_host: '%s'}\n".formatted(host, pid)));
        return Files.writeString(directory.resolve("inventory.yml"), inventory);
    }

    /** Returns the location at which the test can access an absolute path of a host. */
    Path resolve(String host, String path) {
        return Path.of("/proc/" + Objects.requireNonNull(initPids.get(host)) + "/root/." + path);
    }

    /** Completes a failed installation, as the operator would. */
    void configurePackages(String host) throws IOException, InterruptedException {
        var script = "umask 022; PATH=/usr/sbin:/usr/bin nsenter --mount --pid --target $0 dpkg --configure -a";
        LocalBinaries.run(RESOURCES, "sh", "-c", script, Objects.requireNonNull(initPids.get(host)));
    }

    /** Returns the type, permissions and content of every path of every host, by keys such as {@code a:/etc}. */
    SortedMap<String, String> readFiles() throws IOException {
        var files = new TreeMap<String, String>();
        for (var host : NAMES) {
            readChildren(host, "", files);
            files.put(host + ":" + PACKAGE_DATABASE, readPackages(host));
        }
        return files;
    }

    /** Returns each execution of a generated command that no fault has stopped, such as {@code a:t3}. */
    List<String> readCommands() throws IOException {
        var commands = new ArrayList<String>();
        for (var host : NAMES) {
            Files.readAllLines(resolve(host, "/var/log/commands")).forEach(name -> commands.add(host + ":" + name));
        }
        return commands;
    }

    private void readChildren(String host, String directory, Map<String, String> files) throws IOException {
        try (var children = Files.newDirectoryStream(resolve(host, directory))) {
            for (var child : children) {
                var path = directory + "/" + child.getFileName();
                if (UNREAD.contains(path) || path.startsWith("/var/lib/dpkg") || DesignRules.belongsToEngine(path)) {
                    continue;
                }
                var attributes = Files.readAttributes(child, PosixFileAttributes.class, NOFOLLOW_LINKS);
                var mode = PosixFilePermissions.toString(attributes.permissions());
                if (attributes.isSymbolicLink()) {
                    files.put(host + ":" + path, "link to " + Files.readSymbolicLink(child));
                } else if (attributes.isDirectory()) {
                    files.put(host + ":" + path, "directory " + mode);
                    readChildren(host, path, files);
                } else {
                    files.put(host + ":" + path, mode + " " + Files.readString(child, ISO_8859_1));
                }
            }
        }
    }

    private String readPackages(String host) throws IOException {
        var lines = Files.readAllLines(resolve(host, PACKAGE_DATABASE));
        lines.removeIf(line -> !line.startsWith("Package:") && !line.startsWith("Status:"));
        return String.join(" ", lines);
    }

    @Override
    public void close() throws IOException {
        for (var process : processes.values()) {
            process.getOutputStream().close();
        }
        for (var process : processes.values()) {
            process.onExit().join().getInputStream().close();
        }
    }
}
