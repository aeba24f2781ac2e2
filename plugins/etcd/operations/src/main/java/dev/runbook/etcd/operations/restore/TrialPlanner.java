package dev.runbook.etcd.operations.restore;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.API_SERVER;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.FactRequest;
import dev.runbook.etcd.cluster.binaries.EtcdServerBinary;
import dev.runbook.etcd.cluster.binaries.SnapshotRestoreBinary;
import dev.runbook.etcd.cluster.checks.PreflightStep;
import dev.runbook.etcd.cluster.components.ApiServerAddress;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ContainerRuntime;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.config.ContainerMounts;
import dev.runbook.etcd.core.config.KubernetesYaml;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Plans the parts of a trial API server that a drill and a restore share. */
final class TrialPlanner {
    static final String NOTE = "a trial API server reads a temporary copy of the data, without network access";

    /** The flags that decide how the stored data is read. No flag that names another server or a log may be added. */
    private static final List<String> COPIED_FLAGS = List.of("""
        disable-admission-plugins emulated-version emulation-forward-compatible encryption-provider-config etcd-prefix
        feature-gates runtime-config runtime-config-emulation-forward-compatible service-cluster-ip-range
        service-node-port-range storage-media-type
        """.split("\\s+"));

    /** Kubernetes 1.34 needs 240 MiB for an empty cluster, and 480 MiB for 160 MB of Secrets and ConfigMaps. */
    private static final long BASE_MEMORY = 640L << 20;

    private final ControlPlaneContext context;
    private final SnapshotFacts snapshot;
    private final RemoteTemporaryDirectory scratch;
    private final Predicate<String> acceptedCodes;
    private final boolean isDrill;
    private final Set<String> prefixes;

    TrialPlanner(
            ControlPlaneContext context,
            SnapshotFacts snapshot,
            String workDir,
            Predicate<String> acceptedCodes,
            boolean isDrill) {
        this.context = context;
        this.snapshot = snapshot;
        this.scratch = new RemoteTemporaryDirectory(workDir, context.run().id());
        this.acceptedCodes = acceptedCodes;
        this.isDrill = isDrill;
        this.prefixes = findPrefixes();
    }

    /** Prints the free disk space and the available memory in MiB, and then the missing tools. */
    private record ResourceQuery(String directory) implements PluginQuery {
        @Override
        public ShellCall call() {
            return AttemptForTrial.TRIAL_SCRIPT.call("rb_print_trial_resources", directory);
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.TextResult("1000000 1000000");
        }
    }

    static List<FactRequest> listFactRequests(HostFacts host, String workDir) {
        return host.apiServer().isPresent()
                ? List.of(new FactRequest.QueryRequest(new ResourceQuery(workDir)))
                : List.of();
    }

    RemoteTemporaryDirectory scratch() {
        return scratch;
    }

    boolean isKubernetesSnapshot() {
        return !prefixes.isEmpty();
    }

    /** Returns the key prefixes of the Kubernetes objects. A snapshot that was not downloaded may have that of any host. */
    private Set<String> findPrefixes() {
        try {
            return StoredResources.findPrefixes(
                    CachingSnapshotReader.of(context.files()).readKeyNames(snapshot.path()));
        } catch (InvalidSnapshotException notDownloaded) {
            var configured = new TreeSet<String>();
            context.streamTargetHostFacts()
                    .forEach(host -> host.apiServer().ifPresent(server -> configured.add(server.keyPrefix())));
            return configured;
        }
    }

    /**
     * Returns the hosts of the step that cannot run a trial, with the reasons.
     *
     * @param disk the disk space in bytes that the temporary members need
     * @param memory the memory in bytes that the temporary members need
     */
    Map<String, String> findObstacles(long disk, long memory) {
        var obstacles = new LinkedHashMap<String, String>();
        context.streamTargetHostFacts()
                .forEach(host -> findObstacle(host)
                        .or(() -> findLackOfResources(host.host(), disk, memory + computeMemoryLimit()))
                        .ifPresent(reason -> obstacles.put(host.host(), reason)));
        return obstacles;
    }

    private Optional<String> findObstacle(HostFacts host) {
        if (host.apiServer().isEmpty() || findBinary(host).isEmpty()) {
            return Optional.of("no static pod or active unit has a kube-apiserver that can be started a second time");
        }
        if (host.identity().uid() != 0) {
            return Optional.of("only root can isolate an API server");
        }
        if (EtcdServerBinary.find(host).isEmpty() || findRestoreTool(host).isEmpty()) {
            return Optional.of("etcd and its restore tool are not installed");
        }
        var prefix = host.apiServer().get().keyPrefix();
        return prefixes.contains(prefix)
                ? Optional.empty()
                : Optional.of(
                        "the snapshot has no objects under " + prefix + ", which is the API server's --etcd-prefix");
    }

    /** Returns empty if the host was not queried, because the run repeats the check. */
    private Optional<String> findLackOfResources(String host, long disk, long memory) {
        var result = context.general().findResultOn(host, new ResourceQuery(scratch.parent()));
        if (!(result.orElse(null) instanceof HostQueryResult.TextResult(var text))
                || !text.matches("\\d{1,12} \\d{1,12}( [a-z-]+)*")) {
            return Optional.empty();
        }
        var words = List.of(text.split(" ", -1));
        if (words.size() > 2) {
            return Optional.of("the host lacks " + String.join(", ", words.subList(2, words.size())));
        }
        if (Long.parseLong(words.get(0)) < disk >> 20) {
            return Optional.of(scratch.parent() + " has less than the required " + (disk >> 20) + " MiB free");
        }
        return Long.parseLong(words.get(1)) < memory >> 20
                ? Optional.of("less than the required " + (memory >> 20) + " MiB of memory are available")
                : Optional.empty();
    }

