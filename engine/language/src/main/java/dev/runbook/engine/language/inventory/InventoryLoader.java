package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.ConfigurationConventions;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.crypto.FileFormat;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.SshArguments;
import dev.runbook.engine.formats.yaml.SourceText;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.inventory.sops.AgeInventoryDecryptor;
import dev.runbook.engine.language.inventory.sops.SopsDecryptor;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads inventories and their variable files, and resolves the variables of each host. */
public final class InventoryLoader {

    private static final Pattern INI_SECTION = Pattern.compile("(?m)^\\[[\\w.:@ -]+]\\s*([#;].*)?$");

    private static final List<String> YAML_EXTENSIONS = List.of(".yml", ".yaml", ".json");

    private static final Pattern PASSWORD = Pattern.compile("ansible_\\w*pass(?:word|phrase)?");

    /** The implicit localhost always has a local connection, with the privileges of the user who starts the run. */
    private static final Pattern NOT_FOR_IMPLICIT_LOCALHOST =
            Pattern.compile("ansible_(connection|python_interpreter|become|become_user)");

    private static final String BASTION_GROUP = "bastion";

    /**
     * The inventory subdirectories that are not read as inventories, because they contain variables or credentials.
     */
    private static final Set<String> IGNORED_DIRECTORIES =
            Set.of("group_vars", "host_vars", "vars_plugins", "artifacts", "credentials");

    /**
     * The file extensions that never denote an inventory. The list combines Ansible's INVENTORY_IGNORE_EXTS (except
     * .ini), two extensions from Kubespray's ansible.cfg, and key, certificate and Terraform files.
     */
    private static final List<String> IGNORED_EXTENSIONS = List.of(
            ".pyc",
            ".pyo",
            ".swp",
            ".bak",
            "~",
            ".rpm",
            ".md",
            ".txt",
            ".rst",
            ".orig",
            ".cfg",
            ".retry",
            ".creds",
            ".gpg",
            ".age",
            ".pem",
            ".key",
            ".crt",
            ".pub",
            ".tfvars",
            ".tfstate");

    private static final String INI = ".ini";

    private static final String INI_IN_DIRECTORY = "ini-in-directory";

    private static final int MAXIMUM_DEPTH = 10;

    private final InvocationEnvironment environment;
    private final SudoPasswordAvailability sudoPassword;
    private final Map<String, YamlValue> overrides;
    private final Consumer<Problem> problems;
    private final AgeInventoryDecryptor age;
    private final SopsDecryptor sops;

    /** Creates an inventory loader. The override variables apply to all hosts and have the highest precedence. */
    public InventoryLoader(
            InvocationEnvironment environment,
            SudoPasswordAvailability sudoPassword,
            Map<String, YamlValue> overrides,
            Consumer<Problem> problems) {
        this.environment = environment;
        this.sudoPassword = sudoPassword;
        this.overrides = overrides;
        this.problems = problems;
        this.age = new AgeInventoryDecryptor(environment.identities(), problems);
        this.sops = new SopsDecryptor(environment.ansible(), environment.identities(), problems);
    }

    /** Returns whether the variable holds a connection password, which is hidden from expressions and reports. */
    public static boolean isPassword(String variable) {
        return PASSWORD.matcher(variable).matches();
    }

    /**
     * Returns whether a path in a list of inventories names only variables. It stands for both directories {@code
     * group_vars} and {@code host_vars}, such as those next to a playbook.
     */
    public static boolean isVariablesDirectory(Path path) {
        return (path.endsWith("group_vars") || path.endsWith("host_vars")) && Files.isDirectory(path);
    }

