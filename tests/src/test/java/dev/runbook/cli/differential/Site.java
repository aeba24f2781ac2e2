package dev.runbook.cli.differential;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The directories in which one tool applies one scenario once.
 *
 * @param directory holds the controller's files, and the host's {@code /var/lib} in {@code lib}
 * @param memory the directory on tmpfs that is {@link Scenario#MEMORY} on the host
 */
record Site(Path directory, Path memory) implements AutoCloseable {
    /** Creates empty test directories, and the source files that steps can name. */
    static Site create(Path parent) throws IOException {
        var site = new Site(
                Files.createTempDirectory(parent, "site"), Files.createTempDirectory(Path.of("/dev/shm"), "runbook"));
        Files.createDirectories(site.disk());
        Files.createDirectories(site.lib().resolve("memory"));
        for (var source : ScenarioGenerator.SOURCES.entrySet()) {
            Files.createDirectories(site.directory.resolve(source.getKey()).getParent());
            Files.writeString(site.directory.resolve(source.getKey()), source.getValue());
        }
        // The recorded results of Ansible contain these modes, so they must not depend on the umask.
        try (var files = Files.walk(site.directory)) {
            for (var file : files.skip(1).toList()) {
                Files.setAttribute(file, "unix:mode", Files.isDirectory(file) ? 0755 : 0644);
            }
        }
        Files.setAttribute(site.memory, "unix:mode", 0755);
        return site;
    }

    Path lib() {
        return directory.resolve("lib");
    }

    Path disk() {
        return lib().resolve("disk");
    }

    /** Returns a directory on the same file system as {@link #memory}, outside the compared trees. */
    Path temporaryMemory() {
        return memory.resolveSibling("." + memory.getFileName());
    }

    /** Replaces the paths of a scenario with the paths at which the controller sees the same files. */
    String toLocalPaths(String text) {
        return text.replace(Scenario.DISK, disk().toString()).replace(Scenario.MEMORY, memory.toString());
    }

    String toHostPaths(String text) {
        return text.replace(disk().toString(), Scenario.DISK).replace(memory.toString(), Scenario.MEMORY);
    }

    /** Reads every property of every path. ACLs and capabilities are among the extended attributes. */
    Tree readTree() throws IOException {
        var paths = new TreeMap<String, Map<String, String>>();
        var firstPathOfInode = new HashMap<Object, String>();
        for (var root : List.of(disk(), memory)) {
            try (var files = Files.walk(root)) {
                for (var file : files.sorted().toList()) {
                    paths.put(toHostPaths(file.toString()), readProperties(file, firstPathOfInode));
                }
            }
        }
        var dump = run("getfattr", "-RPhd", "-m-", "-ehex", "--absolute-names", disk().toString(), memory.toString());
        Map<String, String> properties = new HashMap<>();
        for (var line : dump.lines().filter(line -> !line.isEmpty()).toList()) {
            if (line.startsWith("# file: ")) {
                properties = Objects.requireNonNull(paths.get(toHostPaths(line.substring("# file: ".length()))), line);
            } else {
                properties.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
            }
        }
        return new Tree(paths);
    }

    private Map<String, String> readProperties(Path file, Map<Object, String> firstPathOfInode) throws IOException {
        var unix = Files.readAttributes(file, "unix:mode,uid,gid,fileKey,lastModifiedTime", NOFOLLOW_LINKS);
        var properties = new TreeMap<String, String>();
        properties.put(Tree.OWNER, unix.get("uid") + ":" + unix.get("gid"));
        if (Files.isSymbolicLink(file)) {
            properties.put(Tree.TYPE, "link");
            properties.put(Tree.TARGET, toHostPaths(Files.readSymbolicLink(file).toString()));
            return properties;
        }
        properties.put(Tree.MODE, "%04o".formatted((int) Objects.requireNonNull(unix.get("mode")) & 07777));
        if (Files.isDirectory(file)) {
            properties.put(Tree.TYPE, "directory");
            return properties;
        }
        boolean initial =
                FileTime.from(Instant.ofEpochSecond(Scenario.INITIAL_TIME)).equals(unix.get("lastModifiedTime"));
        properties.put(Tree.TYPE, "file");
        properties.put(Tree.CONTENT, readContent(file));
        properties.put(Tree.MODIFIED, initial ? "initial" : "during the run");
        properties.put(
                Tree.HARD_LINK,
                firstPathOfInode.computeIfAbsent(unix.get("fileKey"), _ -> toHostPaths(file.toString())));
        return properties;
    }

    /** Returns the value of {@link Tree#CONTENT} for a file. */
    static String readContent(Path file) throws IOException {
        return '"' + new String(Files.readAllBytes(file), StandardCharsets.UTF_8) + '"';
    }

    /** Returns the content of each fetched file, by its path on the controller. */
    Map<String, String> readFetchedFiles() throws IOException {
        var fetched = new TreeMap<String, String>();
        try (var files = Files.walk(Files.createDirectories(directory.resolve("fetched")))) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                fetched.put(toHostPaths(directory.relativize(file).toString()), Files.readString(file));
            }
        }
        return fetched;
    }

    /** Runs a command that must succeed, and returns its output. */
    static String run(String... command) throws IOException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue())
                .as("the exit status of %s:%n%s", List.of(command), output)
                .isZero();
        return output;
    }

    @Override
    public void close() throws IOException {
        run(
                "rm",
                "-rf",
                directory.toString(),
                memory.toString(),
                temporaryMemory().toString());
    }
}
