package dev.runbook.engine.runtime.facts;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.HostQueryResult.FileType;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.runtime.facts.ReachablePathFinder.ReachablePaths;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Inspects the paths that steps write or remove, so that a plan can show a diff and omit changes that are not needed.
 * A path that cannot be inspected is left out, and steps then plan as if the path could be in any state.
 */
public final class PathFactCollector {

    /**
     * The maximum size of a file that is hashed. Hashing a larger file on a slow disk would exceed the query deadline.
     */
    private static final long MAX_HASHED_BYTES = 256L << 20;

    /** Each round follows one more level of symbolic links. */
    private static final int MAX_SEARCH_ROUNDS = 10;

    private static final HostQuery MOUNT_TABLE = new HostQuery.TextFileQuery("/proc/self/mountinfo", 4 << 20);

    private PathFactCollector() {}

    /**
     * Returns the facts with the state of the requested paths and of their parent directories added.
     *
     * @param requested the requests, by host
     */
    public static Facts addPathFacts(Facts facts, NodeSet fleet, Map<String, List<FactRequest.PathRequest>> requested) {
        return facts.withPaths(NodeSet.listInParallel(
                new TreeSet<>(requested.keySet()),
                host -> inspectPathsOnHost(fleet.node(host), requested.getOrDefault(host, List.of()))));
    }

    /** Returns the inspected files and directories that have changed on the hosts since the facts were gathered. */
    public static List<InspectedPath> findChangedPaths(Facts facts, NodeSet fleet) {
        var byHost = facts.paths().stream()
                .map(InspectedPath::withContentReplacedByHash)
                .collect(Collectors.groupingBy(InspectedPath::host));
        return NodeSet.listInParallel(
                new TreeSet<>(byHost.keySet()),
                host -> findChangedPaths(fleet.node(host), byHost.getOrDefault(host, List.of())));
    }

    private static List<InspectedPath> findChangedPaths(Node host, List<InspectedPath> before) {
        var paths = new ReachablePaths(new TreeSet<>(), Set.of(), new HashSet<>());
        for (var inspected : before) {
            paths.all().add(inspected.path());
            if (inspected.state() instanceof PathState.HashedFile) {
                paths.withContent().add(inspected.path());
            }
        }
        var node = new CachingHostQueryClient(host);
        try {
            queryPaths(node, paths, query -> !(query instanceof HostQuery.TextFileQuery));
        } catch (NodeUnreachableException e) {
            return before;
        }
        var now = listInspectedPaths(node, paths).stream()
                .collect(Collectors.toMap(InspectedPath::path, InspectedPath::withContentReplacedByHash));
        return before.stream()
                .filter(old -> {
                    var found = now.get(old.path());
                    return found == null
                            || !found.state().equals(old.state())
                            || !found.readOnlyReason().equals(old.readOnlyReason());
                })
                .toList();
    }

    /** Inspects the requested paths, and repeats the search for as long as it finds further symbolic links. */
    private static List<InspectedPath> inspectPathsOnHost(Node host, List<FactRequest.PathRequest> requests) {
        var node = new CachingHostQueryClient(host);
        var paths = ReachablePathFinder.find(requests, _ -> Optional.empty());
        try {
            for (int round = 0; round < MAX_SEARCH_ROUNDS; round++) {
                queryPaths(node, paths, _ -> true);
                if (paths.all().stream()
                        .allMatch(path -> findLinkTarget(node, path).isEmpty())) {
                    break;
                }
                var further = ReachablePathFinder.find(requests, path -> findLinkTarget(node, path));
                if (further.equals(paths) || round == MAX_SEARCH_ROUNDS - 1) {
                    break;
                }
                paths = further;
            }
        } catch (NodeUnreachableException e) {
            // Return no path facts for an unreachable host. The run reports the lost connection when it locks the host.
            return List.of();
        }
        // The planner's model has one entry for each name, so only the host knows what a step does to another name.
        var aliases = readMountTable(node).findAliases(paths.all());
        return listInspectedPaths(node, paths).stream()
                .filter(inspected -> !aliases.contains(inspected.path()))
                .toList();
    }

    private static void queryPaths(
            CachingHostQueryClient node, ReachablePaths paths, Predicate<HostQuery> isDetailNeeded)
            throws NodeUnreachableException {
        node.query(Stream.<HostQuery>concat(
                        paths.all().stream()
                                .filter(path -> !isBelowNonDirectory(node, path))
                                .map(HostQuery.FileStatQuery::new),
                        paths.named().isEmpty() ? Stream.empty() : Stream.of(MOUNT_TABLE))
                .toList());
        node.query(paths.all().stream()
                .filter(path -> !isBelowNonDirectory(node, path))
                .flatMap(path ->
                        buildDetailQueries(node, path, paths.withContent().contains(path)).stream())
                .filter(isDetailNeeded)
                .toList());
    }

