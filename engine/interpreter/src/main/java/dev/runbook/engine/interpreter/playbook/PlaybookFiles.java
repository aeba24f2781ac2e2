package dev.runbook.engine.interpreter.playbook;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.interpreter.model.Play;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.model.Role;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.TemplateSyntax;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.expression.MissingValueException;
import dev.runbook.engine.language.inventory.AnsibleSettings;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds and reads the files of a playbook by Ansible's search rules. Methods throw {@link JinjaException}. */
public final class PlaybookFiles {
    /** The values that give the same result as the default, for the settings that are not implemented. */
    private static final Map<String, String> DEFAULT_SETTINGS = Map.of(
            "defaults.hash_behaviour",
            "replace",
            "defaults.executable",
            "((/usr)?/bin/)?sh",
            "defaults.gathering",
            "implicit|smart|explicit",
            "defaults.precedence",
            "all_inventory, *groups_inventory, *all_plugins_inventory, *all_plugins_play, *groups_plugins_inventory, *groups_plugins_play",
            "defaults.vars_plugins_enabled",
            "(ansible\\.builtin\\.)?host_group_vars",
            // A resume in another environment would lack this setting, and show what it has hidden.
            "defaults.no_log",
            "(?i)false|no|off|0|",
            "tags.run",
            "|all",
            "tags.skip",
            "");

    /** The destination of a step that may write any file. */
    public static final Path ANYWHERE = Path.of("/");

    /** Matches {@code a.b}, {@code a['b']}, {@code a[0].b} and {@code attribute='b'}. */
    private static final Pattern FIELD_ACCESS =
            Pattern.compile("\\b(\\w++)['\"\\]]*+(?:\\.get\\(['\"]|\\.|[\\[=(]['\"])(?=(\\w+))");

    /** Matches {@code 'b' in a} and {@code 'b' not in a}. */
    private static final Pattern FIELD_TEST = Pattern.compile("['\"](\\w++)['\"] ++(?:not ++)?in ++(\\w++)(?![.\\[])");

    /** Matches {@code a is changed} and {@code a is not changed}. */
    private static final Pattern CHANGE_TEST = Pattern.compile("\\b(\\w++) ++is ++(?:not ++)?changed?\\b");

    private static final String FILE_READ = "file ";
    private static final String SEARCH = "find ";
    private static final String WRITTEN_FILE = "a file that an earlier task may write on the controller";

    private final InvocationEnvironment environment;
    private final Stages stages;
    private final HostReader reader;
    private final Inventory inventory;
    private final Consumer<Problem> problems;
    private final Map<String, Scalar> settings;
    private final Map<Path, YamlValue> documents = new LinkedHashMap<>();
    private final Map<Path, Map<TemplateSyntax, JinjaTemplate>> templates = new HashMap<>();
    private final Map<Scalar, JinjaTemplate> conditions = new HashMap<>();

    /** Unlike {@link #documents}, this outlasts a stage, as do the tasks that have come from these files. */
    private final Map<Path, YamlValue> firstVersions = new HashMap<>();

    private final Map<Path, Set<String>> fieldAccesses = new HashMap<>();
    private final Set<Path> unencryptedTrees = new HashSet<>();
    private final Set<Path> sources = new LinkedHashSet<>();

    /** The reads of the current stage. */
    private final Map<String, List<String>> answers = new HashMap<>();

    /** The paths on the controller at or below which the earlier stages may have written. */
    private final Set<Path> writtenPaths = new HashSet<>();

    /** The same for the hosts that are reached over SSH, and may be the controller. */
    private final Set<Path> sharedPaths = new HashSet<>();

