package dev.runbook.engine.formats.ssh;

import dev.runbook.api.model.CommandText;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.text.PathGlob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The connection settings for one host in an OpenSSH configuration file such as {@code ~/.ssh/config}. This parser
 * replaces {@code ssh -G} when ssh is not installed, as in the container image, or when the caller needs to know which
 * file defines a host.
 */
public final class SshConfigFile {
    /** The ssh_config settings that affect the destination, proxy or authentication of a connection. */
    public static final Set<String> CONNECTION_SETTINGS = Set.of(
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

    /** The ssh_config settings for adding a host key. None can make a key trusted, so an undecidable Match is no error. */
    public static final Set<String> NEW_HOST_KEY_SETTINGS =
            Set.of("hashknownhosts", "stricthostkeychecking", "batchmode");

    private static final Path SYSTEM_DIRECTORY = Path.of("/etc/ssh");

    private static final int MAX_INCLUDE_DEPTH = 16;

    /** The ssh_config settings whose values accumulate. For all other settings, the first value wins. */
    private static final Set<String> CUMULATIVE_SETTINGS = Set.of("identityfile", "certificatefile");

    /**
     * Whether an ssh_config {@code Host} or {@code Match} block applies. A block in an included file applies only if
     * the block that includes the file also applies.
     */
    private enum HostBlockMatchState {
        INACTIVE,
        UNKNOWN,
        ACTIVE
    }

    private final String host;
    private final Path home;
    private final Path includeDirectory;
    private final Map<String, List<String>> settings = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();
    private boolean hasHostEntry;

    private SshConfigFile(Path file, Path includeDirectory, Path home, String host) {
        this.host = host;
        this.home = home;
        this.includeDirectory = includeDirectory;
        read(file, HostBlockMatchState.ACTIVE, 0);
    }

    /** Reads the ssh_config files in the same order as ssh. A {@code -F} file replaces the user and system files. */
    public static Map<Path, SshConfigFile> readUserAndSystemConfigs(
            Optional<Path> explicitFile, Path home, String host) {
        var userFile = explicitFile.orElse(home.resolve(".ssh/config"));
        var userConfig = new SshConfigFile(userFile, home.resolve(".ssh"), home, host);
        var files = new LinkedHashMap<>(Map.of(userFile, userConfig));
        if (explicitFile.isEmpty()) {
            var systemFile = SYSTEM_DIRECTORY.resolve("ssh_config");
            files.put(systemFile, new SshConfigFile(systemFile, SYSTEM_DIRECTORY, home, host));
        } else if (!Files.exists(userFile) && !userFile.toString().equals("none")) {
            userConfig.problems.add(userFile + " does not exist");
        }
        return files;
    }

    /** Returns the ssh_config settings that apply to the host, keyed by lowercase name. */
    public Map<String, List<String>> settings() {
        return settings;
    }

    /** Returns the reasons why ssh itself might resolve different settings for the host than this parser did. */
    public List<String> problems() {
        return problems;
    }

    /** Returns whether the ssh_config file has a {@code Host} entry for this exact host, or sets its HostName. */
    public boolean definesHost() {
        return hasHostEntry || settings.containsKey("hostname");
    }

    /** Adds a value to an ssh_config setting. As in ssh, the first value wins, except in lists such as IdentityFile. */
    public static void addSettingValue(Map<String, List<String>> settings, String name, String value) {
        var values = settings.computeIfAbsent(name, _ -> new ArrayList<>());
        if (values.isEmpty() || CUMULATIVE_SETTINGS.contains(name)) {
            values.add(value);
        }
    }

    private void read(Path file, HostBlockMatchState enclosing, int depth) {
        if (depth > MAX_INCLUDE_DEPTH || !Files.isRegularFile(file)) {
            return;
        }
        List<String> lines;
        try {
            lines = TextFile.readOpenSshLines(file);
        } catch (IOException e) {
            problems.add(TextFile.describe(e, file, file.toString()).summary());
            return;
        }
        if (lines.stream().anyMatch(line -> line.contains("\0"))) {
            problems.add(file + " is not valid UTF-8 text");
            return;
        }
        var state = enclosing;
        for (var index = 0; index < lines.size(); index++) {
            var parts = lines.get(index).strip().split("\\s*[\\s=]\\s*", 2);
            var name = parts[0].toLowerCase(Locale.ROOT);
            var value = parts.length > 1 ? parts[1] : "";
            if (name.equals("host") || name.equals("match")) {
                state = Collections.min(
                        List.of(enclosing, evaluateCondition(name, CommandText.splitCommandLine(value))));
            } else if (name.equals("include") && state != HostBlockMatchState.INACTIVE) {
                for (var pattern : CommandText.splitCommandLine(value)) {
                    readIncludedFiles(pattern, state, depth + 1);
                }
            } else if (NEW_HOST_KEY_SETTINGS.contains(name) && state == HostBlockMatchState.ACTIVE) {
                addSettingValue(settings, name, value.replace("\"", ""));
            } else if (CONNECTION_SETTINGS.contains(name) && state != HostBlockMatchState.INACTIVE) {
                var setting = file + ":" + (index + 1) + ": " + parts[0];
                if (state == HostBlockMatchState.UNKNOWN) {
                    problems.add(setting + " depends on a Match condition that only ssh can evaluate");
                } else if (name.equals("canonicalizehostname") && !value.equalsIgnoreCase("no")) {
                    problems.add(setting + " is supported only by the ssh command");
                } else {
                    addSettingValue(settings, name, value.replaceAll("^\"|\"$", ""));
                }
            }
        }
    }

    private HostBlockMatchState evaluateCondition(String keyword, List<String> words) {
        if (keyword.equals("host")) {
            hasHostEntry |= words.contains(host);
            return evaluateHostPatterns(String.join(",", words), host);
        }
        var criterion = words.isEmpty() ? "" : words.getFirst().toLowerCase(Locale.ROOT);
        if (words.size() == 2 && Set.of("host", "originalhost").contains(criterion)) {
            hasHostEntry |= List.of(words.getLast().split(",", -1)).contains(host);
            var address =
                    settings.getOrDefault("hostname", List.of(host)).getFirst().replace("%h", host);
            return evaluateHostPatterns(words.getLast(), criterion.equals("host") ? address : host);
        }
        return words.size() == 1 && criterion.equals("all") ? HostBlockMatchState.ACTIVE : HostBlockMatchState.UNKNOWN;
    }

    private static HostBlockMatchState evaluateHostPatterns(String patterns, String name) {
        return new SshPatternList(patterns).matchesHost(name)
                ? HostBlockMatchState.ACTIVE
                : HostBlockMatchState.INACTIVE;
    }

    private void readIncludedFiles(String name, HostBlockMatchState state, int depth) {
        var base = name.startsWith("~/") ? home : name.startsWith("/") ? Path.of("/") : includeDirectory;
        for (var file : PathGlob.expand(base.toString(), name.replaceFirst("^~/", ""), SshConfigFile::listDirectory)) {
            read(Path.of(file), state, depth);
        }
    }

    /** Lists the file names in a directory. Like ssh, treats a missing or unreadable directory as empty. */
    private static List<String> listDirectory(String directory) {
        var names = Path.of(directory).toFile().list();
        return names == null ? List.of() : List.of(names);
    }
}
