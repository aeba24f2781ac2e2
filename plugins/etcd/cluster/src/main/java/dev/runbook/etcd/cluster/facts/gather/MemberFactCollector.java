package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.containers.UnitAccountQuery;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import dev.runbook.etcd.cluster.facts.ManifestDirectory;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.core.config.DownwardApiFields;
import dev.runbook.etcd.core.config.EnvironmentFile;
import dev.runbook.etcd.core.config.EtcdConfigFile;
import dev.runbook.etcd.core.config.MemberConfig;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import dev.runbook.etcd.core.config.SystemdUnit;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds the member that a host is configured to run. A static pod manifest takes precedence over a systemd unit.
 *
 * @param isReturning whether the host may be booting with obsolete data, so that no query may wait for a quorum
 */
record MemberFactCollector(CachingHostQueryClient host, boolean isReturning, List<Problem> problems) {
    /**
     * A member that has started without a quorum accepts connections, but answers no request until it has a leader
     * (observed with etcd 3.5.16). Its data on disk shows to which cluster it belongs.
     */
    private static final Duration RETURNING_MEMBER_TIMEOUT = Duration.ofSeconds(1);

    private static final HostQuery.BinaryLookupQuery ETCD_TOOL =
            new HostQuery.BinaryLookupQuery("etcd", List.of("--version"));
    /**
     * The file size in bytes below which an executable may be a wrapper script. The etcd binary is larger than 10 MB.
     */
    private static final long MIN_BINARY_BYTES = 65_536;
    /** A placeholder IP address from the range reserved for documentation (RFC 5737), which no real host uses. */
    private static final String PLACEHOLDER = "203.0.113.254";

    private static final String DEFAULT_UNIT = "etcd.service";

    private static final HostQuery.SystemdUnitsByBinaryQuery STARTERS = new HostQuery.SystemdUnitsByBinaryQuery("etcd");

    private record DiscoveredMemberConfig(MemberConfig config, MemberConfigSource source) {}

    /** A member whose status query is still in progress, with the facts already read from its host. */
    record PendingStatusQuery(MemberFacts configured, Supplier<MemberStatusResponse> response) {
        MemberFacts awaitFacts() {
            var found = response.get();
            return configured.withMemberStatus(found.access(), found.live());
        }
    }

    Optional<PendingStatusQuery> collect(
            Optional<ManifestDirectory> manifests, Map<String, SystemdUnitFacts> units, boolean expected)
            throws NodeUnreachableException {
        var manifest = manifests.flatMap(directory -> directory.manifest("etcd"));
        Optional<SystemdUnitFacts> unit = manifest.isPresent() ? Optional.empty() : findEtcdUnit(units, expected);
        try {
            if (manifest.isPresent()) {
                return collectMemberFacts(readFromManifest(manifest.get(), units), Optional.empty());
            }
            return unit.isPresent()
                    ? collectMemberFacts(readFromUnit(unit.get()), findAccount(unit.get()))
                    : Optional.empty();
        } catch (MemberConfigException e) {
            problems.add(Problem.onHost(
                    host.node().name(),
                    "member-config",
                    "cannot read the etcd member configuration: " + e.getMessage(),
                    "fix the configuration in "
                            + manifest.map(FileFacts::path).orElseGet(() -> describeFiles(unit.orElseThrow()))
                            + ", then plan again"));
            return Optional.empty();
        }
    }

    private static Optional<UnitAccountQuery> findAccount(SystemdUnitFacts unit) {
        return unit.findUser().map(user -> new UnitAccountQuery(unit.unit(), user));
    }

    /** Lists the files from which systemd builds the command line and the environment of a unit. */
    private static String describeFiles(SystemdUnitFacts unit) {
        var files = new ArrayList<String>();
        SystemdUnit.tryParseSystemctlShowOutput(unit.formatProperties())
                .ifPresent(service -> service.environmentFiles().forEach(file -> files.add(file.path())));
        files.addAll(unit.listUnitsIn("DropInPaths"));
        files.add(unit.properties().getOrDefault("FragmentPath", unit.unit()));
        return String.join(" or ", files);
    }

    private DiscoveredMemberConfig readFromManifest(FileFacts manifest, Map<String, SystemdUnitFacts> units)
            throws MemberConfigException, NodeUnreachableException {
        var config = manifest.text().contains("fieldRef")
                ? parseManifestWithDownwardApi(manifest, units)
                : MemberConfig.fromManifest(StaticPodManifest.parse(manifest.text()));
        return new DiscoveredMemberConfig(config, new MemberConfigSource.StaticPodSource(manifest));
    }