    /** Loads and merges inventory files, directories and host lists. Later inventories override earlier ones. */
    public Inventory load(List<Path> paths) {
        var settings = new AnsibleSettings(environment, problems);
        var draft = new UnresolvedInventory(
                InventoryExportHint.buildHint(paths, environment.workingDirectory()),
                settings.replacesCharactersOfGroups());
        var opaque = new InventoryDecryptor(sops, environment.vault(), settings.findVaultPasswordFile(), problems);
        List<AnsibleVarsFileLoader> varsFiles = new ArrayList<>();
        List<Path> directories = new ArrayList<>();
        for (var path : paths) {
            if (HostListParser.isHostList(path, environment)) {
                draft.currentFile = Optional.empty();
                draft.readSources.add(path);
                HostListParser.addHostsToInventory(draft, path, problems);
                continue;
            }
            var absolute = environment.workingDirectory().resolve(path).normalize();
            if (isVariablesDirectory(absolute)) {
                varsFiles.add(new AnsibleVarsFileLoader(
                        absolute.resolveSibling(""), path.resolveSibling(""), opaque, age, sops, problems));
                continue;
            }
            if (Files.isDirectory(absolute)) {
                for (var file : listInventoryFiles(absolute, path.toString(), settings.findIgnoredExtensions())) {
                    read(file, path.resolve(absolute.relativize(file)).toString(), draft, true);
                }
                directories.add(absolute);
                varsFiles.add(new AnsibleVarsFileLoader(absolute, path, opaque, age, sops, problems));
                continue;
            }
            read(absolute, path.toString(), draft, false);
            var parent = absolute.getParent();
            if (parent != null) {
                var displayPath = path.getParent();
                varsFiles.add(new AnsibleVarsFileLoader(
                        parent, displayPath == null ? Path.of("") : displayPath, opaque, age, sops, problems));
                directories.add(parent);
            }
        }
        settings.warnAboutIgnoredConfigFiles(directories, problems);
        return assembleInventory(draft, varsFiles, settings, opaque);
    }

    private void read(Path path, String name, UnresolvedInventory draft, boolean fromDirectory) {
        if (FileFormat.detect(path) == FileFormat.AGE) {
            problems.accept(Problem.onCommandLine(
                    "inventory-encrypted",
                    name
                            + " is fully encrypted, which is not supported. Host names and addresses cannot be"
                            + " kept secret, because runbook prints them in its output",
                    "keep the inventory file unencrypted, and encrypt only the passwords: first move them to"
                            + " group_vars/all.yml.age, or encrypt their values with SOPS"));
            return;
        }
        draft.currentFile = Optional.of(path);
        draft.readSources.add(path);
        var dynamic = new DynamicInventoryReader(draft, environment, problems);
        if (DynamicInventoryReader.isProgram(path)) {
            dynamic.readScript(path, name);
            return;
        }
        TextFile.readSource(path, name, problems).ifPresent(content -> {
            // It is no error, because a playbook for localhost needs no hosts.
            if (content.isBlank() && !fromDirectory && Files.isRegularFile(path)) {
                problems.accept(Problem.onCommandLine(
                                "inventory-structure",
                                "the inventory " + name + " is empty",
                                "add the hosts to the file. If the run needs none, write a comment into it")
                        .asWarning());
            } else if (name.endsWith(".toml")) {
                dynamic.readThroughAnsible(name, "inventory-toml", /* needsVariableFiles= */ false);
            } else if (name.endsWith(".ini")) {
                new IniInventoryParser(draft, new SourceText(name, content), problems).read();
            } else {
                readWithFormatDetection(name, content, draft, fromDirectory);
            }
        });
    }

