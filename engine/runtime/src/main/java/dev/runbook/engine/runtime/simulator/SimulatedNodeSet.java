package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The hosts of one simulation, and the models that the installed {@link SimulatorExtension}s have added to them. */
public record SimulatedNodeSet(
        Simulation simulation, SequencedMap<String, SimulatedNode> nodes, List<SimulationModel> models) {

    /** The directories that exist on every host. */
    private static final List<String> STANDARD_DIRECTORIES =
            List.of("/etc/systemd/system", "/etc/default", "/var/lib", "/usr/local/bin");

    private static final List<String> SYSTEM_TOOLS =
            List.of("sha256sum", "flock", "setsid", "timeout", "dd", "mv", "systemctl");

    /**
     * Creates hosts in the state that their inventory groups and variables declare.
     *
     * @throws IllegalArgumentException with a message for the user, if the hosts cannot be simulated
     */
    public static SimulatedNodeSet create(List<InventoryHost> hosts, Instant begin) {
        var created = create(
                hosts.stream().map(InventoryHost::name).toList(),
                begin,
                simulation -> listExtensions().stream()
                        .map(extension -> extension.createModel(simulation, hosts))
                        .toList());
        for (var extension : listExtensions()) {
            var damage = extension.findDeclaredDamage(hosts);
            if (damage.isPresent()) {
                created = of(
                        damage.get().apply(collectFacts(new NodeSet(created.asNodes()), Map.of())),
                        created.simulation.context());
            }
        }
        return created;
    }

    /** Creates newly installed hosts with the given models. The hosts write fetched files to the controller's disk. */
    public static SimulatedNodeSet create(
            List<String> names, Instant begin, Function<Simulation, List<SimulationModel>> createModels) {
        var simulation = new Simulation(SimulationContext.createWithDiskWritesEnabled(), begin, names.size());
        var hosts = new SimulatedNodeSet(simulation, new LinkedHashMap<>(), createModels.apply(simulation));
        for (var name : names) {
            var node = hosts.addNode(name);
            SYSTEM_TOOLS.forEach(tool -> node.installTool(tool, new HostQueryResult.ToolInfo("/usr/bin/" + tool, "")));
            hosts.setUpModels(node);
        }
        return hosts.boot();
    }

    /** Creates hosts whose files and running services match the gathered facts. */
    public static SimulatedNodeSet of(Facts facts, SimulationContext context) {
        var begin = facts.hosts().values().stream()
                .map(host -> host.identity().clock())
                .findFirst()
                .orElse(Instant.EPOCH);
        var simulation = new Simulation(context, begin, facts.hosts().size());
        var models = listExtensions().stream()
                .map(extension -> extension.createModel(simulation, facts))
                .toList();
        var hosts = new SimulatedNodeSet(simulation, new LinkedHashMap<>(), models);
        var paths = facts.paths().stream().collect(Collectors.groupingBy(InspectedPath::host));
        for (var name : facts.hosts().keySet()) {
            hosts.loadFacts(hosts.addNode(name), facts, paths.getOrDefault(name, List.of()));
        }
        return hosts.boot();
    }

    /** Gathers the facts of every installed plugin from simulated hosts. */
    public static Facts collectFacts(NodeSet fleet, Map<String, List<String>> groups) {
        var gatherers = Catalog.installed().extensions(FactProvider.class).stream()
                .map(provider -> provider.createGatherer(fleet, groups))
                .toList();
        var result = FactCollector.collectFacts(
                fleet, groups, fleet.findVirtualClock().orElseThrow(), gatherers, _ -> {});
        if (!result.unreachable().isEmpty()) {
            throw new IllegalStateException("simulated hosts are unexpectedly unreachable: " + result.unreachable());
        }
        return result.facts();
    }

    private static List<SimulatorExtension> listExtensions() {
        return Catalog.installed().extensions(SimulatorExtension.class);
    }

    private SimulatedNode addNode(String name) {
        var node = new SimulatedNode(name, simulation);
        STANDARD_DIRECTORIES.forEach(node.tree::createDefaultDirectory);
        nodes.put(name, node);
        return node;
    }

    private void loadFacts(SimulatedNode node, Facts facts, List<InspectedPath> inspected) {
        node.tree.setUser(facts.of(node.name()).identity());
        facts.pluginFacts().forEach(found -> found.listKnownPaths(node.name()).forEach(node.tree::addKnownPath));
        inspected.forEach(path -> path.mount().ifPresent(node.tree::addMountPoint));
        InspectedPathLoader.loadLinks(node.tree, inspected);
        facts.listKnownUnits(node.name()).forEach((name, unit) -> {
            node.services.install(name, unit.properties(), unit.isActive());
            if (unit.dropInFolderExists()) {
                node.tree.createDefaultDirectory(unit.dropInDirectory());
            }
        });
        setUpModels(node);
        InspectedPathLoader.loadFilesAndDirectories(node.tree, inspected);
    }

    private void setUpModels(SimulatedNode node) {
        models.forEach(model -> node.models.add(model.setUpHost(node)));
    }

    private SimulatedNodeSet boot() {
        nodes.values().forEach(node -> node.services.boot());
        nodes.values().forEach(simulation.context().hostSetUp());
        return this;
    }

    /** Returns a plugin's model, or throws {@link IllegalStateException} if the plugin is not installed. */
    public <T extends SimulationModel> T model(Class<T> type) {
        return selectModel(models, type);
    }

    static <T> T selectModel(List<?> models, Class<T> type) {
        return models.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no installed plugin simulates " + type.getName()));
    }

    /** Concatenates the answers of all models. */
    public <T> List<T> collectFromModels(Function<SimulationModel, List<T>> question) {
        return models.stream().map(question).flatMap(List::stream).toList();
    }

    public SequencedMap<String, Node> asNodes() {
        return new LinkedHashMap<>(nodes);
    }

    public SimulatedNode node(String host) {
        return Objects.requireNonNull(nodes.get(host), host);
    }

    /** Returns the state of every simulated host, excluding the run's working directories. */
    public Map<String, SimulatedNodeState> captureState(String run) {
        var views = new LinkedHashMap<String, SimulatedNodeState>();
        nodes.forEach((name, node) -> views.put(name, node.captureState(run)));
        return views;
    }

    public boolean isLocked() {
        return nodes.values().stream().anyMatch(SimulatedNode::isLocked);
    }
}