    public PlaybookFiles(InvocationEnvironment environment, Inventory inventory, Stages stages, HostReader reader) {
        this.stages = stages;
        this.reader = reader;
        this.environment = environment;
        this.inventory = inventory;
        problems = stages.problems()::add;
        settings = AnsibleSettings.readPlaybookSettings(environment);
        settings.forEach((name, value) -> {
            if (!value.text().matches(DEFAULT_SETTINGS.getOrDefault(name, "(?s).*"))) {
                problems.accept(Problem.at(
                        value.position(),
                        "ansible-construct",
                        "this value of the setting " + name + " is not supported, and would change the result",
                        "remove the setting, or set ANSIBLE_CONFIG to a file without it"));
            }
        });
    }

    public InvocationEnvironment environment() {
        return environment;
    }

    public Optional<String> findSetting(String name) {
        return Optional.ofNullable(settings.get("defaults." + name)).map(Scalar::text);
    }

    /** Returns whether a setting in the section {@code defaults} is true. */
    public boolean isEnabled(String setting) {
        return findFlag(setting).orElse(false);
    }

    public Optional<Boolean> findFlag(String setting) {
        return findSetting(setting).flatMap(ModuleArguments::parseBoolean);
    }

    /** Returns the value of {@code ansible_managed}. A setting with placeholders matters only to a task that reads the value. */
    public String getManagedComment() {
        var text = findSetting("ansible_managed").orElse("Ansible managed");
        if (text.contains("{") || text.contains("%")) {
            throw Refusals.unsupported(
                    "a placeholder in the setting ansible_managed",
                    "use a plain text, or define the variable `ansible_managed`");
        }
        return text;
    }

    /** Returns the loaded runbook with other steps and warnings, and with the YAML files that have been read since. */
    public RunbookLoadResult.LoadedRunbook createRunbook(
            RunbookLoadResult.LoadedRunbook loaded, List<Step> steps, List<Problem> warnings) {
        var all = new ArrayList<>(loaded.runbook().includedFiles());
        all.addAll(sources);
        return loaded.withRunbook(loaded.runbook().withSteps(steps, all), warnings);
    }

    public List<Path> listDocumentsAndTemplates() {
        var all = new ArrayList<>(sources);
        all.addAll(templates.keySet());
        return all;
    }

    private String formatPath(Path path) {
        var base = environment.workingDirectory();
        return (path.startsWith(base) ? base.relativize(path) : path).toString();
    }

    /** Returns the directory of the file that contains a value. */
    Path getDirectoryOf(YamlValue value) {
        return environment.withWorkingDirectoryOfFile(value.position().file()).workingDirectory();
    }

    /** Makes a saved plan and a resumed run depend on the file that contains a value. */
    public void addSourceOf(YamlValue value) {
        sources.add(
                environment.workingDirectory().resolve(value.position().file()).normalize());
    }

    public YamlValue read(Path path) {
        reader.noteSource(path.normalize());
        sources.add(path.normalize());
        var document = documents.computeIfAbsent(
                path.normalize(),
                file -> parse(file, problems).orElseThrow(() -> Refusals.create(Refusals.FOLLOW_ON, "", "")));
        firstVersions.putIfAbsent(path.normalize(), document);
        return document;
    }

    private Optional<YamlValue> parse(Path file, Consumer<Problem> report) {
        return inventory.hosts().stream()
                .findFirst()
                .orElse(InventoryHost.IMPLICIT_LOCALHOST)
                .origin()
                .readFile(file, formatPath(file), report);
    }

    /**
     * Returns whether a field of a registered result may be selected by the task, by a YAML file that has been read so
     * far, or by a file of tasks that such a file includes under a fixed name.
     */
    public boolean mentionsField(Task task, String variable, String field) {
        var all = new ArrayList<>(List.of(listFieldAccesses(task.own())));
        firstVersions.forEach((path, document) ->
                all.add(fieldAccesses.computeIfAbsent(path, _ -> listFieldAccessesWithIncludes(path, document))));
        return all.stream()
                .anyMatch(found -> found.contains(variable + "." + field)
                        || (found.contains(variable + ".results") && found.contains(field)));
    }

