package dev.runbook.cli.protect;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.Sha256;
import dev.runbook.cli.backups.ShippingLoop;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.facts.PeerUrls;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.Setting;
import dev.runbook.etcd.history.shipping.InventoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Keeps the hosts of the service equal to the members of the cluster. A new member is contacted at its peer address, with the
 * login of another member, and only if its host key is known. The service cannot write the declared inventory, so backups and
 * drills get a generated one while the two differ.
 */
final class MemberFollower {
    /** Has a name and an address on each line. The declared hosts may all be gone when the service restarts. */
    private static final String FOLLOWED_FILE = "followed-hosts";

    private static final String ETCD = "etcd";
    private static final String CONTROL_PLANE = "kube_control_plane";

    private final Terminal terminal;
    private final ConnectionOptions connections;
    private final ProtectionSettings settings;
    private final List<Path> declaredInventories;
    private final Path directory;

    /** The address of each host that is not declared. */
    private final Map<String, String> followed = new LinkedHashMap<>();

    /** The hosts on which the members were last seen, by member ID. */
    private final Map<String, String> hostsOfMembers = new HashMap<>();

    private final Set<String> apiServers = new HashSet<>();
    private final SequencedMap<String, Map<String, String>> variables = new LinkedHashMap<>();
    private final SequencedSet<String> etcdHosts = new LinkedHashSet<>();
    private boolean hasSecrets;
    private volatile List<Path> inventories;
    private volatile Set<String> droppedHosts = Set.of();

    MemberFollower(
            Terminal terminal,
            ConnectionOptions connections,
            ProtectionSettings settings,
            List<Path> inventories,
            Path directory) {
        this.terminal = terminal;
        this.connections = connections;
        this.settings = settings;
        this.declaredInventories = inventories;
        this.inventories = inventories;
        this.directory = directory;
    }

    /** Returns the inventories for a backup or a drill. */
    List<Path> listInventories() {
        return inventories;
    }

    /** Returns false for the host of a removed member. */
    boolean isUsed(String host) {
        return !droppedHosts.contains(host);
    }

    /** Adds and drops hosts, and returns what the operator should know. */
    synchronized List<String> follow(InventoryCluster cluster) throws IOException, UsageException {
        boolean hasNewHosts = variables.isEmpty() && load(cluster);
        // Nothing else shows that a member has started.
        if (hasNewHosts
                || cluster.findLastFacts()
                        .findCurrent()
                        .current()
                        .filter(side -> !side.listMissingMembers().isEmpty())
                        .isPresent()) {
            var _ = cluster.examine();
        }
        var facts = cluster.findLastFacts();
        var answer = facts.findCurrent();
        var side = answer.current().filter(ClusterSide::hasLeader);
        if (side.isEmpty() || answer.sides().size() > 1) {
            // The shipper reports this state, and a backup must see every side.
            inventories = followed.isEmpty() ? declaredInventories : writeInventory(variables.sequencedKeySet());
            return List.of();
        }
        var status = facts.of(side.get().listServingHosts().getFirst())
                .memberStatus()
                .orElseThrow();
        var problems = new ArrayList<String>();
        var found = new HashMap<String, String>();
        facts.hosts()
                .forEach((name, host) -> host.member()
                        .flatMap(member -> member.findInMemberList(status.members()))
                        .ifPresent(member -> found.putIfAbsent(member.id(), name)));
        hostsOfMembers
                .keySet()
                .retainAll(status.members().stream().map(ClusterMember::id).toList());
        hostsOfMembers.putAll(found);
        boolean hasAdded = false;
        for (var member : status.members()) {
            if (!hostsOfMembers.containsKey(member.id())) {
                var refusal = tryToAdd(member, status.clusterId(), cluster);
                refusal.ifPresent(reason -> problems.add("no reachable host runs the member "
                        + (member.isUnstarted() ? member.id() : member.name()) + " (" + reason + ")"));
                hasAdded |= refusal.isEmpty();
            }
        }
        if (hasAdded) {
            var _ = cluster.examine();
        }
        // While the host of a member is unknown, it may be any host that is unreachable.
        var used = new LinkedHashSet<>(variables.keySet());
        boolean isComplete = problems.isEmpty();
        used.removeIf(name -> etcdHosts.contains(name) && !hostsOfMembers.containsValue(name) && isComplete);
        used.forEach(name -> cluster.findFailure(name).ifPresent(failure -> problems.add(name + ": " + failure)));
        useHosts(used).ifPresent(problems::add);
        return List.copyOf(problems);
    }

