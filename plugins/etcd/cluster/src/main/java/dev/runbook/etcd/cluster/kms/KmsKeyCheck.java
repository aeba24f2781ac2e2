package dev.runbook.etcd.cluster.kms;

import dev.runbook.api.action.HostConnection;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.FactRequest;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.runtime.facts.FactProvider.HostFactRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.encryption.EncryptedObjects;
import dev.runbook.etcd.core.encryption.EncryptedObjects.KmsSample;
import dev.runbook.etcd.core.encryption.KmsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Has the KMS plugins of one host decrypt one value for each key ID in a snapshot. */
public final class KmsKeyCheck {
    /** Requests the check on the step's host. The findings become problems in the facts of that host. */
    public record Request(Path snapshot) implements FactRequest.PluginRequest {}

    /** Reads the encrypted objects of a snapshot. May be called from several threads. */
    @FunctionalInterface
    public interface ObjectReader {
        EncryptedObjects read(Path snapshot) throws InvalidSnapshotException;
    }

    private final HostConnection node;
    private final HostFacts host;

    /** The plugins that get no further request, because each would fail or wait in the same way. */
    private final List<KmsPlugin> unusable = new ArrayList<>();

    private final List<Problem> problems = new ArrayList<>();

    KmsKeyCheck(HostConnection node, HostFacts host) {
        this.node = node;
        this.host = host;
    }

    /** Answers the requests for this check. A failure is only a warning if no API server is serving. */
    public static Facts gather(Facts gathered, List<HostFactRequest> requests, NodeSet fleet, ObjectReader snapshots) {
        ClusterFacts facts = ClusterFacts.from(gathered);
        Set<HostFactRequest> own = new LinkedHashSet<>(requests);
        own.removeIf(each -> !(each.request() instanceof Request)
                || !facts.hosts().containsKey(each.host())
                || KmsPlugin.listOn(facts.of(each.host())).isEmpty());
        if (own.isEmpty()) {
            return gathered;
        }

        var results = NodeSet.runInParallel(
                own,
                each -> new KmsKeyCheck(fleet.node(each.host()), facts.of(each.host()))
                        .check(snapshots, ((Request) each.request()).snapshot()));
        ClusterFacts checked = facts;
        for (var result : results.entrySet()) {
            HostFacts host = checked.of(result.getKey().host());
            Set<Problem> all = new LinkedHashSet<>(host.problems());
            result.getValue().forEach(problem -> all.add(facts.mayServeApi() ? problem : problem.asWarning()));
            checked = checked.withHost(host.withProblems(List.copyOf(all)));
        }
        return gathered.with(checked);
    }

    private List<Problem> check(ObjectReader snapshots, Path snapshot) {
        try {
            return check(snapshots.read(snapshot).listKmsSamples());
        } catch (InvalidSnapshotException e) {
            warn(String.valueOf(e.getMessage()));
            return problems;
        }
    }

    List<Problem> check(List<KmsSample> samples) {
        List<KmsPlugin> plugins = KmsPlugin.listOn(host);
        plugins.forEach(this::checkHealth);
        for (KmsSample sample : samples) {
            // The pre-flight checks report a provider that the configuration lacks.
            List<KmsPlugin> candidates = plugins.stream()
                    .filter(plugin ->
                            plugin.provider().matches(sample.envelope().key().prefix()))
                    .toList();
            findFailure(candidates, sample).ifPresent(reason -> reportMissingKey(sample, reason));
        }
        return problems;
    }

    /** Tests a plugin unless the startup prerequisites have the result, which the pre-flight checks report. */
    private void checkHealth(KmsPlugin plugin) {
        for (StartupPrerequisite known : host.start().orElse(List.of())) {
            if (known.requirement().equals(plugin.toRequirement())) {
                known.unmetReason().ifPresent(_ -> unusable.add(plugin));
                return;
            }
        }
        try {
            plugin.connect(node).checkHealth();
        } catch (KmsException e) {
            unusable.add(plugin);
            warn(plugin.describe(e));
        }
    }

    /** Returns why no plugin decrypts a sample. Under KMS v1, several providers may have the same name. */
    private Optional<String> findFailure(List<KmsPlugin> candidates, KmsSample sample) {
        Optional<String> failure = Optional.empty();
        for (KmsPlugin plugin : candidates) {
            if (unusable.contains(plugin)) {
                return Optional.empty();
            }
            try {
                if (sample.isDecryptedBy(
                        plugin.connect(node).decryptKey(sample.envelope().key()))) {
                    return Optional.empty();
                }
                failure = Optional.of(
                        "the KMS plugin at " + plugin.toRequirement().socket()
                                + " has a different key with the same ID, or the value is corrupt");
            } catch (KmsException e) {
                if (e.kind() != KmsException.Kind.REJECTED) {
                    unusable.add(plugin);
                }
                if (e.kind() == KmsException.Kind.NO_ACCESS) {
                    warn(plugin.describe(e));
                    return Optional.empty();
                }
                failure = Optional.of(plugin.describe(e));
            }
        }
        return failure;
    }

    private void reportMissingKey(KmsSample sample, String reason) {
        var key = sample.envelope().key();
        problems.add(Problem.onHost(
                host.host(),
                "encryption-key-missing",
                "the API server cannot decrypt objects in the snapshot that need "
                        + (key.keyId().isEmpty() ? "a key" : "the key " + key.keyId()) + " of the KMS provider "
                        + key.prefix().keyName() + " (" + CountFormatter.format(sample.count(), "object")
                        + ", such as " + sample.etcdKey() + "): " + reason,
                "make that key available to the KMS plugin on every host again, or restore a snapshot that was saved"
                        + " with the current keys. Otherwise, the API servers may not become ready after the restore"));
    }

    private void warn(String reason) {
        problems.add(Problem.onHost(
                        host.host(),
                        "kms-not-checked",
                        "the KMS keys of the snapshot were not checked, because " + reason,
                        "make sure that the KMS plugin works, and has every key that was in use when the snapshot"
                                + " was saved. Otherwise, the API servers may not become ready after the restore")
                .asWarning());
    }
}
