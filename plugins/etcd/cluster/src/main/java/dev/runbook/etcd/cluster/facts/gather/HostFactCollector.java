package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.PathGlob;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.containers.RunningContainersQuery;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberLineage;
import dev.runbook.etcd.cluster.lineage.ClusterRecord;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.core.config.StaticPod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gathers the facts of one host, using a few round trips and one connection to its member. */
public final class HostFactCollector {
    private static final Pattern STATIC_POD_PATH = Pattern.compile("(?m)^staticPodPath:\\s*[\"']?([^\"'\\s#]+)");
    private static final List<String> UNITS = List.of(
            "etcd.service",
            "kubelet.service",
            "kube-apiserver.service",
            "kube-controller-manager.service",
            "kube-scheduler.service");
    /** The host directories in which a run creates subdirectories and systemd drop-in files. */
    private static final List<String> MODIFIED_DIRECTORIES = List.of(
            "/etc",
            "/etc/kubernetes",
            "/etc/systemd/system",
            "/etc/systemd/system/etcd.service.d",
            KubeadmFiles.MANIFESTS);

    private static final List<String> UNIT_PROPERTIES = List.of(
            "LoadState",
            "ActiveState",
            "SubState",
            "FragmentPath",
            "ExecStart",
            "Environment",
            "EnvironmentFiles",
            "DropInPaths",
            "User",
            // Simulated hosts answer the queries of UnitFactCollector from these properties.
            "Names",
            "Requires",
            "BindsTo",
            "PartOf");
    private static final List<String> PLAIN_TOOLS = List.of(
            "sha256sum",
            "flock",
            "setsid",
            "timeout",
            "dd",
            "mv",
            "systemctl",
            "crictl",
            "cri-dockerd",
            "docker",
            "podman");

    private final CachingHostQueryClient host;

    private final boolean memberExpected;

    /**
     * Creates a fact collector for a host. {@code memberExpected} is true if the host is in the inventory's etcd group.
     */
    public HostFactCollector(Node node, boolean memberExpected) {
        this.memberExpected = memberExpected;
        this.host = new CachingHostQueryClient(node);
    }

    /** Returns false if {@link #collectFacts} would find neither static pods nor a unit of the control plane. */
    boolean mayRunControlPlane() throws NodeUnreachableException {
        var units =
                listUnitNames().filter(unit -> !unit.equals("kubelet.service")).toList();
        return !(host.queryUncached(new ControlPlaneDetectionQuery(KubeadmFiles.KUBELET, KubeadmFiles.MANIFESTS, units))
                instanceof HostQueryResult.NotFoundResult);
    }

    public HostFacts collectFacts(LoginFacts login) throws NodeUnreachableException {
        return collectFacts(login, /* isReturning= */ false);
    }

    HostFacts collectFacts(LoginFacts login, boolean isReturning) throws NodeUnreachableException {
        // A refusal of the single reads would look like a member that is down or has no data.
        host.node().checkSudoLogBeforeReading("the private keys and the data of etcd");
        host.addResult(new HostQuery.HostIdentityQuery(), login.identity());
        host.query(buildInitialQueries());
        var configured = findManifestDirectory();
        host.query(List.of(new HostQuery.RealPathQuery(configured)));
        var directory = host.getResolvedPath(configured);
        var problems = new ArrayList<Problem>();
        var manifests = new ManifestFactCollector(host, directory, problems).collectFacts();
        var units = collectUnits();
        var pendingMember =
                new MemberFactCollector(host, isReturning, problems).collect(manifests, units, memberExpected);
        if (pendingMember.isEmpty() && !runsApiServer(manifests, units)) {
            KubernetesDistribution.detectUnsupportedDistribution(host).ifPresent(problems::add);
        }
        StartupFactCollector.StartupFacts start;
        Optional<MemberFacts> member;
        try {
            start = StartupFactCollector.collectStartupFacts(
                    host.node(),
                    manifests,
                    units,
                    pendingMember.map(MemberFactCollector.PendingStatusQuery::configured));
        } finally {
            member = pendingMember.map(MemberFactCollector.PendingStatusQuery::awaitFacts);
        }
        var certificates = new CertificateFactCollector(host, problems).collect(manifests.isPresent(), member);
        problems.addAll(host.listProblems(HostFactCollector::buildHint));
        var tools = collectAvailableBinaries();
        var runtimes = new ContainerRuntimeCollector(host, tools);
        var runtime = runtimes.collect(member);
        if (manifests.filter(found -> !found.manifests().isEmpty()).isPresent()) {
            runtime.flatMap(runtimes::checkCrictl).ifPresent(problems::add);
        }
        var lineage = readLineage(problems);
        var needs = new ArrayList<>(start.needs());
        needs.addAll(StartupFactCollector.checkOnHost(host.node(), listRunningUnitsThatAreNotLoaded()));
        return new HostFacts(
                host.node().name(),
                login.identity(),
                login.clockSkew(),
                tools,
                manifests,
                units,
                host.getResult(new RunningContainersQuery(), HostQueryResult.ContainerList.class)
                        .map(HostQueryResult.ContainerList::containers)
                        .orElse(List.of()),
                member,
                certificates,
                problems,
                Optional.of(needs),
                Optional.empty(),
                start.encryption(),
                Optional.of(host.collectPathFacts()),
                start.apiServer(),
                Optional.of(lineage),
                runtime);
    }