    private static List<InspectedPath> listInspectedPaths(CachingHostQueryClient node, ReachablePaths paths) {
        var mounts = readMountTable(node);
        var inspected = new ArrayList<InspectedPath>();
        for (var path : paths.all()) {
            if (isBelowInaccessibleDirectory(node, path)) {
                continue;
            }
            if (isBelowNonDirectory(node, path)) {
                inspected.add(new InspectedPath(
                        node.node().name(),
                        path,
                        new PathState.AbsentPath(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()));
                continue;
            }
            var state = findPathState(node, path);
            if (state.isEmpty()) {
                continue;
            }
            var info = findPathInfo(node, path);
            Optional<String> mountPoint = Optional.empty();
            if (info.isPresent() && paths.named().contains(path)) {
                mountPoint = info.get().mountPoint() ? Optional.of(path) : mounts.findMountPointBelow(path);
            }
            inspected.add(new InspectedPath(
                    node.node().name(),
                    path,
                    state.get(),
                    info.flatMap(_ -> findReadOnlyReason(node, path)),
                    info.flatMap(found -> found.sharedInode().map(inode -> found.device() + ":" + inode)),
                    mountPoint));
        }
        return inspected;
    }

    private static MountTable readMountTable(CachingHostQueryClient node) {
        return MountTable.parse(node.getResult(MOUNT_TABLE, HostQueryResult.TextResult.class)
                .map(HostQueryResult.TextResult::text)
                .orElse(""));
    }

    private static Optional<HostQueryResult.PathInfo> findPathInfo(CachingHostQueryClient node, String path) {
        return node.getResult(new HostQuery.FileStatQuery(path), HostQueryResult.PathInfo.class);
    }

    /** Returns whether a path only seems to be absent, because the user may not enter one of its parents. */
    private static boolean isBelowInaccessibleDirectory(CachingHostQueryClient node, String path) {
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            if (findReadOnlyReason(node, path.substring(0, slash))
                    .equals(Optional.of(HostQueryResult.ReadOnlyPathReason.NOT_SEARCHABLE))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isBelowNonDirectory(CachingHostQueryClient node, String path) {
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            if (findPathInfo(node, path.substring(0, slash))
                    .filter(parent -> parent.kind() != FileType.DIRECTORY)
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static Optional<String> findLinkTarget(CachingHostQueryClient node, String path) {
        return node.getResult(new HostQuery.LinkTargetQuery(path), HostQueryResult.TextResult.class)
                .map(HostQueryResult.TextResult::text);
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
            return List.copyOf(queries);
        }
        if (info.kind() == FileType.LINK) {
            return List.of(new HostQuery.LinkTargetQuery(path));
        }
        queries.add(new HostQuery.RealPathQuery(path));
        if (readsFile && info.kind() == FileType.FILE && info.size() <= MAX_HASHED_BYTES) {
            queries.add(new HostQuery.FileChecksumQuery(path));
            if (info.attributes().isWorldReadable() && info.size() <= InspectedPath.MAX_TEXT_BYTES) {
                queries.add(new HostQuery.TextFileQuery(path, InspectedPath.MAX_TEXT_BYTES));
            }
        }
        return List.copyOf(queries);
    }

    private static Optional<PathState> findPathState(CachingHostQueryClient node, String path) {
        var stat = node.getResult(new HostQuery.FileStatQuery(path));
        if (!(stat instanceof HostQueryResult.PathInfo info)) {
            return stat instanceof HostQueryResult.NotFoundResult
                    ? Optional.of(new PathState.AbsentPath())
                    : Optional.empty();
        }
        if (info.kind() == FileType.DIRECTORY) {
            return Optional.of(new PathState.Directory(info.attributes()));
        }
        if (info.kind() == FileType.LINK) {
            return findLinkTarget(node, path).map(PathState.SymbolicLink::new);
        }
        if (!(node.getResult(new HostQuery.FileChecksumQuery(path)) instanceof HostQueryResult.TextResult(var hash))) {
            return Optional.of(new PathState.FileWithUnknownContent(info.attributes()));
        }
        // Treat the file as text only if the decoded text has the file's hash, which shows that it is valid UTF-8.
        return Optional.of(
                node.getResult(new HostQuery.TextFileQuery(path, InspectedPath.MAX_TEXT_BYTES))
                                        instanceof HostQueryResult.TextResult(var text)
                                && text.indexOf(0) < 0
                                && Sha256.hashText(text).equals(hash)
                        ? new PathState.TextFile(text, info.attributes())
                        : new PathState.HashedFile(hash, info.attributes()));
    }
}
