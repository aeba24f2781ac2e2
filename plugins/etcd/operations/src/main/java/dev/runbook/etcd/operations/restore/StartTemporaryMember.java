package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;
import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.script.ShellQuoter;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.shell.EtcdToolScriptRenderer;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.SimulatedEtcdMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Starts a member on restored data in the temporary directory, with the lowest CPU and I/O weight. The member stops
 * when the directory is removed. It also stops when its lifetime expires, in case the runbook controller fails to
 * clean up.
 *
 * @param name the name of the member and of its data directory
 * @param etcdctl the client for queries from the controller, or empty if the member is never queried
 * @param clientPort the number in the name of the client socket. No TCP port is opened.
 * @param peerPort the number in the name of the peer socket
 * @param quota the backend quota in bytes, or a negative number for no limit
 * @param synced whether the member calls fsync, which is unnecessary here and slows down live members on the same
 *     disk. Before etcd 3.4.10, fsync cannot be disabled.
 * @param memory the memory limit in bytes
 * @param forceNewCluster whether to remove all other members from the cluster, which is required when starting on a
 *     copy of a member's data. Such a member knows the real peers and has their cluster ID, so the action fails if
 *     the host cannot create a network namespace.
 */
@StoredName("temporary.start-member")
public record StartTemporaryMember(
        RemoteTemporaryDirectory scratch,
        EtcdTool etcd,
        Optional<EtcdTool.EtcdBinary> etcdctl,
        String name,
        int clientPort,
        int peerPort,
        long quota,
        boolean synced,
        long memory,
        Duration lifetime,
        boolean forceNewCluster)
        implements TemporaryClusterAction, AttemptForTrial.Preparation {
    /** Returns the settings with which the controller queries the member. */
    public EtcdConnectionConfig access() {
        return new EtcdConnectionConfig(directory(), clientPort, Optional.empty());
    }

    public String peerUrl() {
        return EtcdConnectionConfig.formatRelativeSocketUrl(peerPort);
    }

    @Override
    public String describe() {
        return "start temporary member " + name + " without network access, and run it for at most "
                + lifetime.toMinutes() + " min";
    }

    @Override
    public String describeProgress() {
        return "starting " + name;
    }

    /**
     * Returns the command-line arguments for etcd. The peers and the cluster token are stored in the restored data.
     */
    public List<String> buildArguments() {
        var clientUrl = EtcdConnectionConfig.formatRelativeSocketUrl(clientPort);
        var arguments = new ArrayList<>(List.of(
                "--name=" + name,
                "--data-dir=" + directory() + "/" + name,
                "--listen-peer-urls=" + peerUrl(),
                "--initial-advertise-peer-urls=" + peerUrl(),
                "--initial-cluster=" + name + "=" + peerUrl(),
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--quota-backend-bytes=" + quota,
                // Log to stderr so that readiness can be detected. By default, etcd 3.4 logs to journald under
                // systemd.
                "--logger=zap",
                "--log-outputs=stderr"));
        if (forceNewCluster) {
            arguments.add("--force-new-cluster");
        }
        if (forceNewCluster && etcdctl.isPresent()) {
            // The only member would otherwise wait up to a second before it elects itself.
            arguments.addAll(List.of("--heartbeat-interval=20", "--election-timeout=100"));
        }
        if (!synced) {
            arguments.add("--unsafe-no-fsync");
        }
        return List.copyOf(arguments);
    }

    @Override
    public ShellCall execution(ActionId id) {
        // Name the containers after the temporary directory, so that cleanup can find and remove them.
        var prefix = scratch.name() + "-";
        var client = etcdctl.map(tool -> buildIsolatedCommandPrefix(tool, prefix + "etcdctl", directory()))
                .map(ShellQuoter::quoteAll);
        var arguments = new ArrayList<>(List.of(
                directory(),
                name,
                Long.toString(memory),
                formatSeconds(lifetime),
                selectIsolation(),
                client.orElse("")));
        arguments.addAll(buildIsolatedCommandPrefix(etcd, prefix + name, directory()));
        arguments.addAll(buildArguments());
        return SCRIPT.call("rb_start_temporary_member", arguments);
    }

    private String selectIsolation() {
        if (EtcdToolScriptRenderer.runsInContainer(etcd)) {
            return "container";
        }
        return forceNewCluster ? "required" : "preferred";
    }

    /**
     * Returns the command line that starts a binary for a temporary cluster. A container gets no network, and has
     * the directory as its only mount and as its working directory.
     */
    static List<String> buildIsolatedCommandPrefix(EtcdTool tool, String container, String directory) {
        return buildIsolatedCommandPrefix(tool, container, directory, List.of(), Map.of());
    }

    static List<String> buildIsolatedCommandPrefix(
            EtcdTool tool,
            String container,
            String directory,
            List<String> variables,
            Map<String, String> readOnlyMounts) {
        var options = new EtcdToolScriptRenderer.ContainerOptions(
                false, false, Optional.of(directory), variables, readOnlyMounts);
        return EtcdToolScriptRenderer.buildCommandPrefix(
                tool, container, new LinkedHashSet<>(List.of(directory)), options);
    }

    @Override
    public ActionResult simulateInDirectory(SimulatedControlPlane host) {
        var node = host.node();
        var data = directory() + "/" + name;
        var memberMarker = node.fileSystem().findContent(data + "/member");
        if (memberMarker.isEmpty()) {
            return createPreconditionFailedResult(data + " does not exist");
        }
        var member = SimulatedEtcdMember.of(memberMarker.get());
        return host.cluster().temporaryClusters().startMember(node.name(), clientPort, member)
                ? createSuccessResult()
                : createUnchangedResult();
    }
}