    /** The task that registers a result runs before a later include is read, such as that of a {@code rescue} section. */
    private Set<String> listFieldAccessesWithIncludes(Path path, YamlValue document) {
        var found = new HashSet<>(listFieldAccesses(document));
        if (!IncludedFiles.list(path, document).isEmpty()) {
            found.addAll(readOnce("fields in the includes of " + path, () -> {
                var included = new TreeSet<String>();
                // An include reports the problems of its file when it runs.
                for (var each : IncludedFiles.readAll(path, document, file -> parse(file, _ -> {}))) {
                    included.addAll(listFieldAccesses(each));
                }
                return List.copyOf(included);
            }));
        }
        return found;
    }

    private static Set<String> listFieldAccesses(YamlValue document) {
        var found = new HashSet<String>();
        document.streamScalars()
                .flatMap(scalar -> FIELD_ACCESS.matcher(scalar.text()).results())
                .forEach(access -> found.addAll(List.of(access.group(1) + "." + access.group(2), access.group(2))));
        document.streamScalars()
                .flatMap(scalar -> FIELD_TEST.matcher(scalar.text()).results())
                .forEach(test -> found.addAll(List.of(test.group(2) + "." + test.group(1), test.group(1))));
        document.streamScalars()
                .flatMap(scalar -> CHANGE_TEST.matcher(scalar.text()).results())
                .forEach(test -> found.add(test.group(1) + ".changed"));
        return found;
    }

    public String readText(Path path) {
        return readOnce(toContentKey(path), () -> List.of(readTextNow(path))).getFirst();
    }

    /** Returns the key under which {@link HostReader#readOnController} reads the content of a file. */
    public static String toContentKey(Path path) {
        return FILE_READ + path;
    }

    /** Returns the file whose content a key of {@link #readOnce} stands for. */
    public static Optional<Path> findFileOfRead(String key) {
        return key.startsWith(FILE_READ) ? Optional.of(Path.of(key.substring(FILE_READ.length()))) : Optional.empty();
    }

    /** Returns whether a key of {@link #readOnce} stands for the search for a file, whose answer is empty if there is none. */
    public static boolean isSearch(String key) {
        return key.startsWith(SEARCH);
    }

    /** Reads from the controller once in each stage, in a way that a resumed run can replay. */
    public List<String> readOnce(String key, Supplier<List<String>> source) {
        return answers.computeIfAbsent(key, _ -> reader.readOnController(key, source));
    }

    /** Returns whether Ansible would keep facts between runs. */
    public boolean cachesFacts() {
        return !findSetting("fact_caching").orElse("memory").endsWith("memory");
    }

    /** Makes a template read the clock again, after a wait that has ended no stage. */
    public void forgetClock() {
        answers.remove(HostReader.CLOCK);
    }

    private String readTextNow(Path path) {
        requireUnencrypted(path);
        return TextFile.readContent(path, formatPath(path), problem -> {
                    throw JinjaException.of(JinjaException.Kind.UNSUPPORTED, problem);
                })
                .orElseThrow();
    }

