package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.yaml.SourceText;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Ansible's connection settings from the environment and {@code ansible.cfg}. Host variables take precedence. */
public final class AnsibleSettings {
    /** The environment variable with the login of the hosts that have no {@code ansible_user}. */
    public static final String REMOTE_USER = "ANSIBLE_REMOTE_USER";

    /** The environment variable that enables sudo unless a host or a task disables it. */
    public static final String BECOME = "ANSIBLE_BECOME";

    private static final String VAULT_PASSWORD_SETTING = "defaults.vault_password_file";
    private static final String GROUP_NAMES_SETTING = "defaults.force_valid_group_names";
    private static final List<String> IGNORE_EXTENSIONS_SETTINGS =
            List.of("inventory.ignore_extensions", "defaults.inventory_ignore_extensions");

    /**
     * Maps each ansible.cfg setting to the equivalent host variables, with deprecated names last. The matching
     * environment variable is the setting's key prefixed with ANSIBLE_.
     */
    private static final Map<String, List<String>> SETTINGS = new LinkedHashMap<>();

    static {
        SETTINGS.put("defaults.remote_user", List.of("ansible_user", "ansible_ssh_user"));
        SETTINGS.put("defaults.remote_port", List.of("ansible_port", "ansible_ssh_port"));
        SETTINGS.put("defaults.private_key_file", List.of("ansible_ssh_private_key_file", "ansible_private_key_file"));
        SETTINGS.put(VAULT_PASSWORD_SETTING, List.of());
        IGNORE_EXTENSIONS_SETTINGS.forEach(setting -> SETTINGS.put(setting, List.of()));
        SETTINGS.put("defaults.transport", List.of("ansible_connection"));
        SETTINGS.put("privilege_escalation.become", List.of("ansible_become"));
        SETTINGS.put("privilege_escalation.become_method", List.of("ansible_become_method"));
        SETTINGS.put("privilege_escalation.become_user", List.of("ansible_become_user", "ansible_sudo_user"));
        SETTINGS.put("privilege_escalation.become_exe", List.of("ansible_become_exe", "ansible_sudo_exe"));
        SETTINGS.put("privilege_escalation.become_flags", List.of("ansible_become_flags", "ansible_sudo_flags"));
        SETTINGS.put("ssh_connection.ssh_args", List.of("ansible_ssh_args"));
        SETTINGS.put("ssh_connection.ssh_common_args", List.of("ansible_ssh_common_args"));
        SETTINGS.put("ssh_connection.ssh_extra_args", List.of("ansible_ssh_extra_args"));
        SETTINGS.put("ssh_connection.ssh_executable", List.of("ansible_ssh_executable"));
    }

    /** The settings that change the result of a playbook, with their environment variables. */
    private static final Map<String, String> PLAYBOOK_SETTINGS = Map.ofEntries(
            Map.entry("defaults.no_log", "ANSIBLE_NO_LOG"),
            Map.entry("defaults.strategy", "ANSIBLE_STRATEGY"),
            Map.entry("defaults.roles_path", "ANSIBLE_ROLES_PATH"),
            Map.entry("defaults.collections_path", "ANSIBLE_COLLECTIONS_PATH"),
            Map.entry("defaults.ansible_managed", "ANSIBLE_MANAGED"),
            Map.entry("defaults.remote_user", REMOTE_USER),
            Map.entry("defaults.allow_broken_conditionals", "ANSIBLE_ALLOW_BROKEN_CONDITIONALS"),
            Map.entry("defaults.fact_caching", "ANSIBLE_CACHE_PLUGIN"),
            Map.entry("defaults.force_handlers", "ANSIBLE_FORCE_HANDLERS"),
            Map.entry("defaults.gathering", "ANSIBLE_GATHERING"),
            Map.entry("defaults.hash_behaviour", "ANSIBLE_HASH_BEHAVIOUR"),
            Map.entry("defaults.private_role_vars", "ANSIBLE_PRIVATE_ROLE_VARS"),
            Map.entry("defaults.precedence", "ANSIBLE_PRECEDENCE"),
            Map.entry("defaults.error_on_missing_handler", "ANSIBLE_ERROR_ON_MISSING_HANDLER"),
            Map.entry(GROUP_NAMES_SETTING, "ANSIBLE_TRANSFORM_INVALID_GROUP_CHARS"),
            Map.entry("defaults.executable", "ANSIBLE_EXECUTABLE"),
            Map.entry("defaults.vars_plugins_enabled", "ANSIBLE_VARS_ENABLED"),
            Map.entry("tags.run", "ANSIBLE_RUN_TAGS"),
            Map.entry("tags.skip", "ANSIBLE_SKIP_TAGS"));

