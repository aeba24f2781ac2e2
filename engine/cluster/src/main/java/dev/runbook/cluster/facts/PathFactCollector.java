package dev.runbook.cluster.facts;

import dev.runbook.api.facts.ClusterFacts;
import dev.runbook.api.facts.FileFacts;
import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.model.HostQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.HostQueryResult.FileType;
import dev.runbook.api.model.PathState;
import dev.runbook.api.step.FactRequest;
import dev.runbook.transport.Node;
import dev.runbook.transport.NodeSet;
import dev.runbook.transport.NodeUnreachableException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Inspects the paths that steps write or remove, so that a plan can show a diff and omit changes that are not needed.
 * A path that cannot be inspected is left out, and steps then plan as if the path could be in any state.
 */
public final class PathFactCollector {
    /** The size limit for files whose text is read for a diff. */
    public static final int MAX_TEXT_BYTES = 64 * 1024;

    /**
     * The maximum size of a file that is hashed. Hashing a larger file on a slow disk would exceed the query deadline.
     */
    private static final long MAX_HASHED_BYTES = 256L << 20;

    private PathFactCollector() {}

    /**
     * Returns the cluster facts with the state of the requested paths and of their parent directories added.
     *
     * @param requested the requests, by host
     */
    public static ClusterFacts addPathFacts(
            ClusterFacts facts, NodeSet fleet, Map<String, List<FactRequest.PathRequest>> requested) {
        return facts.withOnDemandFacts(facts.forSteps().withPaths(inspectPathsOnHosts(fleet, requested)));
    }

    /** Returns the inspected files and directories that have changed on the hosts since the facts were gathered. */
    public static List<InspectedPath> findChangedPaths(ClusterFacts facts, NodeSet fleet) {
        var before = facts.forSteps().paths();
        var now = inspectPathsOnHosts(
                        fleet,
                        before.stream()
                                .collect(Collectors.groupingBy(
                                        InspectedPath::host,
                                        Collectors.mapping(PathFactCollector::toRequest, Collectors.toList()))))
                .stream()
                .map(InspectedPath::withContentReplacedByHash)
                .toList();
        return before.stream()
                .filter(path -> !now.contains(path.withContentReplacedByHash()))
                .toList();
    }

    private static FactRequest.PathRequest toRequest(InspectedPath inspected) {
        return new FactRequest.PathRequest(
                inspected.path(), inspected.withContentReplacedByHash().state() instanceof PathState.HashedFile);
    }

    private static List<InspectedPath> inspectPathsOnHosts(
            NodeSet fleet, Map<String, List<FactRequest.PathRequest>> requests) {
        var byHost = NodeSet.runInParallel(
                new TreeSet<>(requests.keySet()),
                host -> inspectPathsOnHost(fleet.node(host), requests.getOrDefault(host, List.of())));
        return byHost.values().stream().flatMap(List::stream).toList();
    }

    private static Collection<String> listPathsWithParents(List<FactRequest.PathRequest> requests) {
        var all = new TreeSet<String>();
        for (var request : requests) {
            for (var each = Path.of(request.path()); each != null && each.getNameCount() > 0; each = each.getParent()) {
                all.add(each.toString());
            }
        }
        return all;
    }

    private static List<InspectedPath> inspectPathsOnHost(Node host, List<FactRequest.PathRequest> requests) {
        var paths = listPathsWithParents(requests);
        var node = new CachingHostQueryClient(host);
        try {
            node.query(
                    paths.stream().<HostQuery>map(HostQuery.FileStatQuery::new).toList());
            node.query(paths.stream()
                    .flatMap(path ->
                            buildDetailQueries(node, path, requests.contains(new FactRequest.PathRequest(path, true)))
                                    .stream())
                    .toList());
        } catch (NodeUnreachableException e) {
            // Return no path facts for an unreachable host. The run reports the lost connection when it locks the host.
            return List.of();
        }
        return paths.stream()
                .flatMap(path -> findPathState(node, path)
                        .map(state -> new InspectedPath(host.name(), path, state, findReadOnlyReason(node, path)))
                        .stream())
                .toList();
    }

    private static Optional<HostQueryResult.ReadOnlyPathReason> findReadOnlyReason(
            CachingHostQueryClient node, String path) {
        return node.getResult(new HostQuery.RealPathQuery(path)) instanceof HostQueryResult.ResolvedPath resolved
                ? resolved.readOnlyReason()
                : Optional.empty();
    }

    /**
     * Returns the queries for a link's target, or for the writability and the content of any other path. Only world-readable files are read as text, because
     * others may be secret.
     */
    private static List<HostQuery> buildDetailQueries(CachingHostQueryClient node, String path, boolean readsFile) {
        var queries = new ArrayList<HostQuery>();
        if (!(node.getResult(new HostQuery.FileStatQuery(path)) instanceof HostQueryResult.PathInfo info)) {
            return queries;
        }
        if (info.kind() == FileType.LINK) {
            return List.of(new HostQuery.LinkTargetQuery(path));
        }
        queries.add(new HostQuery.RealPathQuery(path));
        if (readsFile && info.kind() == FileType.FILE && info.size() <= MAX_HASHED_BYTES) {
            queries.add(new HostQuery.FileChecksumQuery(path));
            if (info.attributes().isWorldReadable() && info.size() <= MAX_TEXT_BYTES) {
                queries.add(new HostQuery.TextFileQuery(path, MAX_TEXT_BYTES));
            }
        }
        return queries;
    }

    private static Optional<PathState> findPathState(CachingHostQueryClient node, String path) {
        var stat = node.getResult(new HostQuery.FileStatQuery(path));
        if (!(stat instanceof HostQueryResult.PathInfo info)) {
            return stat instanceof HostQueryResult.NotFoundResult
                    ? Optional.of(new PathState.AbsentPath())
                    : Optional.empty();
        }
        if (info.kind() == FileType.DIRECTORY) {
            return Optional.of(new PathState.Directory(info.attributes(), Optional.empty()));
        }
        if (info.kind() == FileType.LINK) {
            return node.getResult(new HostQuery.LinkTargetQuery(path)) instanceof HostQueryResult.TextResult(var target)
                    ? Optional.of(new PathState.SymbolicLink(target))
                    : Optional.empty();
        }
        if (!(node.getResult(new HostQuery.FileChecksumQuery(path)) instanceof HostQueryResult.TextResult(var hash))) {
            return Optional.of(new PathState.FileWithUnknownContent(info.attributes()));
        }
        // Treat the file as text only if the decoded text has the file's hash, which shows that it is valid UTF-8.
        return Optional.of(
                node.getResult(new HostQuery.TextFileQuery(path, MAX_TEXT_BYTES))
                                        instanceof HostQueryResult.TextResult(var text)
                                && text.indexOf(0) < 0
                                && FileFacts.sha256(text).equals(hash)
                        ? new PathState.TextFile(text, info.attributes())
                        : new PathState.HashedFile(hash, info.attributes()));
    }
}