    /** Reads the declared hosts, and returns whether an earlier process has followed others. */
    private boolean load(InventoryCluster cluster) throws IOException, UsageException {
        var declared = select(declaredInventories);
        var members = declared.groups()
                .getOrDefault(
                        ETCD, declared.hosts().stream().map(InventoryHost::name).toList());
        for (var host : declared.hosts()) {
            var own = new TreeMap<String, String>();
            for (var name : host.vars().keySet()) {
                if (name.matches("ansible_.*(pass|secret|token).*")) {
                    hasSecrets = true;
                } else if (name.matches("(ansible|runbook)_.*")) {
                    host.variableText(name).ifPresent(value -> own.put(name, value));
                }
            }
            variables.put(host.name(), own);
        }
        etcdHosts.addAll(members);
        apiServers.addAll(declared.groups().getOrDefault(CONTROL_PLANE, List.of()));
        var file = directory.resolve(FOLLOWED_FILE);
        for (var line : Files.exists(file) && !hasSecrets ? Files.readAllLines(file) : List.<String>of()) {
            var fields = line.split(" ", 2);
            if (fields.length == 2 && !variables.containsKey(fields[0])) {
                declare(fields[0], ServiceLogins.requireWord(fields[1]));
                watch(fields[0], cluster);
            }
        }
        return !followed.isEmpty();
    }

    private void declare(String name, String address) {
        var model = etcdHosts.getFirst();
        var own = new TreeMap<>(variables.getOrDefault(model, Map.of()));
        own.remove("ansible_ssh_host");
        own.put("ansible_host", address);
        variables.put(name, own);
        etcdHosts.add(name);
        if (apiServers.contains(model)) {
            apiServers.add(name);
        }
        followed.put(name, address);
    }

    private void forget(String name) {
        Stream.of(variables.keySet(), etcdHosts, apiServers, followed.keySet()).forEach(names -> names.remove(name));
    }

    /** A login can reveal the sudo password, so no option may accept the key of an address from the member list. */
    private CliHostConnector createConnector() {
        return new CliHostConnector(connections, /* allowsNewHostKeys= */ false);
    }

    private ClusterSession.SelectedHosts selectHost(String name) throws UsageException {
        var all = select(writeInventory(variables.sequencedKeySet()));
        return new ClusterSession.SelectedHosts(
                all.hosts().stream().filter(host -> host.name().equals(name)).toList(), all.groups());
    }

    private void watch(String name, InventoryCluster cluster) throws UsageException {
        cluster.addHosts(ShippingLoop.openHosts(createConnector(), selectHost(name)));
    }