    private final InvocationEnvironment environment;
    private final Optional<Path> file;
    private final Map<String, Scalar> found = new LinkedHashMap<>();

    AnsibleSettings(InvocationEnvironment environment, Consumer<Problem> problems) {
        this.environment = environment;
        this.file = listConfigFileCandidates().filter(Files::isRegularFile).findFirst();
        file.ifPresent(path -> found.putAll(readConfigFile(path, problems)));
        Stream.concat(SETTINGS.keySet().stream(), PLAYBOOK_SETTINGS.keySet().stream())
                .forEach(setting -> {
                    var name = PLAYBOOK_SETTINGS.getOrDefault(
                            setting,
                            "ANSIBLE_"
                                    + setting.substring(setting.indexOf('.') + 1)
                                            .toUpperCase(Locale.ROOT));
                    var value = environment.ansible().get(name);
                    if (value != null) {
                        var line = new SourceText("$" + name, value.isEmpty() ? " " : value);
                        found.put(
                                setting,
                                line.createScalar(
                                        line.position(0, 0, Math.max(1, value.length())), value, ScalarKind.STRING));
                    }
                });
    }

    /**
     * Returns the settings for playbooks that are set, by names such as {@code defaults.roles_path}. The position of a
     * value from ansible.cfg names that file.
     */
    public static Map<String, Scalar> readPlaybookSettings(InvocationEnvironment environment) {
        var settings = new AnsibleSettings(environment, _ -> {}).found;
        settings.keySet().retainAll(PLAYBOOK_SETTINGS.keySet());
        return settings;
    }

    /** Returns the vault password file. A relative path is resolved against the directory of ansible.cfg. */
    Optional<Path> findVaultPasswordFile() {
        return Optional.ofNullable(found.get(VAULT_PASSWORD_SETTING))
                .map(value -> environment.resolvePath(value.text()))
                .filter(Files::exists);
    }

    /** Returns whether the characters of a group name that no variable name may have become underscores. */
    boolean replacesCharactersOfGroups() {
        var value = found.get(GROUP_NAMES_SETTING);
        return value != null && value.text().matches("always|silently");
    }

    Optional<List<String>> findIgnoredExtensions() {
        return Optional.ofNullable(environment.ansible().get("ANSIBLE_INVENTORY_IGNORE"))
                .or(() -> IGNORE_EXTENSIONS_SETTINGS.stream()
                        .flatMap(setting -> Optional.ofNullable(found.get(setting)).stream())
                        .findFirst()
                        .map(Scalar::text))
                .map(extensions -> Stream.of(extensions.split(",", -1))
                        .map(String::strip)
                        .filter(extension -> !extension.isEmpty())
                        .toList());
    }

    /**
     * Lists the possible locations of ansible.cfg in Ansible's search order. A world-writable working directory is
     * skipped, because anyone could put a file there.
     */
    private Stream<Path> listConfigFileCandidates() {
        var named = Optional.ofNullable(environment.ansible().get("ANSIBLE_CONFIG"))
                .filter(value -> !value.isEmpty())
                .map(environment::resolvePath)
                .map(path -> Files.isDirectory(path) ? path.resolve("ansible.cfg") : path);
        var candidates = new ArrayList<Path>();
        named.ifPresent(candidates::add);
        var workingDirectory = environment.workingDirectory();
        if (!isWorldWritable(workingDirectory)) {
            candidates.add(workingDirectory.resolve("ansible.cfg"));
        }
        candidates.add(environment.home().resolve(".ansible.cfg"));
        candidates.add(Path.of("/etc/ansible/ansible.cfg"));
        return candidates.stream();
    }

