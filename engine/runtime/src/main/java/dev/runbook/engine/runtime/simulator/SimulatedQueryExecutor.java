package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Executes queries against a simulated host. */
public final class SimulatedQueryExecutor {
    private static final long FREE_SPACE_BYTES = 20L << 30;

    private static final HostQueryResult NOT_FOUND = new HostQueryResult.NotFoundResult();

    private final SimulatedNode node;
    private final SimulatedFileSystem tree;

    SimulatedQueryExecutor(SimulatedNode node) {
        this.node = node;
        this.tree = node.tree;
    }

    HostQueryResult execute(HostQuery query) {
        return node.findInModels(model -> model.interceptQuery(query)).orElseGet(() -> queryNodeState(query));
    }

    private HostQueryResult queryNodeState(HostQuery query) {
        return switch (query) {
            case HostQuery.HostIdentityQuery() ->
                new HostQueryResult.NodeIdentity(
                        "root", 0, node.name(), node.simulation().virtualClock().instant());
            case HostQuery.FileStatQuery(var path) -> stat(path);
            case HostQuery.RealPathQuery(var path) -> resolvePath(path);
            case HostQuery.LinkTargetQuery(var path) ->
                tree.findLinkTarget(path)
                        .<HostQueryResult>map(HostQueryResult.TextResult::new)
                        .orElse(NOT_FOUND);
            case HostQuery.TextFileQuery(var path, var maximum) -> readText(path, maximum);
            case HostQuery.FileBlocksQuery read ->
                tree.findEntry(read.path())
                        .filter(found -> !found.isDirectory())
                        .map(found -> readBlocks(found.content().getBytes(StandardCharsets.UTF_8), read))
                        .orElse(NOT_FOUND);
            case HostQuery.CpuWaitTimeQuery _,
                    HostQuery.FileSystemQuery _,
                    HostQuery.MountStateQuery _,
                    HostQuery.UnitLogQuery _,
                    HostQuery.ServingCertificatesQuery _ -> NOT_FOUND;
            case PluginQuery plugin -> plugin.simulate(node);
            case HostQuery.SystemdUnitsByBinaryQuery(var program) ->
                new HostQueryResult.NameList(node.services.unitFiles.listUnitsByBinary(program));
            case HostQuery.DirectoryListingQuery(var path) ->
                tree.findEntry(path)
                                .filter(SimulatedFileSystem.FileEntry::isDirectory)
                                .isPresent()
                        ? new HostQueryResult.NameList(tree.listNames(path))
                        : NOT_FOUND;
            case HostQuery.FreeSpaceQuery _ -> new HostQueryResult.ByteCount(FREE_SPACE_BYTES);
            case HostQuery.DirectorySizeQuery(var path) -> computeTreeSize(path);
            case HostQuery.FileChecksumQuery(var path) -> computeDigest(path);
            case HostQuery.SystemdUnitPropertiesQuery(var unit, var names) -> readUnitProperties(unit, names);
            case HostQuery.BinaryLookupQuery(var program, var _) ->
                Optional.<HostQueryResult>ofNullable(node.tools.get(program)).orElse(NOT_FOUND);
        };
    }

    private HostQueryResult resolvePath(String path) {
        return tree.exists(path)
                ? new HostQueryResult.ResolvedPath(tree.resolve(path), tree.findReadOnlyReason(tree.resolve(path)))
                : NOT_FOUND;
    }

    private HostQueryResult stat(String path) {
        if (tree.findLinkTarget(path).isPresent()) {
            var attributes = tree.findEntryAt(tree.resolveParents(path))
                    .filter(entry -> entry.findLinkTarget().isPresent())
                    .map(SimulatedFileSystem.FileEntry::attributes)
                    .orElse(new PathAttributes("0777", 0, 0));
            return buildPathInfo(HostQueryResult.FileType.LINK, attributes, path, 0);
        }
        return tree.findEntry(path)
                .<HostQueryResult>map(entry -> entry.isDirectory()
                        ? buildPathInfo(HostQueryResult.FileType.DIRECTORY, entry.attributes(), path, 4096)
                        : buildPathInfo(
                                HostQueryResult.FileType.FILE, entry.attributes(), path, computeFileSize(entry)))
                .orElse(NOT_FOUND);
    }

