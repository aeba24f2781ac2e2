package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.model.ForecastLimits;
import dev.runbook.engine.interpreter.model.ProblemLog;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.expression.MissingValueException;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.GroupMembership;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.InventoryOrigin;
import dev.runbook.engine.language.inventory.SecretResolver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The hosts of a run and their groups. A task can change the groups and variables that later tasks see. It
 * cannot add or change a connection, because a run locks its hosts before the first change.
 */
public final class DynamicInventory {
    /** A name may come from a host, and selects a file in {@code group_vars} or {@code host_vars}. */
    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]*");

    private final RunbookLoadResult.LoadedRunbook loaded;
    private final PlaybookFiles files;
    private final ProblemLog problems;
    private final ForecastLimits limits;
    private final Map<String, HostData> data = new HashMap<>();
    private final Map<String, InventoryHost> usedHosts = new LinkedHashMap<>();
    private final List<GroupMembership> memberships = new ArrayList<>();

    /** In a forecast, the hosts whose groups are not known, each with the value that decides. */
    private final Map<String, String> undecidedHosts = new LinkedHashMap<>();

    private final List<GroupMembership> possibleMemberships = new ArrayList<>();
    private Inventory current;

    /** The directories of variables that Ansible does not read for the current play. */
    private List<Path> hiddenDirectories = List.of();

    public DynamicInventory(
            RunbookLoadResult.LoadedRunbook loaded, PlaybookFiles files, ProblemLog problems, ForecastLimits limits) {
        this.loaded = loaded;
        this.files = files;
        this.problems = problems;
        this.limits = limits;
        current = loaded.inventory();
    }

    /** Returns the inventory with the changes of the earlier tasks. Steps are planned with the loaded inventory. */
    public Inventory current() {
        return current;
    }

    public void setHiddenDirectories(List<Path> directories) {
        hiddenDirectories = directories;
    }

    /** Refuses a variable of the inventory that Ansible would not give to the current play. */
    void requireVisible(String name, YamlValue value) {
        for (var directory : hiddenDirectories) {
            if (files.environment()
                    .workingDirectory()
                    .resolve(value.position().file())
                    .normalize()
                    .startsWith(directory)) {
                throw Refusals.create(
                        "ansible-construct",
                        name + " comes from " + value.position().file()
                                + ", which Ansible does not read for a play from another directory",
                        "move group_vars and host_vars next to the inventory");
            }
        }
    }

    public HostData getData(InventoryHost host) {
        return data.computeIfAbsent(host.name(), _ -> new HostData(host));
    }

    /** Returns whether any play has selected a host. */
    public boolean hasHostData() {
        return !data.isEmpty();
    }

    /** Adds a host to those that the run connects to. Reports a locked file of the host. Returns false after reporting a problem with its connection. */
    public boolean checkConnection(InventoryHost host) {
        loaded.inventory().findHost(host.name()).ifPresent(declared -> usedHosts.put(host.name(), declared));
        if (!hiddenDirectories.isEmpty()) {
            host.vars().forEach((name, value) -> {
                if (ConnectionVariables.includes(name)) {
                    requireVisible(name, value);
                }
            });
        }
        RunbookLoader.collectConnectionProblems(List.of(host)).forEach(problems::add);
        // A runbook is refused only where it uses a variable, so that a recovery needs no key that it does not use.
        var locked = loaded.runbook().play().isPresent() ? Optional.<String>empty() : host.findLockedFile();
        locked.ifPresent(file -> problems.add(Problem.onCommandLine(
                "vault-password",
                "cannot decrypt " + file + ", which has variables for a host of the play",
                SecretResolver.DECRYPTION_HINT)));
        return host.connectionSettings() instanceof ConnectionSettingsResult.ValidSettings;
    }

    /** Returns every host that any stage may use. */
    public List<InventoryHost> listUsedHosts() {
        var hosts = new LinkedHashMap<>(usedHosts);
        if (limits.mayUseAnyHost()) {
            for (var host : loaded.inventory().hosts()) {
                if (host.connectionSettings() instanceof ConnectionSettingsResult.ValidSettings) {
                    hosts.put(host.name(), host);
                }
            }
            current.findHost("localhost").ifPresent(host -> hosts.put(host.name(), host));
        }
        hosts.keySet().removeAll(loaded.unreachable());
        return List.copyOf(hosts.values());
    }

    /** Refuses a change that would give a host of the inventory another connection. */
    public void checkVariables(ModuleCall.Membership change, String module) {
        // The run never connects to a new host, so the connection variables of such a host are only data.
        boolean isNew = NAME.matcher(change.host()).matches()
                && loaded.inventory().findHost(change.host()).isEmpty();
        for (var name : change.variables().keySet()) {
            if (!isNew && ConnectionVariables.includes(name) && !keepsLocalConnection(change, name)) {
                throw Refusals.unsupported(
                        "setting " + name + " with " + module, "define the host and its connection in the inventory");
            }
        }
    }

    private boolean keepsLocalConnection(ModuleCall.Membership change, String name) {
        return name.equals("ansible_connection")
                && "local".equals(change.variables().get(name))
                && current.findHost(change.host())
                        .filter(InventoryHost::isImplicitLocalhost)
                        .isPresent();
    }

    /** Returns whether {@code add_host} has replaced the implicit localhost with a host that Ansible reaches over SSH. */
    public boolean hasLostLocalConnection(InventoryHost host) {
        return host.isImplicitLocalhost()
                && current.hostNames().contains(host.name())
                && !getData(host).addedVariables.containsKey("ansible_connection");
    }

    /** Returns whether a host pattern may select other hosts than in the loaded inventory. */
    public boolean isModified() {
        return !memberships.isEmpty() || !undecidedHosts.isEmpty();
    }

    public boolean isChangedBy(ModuleCall.Membership change) {
        var host = current.findHost(change.host());
        return host.isEmpty()
                || (change.parents().isEmpty() && !current.hostNames().contains(change.host()))
                || !host.get().groups().containsAll(change.groups())
                || !change.parents().stream().allMatch(parent -> hasChildren(parent, change.groups()))
                || !getData(host.get())
                        .addedVariables
                        .entrySet()
                        .containsAll(change.variables().entrySet());
    }

    private boolean hasChildren(String parent, List<String> groups) {
        var known = current.groups().get(parent);
        // The inventory lists a group below "all" only if the group has no other parent.
        return (known != null && known.children().containsAll(groups))
                || memberships.stream()
                        .anyMatch(earlier -> earlier.parents().contains(parent)
                                && earlier.groups().equals(groups));
    }

    /** Notes in a forecast that a host may join groups. The names may be placeholders, and an unknown host stands for all hosts. */
    public void markUndecided(Optional<GroupMembership> guess, String subject) {
        limits.noteEstimate();
        var hosts = guess.map(GroupMembership::host)
                .filter(NAME.asMatchPredicate())
                .map(List::of)
                .orElseGet(() -> loaded.inventory().hosts().stream()
                        .map(InventoryHost::name)
                        .toList());
        for (var host : hosts) {
            undecidedHosts.put(host, subject);
            guess.ifPresent(member -> possibleMemberships.add(new GroupMembership(
                    host, listKnownNames(member.groups()), listKnownNames(member.parents()), member.position())));
        }
    }

    private static List<String> listKnownNames(List<String> names) {
        return names.stream().filter(NAME.asMatchPredicate()).toList();
    }

    /** Returns the groups as they are if every undecided host joins the groups whose names are known. */
    public Inventory assumeAllJoin() {
        var all = new ArrayList<>(memberships);
        all.addAll(possibleMemberships);
        return loaded.inventory().hosts().getFirst().origin().regroup(all, problems::report);
    }

    /** Returns the unknown value that decides the groups of a host. */
    public Optional<String> findDoubt(String host) {
        return Optional.ofNullable(undecidedHosts.get(host));
    }

    /** Returns {@code groups} for a forecast in which a group without known members may still get some. */
    public Optional<Object> findUncertainGroups() {
        if (undecidedHosts.isEmpty()) {
            return Optional.empty();
        }
        var groups = current.groups();
        Function<Object, Object> members = name -> {
            var group = groups.get(name.toString());
            if (group == null || group.hosts().isEmpty()) {
                throw MissingValueException.unknown(
                        undecidedHosts.values().iterator().next());
            }
            return group.subscriptOrder();
        };
        return Optional.of(new LazyMap(groups.keySet(), members, members));
    }

    /** Applies the memberships that a task has added on all hosts, and gives their hosts the given variables. */
    public void regroup(Map<String, Map<String, Object>> variables) {
        if (variables.isEmpty() || current.hosts().isEmpty()) {
            return;
        }
        var regrouped = loaded.inventory().hosts().getFirst().origin().regroup(memberships, problems::report);
        current = current.withHosts(
                regrouped.hosts().stream().map(this::completeHost).toList(), regrouped.groups());
        var localhost = regrouped.implicitLocalhost();
        if (!localhost.groups().isEmpty()) {
            var changes = new LinkedHashMap<>(localhost.vars());
            loaded.inventory().implicitLocalhost().vars().forEach(changes::remove);
            current = current.withImplicitLocalhost(completeHost(localhost.withVars(changes)));
        }
        for (var host : current.findHosts(data.keySet())) {
            getData(host).host = host;
        }
        for (var host : current.findHosts(variables.keySet())) {
            getData(host).addedVariables.putAll(variables.getOrDefault(host.name(), Map.of()));
        }
    }

    /** Notes a membership for the next {@link #regroup}. With a doubt, a forecast only notes that the host may join. */
    public void addMember(GroupMembership member, Optional<String> doubt) {
        if (!Stream.of(List.of(member.host()), member.groups(), member.parents())
                .flatMap(List::stream)
                .allMatch(NAME.asMatchPredicate())) {
            throw Refusals.unsupported(
                    "this name of a host or a group", "use only letters, digits, dots, hyphens and underscores");
        }
        if (doubt.isPresent()
                && current.findHost(member.host())
                        .filter(InventoryHost::isImplicitLocalhost)
                        .isPresent()) {
            throw Refusals.unsupported(
                    "changing the implicit localhost under a condition on a result",
                    "add localhost to the inventory, with `ansible_connection: local`");
        }
        if (doubt.isPresent() && !member.groups().isEmpty()) {
            markUndecided(Optional.of(member), doubt.get());
            memberships.add(new GroupMembership(member.host(), List.of(), List.of(), member.position()));
        } else {
            memberships.add(member);
        }
    }

    /** Gives a result of {@link InventoryOrigin#regroup} its other variables and its connection. */
    private InventoryHost completeHost(InventoryHost changes) {
        var name = changes.name();
        var declared = loaded.inventory().findHost(name).orElse(null);
        if (declared == null) {
            var problem = Problem.onHost(
                    name,
                    "ansible-construct",
                    "running tasks on a host that only add_host defines is not supported",
                    "add the host to the inventory");
            return new InventoryHost(
                    name,
                    changes.groups(),
                    changes.vars(),
                    new ConnectionSettingsResult.InvalidSettings(List.of(problem)),
                    changes.origin());
        }
        var variables = new LinkedHashMap<>(declared.vars());
        changes.vars().forEach((key, value) -> {
            // A resumed run finds connections and secrets in the inventory as it is loaded.
            if (ConnectionVariables.includes(key)
                    || key.equals(InventoryHost.UNREADABLE_FILE)
                    || InventoryOrigin.hasEncryptedPart(value)) {
                throw Refusals.unsupported(
                        "getting the connection variable or secret " + key + " from a group that " + name
                                + " joins during the run",
                        "add the host to the group in the inventory");
            }
            if (value.position().file().contains("group_vars/")) {
                files.addSourceOf(value);
            }
            variables.put(key, value);
        });
        return new InventoryHost(name, changes.groups(), variables, declared.connectionSettings(), declared.origin());
    }
}
