package dev.runbook.load.ssh;

import dev.runbook.model.PathGlob;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A file of ssh's own settings, such as {@code ~/.ssh/config}, as far as it can be read without the program. Of the conditions
 * of {@code Match} only those on names can be judged here; all others count as not met.
 */
public final class SshConfigFile {
    /** What chooses the machine, the way to it, or the login. */
    public static final Set<String> OF_CONNECTIONS = Set.of(
            "hostname",
            "port",
            "user",
            "identityfile",
            "identitiesonly",
            "identityagent",
            "certificatefile",
            "proxyjump",
            "proxycommand",
            "hostkeyalias",
            "userknownhostsfile",
            "globalknownhostsfile",
            "canonicalizehostname");

    private static final Path SYSTEM = Path.of("/etc/ssh");

    private static final int DEEPEST = 16;

    /** Settings that add to one another; of all others the first counts. */
    private static final Set<String> ADDED = Set.of("identityfile", "certificatefile");

    /**
     * The settings of a {@code Host} or a {@code Match}, in the order of the text.
     *
     * @param conditions patterns, all of which must match: an included file counts where its line does
     */
    private record Block(List<List<String>> conditions, Map<String, List<String>> settings) {}

    private final Path home;
    private final Path folder;
    private final List<Block> blocks = new ArrayList<>();
    private List<List<String>> around = List.of();

    private SshConfigFile(Path home, Path folder) {
        this.home = home;
        this.folder = folder;
        blocks.add(new Block(around, new LinkedHashMap<>()));
    }

    /**
     * As far as it can be read: a file that is missing says nothing.
     *
     * @param folder where relative names of included files count from
     */
    public static SshConfigFile read(Path file, Path home, Path folder) {
        var config = new SshConfigFile(home, folder);
        config.read(file, 0);
        return config;
    }

    /**
     * The files that ssh reads, in their order.
     *
     * @param named the one that {@code -F} names, which replaces the user's and the system's
     */
    public static Map<Path, SshConfigFile> used(Optional<Path> named, Path home) {
        var own = home.resolve(".ssh");
        Map<Path, SshConfigFile> files = new LinkedHashMap<>();
        if (named.isPresent()) {
            files.put(named.get(), read(named.get(), home, own));
        } else {
            files.put(own.resolve("config"), read(own.resolve("config"), home, own));
            files.put(SYSTEM.resolve("ssh_config"), read(SYSTEM.resolve("ssh_config"), home, SYSTEM));
        }
        return files;
    }

    /** Whether it has a {@code Host} of this name, or an address for it. */
    public boolean names(String host) {
        return blocks.stream()
                        .anyMatch(block -> block.conditions().stream().anyMatch(patterns -> patterns.contains(host)))
                || about(host).containsKey("hostname");
    }

    /** Whether any of these is set, for whichever host. */
    public boolean sets(Collection<String> names) {
        return blocks.stream()
                .anyMatch(block ->
                        names.stream().anyMatch(name -> block.settings().containsKey(name)));
    }

    /**
     * What it says of a host, by the name of the setting in lower case.
     *
     * @param host as it is given to ssh
     */
    public Map<String, List<String>> about(String host) {
        Map<String, List<String>> found = new LinkedHashMap<>();
        blocks.stream()
                .filter(block -> block.conditions().stream().allMatch(patterns -> SshPattern.matches(patterns, host)))
                .forEach(block ->
                        block.settings().forEach((name, values) -> values.forEach(value -> add(found, name, value))));
        return found;
    }

    /** Adds a value as ssh does, which takes the first of most. */
    public static void add(Map<String, List<String>> settings, String name, String value) {
        var values = settings.computeIfAbsent(name, _ -> new ArrayList<>());
        if (values.isEmpty() || ADDED.contains(name)) {
            values.add(value);
        }
    }

    private void read(Path file, int depth) {
        if (depth > DEEPEST || !Files.isRegularFile(file)) {
            return;
        }
        List<String> lines;
        try {
            lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return;
        }
        for (var line : lines) {
            var stripped = line.strip();
            if (!stripped.isEmpty() && !stripped.startsWith("#")) {
                var parts = stripped.split("\\s*[\\s=]\\s*", 2);
                setting(parts[0].toLowerCase(Locale.ROOT), parts.length > 1 ? parts[1] : "", depth);
            }
        }
    }

    private void setting(String key, String value, int depth) {
        switch (key) {
            case "host" -> begin(ShellWords.split(value));
            case "match" -> begin(matched(ShellWords.split(value)));
            case "include" -> {
                var before = around;
                around = blocks.getLast().conditions();
                ShellWords.split(value).forEach(name -> include(name, depth));
                // What follows the line belongs to the block around it again.
                blocks.add(new Block(around, new LinkedHashMap<>()));
                around = before;
            }
            default -> add(blocks.getLast().settings(), key, value.replaceAll("^\"|\"$", ""));
        }
    }

    private void begin(List<String> patterns) {
        List<List<String>> conditions = new ArrayList<>(around);
        conditions.add(patterns);
        blocks.add(new Block(conditions, new LinkedHashMap<>()));
    }

    private static List<String> matched(List<String> words) {
        if (words.size() == 1 && words.getFirst().equalsIgnoreCase("all")) {
            return List.of("*");
        }
        var isNames = words.size() == 2
                && Set.of("host", "originalhost").contains(words.getFirst().toLowerCase(Locale.ROOT));
        return isNames ? List.of(words.get(1).split(",")) : List.of();
    }

    private void include(String name, int depth) {
        var base = name.startsWith("~/") ? home : name.startsWith("/") ? Path.of("/") : folder;
        var pattern = name.startsWith("~/") ? name.substring(2) : name;
        for (var file : PathGlob.expand(base.toString(), pattern, SshConfigFile::list)) {
            blocks.add(new Block(around, new LinkedHashMap<>()));
            read(Path.of(file), depth + 1);
        }
    }

    /** Like ssh, skips a directory that is missing or unreadable. */
    private static List<String> list(String directory) {
        var names = Path.of(directory).toFile().list();
        return names == null ? List.of() : List.of(names);
    }
}