    /** Reads an inventory file whose format is detected from its content. Like Ansible, tries YAML and then INI. */
    private void readWithFormatDetection(
            String file, String content, UnresolvedInventory draft, boolean fromDirectory) {
        var document = YamlDocument.parse(file, content, YamlDialect.INVENTORY);
        var object = document.root().flatMap(InventoryLoader::describeOtherDocument);
        if (object.isPresent()) {
            var problem = Problem.onCommandLine(
                    "inventory-structure",
                    file + " is " + object.get() + ", not an inventory" + (fromDirectory ? "; skipping the file" : ""),
                    "specify the inventory file that lists the hosts"
                            + (fromDirectory ? " instead of the directory, or ignore this warning" : ""));
            problems.accept(fromDirectory ? problem.asWarning() : problem);
            draft.readSources.removeLast();
            return;
        }
        var root = document.root().orElse(null);
        if (root instanceof YamlValue.Mapping top && top.keys().contains("plugin")) {
            new DynamicInventoryReader(draft, environment, problems)
                    .readThroughAnsible(file, "inventory-plugin", top.keys().contains("use_vars_plugins"));
            return;
        }
        var isYaml = root instanceof YamlValue.Mapping || (root instanceof YamlValue.Scalar scalar && scalar.isNull());
        var isNamedYaml = YAML_EXTENSIONS.stream().anyMatch(file::endsWith);
        if (!isYaml && (!isNamedYaml || INI_SECTION.matcher(content).find())) {
            new IniInventoryParser(draft, new SourceText(file, content), problems).read();
            return;
        }
        document.problems().forEach(problems);
        document.root().ifPresent(value -> new YamlInventoryParser(draft, problems).read(sops.read(value, content)));
    }

    /** Describes a YAML document that a plugin recognizes as a file of its software. */
    private static Optional<String> describeOtherDocument(YamlValue root) {
        if (!(root instanceof YamlValue.Mapping mapping)) {
            return Optional.empty();
        }
        Function<String, Optional<String>> fields = key -> mapping.findMappingEntry(key)
                .map(entry -> String.valueOf(entry.value().toJavaValue()));
        return ConfigurationConventions.INSTALLED.stream()
                .flatMap(conventions -> conventions.describeDocument(fields).stream())
                .findFirst();
    }

    private Inventory assembleInventory(
            UnresolvedInventory draft,
            List<AnsibleVarsFileLoader> varsFiles,
            AnsibleSettings settings,
            InventoryDecryptor opaque) {
        var connections = new AnsibleConnectionParser(environment, sudoPassword);
        var declared = declareHosts(draft, varsFiles, opaque, problems);
        var hosts = declared.hosts().stream()
                .map(host -> resolveConnection(declared, host, connections, settings))
                .toList();
        return declared.withHosts(applyBastionAsJumpHost(hosts), declared.groups());
    }

    /** Resolves the groups and the variables, but not the connections. */
    private Inventory declareHosts(
            UnresolvedInventory draft,
            List<AnsibleVarsFileLoader> varsFiles,
            InventoryDecryptor opaque,
            Consumer<Problem> groupProblems) {
        var tree = new InventoryGroupTree(draft, groupProblems);
        Map<String, InventoryGroup> groups = new LinkedHashMap<>();
        var positions = new HashMap<String, Integer>();
        draft.hosts.keySet().forEach(host -> positions.put(host, positions.size()));
        var groupsOfHosts = new HashMap<String, List<String>>();
        for (var name : draft.groups.keySet()) {
            var members = tree.collectHosts(name);
            if (!name.equals(InventoryGroup.ALL)) {
                members.forEach(host -> groupsOfHosts
                        .computeIfAbsent(host, _ -> new ArrayList<>())
                        .add(name));
            }
            var ordered = members.stream().sorted(Comparator.comparing(host -> positions.getOrDefault(host, 0)));
            groups.put(
                    name,
                    new InventoryGroup(
                            name,
                            tree.listChildren(name),
                            ordered.collect(Collectors.toCollection(LinkedHashSet::new)),
                            tree.listHostsInSubscriptOrder(name)));
        }
        var origin = new InventoryOrigin(
                Optional.of(opaque),
                draft.sources,
                groups,
                (members, report) -> declareHosts(
                        draft.withMembers(members),
                        varsFiles.stream()
                                .map(files -> files.withProblems(report))
                                .toList(),
                        opaque,
                        report));
        for (var name : draft.hosts.keySet()) {
            var memberships = groupsOfHosts.getOrDefault(name, List.of());
            origin.declareHost(
                    name,
                    List.copyOf(memberships),
                    mergeVariables(name, tree.sortByPrecedence(memberships), draft, varsFiles));
        }
        var localhost = InventoryHost.IMPLICIT_LOCALHOST.name();
        if (!draft.hosts.containsKey(localhost)) {
            var memberships = groupsOfHosts.getOrDefault(localhost, List.of());
            var variables = mergeVariables(localhost, tree.sortByPrecedence(memberships), draft, varsFiles);
            variables.keySet().removeIf(NOT_FOR_IMPLICIT_LOCALHOST.asMatchPredicate());
            InventoryDecryptor.erasePasswords(variables);
            origin.declareImplicitLocalhost(memberships, variables);
        }
        return origin.toInventory();
    }

