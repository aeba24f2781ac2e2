package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.GroupMembership;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.InventoryOrigin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The modules {@code group_by} and {@code add_host}. They change the groups and variables that later tasks see. They
 * cannot add or change a connection, because a run locks its hosts before the first change.
 */
final class DynamicInventory {
    /** A name may come from a host, and selects a file in {@code group_vars} or {@code host_vars}. */
    private static final Pattern NAME = Pattern.compile("\\w[\\w.-]*");

    private static final Pattern HOST_AND_PORT = Pattern.compile("([^:]+):(\\d{1,5})");

    private final Expansion expansion;
    private final List<GroupMembership> memberships = new ArrayList<>();

    /** In a forecast, the hosts whose groups are not known, each with the value that decides. */
    private final Map<String, String> undecidedHosts = new LinkedHashMap<>();

    private final List<GroupMembership> possibleMemberships = new ArrayList<>();

    DynamicInventory(Expansion expansion) {
        this.expansion = expansion;
    }

    static Outcome evaluateGroupBy(TaskScope scope, ModuleArguments arguments) {
        var parents = arguments.take("parents").map(CommandModules::splitList).orElse(List.of("all")).stream()
                .map(name -> name.replace(' ', '-'))
                .toList();
        return new Outcome.Membership(
                new GroupMembership(
                        scope.state.name(),
                        List.of(arguments.takeText("key").replace(' ', '-')),
                        parents,
                        scope.task.own().position()),
                Map.of());
    }

    static Outcome evaluateAddHost(TaskScope scope) {
        var arguments = new ModuleArguments(new LinkedHashMap<>(), Set.of());
        scope.readArguments().forEach((name, written) -> {
            try {
                scope.evaluateArgument(written).ifPresent(value -> arguments.put(name, value));
            } catch (MissingValueException e) {
                if (e.isPending() || name.matches("name|host(name)?|group(s|name)?")) {
                    throw e;
                }
                arguments.put(name, Variable.unknown(e.subject(), scope.hasReadPrivateValue()));
            }
        });
        if (!arguments.alias("name", "host", "hostname").values().containsKey("name")) {
            throw ArgumentErrors.fail("name, host or hostname needs to be provided");
        }
        var host = arguments.takeText("name");
        var address = HOST_AND_PORT.matcher(host);
        if (address.matches()) {
            host = address.group(1);
            arguments.put("ansible_ssh_port", Long.valueOf(address.group(2)));
        }
        // The run never connects to a new host, so the connection variables of such a host are only data.
        boolean isNew = NAME.matcher(host).matches()
                && scope.expansion.loaded.inventory().findHost(host).isEmpty();
        for (var name : arguments.values().keySet()) {
            if (!isNew && TaskEvaluator.CONNECTION_VARIABLE.matcher(name).matches()) {
                throw Refusals.unsupported(
                        "setting " + name + " with add_host", "define the host and its connection in the inventory");
            }
        }
        var groups = arguments
                .alias("groups", "group", "groupname")
                .take("groups")
                .map(CommandModules::splitList)
                .orElse(List.of())
                .stream()
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        return new Outcome.Membership(
                new GroupMembership(host, groups, List.of(), scope.task.own().position()), arguments.values());
    }

    /** Returns the fields of the result of either module. */
    static Map<String, Object> describe(String module, Outcome.Membership change) {
        var member = change.member();
        if (module.equals("group_by")) {
            return Map.of("add_group", member.groups().getFirst(), "parent_groups", member.parents());
        }
        var variables = LazyMap.transform(
                change.variables(),
                value -> value instanceof Variable unknown ? unknown.value().get() : value);
        return Map.of(
                "add_host",
                new TreeMap<>(Map.of("host_name", member.host(), "groups", member.groups(), "host_vars", variables)));
    }

    /** Returns whether a host pattern may select other hosts than in the loaded inventory. */
    boolean isModified() {
        return !memberships.isEmpty() || !undecidedHosts.isEmpty();
    }

    boolean isChangedBy(Outcome.Membership change) {
        var host = expansion.inventory.findHost(change.member().host());
        return host.isEmpty()
                || !host.get().groups().containsAll(change.member().groups())
                || !change.member().parents().stream()
                        .allMatch(parent -> hasChildren(parent, change.member().groups()))
                || !expansion
                        .getState(host.get())
                        .addedVariables
                        .entrySet()
                        .containsAll(change.variables().entrySet());
    }