    private MemberLineage readLineage(List<Problem> problems) {
        var text = host.getResult(
                CachingHostQueryClient.buildTextQuery(ClusterRecord.PATH), HostQueryResult.TextResult.class);
        var lineage = text.flatMap(found -> Lineage.parse(found.text()));
        if (text.isPresent() && lineage.isEmpty()) {
            problems.add(Problem.onHost(
                            host.node().name(),
                            "cluster-records-damaged",
                            ClusterRecord.PATH
                                    + " is damaged, so this host cannot show which cluster a restore has replaced",
                            "copy that file from another member's host, or remove the file")
                    .asWarning());
        }

        return new MemberLineage(lineage.map(Lineage::records).orElse(List.of()), Optional.empty(), false);
    }

    public static String buildHint(HostQuery query) {
        return query instanceof RunningContainersQuery
                ? "make sure that the login user or the become user can run `crictl ps` on this host. If the container"
                        + " runtime is not running, start it with `systemctl start containerd` (or the CRI-O unit). Do"
                        + " not start the runtime if it was stopped on purpose to keep an old etcd member from starting"
                : "grant the login user or the become user read access on this host";
    }

    private static boolean runsApiServer(Optional<ManifestDirectory> manifests, Map<String, SystemdUnitFacts> units) {
        return units.containsKey("kube-apiserver.service")
                || manifests
                        .flatMap(directory -> directory.manifest("kube-apiserver"))
                        .isPresent();
    }

    private static List<HostQuery> buildInitialQueries() {
        var queries = new ArrayList<HostQuery>();
        PLAIN_TOOLS.forEach(tool -> queries.add(new HostQuery.BinaryLookupQuery(tool, List.of())));
        buildVersionQueries().forEach(queries::add);
        queries.add(CachingHostQueryClient.buildTextQuery(KubeadmFiles.KUBELET));
        queries.add(CachingHostQueryClient.buildTextQuery(ClusterRecord.PATH));
        listUnitNames().forEach(unit -> queries.addAll(buildUnitQueries(unit)));
        queries.addAll(ManifestFactCollector.buildManifestQueries(KubeadmFiles.MANIFESTS));
        MODIFIED_DIRECTORIES.forEach(directory -> queries.add(new HostQuery.RealPathQuery(directory)));
        queries.add(new RunningContainersQuery());
        queries.add(ContainerRuntimeCollector.RUNTIME);
        return queries;
    }

    private static Stream<String> listUnitNames() {
        return Stream.concat(UNITS.stream(), ApiServerFacts.OTHER_STARTERS.stream());
    }

    private static Stream<HostQuery.BinaryLookupQuery> buildVersionQueries() {
        return Stream.of(
                new HostQuery.BinaryLookupQuery("ctr", List.of("--version")),
                new HostQuery.BinaryLookupQuery("etcd", List.of("--version")),
                new HostQuery.BinaryLookupQuery("etcdctl", List.of("version")),
                new HostQuery.BinaryLookupQuery("etcdutl", List.of("version")));
    }

    private Map<String, HostQueryResult.ToolInfo> collectAvailableBinaries() {
        var tools = new LinkedHashMap<>(host.collectToolsByPath());
        Stream.concat(
                        PLAIN_TOOLS.stream().map(tool -> new HostQuery.BinaryLookupQuery(tool, List.of())),
                        buildVersionQueries())
                .forEach(query -> host.getResult(query, HostQueryResult.ToolInfo.class)
                        .ifPresent(tool -> tools.put(query.program(), tool)));
        return tools;
    }

    private String findManifestDirectory() {
        var configured = host.getResult(
                        CachingHostQueryClient.buildTextQuery(KubeadmFiles.KUBELET), HostQueryResult.TextResult.class)
                .map(text -> STATIC_POD_PATH.matcher(text.text()))
                .filter(matcher -> matcher.find())
                .map(matcher -> matcher.group(1));
        var directory = configured.orElse(KubeadmFiles.MANIFESTS);
        return directory.endsWith("/") ? directory.substring(0, directory.length() - 1) : directory;
    }

    private Map<String, SystemdUnitFacts> collectUnits() throws NodeUnreachableException {
        var units = new LinkedHashMap<String, SystemdUnitFacts>();
        for (var name : listUnitNames().toList()) {
            findSystemdUnit(host, name).ifPresent(unit -> units.put(name, unit));
        }
        return units;
    }