    /** Evaluates the connection variables of a host. All other variables are evaluated when they are used. */
    private static InventoryHost resolveConnection(
            Inventory declared, InventoryHost host, AnsibleConnectionParser connections, AnsibleSettings settings) {
        var vars = new LinkedHashMap<>(host.vars());
        var reasons = new HashMap<String, String>();
        host.vars().forEach((name, value) -> {
            if (name.startsWith("ansible_")
                    && value instanceof YamlValue.Scalar scalar
                    && scalar.isEncryptedOrTemplated()) {
                var variables = isPassword(name)
                        ? HostVariables.revealingSecrets(declared, host)
                        : new HostVariables(declared, host);
                try {
                    vars.put(name, variables.evaluateSetting(name, scalar));
                } catch (JinjaException e) {
                    // The value stays opaque, which is an error only if the connection needs it.
                    if (!isPassword(name)) {
                        reasons.put(
                                InventoryDecryptor.explainUnreadableVariable(name, scalar),
                                "cannot use " + name + ": " + e.reason());
                    }
                }
            }
        });
        var connection = connections.read(host.name(), settings.applyDefaults(vars));
        if (connection instanceof ConnectionSettingsResult.InvalidSettings(var found)) {
            connection = new ConnectionSettingsResult.InvalidSettings(found.stream()
                    .map(problem -> problem.withSummary(reasons.getOrDefault(problem.summary(), problem.summary())))
                    .toList());
        }
        InventoryDecryptor.erasePasswords(vars);
        return new InventoryHost(host.name(), host.groups(), vars, connection, host.origin());
    }

    /**
     * Merges a host's variables in Ansible's order of ascending precedence: all, groups, group_vars/all, other
     * group_vars, the host, host_vars, and the command line.
     */
    private Map<String, YamlValue> mergeVariables(
            String host, List<String> memberships, UnresolvedInventory draft, List<AnsibleVarsFileLoader> varsFiles) {
        Map<String, YamlValue> vars = new LinkedHashMap<>(draft.getOrCreateGroup(InventoryGroup.ALL).vars);
        memberships.forEach(group -> vars.putAll(draft.getOrCreateGroup(group).vars));
        Consumer<Map<String, YamlValue>> add = higher -> AnsibleVarsFileLoader.merge(higher, vars);
        varsFiles.forEach(files -> add.accept(files.readGroupVariables(InventoryGroup.ALL)));
        varsFiles.forEach(files -> memberships.forEach(group -> add.accept(files.readGroupVariables(group))));
        if (draft.hosts.containsKey(host)) {
            add.accept(draft.getOrCreateHostVars(host));
        }
        varsFiles.forEach(files -> add.accept(files.readHostVariables(host)));
        add.accept(overrides);
        return vars;
    }

    /** Makes the first host of the bastion group the jump host of all hosts that have no other proxy. */
    private List<InventoryHost> applyBastionAsJumpHost(List<InventoryHost> hosts) {
        var bastion = hosts.stream()
                .filter(host -> host.groups().contains(BASTION_GROUP))
                .findFirst();
        if (bastion.isEmpty()) {
            return hosts;
        }
        return switch (bastion.get().connectionSettings()) {
            case ConnectionSettingsResult.ValidSettings(HostConnectionConfig.SshConnection jump, var _) ->
                hosts.stream()
                        .map(host -> host.groups().contains(BASTION_GROUP) ? host : withJumpHost(jump, host))
                        .toList();
            case ConnectionSettingsResult.ValidSettings _ -> hosts;
            // Without the bastion, the address of a host may lead to a machine in another network.
            case ConnectionSettingsResult.InvalidSettings invalid ->
                hosts.stream()
                        .map(host -> needsBastion(host)
                                ? new InventoryHost(host.name(), host.groups(), host.vars(), invalid, host.origin())
                                : host)
                        .toList();
        };
    }