    /** Returns why the host of a member was not added. */
    private Optional<String> tryToAdd(ClusterMember member, String clusterId, InventoryCluster cluster)
            throws UsageException {
        var address = PeerUrls.listRemoteHosts(member.peerUrls()).stream()
                .filter(ServiceLogins::isWord)
                .findFirst();
        if (address.isEmpty() || hasSecrets) {
            return Optional.of(
                    hasSecrets
                            ? "the service does not copy the passwords of its inventory"
                            : "its peer URL has no usable address");
        }
        var name = Stream.of(member.name(), "member-" + member.id())
                .filter(text -> text.matches("(?!localhost|db$)[a-zA-Z][\\w-]*") && !variables.containsKey(text))
                .findFirst();
        if (name.isEmpty()) {
            return Optional.of("its host is unreachable");
        }
        declare(name.get(), address.get());
        boolean isAdded = false;
        connections.environment().hosts().forgetClosed();
        try (var fleet = createConnector().open(selectHost(name.get()).hosts())) {
            var result = ClusterFactCollector.identifyHosts(
                    fleet, connections.environment().clock(), _ -> {});
            isAdded = result.facts().hosts().values().stream()
                    .flatMap(host -> host.memberStatus().stream())
                    .anyMatch(status -> status.clusterId().equals(clusterId)
                            && status.memberId().equals(member.id()));
            if (!isAdded) {
                return Optional.of(address.get() + ": "
                        + result.unreachable().stream()
                                .map(Problem::summary)
                                .findFirst()
                                .orElse("that member is not running"));
            }
        } finally {
            if (!isAdded) {
                forget(name.get());
            }
        }
        watch(name.get(), cluster);
        hostsOfMembers.put(member.id(), name.get());
        terminal.printNote("Following the new member " + name.get() + " at " + address.get() + ".");
        return Optional.empty();
    }

    /** Selects the hosts of backups and drills, and returns how they differ from the declared ones. */
    private Optional<String> useHosts(SequencedSet<String> used) throws UsageException {
        var added = used.stream().filter(followed::containsKey).toList();
        var dropped = variables.keySet().stream()
                .filter(name -> !used.contains(name) && !followed.containsKey(name))
                .toList();
        var differences = new ArrayList<String>();
        added.forEach(name -> differences.add("lacks the member on " + name));
        dropped.forEach(name -> differences.add("has " + name + ", which is no member"));
        var selected = differences.isEmpty() || hasSecrets ? declaredInventories : writeInventory(used);
        var file = directory.resolve(FOLLOWED_FILE);
        if (!added.isEmpty() || Files.exists(file)) {
            AtomicFile.writePrivate(
                    file,
                    added.stream()
                            .map(name -> name + " " + followed.get(name) + "\n")
                            .collect(Collectors.joining()));
        }
        inventories = selected;
        droppedHosts = Set.copyOf(Sets.difference(variables.keySet(), used));
        return Optional.of("the inventory, which a restore uses, " + String.join(" and ", differences))
                .filter(_ -> !differences.isEmpty());
    }

    private ClusterSession.SelectedHosts select(List<Path> files) throws UsageException {
        return ClusterSession.selectHosts(terminal, files, connections, ServiceFiles.GROUPS)
                .orElseThrow(() ->
                        new UsageException("cannot load " + files.getFirst() + "; the log of the service shows why"));
    }

    /** Names the file after its content, because the removal of a killed drill needs the inventory of that drill. */
    private List<Path> writeInventory(SequencedSet<String> hosts) throws UsageException {
        var declared = new TreeMap<String, List<String>>();
        settings.with(Setting.HEARTBEAT, List.of())
                .declared()
                .forEach((setting, values) -> declared.put(setting.key(), values));
        var groups = new TreeMap<String, Object>();
        Map.<String, Set<String>>of(ETCD, etcdHosts, CONTROL_PLANE, apiServers)
                .forEach((group, names) -> groups.put(
                        group,
                        Map.of(
                                "hosts",
                                Maps.toMap(
                                        Sets.intersection(hosts, names),
                                        name -> variables.getOrDefault(name, Map.of())))));
        var all = new TreeMap<>(Map.of("vars", Map.of(ProtectionSettings.VARIABLE, declared), "children", groups));
        var text = JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(Map.of("all", all));
        var file = directory.resolve("members-" + Sha256.hashText(text).substring(0, 8) + ".yml");
        AtomicFile.writePrivate(file, text + "\n");
        return List.of(file);
    }
}