    /** Finds the services that still run although their units are masked, removed or invalid. */
    private List<StartupRequirement> listRunningUnitsThatAreNotLoaded() {
        var needs = new ArrayList<StartupRequirement>();
        for (var unit : UNITS) {
            var properties = host.getResult(
                            new HostQuery.SystemdUnitPropertiesQuery(unit, UNIT_PROPERTIES),
                            HostQueryResult.PropertyMap.class)
                    .map(HostQueryResult.PropertyMap::values)
                    .orElse(Map.of());
            if ("active".equals(properties.get("ActiveState")) && !"loaded".equals(properties.get("LoadState"))) {
                needs.add(new StartupRequirement.RequiredUnit(unit.replace(".service", ""), unit, List.of()));
            }
        }
        return needs;
    }

    static List<HostQuery> buildUnitQueries(String unit) {
        return List.of(
                new HostQuery.SystemdUnitPropertiesQuery(unit, UNIT_PROPERTIES),
                new HostQuery.FileStatQuery(getDropInDirectory(unit)));
    }

    private static String getDropInDirectory(String unit) {
        return "/etc/systemd/system/" + unit + ".d";
    }

    /** Returns a systemd unit's facts from the cached query results, or empty if the unit does not exist. */
    static Optional<SystemdUnitFacts> findSystemdUnit(CachingHostQueryClient host, String name)
            throws NodeUnreachableException {
        var found = host.getResult(
                        new HostQuery.SystemdUnitPropertiesQuery(name, UNIT_PROPERTIES),
                        HostQueryResult.PropertyMap.class)
                .map(HostQueryResult.PropertyMap::values)
                .filter(values -> "loaded".equals(values.get("LoadState")))
                .map(values -> new SystemdUnitFacts(
                        name,
                        values,
                        host.getResult(new HostQuery.FileStatQuery(getDropInDirectory(name)))
                                instanceof HostQueryResult.PathInfo));
        return found.isEmpty() ? found : Optional.of(new EnvironmentFileGlobExpander(host).expand(found.get()));
    }

    /** Expands wildcards in {@code EnvironmentFile=} as systemd does, because systemctl shows only the pattern. */
    private record EnvironmentFileGlobExpander(CachingHostQueryClient host) {
        private static final String PROPERTY = "EnvironmentFiles";
        private static final Pattern ENTRY = Pattern.compile("(/.*)( \\(ignore_errors=(?:yes|no)\\))");

        /** Expands the wildcards in a unit's {@code EnvironmentFile=} paths. A pattern with no match is kept as is. */
        SystemdUnitFacts expand(SystemdUnitFacts unit) throws NodeUnreachableException {
            var entries = new ArrayList<String>();
            for (var line : unit.properties().getOrDefault(PROPERTY, "").lines().toList()) {
                var entry = ENTRY.matcher(line);
                var files = entry.matches() && PathGlob.isPattern(entry.group(1))
                        ? findFiles(entry.group(1))
                        : List.<String>of();
                if (files.isEmpty()) {
                    entries.add(line);
                }
                files.forEach(file -> entries.add(file + entry.group(2)));
            }
            var properties = new HashMap<>(unit.properties());
            properties.replace(PROPERTY, String.join("\n", entries));
            return new SystemdUnitFacts(unit.unit(), properties, unit.dropInFolderExists());
        }

        private List<String> findFiles(String pattern) throws NodeUnreachableException {
            var files = new ArrayList<String>();
            for (var path : PathGlob.expand("/", pattern, this::listDirectory)) {
                if (queryFileType(path).equals(Optional.of(HostQueryResult.FileType.FILE))) {
                    files.add(path);
                }
            }
            return files;
        }

        private List<String> listDirectory(String directory) throws NodeUnreachableException {
            boolean isDirectory = queryFileType(directory).equals(Optional.of(HostQueryResult.FileType.DIRECTORY));
            return isDirectory ? host.listNames(new HostQuery.DirectoryListingQuery(directory)) : List.of();
        }

        /** Returns the file type of a path, following symbolic links. */
        private Optional<HostQueryResult.FileType> queryFileType(String path) throws NodeUnreachableException {
            host.query(List.of(new HostQuery.FileStatQuery(path), new HostQuery.RealPathQuery(path)));
            return host.getResult(
                            new HostQuery.FileStatQuery(host.getResolvedPath(path)), HostQueryResult.PathInfo.class)
                    .map(HostQueryResult.PathInfo::kind);
        }
    }