    private static InventoryHost withJumpHost(HostConnectionConfig.SshConnection jump, InventoryHost host) {
        return host.connectionSettings()
                                instanceof
                                ConnectionSettingsResult.ValidSettings(
                                        HostConnectionConfig.SshConnection ssh,
                                        var warnings)
                        && needsBastion(host)
                ? new InventoryHost(
                        host.name(),
                        host.groups(),
                        host.vars(),
                        new ConnectionSettingsResult.ValidSettings(ssh.withJumpHosts(List.of(jump)), warnings),
                        host.origin())
                : host;
    }

    private static boolean needsBastion(InventoryHost host) {
        return host.connectionSettings()
                        instanceof ConnectionSettingsResult.ValidSettings(HostConnectionConfig.SshConnection ssh, var _)
                && ssh.jumps().isEmpty()
                && !hasProxy(ssh);
    }

    private static boolean hasProxy(HostConnectionConfig.SshConnection ssh) {
        var arguments =
                SshArguments.of(ssh.arguments().subList(0, ssh.arguments().size() - 1));
        return arguments.jumps().isPresent() || arguments.proxyCommand().isPresent();
    }

    /**
     * Returns the files that Ansible would read from an inventory directory.
     *
     * @param ignored the file extensions to skip, from Ansible's settings. If unset, .ini files are skipped, as in
     *     ansible-core before version 2.19.
     */
    private List<Path> listInventoryFiles(Path directory, String displayName, Optional<List<String>> ignored) {
        List<Path> files = new ArrayList<>();
        collectFiles(directory, MAXIMUM_DEPTH, files, displayName);
        var extensions = ignored.orElse(List.of(INI));
        var read = files.stream()
                .filter(file -> extensions.stream().noneMatch(getFileName(file)::endsWith))
                .toList();
        var ini = files.stream()
                .filter(file -> getFileName(file).endsWith(INI) && !read.contains(file))
                .toList();
        var names = HostNameFormatter.format(ini.stream()
                .map(file ->
                        Path.of(displayName).resolve(directory.relativize(file)).toString())
                .toList());
        if (read.isEmpty() && ini.isEmpty()) {
            problems.accept(Problem.onCommandLine(
                    "file-missing",
                    "directory " + displayName + " contains no inventory files",
                    "specify a directory that contains inventory files"));
        } else if (read.isEmpty()) {
            problems.accept(Problem.onCommandLine(
                            INI_IN_DIRECTORY,
                            "using " + names + " because directory " + displayName
                                    + " contains no other inventory file; Ansible may ignore .ini files in a directory",
                            "specify the file instead of the directory")
                    .asWarning());
        } else if (!ini.isEmpty() && ignored.isEmpty()) {
            problems.accept(Problem.onCommandLine(
                            INI_IN_DIRECTORY,
                            "ignoring " + names
                                    + " because Ansible versions before 2.19 skip .ini files in an inventory directory",
                            "if the file lists hosts of this cluster, pass it with an additional -i option")
                    .asWarning());
        }
        return read.isEmpty() ? ini : read;
    }

    private void collectFiles(Path directory, int depth, List<Path> files, String displayName) {
        for (var entry : AnsibleVarsFileLoader.listVisibleEntries(directory, displayName, problems)) {
            var name = getFileName(entry);
            if (IGNORED_DIRECTORIES.contains(name)
                    || IGNORED_EXTENSIONS.stream().anyMatch(name::endsWith)) {
                continue;
            }
            if (!Files.isDirectory(entry)) {
                files.add(entry);
            } else if (depth > 0) {
                collectFiles(entry, depth - 1, files, displayName);
            }
        }
    }

    private static String getFileName(Path path) {
        return String.valueOf(path.getFileName());
    }
}