    /** Parses an etcd manifest that gets the node's name and address from the Downward API. */
    private MemberConfig parseManifestWithDownwardApi(FileFacts manifest, Map<String, SystemdUnitFacts> units)
            throws MemberConfigException, NodeUnreachableException {
        var fields = PodFieldResolver.resolveNodeNameAndAddress(host, units);
        try {
            return MemberConfig.fromManifest(StaticPodManifest.parse(manifest.text(), fields));
        } catch (MemberConfigException e) {
            if (fields.address().isPresent()) {
                throw e;
            }
            // The Kubernetes node's IP address is unknown. If the etcd member also listens on a loopback address, query
            // the member there and take the IP address from its peer URL.
            var assumed = MemberConfig.fromManifest(StaticPodManifest.parse(
                    manifest.text(), new DownwardApiFields(fields.nodeName(), Optional.of(PLACEHOLDER))));
            var candidates = MemberEndpointResolver.of(assumed).stream()
                    .filter(known -> !known.host().equals(PLACEHOLDER))
                    .toList();
            var address = candidates.isEmpty()
                    ? Optional.<String>empty()
                    : PodFieldResolver.findAddress(
                            queryMember(host.node(), candidates).live(),
                            assumed.initialAdvertisePeerUrls(),
                            PLACEHOLDER);
            if (address.isEmpty()) {
                throw e;
            }
            return MemberConfig.fromManifest(
                    StaticPodManifest.parse(manifest.text(), new DownwardApiFields(fields.nodeName(), address)));
        }
    }

    private DiscoveredMemberConfig readFromUnit(SystemdUnitFacts unit)
            throws MemberConfigException, NodeUnreachableException {
        var service = SystemdUnit.parseSystemctlShowOutput(unit.formatProperties());
        List<HostQuery> queries = new ArrayList<>();
        service.environmentFiles()
                .forEach(file -> queries.addAll(CachingHostQueryClient.buildFileQueries(file.path())));
        host.query(queries);
        var texts = new ArrayList<FileFacts>();
        var files = new LinkedHashMap<String, EnvironmentFile>();
        for (var reference : service.environmentFiles()) {
            var file = host.findFile(reference.path());
            if (file.isPresent()) {
                texts.add(file.get());
                files.put(reference.path(), EnvironmentFile.parse(file.get().text()));
            }
        }
        var configPath = MemberConfig.findConfigFilePath(service, files);
        Optional<FileFacts> configText = Optional.empty();
        Optional<EtcdConfigFile> configFile = Optional.empty();
        if (configPath.isPresent()) {
            host.query(CachingHostQueryClient.buildFileQueries(configPath.get()));
            configText = host.findFile(configPath.get());
            if (configText.isPresent()) {
                configFile = Optional.of(EtcdConfigFile.parse(configText.get().text()));
            }
        }
        var config = MemberConfig.fromSystemd(
                unit.unit(),
                service,
                files,
                configFile,
                findBinaryVersion(service.findBinaryPath(service.environment(files))));
        return new DiscoveredMemberConfig(
                config, new MemberConfigSource.SystemdUnitSource(unit.unit(), texts, configText));
    }

    /** Returns the version of the etcd binary. Fails if the file is a script, such as Kubespray's Docker wrapper. */
    private Optional<EtcdVersion> findBinaryVersion(Optional<String> binary)
            throws MemberConfigException, NodeUnreachableException {
        var path = binary.filter(found -> found.startsWith("/"));
        if (path.isEmpty()) {
            return Optional.empty();
        }
        host.query(List.of(new HostQuery.FileStatQuery(path.get())));
        boolean small = host.getResult(new HostQuery.FileStatQuery(path.get()), HostQueryResult.PathInfo.class)
                .filter(info -> info.kind() == HostQueryResult.FileType.FILE && info.size() < MIN_BINARY_BYTES)
                .isPresent();
        if (small) {
            host.query(List.of(CachingHostQueryClient.buildTextQuery(path.get())));
            if (host.getResult(CachingHostQueryClient.buildTextQuery(path.get()), HostQueryResult.TextResult.class)
                    .filter(text -> text.text().startsWith("#!"))
                    .isPresent()) {
                throw new MemberConfigException("ExecStart runs the script " + path.get()
                        + ", so the etcd command line and its directories on this host cannot be determined");
            }
        }
        var onPath = host.getResult(ETCD_TOOL, HostQueryResult.ToolInfo.class)
                .filter(tool -> tool.path().equals(path.get()));
        if (onPath.isPresent()) {
            return EtcdVersion.findEtcd3Version(onPath.get().version());
        }
        var own = new HostQuery.BinaryLookupQuery(path.get(), List.of("--version"));
        host.query(List.of(own));
        return host.getResult(own, HostQueryResult.ToolInfo.class)
                .flatMap(tool -> EtcdVersion.findEtcd3Version(tool.version()));
    }