    /**
     * Finds the control-plane manifests in the kubelet's static pod directory. The kubelet loads every file in that
     * directory regardless of its name, so a manifest without kubeadm's usual file name is identified by the pod that
     * it defines.
     */
    private record ManifestFactCollector(CachingHostQueryClient host, String directory, List<Problem> problems) {
        static List<HostQuery> buildManifestQueries(String directory) {
            return Stream.concat(
                            ControlPlaneComponent.ALL.stream()
                                    .flatMap(pod ->
                                            CachingHostQueryClient.buildFileQueries(directory + "/" + pod + ".yaml")
                                                    .stream()),
                            Stream.of(new HostQuery.DirectoryListingQuery(directory)))
                    .toList();
        }

        Optional<ManifestDirectory> collectFacts() throws NodeUnreachableException {
            host.query(buildManifestQueries(directory));
            var listed = host.getResult(new HostQuery.DirectoryListingQuery(directory), HostQueryResult.NameList.class);
            if (listed.isEmpty()) {
                return Optional.empty();
            }
            SequencedMap<String, FileFacts> components = new LinkedHashMap<>();
            ControlPlaneComponent.ALL.forEach(
                    pod -> host.findFile(directory + "/" + pod + ".yaml").ifPresent(file -> components.put(pod, file)));
            var names = new ArrayList<>(listed.get().names().stream()
                    .filter(name -> !name.startsWith("."))
                    .filter(name -> components.values().stream()
                            .noneMatch(file -> file.path().equals(toPath(name))))
                    .toList());
            var others =
                    host.readAvailableFiles(names.stream().map(this::toPath).toList());
            var renamed = findRenamedManifests(components, others);
            renamed.forEach((component, file) -> {
                components.put(component, file);
                names.remove(getFileName(file));
            });
            components.forEach((component, file) -> checkManifestForConflicts(component, file, others));
            var found = ControlPlaneComponent.ALL.stream()
                    .flatMap(pod -> Optional.ofNullable(components.get(pod)).stream())
                    .toList();
            var fileNames = new LinkedHashMap<String, String>();
            renamed.forEach((component, file) -> fileNames.put(component, getFileName(file)));
            return Optional.of(new ManifestDirectory(directory, found, names, Optional.of(fileNames)));
        }

        private Map<String, FileFacts> findRenamedManifests(Map<String, FileFacts> standard, List<FileFacts> others)
                throws NodeUnreachableException {
            var renamed = new LinkedHashMap<String, FileFacts>();
            for (var component : ControlPlaneComponent.ALL) {
                if (!standard.containsKey(component)) {
                    others.stream()
                            .filter(file -> !renamed.containsValue(file) && isManifestForComponent(file, component))
                            .min(Comparator.comparing(file -> !isManifestWithPodName(file, component)))
                            .ifPresent(file -> renamed.put(component, file));
                }
            }
            // Ignore renamed manifests on distributions other than kubeadm, because they start their control plane pods
            // differently.
            return renamed.isEmpty()
                            || KubernetesDistribution.detectUnsupportedDistribution(host)
                                    .isPresent()
                    ? Map.of()
                    : renamed;
        }

        private boolean isManifestForComponent(FileFacts file, String component) {
            var pod = StaticPod.read(file.text());
            // If the file is not a valid pod manifest, match it to the component by its file name.
            return pod.map(found -> found.isNamed(component)
                            || found.findContainer(component).isPresent())
                    .orElseGet(() -> getFileName(file).startsWith(component + "."));
        }

        private static boolean isManifestWithPodName(FileFacts file, String component) {
            return StaticPod.read(file.text())
                    .filter(pod -> pod.isNamed(component))
                    .isPresent();
        }

        private void checkManifestForConflicts(String component, FileFacts file, List<FileFacts> others) {
            StaticPod.read(file.text()).ifPresent(pod -> {
                others.stream()
                        .filter(other -> !other.equals(file))
                        .filter(other -> StaticPod.read(other.text())
                                .filter(copy -> copy.id().equals(pod.id()))
                                .isPresent())
                        .forEach(copy -> problems.add(Problem.onHost(
                                host.node().name(),
                                "stray-manifest",
                                getFileName(file) + " and " + getFileName(copy) + " in " + directory
                                        + " both define pod " + pod.id() + ", but the kubelet runs only one of them",
                                "compare the two manifests, and move the unwanted manifest to another directory")));
                if (!pod.executables().isEmpty() && !pod.executables().containsKey(component)) {
                    problems.add(Problem.onHost(
                            host.node().name(),
                            "unexpected-container-name",
                            "no container in " + file.path() + " is named " + component
                                    + "; runbook needs this name to stop the container and to detect that it"
                                    + " has started",
                            "rename the container to " + component
                                    + " in that file. Change one host at a time, because the kubelet restarts"
                                    + " the pod"));
                }
            });
        }

        private String toPath(String name) {
            return directory + "/" + name;
        }

        private String getFileName(FileFacts file) {
            return file.path().substring(directory.length() + 1);
        }
    }
}