    static Problem warnAboutSkippedTrial(Map<String, String> obstacles) {
        return VerifyTrialApiServer.warnAboutSkippedTrial(describeObstacles(obstacles));
    }

    static String describeObstacles(Map<String, String> obstacles) {
        var hostsByReason = new LinkedHashMap<String, List<String>>();
        obstacles.forEach((host, reason) ->
                hostsByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(host));
        var text = new StringBuilder("no host can run a trial API server");
        hostsByReason.forEach((reason, hosts) -> text.append(". On " + String.join(", ", hosts) + ", " + reason));
        return text.toString();
    }

    static Optional<SnapshotRestoreBinary> findRestoreTool(HostFacts host) {
        return EtcdServerBinary.detectVersion(host)
                .flatMap(version ->
                        SnapshotRestoreBinary.find(host, host.member().flatMap(MemberFacts::image), version));
    }

    private long computeMemoryLimit() {
        return BASE_MEMORY + 2 * snapshot.usedBytes();
    }

    /** Returns the check of the host. The sizes are those of the temporary members that have not started yet. */
    Action checkHost(long disk, long memory, List<String> servers) {
        var identity = ApiServerAddress.of(context.facts()).flatMap(ApiServerAddress::identity);
        return new AttemptForTrial(
                scratch, new CheckTrialHost(scratch, disk, memory + computeMemoryLimit(), servers, identity));
    }

    /** Returns the actions that follow the start of the temporary members, on a host without an obstacle. */
    List<Action> startAndVerifyApiServer() {
        var host = context.facts();
        var server = host.apiServer().orElseThrow();
        // A start-up hook of the API server reports its failure after at most a minute.
        var time = context.timeoutOrDefault(Duration.ofSeconds(90), 2 * snapshot.size());
        var start = new StartTrialApiServer(
                scratch,
                findBinary(host).orElseThrow(),
                copyFlags(server),
                findMounts(host),
                computeMemoryLimit(),
                time.multipliedBy(3).plusMinutes(2));
        return List.of(
                new AttemptForTrial(scratch, start),
                new VerifyTrialApiServer(
                        scratch,
                        snapshot.path().toString(),
                        snapshot.sha256(),
                        server.keyPrefix(),
                        time,
                        acceptedCodes.test(PreflightStep.TRIAL_FAILED),
                        Optional.of(acceptedCodes.test(VerifyTrialApiServer.FOUND_ERRORS)),
                        Optional.of(isDrill)));
    }

    private static List<String> copyFlags(ApiServerFacts server) {
        var flags = new ArrayList<String>();
        COPIED_FLAGS.forEach(name -> server.flag(name).ifPresent(value -> flags.add("--" + name + "=" + value)));
        // These two authorizers read objects before the server is ready. The others need files or a network.
        var configured = server.flag("authorization-config").isPresent()
                ? "Node,RBAC"
                : server.flag("authorization-mode").orElse("");
        var modes = new ArrayList<>(List.of("Node", "RBAC"));
        modes.retainAll(List.of(configured.split(",", -1)));
        flags.add("--authorization-mode=" + (modes.isEmpty() ? "AlwaysDeny" : String.join(",", modes)));
        return flags;
    }

    private static Optional<EtcdTool.EtcdBinary> findBinary(HostFacts host) {
        if (host.manifest(API_SERVER).isPresent()) {
            var container = ControlPlaneComponent.findContainerSpec(readPodSpec(host), API_SERVER);
            var program = container.path("command").path(0).asString("");
            return Optional.of(container.path("image").asString(""))
                    .filter(image -> !image.isEmpty())
                    .flatMap(image -> ContainerRuntime.of(host)
                            .findBinary(program.endsWith("/" + API_SERVER) ? program : API_SERVER, image));
        }
        for (var prerequisite : host.start().orElse(List.of())) {
            if (prerequisite.requirement() instanceof StartupRequirement.RequiredPath file
                    && file.fileType() == StartupRequirement.RequiredFileType.PROGRAM
                    && file.path().endsWith("/" + API_SERVER)) {
                return Optional.of(new EtcdTool.HostBinary(API_SERVER, file.path()));
            }
        }
        return Optional.empty();
    }

    /** Returns the pod's mounts if it encrypts. Only the configuration on the host says which of them has a KMS socket. */
    private static Map<String, String> findMounts(HostFacts host) {
        var mounts = new HashMap<String, String>();
        if (host.apiServer().orElseThrow().flag("encryption-provider-config").isPresent()) {
            var spec = readPodSpec(host);
            var container = ControlPlaneComponent.findContainerSpec(spec, API_SERVER);
            for (var mount : ContainerMounts.read(spec, container).mounts()) {
                mount.hostPath().ifPresent(source -> mounts.put(mount.mountPath(), source));
            }
        }
        return mounts;
    }

    private static JsonNode readPodSpec(HostFacts host) {
        return KubernetesYaml.readTreeOrMissing(
                        host.manifest(API_SERVER).map(file -> file.text()).orElse(""))
                .path("spec");
    }
}