    private Optional<PendingStatusQuery> collectMemberFacts(
            DiscoveredMemberConfig member, Optional<UnitAccountQuery> account) throws NodeUnreachableException {
        var config = member.config();
        if (!config.dataDir().startsWith("/")) {
            problems.add(Problem.onHost(
                    host.node().name(),
                    "relative-data-dir",
                    "the etcd data directory is a relative path: " + config.dataDir(),
                    "set --data-dir to the absolute path of the same directory, restart this member while the"
                            + " other members are healthy, then plan again"));
            return Optional.empty();
        }
        var candidates = MemberEndpointResolver.of(config);
        if (candidates.isEmpty()) {
            problems.add(Problem.onHost(
                    host.node().name(),
                    "no-client-url",
                    "cannot query the etcd member because none of its client URLs contains a hostname or IP address"
                            + (config.listenClientUrls().isEmpty()
                                    ? ""
                                    : ": " + String.join(",", config.listenClientUrls())),
                    "add an https URL with an address of this host to --listen-client-urls, restart this"
                            + " member while the other members are healthy, then plan again"));
            return Optional.empty();
        }
        var data = new DataDirectoryFactCollector(host, account);
        var dataFacts = data.collect(config.dataDir(), "member", config.dataDir() + "/member/wal");
        var walFacts = config.walDir().isEmpty()
                ? Optional.<DataDirectoryFacts>empty()
                : Optional.of(
                        data.collect(config.walDir().get(), "", config.walDir().get()));
        // Query the member in the background, because it responds more slowly than the host. Start the query after all
        // operations that can throw, so that an exception does not leave it running.
        var response = queryMemberAsync(host.node(), candidates);
        var configured = new MemberFacts(
                config.name(),
                config.initialAdvertisePeerUrls(),
                config.advertiseClientUrls(),
                candidates.getFirst(),
                member.source(),
                config.flags(),
                config.image(),
                dataFacts,
                walFacts,
                new MemberStatusResult.UnreachableMemberStatus(
                        "the status query is still in progress", MemberUnreachableReason.OTHER));
        return Optional.of(new PendingStatusQuery(configured, response));
    }

    /**
     * Finds the systemd unit that runs etcd, and adds it to {@code units}. The unit is etcd.service if that exists, and
     * otherwise the unit that starts the etcd binary.
     *
     * @param expected whether the host should have a member. Other hosts may run an etcd that is unrelated to
     *     Kubernetes.
     */
    private Optional<SystemdUnitFacts> findEtcdUnit(Map<String, SystemdUnitFacts> units, boolean expected)
            throws NodeUnreachableException {
        if (units.containsKey(DEFAULT_UNIT)
                || !expected
                || KubernetesDistribution.detectUnsupportedDistribution(host).isPresent()) {
            return Optional.ofNullable(units.get(DEFAULT_UNIT));
        }
        var starters = host.listNames(STARTERS);
        var found = starters.stream().filter(name -> name.endsWith(".service")).toList();
        if (found.size() == 1) {
            host.query(HostFactCollector.buildUnitQueries(found.getFirst()));
            var unit = HostFactCollector.findSystemdUnit(host, found.getFirst());
            unit.ifPresent(known -> units.put(known.unit(), known));
            return unit;
        }
        if (!starters.isEmpty()) {
            problems.add(
                    found.isEmpty() ? createUnmanagedProcessProblem(starters) : createAmbiguousUnitsProblem(found));
        }
        return Optional.empty();
    }

    private Problem createUnmanagedProcessProblem(List<String> groups) {
        return Problem.onHost(
                host.node().name(),
                "member-config",
                "etcd is running, but is not managed by a static pod manifest or a systemd unit (cgroups of the etcd"
                        + " processes: "
                        + String.join(", ", groups) + ")",
                "run `docker ps` or `crictl ps` to find the container. If it is a static pod, correct staticPodPath in "
                        + KubeadmFiles.KUBELET
                        + " before the kubelet restarts. Otherwise, restore etcd with the tool that manages it");
    }

    private Problem createAmbiguousUnitsProblem(List<String> units) {
        return Problem.onHost(
                host.node().name(),
                "member-config",
                "multiple units run etcd (" + String.join(", ", units) + "), and none of them is named etcd.service",
                "rename the unit that runs the etcd member of the Kubernetes cluster to etcd.service, then plan again");
    }

    private MemberStatusResult queryMember(Node node, EtcdConnectionConfig access) {
        return readStatus(() -> EtcdMemberClient.open(node, access));
    }

