package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.containers.ContainerLogQuery;
import dev.runbook.etcd.cluster.containers.RunningContainersQuery;
import dev.runbook.etcd.cluster.containers.StartupRequirementQuery;
import dev.runbook.etcd.cluster.containers.UnitAccountQuery;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigQuery;
import dev.runbook.etcd.cluster.wal.OpenWalFilesQuery;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A fake host that consists of files, units and pods. Its member is always unreachable.
 *
 * @param files the file contents, by path
 * @param units the output of {@code systemctl show}, by unit
 * @param pods the names of the running static pods
 * @param tools the installed binaries and their versions, by name
 */
public record FakeHost(
        Map<String, String> files,
        Map<String, String> units,
        List<String> pods,
        Map<String, HostQueryResult.ToolInfo> tools) {
    static final String MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    /** Returns a host that runs etcd as a static pod. */
    static FakeHost stacked(String manifest) {
        return new FakeHost(Map.of(MANIFEST, manifest), Map.of("kubelet.service", "ExecStart="), List.of(), Map.of());
    }

    /** Returns a host that runs etcd as etcd.service. */
    static FakeHost external(String show, Map<String, String> files) {
        return new FakeHost(files, Map.of("etcd.service", show), List.of(), Map.of());
    }

    FakeHost withRunningPods(String... names) {
        return new FakeHost(files, units, List.of(names), tools);
    }

    public FakeHost withTool(String binary, String path, String version) {
        return new FakeHost(files, units, pods, Map.of(binary, new HostQueryResult.ToolInfo(path, version)));
    }

    static String readResource(String name) {
        try (InputStream in = Objects.requireNonNull(FakeHost.class.getResourceAsStream("/config/" + name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Node node() {
        return (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(),
                new Class<?>[] {Node.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "name" -> "h1";
                    case "checkSudoLogBeforeReading" -> null;
                    case "hasUnacceptedOutputLog" -> false;
                    case "query" ->
                        ((List<?>) arguments[0])
                                .stream()
                                        .map(query -> respondTo((HostQuery) query))
                                        .toList();
                    case "service" ->
                        (MemberConnector) _ -> {
                            throw new NodeUnreachableException("connection refused", "start the member");
                        };
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    public HostFacts collectFacts() {
        try {
            return new HostFactCollector(node(), true)
                    .collectFacts(FactCollector.collectLoginFacts(node(), Clock.fixed(NOW, ZoneOffset.UTC)));
        } catch (NodeUnreachableException e) {
            throw new IllegalStateException(e);
        }
    }

    private HostQueryResult respondTo(HostQuery query) {
        return switch (query) {
            case HostQuery.HostIdentityQuery() -> new HostQueryResult.NodeIdentity("root", 0, "Node-1", NOW);
            case HostQuery.TextFileQuery(var path, var _) ->
                Optional.ofNullable(files.get(path))
                        .<HostQueryResult>map(HostQueryResult.TextResult::new)
                        .orElse(new HostQueryResult.NotFoundResult());
            case HostQuery.FileStatQuery(var path) ->
                Optional.ofNullable(files.get(path))
                        .<HostQueryResult>map(text -> new HostQueryResult.PathInfo(
                                HostQueryResult.FileType.FILE,
                                new PathAttributes("0644", 0, 0),
                                text.length(),
                                NOW,
                                false,
                                1,
                                Optional.empty(),
                                Optional.empty()))
                        .orElseGet(() -> listDirectory(path + "/") instanceof HostQueryResult.NameList
                                ? new HostQueryResult.PathInfo(
                                        HostQueryResult.FileType.DIRECTORY,
                                        new PathAttributes("0755", 0, 0),
                                        0,
                                        NOW,
                                        false,
                                        1,
                                        Optional.empty(),
                                        Optional.empty())
                                : new HostQueryResult.NotFoundResult());
            case HostQuery.FileBlocksQuery _ -> new HostQueryResult.NotFoundResult();
            case HostQuery.DirectoryListingQuery(var path) -> listDirectory(path + "/");
            case HostQuery.CpuWaitTimeQuery _,
                    HostQuery.FileSystemQuery _,
                    HostQuery.MountStateQuery _,
                    HostQuery.UnitLogQuery _,
                    OpenWalFilesQuery _,
                    ContainerLogQuery _,
                    HostQuery.ServingCertificatesQuery _,
                    KubeadmConfigQuery _ -> new HostQueryResult.NotFoundResult();
            case HostQuery.SystemdUnitsByBinaryQuery(var binary) ->
                new HostQueryResult.NameList(units.entrySet().stream()
                        .filter(unit -> unit.getValue().contains("path=/usr/bin/" + binary + " ;"))
                        .map(Map.Entry::getKey)
                        .toList());
            case HostQuery.SystemdUnitPropertiesQuery(var unit, var _) -> unitProperties(unit);
            case HostQuery.BinaryLookupQuery(var binary, var _) ->
                Optional.<HostQueryResult>ofNullable(tools.get(binary)).orElse(new HostQueryResult.NotFoundResult());
            case RunningContainersQuery() ->
                new HostQueryResult.ContainerList(pods.stream()
                        .map(pod -> new HostQueryResult.ContainerInfo(
                                "id", pod.substring(0, pod.lastIndexOf('-')), pod, "image"))
                        .toList());
            case HostQuery.FreeSpaceQuery _, HostQuery.DirectorySizeQuery _ -> new HostQueryResult.ByteCount(1 << 20);
            case HostQuery.RealPathQuery(var path) -> new HostQueryResult.ResolvedPath(path, Optional.empty());
            case HostQuery.FileChecksumQuery _,
                    HostQuery.LinkTargetQuery _,
                    ForeignPathsQuery _,
                    UnitAccountQuery _,
                    StartupRequirementQuery _ -> new HostQueryResult.NotFoundResult();
            case PluginQuery runtime
            when runtime.equals(ContainerRuntimeCollector.RUNTIME) -> new HostQueryResult.NotFoundResult();
            case PluginQuery _ -> throw new AssertionError("unexpected query: " + query);
        };
    }

    private HostQueryResult listDirectory(String directory) {
        var names = files.keySet().stream()
                .filter(path -> path.startsWith(directory))
                .map(path -> path.substring(directory.length()).split("/", 2)[0])
                .distinct()
                .sorted()
                .toList();
        return names.isEmpty() ? new HostQueryResult.NotFoundResult() : new HostQueryResult.NameList(names);
    }

    private HostQueryResult unitProperties(String unit) {
        var shown = units.get(unit);
        var properties = new HashMap<String, String>();
        properties.put("LoadState", shown == null ? "not-found" : "loaded");
        if (shown != null) {
            shown.lines().filter(line -> line.indexOf('=') > 0).forEach(line -> {
                int equals = line.indexOf('=');
                properties.merge(
                        line.substring(0, equals), line.substring(equals + 1), (one, other) -> one + "\n" + other);
            });
        }
        return new HostQueryResult.PropertyMap(properties);
    }
}