    private boolean hasChildren(String parent, List<String> groups) {
        var known = expansion.inventory.groups().get(parent);
        // The inventory lists a group below "all" only if the group has no other parent.
        return (known != null && known.children().containsAll(groups))
                || memberships.stream()
                        .anyMatch(earlier -> earlier.parents().contains(parent)
                                && earlier.groups().equals(groups));
    }

    /** Notes in a forecast that a host may join groups. The names may be placeholders, and an unknown host stands for all hosts. */
    void markUndecided(Optional<GroupMembership> guess, String subject) {
        expansion.hasEstimates = true;
        var hosts = guess.map(GroupMembership::host)
                .filter(NAME.asMatchPredicate())
                .map(List::of)
                .orElseGet(() -> expansion.loaded.inventory().hosts().stream()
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
    Inventory assumeAllJoin() {
        var all = new ArrayList<>(memberships);
        all.addAll(possibleMemberships);
        return expansion.loaded.inventory().hosts().getFirst().origin().regroup(all, expansion::report);
    }

    /** Returns the unknown value that decides the groups of a host. */
    Optional<String> findDoubt(String host) {
        return Optional.ofNullable(undecidedHosts.get(host));
    }

    /** Returns {@code groups} for a forecast in which a group without known members may still get some. */
    Optional<Object> findUncertainGroups() {
        if (undecidedHosts.isEmpty()) {
            return Optional.empty();
        }
        var groups = expansion.inventory.groups();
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

    /** Applies the items of a task that has finished on all hosts. */
    void apply(List<TaskRun> runs) {
        var variables = new HashMap<String, Map<String, Object>>();
        for (var run : runs) {
            for (var item : run.items) {
                if (!item.hasFailed()
                        && item.findOutcome().orElse(null) instanceof Outcome.Membership(var member, var values)) {
                    addMember(member, item.doubt());
                    var ofHost = variables.computeIfAbsent(member.host(), _ -> new HashMap<>());
                    values.forEach((name, value) -> ofHost.put(name, item.toVariable(value)));
                }
            }
        }
        if (variables.isEmpty() || expansion.inventory.hosts().isEmpty()) {
            return;
        }
        var regrouped =
                expansion.loaded.inventory().hosts().getFirst().origin().regroup(memberships, expansion::report);
        expansion.replaceInventory(
                new Inventory(regrouped.hosts().stream().map(this::completeHost).toList(), regrouped.groups()));
        for (var host : expansion.inventory.findHosts(variables.keySet())) {
            expansion.getState(host).addedVariables.putAll(variables.getOrDefault(host.name(), Map.of()));
        }
    }

    private void addMember(GroupMembership member, Optional<String> doubt) {
        if (!Stream.of(List.of(member.host()), member.groups(), member.parents())
                .flatMap(List::stream)
                .allMatch(NAME.asMatchPredicate())) {
            throw Refusals.unsupported(
                    "this name of a host or a group", "use only letters, digits, dots, hyphens and underscores");
        }
        if (expansion
                .inventory
                .findHost(member.host())
                .filter(InventoryHost::isImplicitLocalhost)
                .isPresent()) {
            throw Refusals.unsupported(
                    "changing the implicit localhost",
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
        var loaded = expansion.loaded.inventory().findHost(name).orElse(null);
        if (loaded == null) {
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
        var variables = new LinkedHashMap<>(loaded.vars());
        changes.vars().forEach((key, value) -> {
            // A resumed run finds connections and secrets in the inventory as it is loaded.
            if (TaskEvaluator.CONNECTION_VARIABLE.matcher(key).matches()
                    || key.equals(InventoryHost.UNREADABLE_FILE)
                    || InventoryOrigin.hasEncryptedPart(value)) {
                throw Refusals.unsupported(
                        "getting the connection variable or secret " + key + " from a group that " + name
                                + " joins during the run",
                        "add the host to the group in the inventory");
            }
            if (value.position().file().contains("group_vars/")) {
                expansion.files.addSourceOf(value);
            }
            variables.put(key, value);
        });
        return new InventoryHost(name, changes.groups(), variables, loaded.connectionSettings(), loaded.origin());
    }
}