    @FunctionalInterface
    private interface MemberClientFactory {
        EtcdMemberClient open() throws NodeUnreachableException, MemberUnreachableException;
    }

    private MemberStatusResult readStatus(MemberClientFactory member) {
        try (var reader = member.open()) {
            var status = isReturning ? reader.readStatus(RETURNING_MEMBER_TIMEOUT) : reader.readStatus();
            if (status.learner()) {
                // A learner rejects the requests for members and alarms (etcd: v3rpc/util.go,
                // isRPCSupportedForLearner).
                return new MemberStatusResult.UnreachableMemberStatus(
                        "the member is a learner and rejects most client requests", MemberUnreachableReason.LEARNER);
            }
            try {
                return completeStatus(reader, status);
            } catch (MemberUnreachableException e) {
                // A member loses a request that it has forwarded to a leader that has just died. The request then times
                // out although the cluster has elected another leader (observed with etcd 3.5.16).
                var later = reader.readStatus();
                if (later.raftTerm() == status.raftTerm()) {
                    throw e;
                }
                return completeStatus(reader, later);
            }
        } catch (MemberUnreachableException e) {
            return new MemberStatusResult.UnreachableMemberStatus(String.valueOf(e.getMessage()), e.reason());
        } catch (NodeUnreachableException e) {
            return new MemberStatusResult.UnreachableMemberStatus(
                    String.valueOf(e.getMessage()), MemberUnreachableReason.TUNNEL_FAILED);
        }
    }

    private MemberStatusResult completeStatus(EtcdMemberClient reader, EtcdMemberClient.MemberStatusReport status)
            throws MemberUnreachableException {
        // Query the alarms only if the member has a leader, because the query requires quorum. The leader of a
        // returning member may have just been stopped.
        boolean quorum = status.leaderId().isPresent() && !isReturning;
        return new MemberStatusResult.ReachableMemberStatus(
                status.memberId(),
                status.clusterId(),
                status.leaderId(),
                status.version(),
                status.revision(),
                readMemberList(reader),
                quorum ? reader.listAlarms() : List.of(),
                reader.listApiServers(),
                Optional.of(new MemberStatusResult.DatabaseSize(status.databaseSize(), status.databaseInUse())));
    }

    record MemberStatusResponse(EtcdConnectionConfig access, MemberStatusResult live) {}

    /**
     * Queries the member with the first connection settings that work. The next candidate is tried only after a TLS
     * error, because any other error means that the member itself is unreachable.
     *
     * @param candidates at least one candidate, with the most likely first
     */
    private MemberStatusResponse queryMember(Node node, List<EtcdConnectionConfig> candidates) {
        return queryMember(node, candidates, queryMember(node, candidates.getFirst()));
    }

    /**
     * Queries the member's status on a separate thread. The TLS files are requested first, on the calling thread, so
     * that the request is not queued behind other commands on the host.
     */
    private Supplier<MemberStatusResponse> queryMemberAsync(Node node, List<EtcdConnectionConfig> candidates) {
        var first = openMemberClientEagerly(node, candidates.getFirst());
        return NodeSet.startAsync(() -> queryMember(node, candidates, readStatus(first)));
    }

    private static MemberClientFactory openMemberClientEagerly(Node node, EtcdConnectionConfig access) {
        try {
            var reader = EtcdMemberClient.open(node, access);
            return () -> reader;
        } catch (MemberUnreachableException | NodeUnreachableException e) {
            return () -> {
                throw e;
            };
        }
    }

    private MemberStatusResponse queryMember(
            Node node, List<EtcdConnectionConfig> candidates, MemberStatusResult first) {
        var reasons = new LinkedHashSet<String>();
        for (var candidate : candidates) {
            var live = candidate.equals(candidates.getFirst()) ? first : queryMember(node, candidate);
            if (!(live instanceof MemberStatusResult.UnreachableMemberStatus unreachable)
                    || unreachable.cause() != MemberUnreachableReason.TLS) {
                if (live instanceof MemberStatusResult.ReachableMemberStatus || reasons.isEmpty()) {
                    return new MemberStatusResponse(candidate, live);
                }
                continue;
            }
            reasons.add(unreachable.reason());
        }
        return new MemberStatusResponse(
                candidates.getFirst(),
                new MemberStatusResult.UnreachableMemberStatus(
                        String.join("; ", reasons), MemberUnreachableReason.TLS));
    }

    private static List<MemberStatusResult.ClusterMember> readMemberList(EtcdMemberClient reader)
            throws MemberUnreachableException {
        return reader.listMembers().stream()
                .map(member -> new MemberStatusResult.ClusterMember(
                        member.id(), member.name(), member.peerUrls(), member.learner()))
                .toList();
    }
}