    private static boolean isWorldWritable(Path directory) {
        try {
            return Files.getPosixFilePermissions(directory).contains(PosixFilePermission.OTHERS_WRITE);
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Returns the variables that determine a host's connection, using the Ansible settings as defaults. */
    public static Map<String, YamlValue> resolveConnectionVariables(
            InventoryHost host, InvocationEnvironment environment) {
        return new AnsibleSettings(environment, _ -> {}).applyDefaults(host.vars());
    }

    Map<String, YamlValue> applyDefaults(Map<String, YamlValue> vars) {
        Map<String, YamlValue> all = new LinkedHashMap<>(vars);
        found.forEach((setting, value) -> {
            var names = SETTINGS.getOrDefault(setting, List.of());
            if (!names.isEmpty() && names.stream().noneMatch(vars::containsKey)) {
                all.put(names.getFirst(), value);
            }
        });
        return all;
    }

    /**
     * Warns about ansible.cfg files that are next to an inventory but are ignored. Their settings would apply if
     * Ansible were run from that directory.
     *
     * @param inventories the absolute paths of the inventory directories
     */
    void warnAboutIgnoredConfigFiles(List<Path> inventories, Consumer<Problem> problems) {
        inventories.stream()
                .distinct()
                .map(directory -> directory.resolve("ansible.cfg"))
                .filter(path -> Files.isRegularFile(path) && !file.equals(Optional.of(path)))
                .forEach(path -> {
                    var keys = readConfigFile(path, problems).keySet().stream()
                            .map(setting -> setting.substring(setting.indexOf('.') + 1))
                            .toList();
                    if (!keys.isEmpty()) {
                        problems.accept(Problem.onCommandLine(
                                        "ansible-cfg-not-read",
                                        formatPath(path) + " sets " + String.join(", ", keys)
                                                + ", but the file is ignored; like Ansible, runbook looks for"
                                                + " ansible.cfg in the current directory",
                                        "to use this file, set ANSIBLE_CONFIG=" + formatPath(path))
                                .asWarning());
                    }
                });
    }

    private String formatPath(Path path) {
        return path.startsWith(environment.workingDirectory())
                ? environment.workingDirectory().relativize(path).toString()
                : path.toString();
    }

    private Map<String, Scalar> readConfigFile(Path path, Consumer<Problem> problems) {
        return TextFile.readSource(path, formatPath(path), problem -> problems.accept(problem.asWarning()))
                .map(content -> parseSettings(path, new SourceText(formatPath(path), content)))
                .orElse(Map.of());
    }

    private static Map<String, Scalar> parseSettings(Path path, SourceText text) {
        Map<String, Scalar> settings = new LinkedHashMap<>();
        var section = "";
        for (int number = 0; number < text.lineCount(); number++) {
            var line = text.line(number);
            var parts = line.strip().split("(?U)\\s*[=:]\\s*", 2);
            if (line.strip().startsWith("[") && line.contains("]")) {
                section =
                        line.substring(line.indexOf('[') + 1, line.indexOf(']')).strip();
            } else if (parts.length == 2
                    && (SETTINGS.containsKey(section + "." + parts[0])
                            || PLAYBOOK_SETTINGS.containsKey(section + "." + parts[0]))) {
                var value = parts[1].split("\\s;", 2)[0].strip();
                if (!value.isEmpty()
                        && (!parts[0].endsWith("_args")
                                || SshArguments.parse(value).affectsConnection())) {
                    var position = text.position(number, line.indexOf(value), value.length());
                    settings.put(
                            section + "." + parts[0],
                            text.createScalar(position, resolvePath(path, parts[0], value), ScalarKind.STRING));
                }
            }
        }
        return settings;
    }

    private static String resolvePath(Path file, String key, String value) {
        return key.endsWith("_file") && !value.startsWith("~")
                ? file.resolveSibling(value).normalize().toString()
                : value;
    }
}
