package dev.runbook.etcd.cluster.simulation;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.simulator.SimulatedFileSystem;
import dev.runbook.engine.runtime.simulator.SimulatedNode;
import dev.runbook.etcd.cluster.action.TemporaryClusterAction;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Simulates temporary clusters. Their members are separate from the main cluster, but are queried in the same way. */
final class TemporaryClusterSimulator {
    /** The running members of temporary clusters, keyed by host and port, such as {@code cp1:20001}. */
    private final Map<String, SimulatedEtcdMember> members = new TreeMap<>();

    /** The temporary directories that a run has created, each prefixed with the name of its host. */
    private final Set<String> createdDirectories = new HashSet<>();

    Optional<SimulatedEtcdMember> findMember(String location) {
        return Optional.ofNullable(members.get(location));
    }

    /** Returns the leader of a temporary cluster, which is the first member once a majority is running. */
    Optional<String> findLeader(String clusterId, int size) {
        var running = members.values().stream()
                .filter(member -> member.clusterId().equals(clusterId))
                .map(SimulatedEtcdMember::memberId)
                .sorted()
                .toList();
        return 2 * running.size() > size ? Optional.of(running.getFirst()) : Optional.empty();
    }

    ActionResult apply(SimulatedNode node, TemporaryClusterAction action, boolean partial) {
        if (!action.scratch().run().equals(node.currentRunId())) {
            return createPreconditionFailedResult(
                    action.directory() + " is not a temporary directory of run " + node.currentRunId());
        }
        var location = node.name() + action.directory();
        if (node.fileSystem().exists(action.directory()) && !createdDirectories.contains(location)) {
            return createPreconditionFailedResult(
                    action.directory() + " was not created by run " + node.currentRunId());
        }
        return switch (action) {
            case TemporaryClusterAction.CreateTemporaryDirectory create -> {
                if (createdDirectories.add(location) || !node.fileSystem().exists(create.directory())) {
                    node.fileSystem()
                            .createEntry(
                                    create.directory(),
                                    SimulatedFileSystem.DIRECTORY,
                                    PathAttributes.PRIVATE_DIRECTORY);
                }
                yield createSuccessResult();
            }
            case TemporaryClusterAction.CopyMemberData copy ->
                copyMemberData(node, copy.files().dataDirectory(), copy.directory() + "/" + copy.name() + "/member");
            case TemporaryClusterAction.CopyDatabase copy ->
                copyMemberData(node, copy.files().dataDirectory(), copy.path());
            case TemporaryClusterAction.StartTemporaryMember start -> startMember(node, start);
            case TemporaryClusterAction.AwaitTemporaryMembers _,
                    TemporaryClusterAction.ReplaceLog _,
                    TemporaryClusterAction.DisableAuthentication _ -> createSuccessResult();
            case TemporaryClusterAction.SaveTemporaryMemberData save ->
                copyMemberData(node, save.directory() + "/" + save.name(), save.path());
            case TemporaryClusterAction.RemoveTemporaryDirectory remove ->
                removeCluster(node, remove.directory(), partial);
        };
    }

    /** Copies a member's data. The copy has the same identity and content as the original. */
    private static ActionResult copyMemberData(SimulatedNode node, String from, String to) {
        var member = node.fileSystem().findEntry(from + "/member").filter(SimulatedMemberData::isMemberData);
        if (member.isEmpty()) {
            return createPreconditionFailedResult(from + " contains no member data");
        }
        if (node.fileSystem().exists(to)) {
            return createUnchangedResult();
        }
        node.fileSystem().createEntry(to, member.get().content(), PathAttributes.PRIVATE_DIRECTORY);
        return createSuccessResult();
    }

    private ActionResult startMember(SimulatedNode node, TemporaryClusterAction.StartTemporaryMember start) {
        var data = start.directory() + "/" + start.name();
        var memberMarker = node.fileSystem().findContent(data + "/member");
        if (memberMarker.isEmpty()) {
            return createPreconditionFailedResult(data + " does not exist");
        }
        var location = node.name() + ":" + start.clientPort();
        return members.put(location, SimulatedEtcdMember.of(memberMarker.get())) == null
                ? createSuccessResult()
                : createUnchangedResult();
    }

    private ActionResult removeCluster(SimulatedNode node, String directory, boolean partial) {
        if (!node.fileSystem().exists(directory)) {
            return createUnchangedResult();
        }
        members.keySet().removeIf(location -> location.startsWith(node.name() + ":"));
        if (!partial) {
            node.fileSystem().removeAll(List.of(directory));
        }
        return createSuccessResult();
    }
}
