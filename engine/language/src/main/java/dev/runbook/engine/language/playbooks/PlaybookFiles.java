package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.language.inventory.AnsibleSettings;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds and reads the files of a playbook by Ansible's search rules. Methods throw {@link JinjaException}. */
final class PlaybookFiles {
    /** The values of {@code ansible.cfg} that give the same result as the default. */
    private static final Map<String, String> DEFAULT_SETTINGS = Map.of(
            "defaults.hash_behaviour", "replace",
            "defaults.private_role_vars", "(?i)false|no|0",
            "defaults.inject_facts_as_vars", "(?i)true|yes|1",
            "defaults.playbook_vars_root", "top",
            "defaults.executable", "/bin/sh",
            "defaults.fact_caching", "memory",
            "defaults.ansible_managed", "[^{%]*",
            "defaults.gathering", "implicit|smart|explicit",
            "defaults.roles_path", ".*",
            "defaults.collections_path", ".*");

    final InvocationEnvironment environment;
    private final Inventory inventory;
    private final Consumer<Problem> problems;
    private final Map<String, Scalar> settings;
    private final Map<Path, YamlValue> documents = new LinkedHashMap<>();
    private final Map<Path, JinjaTemplate> templates = new HashMap<>();
    private Optional<SourcePosition> firstCommandOnController = Optional.empty();

    PlaybookFiles(InvocationEnvironment environment, Inventory inventory, Consumer<Problem> problems) {
        this.environment = environment;
        this.inventory = inventory;
        this.problems = problems;
        settings = AnsibleSettings.readPlaybookSettings(environment);
        settings.forEach((name, value) -> {
            if (!value.text().matches(DEFAULT_SETTINGS.getOrDefault(name, ""))) {
                problems.accept(Problem.at(
                        value.position(),
                        "ansible-construct",
                        "this value of the setting " + name + " is not supported, and would change the result",
                        "remove the setting, or set ANSIBLE_CONFIG to a file without it"));
            }
        });
    }

    Optional<String> findSetting(String name) {
        return Optional.ofNullable(settings.get("defaults." + name)).map(Scalar::text);
    }

    /** Returns the YAML files that have been read. */
    List<Path> listDocuments() {
        return List.copyOf(documents.keySet());
    }

    private String formatPath(Path path) {
        var base = environment.workingDirectory();
        return (path.startsWith(base) ? base.relativize(path) : path).toString();
    }

    /** Returns the directory of the file that contains a value. */
    Path getDirectoryOf(YamlValue value) {
        return environment.withWorkingDirectoryOfFile(value.position().file()).workingDirectory();
    }

    YamlValue read(Path path) {
        var origin = inventory.hosts().stream()
                .findFirst()
                .orElse(InventoryHost.IMPLICIT_LOCALHOST)
                .origin();
        return documents.computeIfAbsent(
                path.normalize(),
                file -> origin.readFile(file, formatPath(file), problems)
                        .orElseThrow(() -> Refusals.create(Refusals.FOLLOW_ON, "", "")));
    }

    String readText(Path path) {
        requireUnencrypted(path);
        return switch (TextFile.read(path, formatPath(path))) {
            case TextFile.UnreadableFile(var problem) ->
                throw JinjaException.of(JinjaException.Kind.UNSUPPORTED, problem);
            case TextFile.FileContents(var _, var content) -> content;
        };
    }

    /** Refuses a file that Ansible would decrypt before it uses it. */
    void requireUnencrypted(Path path) {
        var header = "$ANSIBLE_VAULT;".getBytes(StandardCharsets.US_ASCII);
        try (var in = Files.isRegularFile(path) ? Files.newInputStream(path) : InputStream.nullInputStream()) {
            if (Arrays.equals(header, in.readNBytes(header.length))) {
                throw Refusals.unsupported(
                        "decrypting " + formatPath(path),
                        "put the content into an encrypted variable, and write it with `copy`");
            }
        } catch (IOException e) {
            throw Refusals.create(
                    "file-unreadable", "cannot read " + formatPath(path), "check the permissions of the file");
        }
    }

    JinjaTemplate readTemplate(Path path) {
        return templates.computeIfAbsent(
                path, _ -> JinjaTemplate.parseFile(YamlDocument.createStringScalar(formatPath(path), readText(path))));
    }

    /** Returns the files of a part of a role, such as {@code defaults/main.yml} or the directory {@code defaults/main}. */
    List<Path> listRoleFiles(Path directory, String name) {
        return Stream.of(".yml", ".yaml", ".json", "")
                .map(extension -> directory.resolve(name + extension))
                .filter(Files::exists)
                .limit(1)
                .flatMap(path -> listVariableFiles(path).stream())
                .toList();
    }

    static List<Path> listVariableFiles(Path path) {
        var entries = path.toFile().list();
        return entries == null
                ? List.of(path)
                : Stream.of(entries)
                        .filter(name -> name.matches("[^.]*[^.~]|[^.].*\\.(ya?ml|json)"))
                        .sorted()
                        .flatMap(name -> listVariableFiles(path.resolve(name)).stream())
                        .toList();
    }

