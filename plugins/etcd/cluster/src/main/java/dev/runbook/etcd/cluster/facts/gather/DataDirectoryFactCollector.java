package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.etcd.cluster.containers.UnitAccountQuery;
import dev.runbook.etcd.cluster.facts.DataDirectoryFacts;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Gathers the facts of a data or WAL directory, which may be missing.
 *
 * @param account the query for the account of the member's unit, if the unit names a user
 */
public record DataDirectoryFactCollector(CachingHostQueryClient host, Optional<UnitAccountQuery> account) {
    private static final Set<String> MEMORY_FILE_SYSTEMS = Set.of("tmpfs", "ramfs");

    public DataDirectoryFactCollector(CachingHostQueryClient host) {
        this(host, Optional.empty());
    }

    /**
     * Gathers the facts about a data or WAL directory. {@code subdirectory} names the first subdirectory that etcd
     * creates there, or is an empty string.
     */
    public DataDirectoryFacts collect(String path, String subdirectory, String wal) throws NodeUnreachableException {
        var stat = new HostQuery.FileStatQuery(path);
        var insideStat = new HostQuery.FileStatQuery(subdirectory.isEmpty() ? path : path + "/" + subdirectory);
        var database = new HostQuery.FileStatQuery(path + "/member/snap/db");
        var walSize = new HostQuery.DirectorySizeQuery(wal);
        var free = new HostQuery.FreeSpaceQuery(path);
        var parentLocation = new HostQuery.RealPathQuery(path.substring(0, Math.max(1, path.lastIndexOf('/'))));
        var mounts = new HostQuery.MountStateQuery(wal);
        var foreign = new ForeignPathsQuery(insideStat.path());
        var location = new HostQuery.RealPathQuery(path);
        var ownDirectories = Stream.of("/member", "/member/snap", "/member/wal")
                .map(name -> new HostQuery.FileStatQuery(path + name))
                .toList();
        var queries = new LinkedHashSet<HostQuery>(
                List.of(stat, insideStat, database, walSize, free, mounts, parentLocation, location, foreign));
        queries.addAll(ownDirectories);
        host.query(List.copyOf(queries));
        if (!host.getResolvedPath(path).equals(path)) {
            // Follow the symbolic link, because a restore renames the target on its own disk and keeps the link.
            // The etcd user may have created the link, so that user must not become the owner of a missing target.
            return new DataDirectoryFactCollector(host).collect(host.getResolvedPath(path), subdirectory, wal);
        }
        var info = host.getResult(stat, HostQueryResult.PathInfo.class);
        var mountState = host.getResult(mounts, HostQueryResult.MountState.class);
        return new DataDirectoryFacts(
                path,
                info.isPresent(),
                info.isPresent() ? info.get().attributes() : deriveAttributes(parentLocation.path()),
                info.map(HostQueryResult.PathInfo::mountPoint).orElse(false),
                info.flatMap(HostQueryResult.PathInfo::label),
                host.getFileSize(database),
                host.getByteCount(walSize),
                host.getByteCount(free),
                host.getResult(insideStat) instanceof HostQueryResult.PathInfo,
                host.getResult(database) instanceof HostQueryResult.PathInfo
                        ? findTemporaryDatabases(path + "/member/snap")
                        : Optional.empty(),
                mountState.flatMap(HostQueryResult.MountState::missing),
                mountState.map(HostQueryResult.MountState::type).filter(MEMORY_FILE_SYSTEMS::contains),
                findForeignPaths(foreign, path + "/"),
                findMountOrLink(ownDirectories));
    }

    private Optional<String> findMountOrLink(List<HostQuery.FileStatQuery> directories) {
        for (var directory : directories) {
            if (host.getResult(directory) instanceof HostQueryResult.PathInfo info
                    && (info.mountPoint() || info.kind() == HostQueryResult.FileType.LINK)) {
                return Optional.of(directory.path());
            }
        }
        return Optional.empty();
    }

    private Optional<List<String>> findForeignPaths(ForeignPathsQuery query, String prefix) {
        var paths = new ArrayList<String>();
        if (host.getResult(query) instanceof HostQueryResult.TextResult(var text)) {
            text.lines()
                    .filter(line -> line.startsWith(prefix))
                    .forEach(line -> paths.add(line.substring(prefix.length())));
        }
        return paths.isEmpty() ? Optional.empty() : Optional.of(paths);
    }

    /**
     * Finds the temporary db.tmp.* files that etcd leaves behind after a defragmentation. Returns empty if the
     * directory cannot be listed.
     */
    private Optional<Map<String, Long>> findTemporaryDatabases(String directory) throws NodeUnreachableException {
        var sizes = new TreeMap<String, Long>();
        if (host.queryUncached(new HostQuery.DirectoryListingQuery(directory))
                instanceof HostQueryResult.NameList(var names)) {
            for (var name : names) {
                var path = directory + "/" + name;
                if (name.matches("db\\.tmp\\.\\d+")
                        && host.queryUncached(new HostQuery.DirectorySizeQuery(path))
                                instanceof HostQueryResult.ByteCount(var allocated)) {
                    sizes.put(path, allocated);
                }
            }
        }
        return sizes.isEmpty() ? Optional.empty() : Optional.of(sizes);
    }

    /**
     * Returns the attributes for a missing directory, which gets the owner of its parent. If root owns the parent,
     * as with /var/lib, the directory gets the user of the etcd unit instead.
     */
    private PathAttributes deriveAttributes(String parent) throws NodeUnreachableException {
        var stat = new HostQuery.FileStatQuery(parent);
        host.query(List.of(stat));
        var inherited = host.getResult(stat, HostQueryResult.PathInfo.class)
                .map(HostQueryResult.PathInfo::attributes)
                .map(attributes -> new PathAttributes("0700", attributes.uid(), attributes.gid()))
                .orElse(PathAttributes.PRIVATE_DIRECTORY);
        if (inherited.uid() != 0 || account.isEmpty()) {
            return inherited;
        }
        return UnitAccountQuery.toPrivateDirectory(host.queryUncached(account.get()))
                .orElse(inherited);
    }
}
