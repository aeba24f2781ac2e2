package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.facts.PluginFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.runtime.facts.FactProvider.FactSources;
import dev.runbook.engine.runtime.facts.FactProvider.HostFactRequest;
import dev.runbook.engine.runtime.facts.FactProvider.UnfulfilledRequestException;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigComparison;
import dev.runbook.etcd.cluster.kubeadm.KubeadmConfigRule;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The directories that {@code restore} steps name in {@code data_dir}. */
record RestoreTargets(Map<HostFactRequest, RestoreTarget> targets) implements PluginFacts {
    /** Requests the facts that are needed to restore a snapshot into a directory of the step's host. */
    record Request(String directory, Path snapshot) implements FactRequest.PluginRequest {}

    /** Requests only the ClusterConfiguration in a snapshot, which may name a former data directory. */
    record ConfigurationRequest(Path snapshot) implements FactRequest.PluginRequest {}

    RestoreTargets {
        targets = Map.copyOf(targets);
    }

    static Optional<RestoreTarget> find(Facts facts, String host, Request request) {
        return facts.find(RestoreTargets.class).map(found -> found.targets.get(new HostFactRequest(host, request)));
    }

    /** Returns the facts with the answer to each {@link Request} added. */
    static Facts gather(Facts gathered, List<HostFactRequest> requests, FactSources sources)
            throws UnfulfilledRequestException {
        var facts = gathered;
        var targets = new HashMap<HostFactRequest, RestoreTarget>();
        for (var each : requests) {
            if (each.request() instanceof ConfigurationRequest(var snapshot)) {
                facts = readKubeadmConfiguration(snapshot, sources)
                        .map(facts::with)
                        .orElse(facts);
            } else if (each.request() instanceof Request(var directory, var snapshot)) {
                if (targets.isEmpty()) {
                    facts = readKubeadmConfiguration(snapshot, sources)
                            .map(facts::with)
                            .orElse(facts);
                }
                try {
                    targets.put(each, RestoreTarget.inspect(sources.fleet().node(each.host()), directory));
                } catch (NodeUnreachableException e) {
                    throw new UnfulfilledRequestException(
                            Problem.onHost(
                                    each.host(),
                                    "unreachable",
                                    e.formatMessageWithoutHost(each.host()),
                                    "check the connection to the host, and repeat the command"),
                            e);
                }
            }
        }
        return targets.isEmpty() ? facts : facts.with(new RestoreTargets(targets));
    }

    private static Optional<KubeadmConfigRule.RestoredConfiguration> readKubeadmConfiguration(
            Path snapshot, FactSources sources) {
        try {
            return CachingSnapshotReader.of(sources.files())
                    .keys(snapshot)
                    .findKey(KubeadmConfigComparison.KEY.getBytes(StandardCharsets.UTF_8))
                    .flatMap(key -> KubeadmConfigComparison.readConfiguration(key.valueBytes()))
                    .map(KubeadmConfigRule.RestoredConfiguration::new);
        } catch (InvalidSnapshotException e) {
            // The step reports an invalid snapshot. If it was not downloaded, the plan asks for a manual update
            // instead.
            return Optional.empty();
        }
    }
}