    private HostQueryResult buildPathInfo(
            HostQueryResult.FileType kind, PathAttributes attributes, String path, long size) {
        boolean mounted = kind != HostQueryResult.FileType.LINK && tree.mountPoints.contains(path);
        return new HostQueryResult.PathInfo(
                kind,
                attributes,
                size,
                Instant.EPOCH,
                mounted,
                1,
                Optional.empty(),
                tree.findEntry(path)
                        .filter(entry -> kind == HostQueryResult.FileType.FILE && tree.hasSeveralNames(entry))
                        .map(entry -> Integer.toString(entry.inode())));
    }

    private long computeFileSize(SimulatedFileSystem.FileEntry entry) {
        return tree.findUpload(entry.content())
                .map(SimulatedFileSystem.UploadedFile::size)
                .orElse((long) entry.content().getBytes(StandardCharsets.UTF_8).length);
    }

    private HostQueryResult readText(String path, int maximum) {
        var entry = tree.findEntry(path);
        if (entry.isEmpty()) {
            return NOT_FOUND;
        }
        if (entry.get().isDirectory()) {
            return new HostQueryResult.QueryFailure(path + " is a directory");
        }
        if (computeFileSize(entry.get()) > maximum) {
            return new HostQueryResult.QueryFailure(path + " is larger than " + maximum + " bytes");
        }
        var sent = tree.findUpload(entry.get().content());
        try {
            return new HostQueryResult.TextResult(
                    sent.isPresent()
                            ? Files.readString(sent.get().source())
                            : entry.get().content());
        } catch (IOException e) {
            return new HostQueryResult.QueryFailure(path + " was uploaded from "
                    + sent.orElseThrow().source() + ", which is no longer readable: " + e.getMessage());
        }
    }

    private HostQueryResult computeTreeSize(String path) {
        return tree.findContent(path)
                .<HostQueryResult>map(content -> new HostQueryResult.ByteCount(content.length()))
                .orElse(NOT_FOUND);
    }

    private HostQueryResult computeDigest(String path) {
        return tree.findEntry(path)
                .filter(entry -> !entry.isDirectory())
                .<HostQueryResult>map(entry -> new HostQueryResult.TextResult(tree.computeSha256(entry)))
                .orElse(NOT_FOUND);
    }

    private HostQueryResult readUnitProperties(String name, List<String> names) {
        var unit = node.services.resolveAlias(name);
        var dependents = String.join(" ", node.services.listDependents(unit));
        var known = node.services.properties(unit);
        if (known.isEmpty()) {
            // The facts do not list every unit, so it is unknown whether this unit exists. systemd uses the state
            // "stub"
            // for a unit that it has not tried to load.
            return new HostQueryResult.PropertyMap(
                    Map.of("LoadState", "stub", "ActiveState", "inactive", "RequiredBy", dependents));
        }
        var properties = new LinkedHashMap<>(known.get());
        boolean runs = node.services.isRunning(unit);
        properties.put("LoadState", "loaded");
        // A unit that was in the failed state when the facts were recorded remains in that state.
        boolean failed = "failed".equals(properties.get("ActiveState"));
        properties.put("ActiveState", runs ? "active" : failed ? "failed" : "inactive");
        properties.put("SubState", runs ? "running" : "dead");
        if (names.contains("RequiredBy")) {
            properties.put("RequiredBy", dependents);
        }
        return new HostQueryResult.PropertyMap(properties);
    }

    /** Returns the blocks of a file that a query requests. */
    public static HostQueryResult readBlocks(byte[] file, HostQuery.FileBlocksQuery read) {
        long from = Math.min(file.length, read.first() * HostQuery.FileBlocksQuery.BLOCK_BYTES);
        long end = Math.min(file.length, from + (long) read.count() * HostQuery.FileBlocksQuery.BLOCK_BYTES);
        return new HostQueryResult.BinaryContent(
                ByteBuffer.wrap(file, (int) from, (int) (end - from)).slice());
    }
}