    /** Refuses an encrypted file, or a directory that contains such a file. Each stage checks a directory once. */
    public void requireUnencryptedTree(Path path) {
        if (!Files.isDirectory(path)) {
            requireUnencrypted(path);
        } else if (!unencryptedTrees.contains(path)) {
            try (var paths = Files.walk(path.toRealPath())) {
                paths.forEach(this::requireUnencrypted);
            } catch (IOException | UncheckedIOException e) {
                throw Refusals.create(
                        "file-unreadable", "cannot list " + formatPath(path), "check the permissions of the directory");
            }
            unencryptedTrees.add(path);
        }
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

    /** Returns the untagged scalar of a playbook or a role from which a string has come without any change. */
    @SuppressWarnings(
            "ReferenceEquality") // An equal string may come from a host. Only the same instance proves the origin.
    public Optional<Scalar> findSourceOfText(String text) {
        return Stream.concat(firstVersions.values().stream(), documents.values().stream())
                .flatMap(YamlValue::streamScalars)
                .filter(scalar ->
                        scalar.text() == text && !text.isEmpty() && scalar.tag().isEmpty())
                .findFirst();
    }

    /** Parses a condition once for all hosts and items. */
    public JinjaTemplate parseCondition(Scalar condition) {
        return conditions.computeIfAbsent(condition, JinjaTemplate::parseCondition);
    }

    public JinjaTemplate readTemplate(Path path, TemplateSyntax syntax) {
        var template = templates.getOrDefault(path, Map.of()).get(syntax);
        if (template == null) {
            template =
                    JinjaTemplate.parseFile(YamlDocument.createStringScalar(formatPath(path), readText(path)), syntax);
            templates.computeIfAbsent(path, _ -> new HashMap<>()).put(syntax, template);
        }
        return template;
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

    public Map<String, Object> readVariables(List<Path> files) {
        var variables = new LinkedHashMap<String, Object>();
        files.forEach(file -> variables.putAll(Task.readVariables(Optional.of(read(file)))));
        return variables;
    }

    /** Returns the directories in which a task looks for files: its roles from the inside out, its own, and the playbook's. */
    public List<Path> listSearchPath(Task task, Play play) {
        var directories = new LinkedHashSet<Path>();
        for (var role : task.roles().reversed()) {
            directories.add(role.directory());
        }
        directories.add(getDirectoryOf(task.own()));
        directories.add(play.directory());
        return List.copyOf(directories);
    }

    /** Forgets what has been read, because a stage with the given destinations on the controller is about to run. */
    public void recordStage(List<Path> destinations) {
        writtenPaths.addAll(destinations);
        var all = new ArrayList<>(stages.writer().listPendingSharedPaths(""));
        sharedPaths.addAll(all);
        if (!stages.isForecast()) {

            templates.keySet().removeIf(path -> isAffected(List.of(path), destinations) || overlap(List.of(path), all));
            documents.keySet().removeIf(path -> isAffected(List.of(path), destinations) || overlap(List.of(path), all));
            answers.clear();
            unencryptedTrees.clear();
        }
    }

    private boolean isAffected(List<Path> paths, Collection<Path> destinations) {
        return !destinations.isEmpty()
                && (overlap(paths, destinations) || overlap(resolveLinks(paths), resolveLinks(destinations)));
    }

    /** A step may write a file under another name, such as one below a link to the latest backup. */
    private List<Path> resolveLinks(Collection<Path> paths) {
        var resolved = new ArrayList<Path>();
        for (var path : paths) {
            var answer = readOnce("links in " + Sha256.hashText(path.toString()), () -> List.of(resolveLinksNow(path)));
            resolved.add(Path.of(answer.getFirst()));
        }
        return resolved;
    }

    private static String resolveLinksNow(Path path) {
        try {
            return path.toFile().getCanonicalPath();
        } catch (IOException e) {
            // A path that cannot be resolved may be any file.
            return ANYWHERE.toString();
        }
    }

    private static boolean overlap(List<Path> paths, Collection<Path> destinations) {
        for (var written : destinations) {
            for (var path : paths) {
                if (path.startsWith(written) || written.startsWith(path)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Throws a {@link MissingValueException} unless every earlier step that writes on the controller has run. */
    public void requireCurrentFiles(String host) {
        if (!stages.writer().listPendingControllerPaths(host).isEmpty()) {
            throw MissingValueException.pending(WRITTEN_FILE);
        }
        if (stages.isForecast() && !writtenPaths.isEmpty()) {
            throw MissingValueException.unknown(WRITTEN_FILE);
        }
    }

    /** Like {@link #requireCurrentFiles}, for the steps that may write the given paths through SSH. */
    public void requireCurrentSharedFiles(List<Path> paths, String host) {
        if (overlap(paths, stages.writer().listPendingSharedPaths(host))) {
            throw MissingValueException.pending(WRITTEN_FILE);
        }
        if (stages.isForecast() && overlap(paths, sharedPaths)) {
            throw MissingValueException.unknown(WRITTEN_FILE);
        }
    }

    /** Returns the paths at which a task would look for a file. */
    public List<Path> listCandidates(String subdirectory, String name, Task task, Play play) {
        return name.chars().anyMatch(Character::isISOControl)
                ? List.of()
                : listCandidates(listSearchPath(task, play), subdirectory, name);
    }

    /**
     * Finds a file or directory for a task, first in the given subdirectory of each place.
     *
     * @param host the host whose earlier items of the task may write the file, or the empty string outside an item
     */
    public Optional<Path> find(String subdirectory, String name, Task task, Play play, String host) {
        if (name.isEmpty() || name.chars().anyMatch(Character::isISOControl)) {
            return Optional.empty();
        }
        var searchPath = listSearchPath(task, play);
        var candidates = listCandidates(searchPath, subdirectory, name);
        if (isAffected(candidates, stages.writer().listPendingControllerPaths(host))) {
            throw MissingValueException.pending(WRITTEN_FILE);
        }
        var found = readOnce(
                        SEARCH + candidates,
                        () -> candidates.stream()
                                .filter(Files::exists)
                                .limit(1)
                                .map(Path::toString)
                                .toList())
                .stream()
                .map(Path::of)
                .findFirst();
        if (found.isEmpty()) {
            candidates.forEach(reader::noteSource);
        }
        // The host is more often a container than the controller, so the files of a role or a playbook need no stage.
        if (name.startsWith("/") || name.startsWith("~") || (found.isEmpty() && !subdirectory.matches("tasks|vars"))) {
            requireCurrentSharedFiles(candidates, host);
        }
        if (stages.isForecast() && isAffected(candidates, writtenPaths)) {
            // A run rarely changes the files of its own playbook, so a forecast shows their present content.
            if (found.isEmpty() || searchPath.stream().noneMatch(found.get()::startsWith)) {
                throw MissingValueException.unknown(WRITTEN_FILE);
            }
            stages.limits().noteEstimate();
        }
        return found;
    }

    private List<Path> listCandidates(List<Path> searchPath, String subdirectory, String name) {
        if (name.startsWith("~")) {
            return List.of(environment.resolvePath(name));
        }
        var candidates = new LinkedHashSet<Path>();
        for (var base : searchPath) {
            candidates.add(base.resolve(subdirectory).resolve(name).normalize());
            candidates.add(base.resolve(name).normalize());
        }
        return List.copyOf(candidates);
    }

    public Path locate(String subdirectory, String name, Task task, Play play, String host) {
        return find(subdirectory, name, task, play, host)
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
                .orElseGet(() -> locate("tasks", name, task, play, ""));
    }

    Path locateRole(String name, Optional<Role> parent, Play play) {
        var candidates = new ArrayList<Path>();
        if (name.matches("\\w+\\.\\w+\\.\\w+")) {
            Stream.concat(
                            Stream.of(play.directory().resolve("collections")),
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
                        Stream.of(play.directory().resolve("roles")),
                        splitSetting("roles_path", "~/.ansible/roles:/usr/share/ansible/roles:/etc/ansible/roles"),
                        parent.map(role -> role.directory().resolveSibling("")).stream(),
                        Stream.of(play.directory(), environment.workingDirectory()))
                .flatMap(bases -> bases)
                .forEach(base -> candidates.add(base.resolve(name).normalize()));
        return candidates.stream()
                .filter(Files::isDirectory)
                .findFirst()
                .orElseThrow(() -> Refusals.create(
                        "file-missing",
                        "cannot find the role \"" + name + "\"",
                        "install the role with ansible-galaxy, or put it in "
                                + formatPath(play.directory().resolve("roles"))));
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