    Map<String, Object> readVariables(List<Path> files) {
        var variables = new LinkedHashMap<String, Object>();
        files.forEach(file -> variables.putAll(Task.readVariables(Optional.of(read(file)))));
        return variables;
    }

    /** Returns the directories in which a task looks for files: its roles from the inside out, its own, and the playbook's. */
    List<Path> listSearchPath(Task task, Play play) {
        return Stream.concat(
                        task.roles().reversed().stream().map(Role::directory),
                        Stream.of(getDirectoryOf(task.own()), play.directory))
                .distinct()
                .toList();
    }

    void recordCommandOnController(Task task) {
        if (firstCommandOnController.isEmpty()) {
            firstCommandOnController = Optional.of(task.own().position());
        }
    }

    /** Refuses to read a file now if the command of an earlier task may still write it. */
    void requireNoPendingCommand(String name, Task task) {
        if (firstCommandOnController.isEmpty()) {
            return;
        }
        var command = firstCommandOnController.get();
        // A task is evaluated again for each host and item.
        if (!command.equals(task.own().position())) {
            throw Refusals.create(
                    "run-time-value",
                    "the plan would read \"" + name + "\" on the controller before the command at " + command.file()
                            + ":" + command.line() + " has run there",
                    "split the playbook into two runs at this task. If the command does not write the file, read the"
                            + " file in a task above the command");
        }
    }

    /** Finds a file or directory for a task, first in the given subdirectory of each place. */
    Optional<Path> find(String subdirectory, String name, Task task, Play play) {
        if (!name.matches("\\P{Cntrl}+")) {
            return Optional.empty();
        }
        var searchPath = listSearchPath(task, play);
        // The files of the playbook and its roles are its sources, which are read before the run.
        if (name.startsWith("~")
                || (name.startsWith("/") && searchPath.stream().noneMatch(Path.of(name)::startsWith))) {
            requireNoPendingCommand(name, task);
        }
        return searchPath.stream()
                .flatMap(base -> Stream.of(base.resolve(subdirectory), base))
                .map(base -> name.startsWith("~")
                        ? environment.resolvePath(name)
                        : base.resolve(name).normalize())
                .filter(Files::exists)
                .findFirst();
    }

    Path locate(String subdirectory, String name, Task task, Play play) {
        return find(subdirectory, name, task, play)
                .orElseThrow(() -> Refusals.create(
                        "file-missing",
                        "cannot find the file \"" + name + "\"",
                        "correct the name, or put the file in "
                                + formatPath(
                                        listSearchPath(task, play).getFirst().resolve(subdirectory))));
    }

    /** Finds a file of tasks, which may also be next to the file that names it. */
    Path locateTasks(String name, Task task, Play play) {
        return Optional.of(getDirectoryOf(task.own()).resolve(name))
                .filter(Files::isRegularFile)
                .orElseGet(() -> locate("tasks", name, task, play));
    }

    Path locateRole(String name, Optional<Role> parent, Play play) {
        var candidates = new ArrayList<Path>();
        if (name.matches("\\w+\\.\\w+\\.\\w+")) {
            Stream.concat(
                            Stream.of(play.directory.resolve("collections")),
                            splitSetting("collections_path", "~/.ansible/collections:/usr/share/ansible/collections"))
                    .map(base -> base.endsWith("ansible_collections") ? base : base.resolve("ansible_collections"))
                    .forEach(base -> candidates.add(
                            base.resolve(name.replaceFirst("\\.", "/").replace(".", "/roles/"))));
        }
        Stream.of(
                        parent
                                .filter(role -> role.findCollection().isPresent())
                                .map(role -> role.directory().resolveSibling(""))
                                .stream(),
                        Stream.of(play.directory.resolve("roles")),
                        splitSetting("roles_path", "~/.ansible/roles:/usr/share/ansible/roles:/etc/ansible/roles"),
                        parent.map(role -> role.directory().resolveSibling("")).stream(),
                        Stream.of(play.directory, environment.workingDirectory()))
                .flatMap(bases -> bases)
                .forEach(base -> candidates.add(base.resolve(name).normalize()));
        return candidates.stream()
                .filter(Files::isDirectory)
                .findFirst()
                .orElseThrow(() -> Refusals.create(
                        "file-missing",
                        "cannot find the role \"" + name + "\"",
                        "install the role with ansible-galaxy, or put it in "
                                + formatPath(play.directory.resolve("roles"))));
    }

    /** Returns the directories of a search path. Those in ansible.cfg are relative to that file. */
    private Stream<Path> splitSetting(String name, String fallback) {
        var setting = Optional.ofNullable(settings.get("defaults." + name));
        var base = setting.map(value ->
                        environment.withWorkingDirectoryOfFile(value.position().file()))
                .orElse(environment);
        return Stream.of(setting.map(Scalar::text).orElse(fallback).split(":", -1))
                .map(base::resolvePath);
    }
}
