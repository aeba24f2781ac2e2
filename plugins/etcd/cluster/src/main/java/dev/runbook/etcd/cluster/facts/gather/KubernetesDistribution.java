package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;

/**
 * A Kubernetes distribution that starts and restores etcd with its own tools. Each distribution is described by a
 * properties file in {@code distributions}.
 *
 * @param markerPaths the paths that identify the distribution, at least one of which exists on each control-plane host
 * @param restore the restore instructions, in which SNAPSHOT stands for the path of an etcd snapshot
 * @param backup the backup instructions
 */
record KubernetesDistribution(String name, List<String> markerPaths, String restore, String backup) {
    private static final List<KubernetesDistribution> ALL = List.of(
                    "k3s",
                    "k3s-sql",
                    "rke2",
                    "rke1",
                    "k0s",
                    "microk8s",
                    "microshift",
                    "canonical-k8s",
                    "charmed",
                    "openshift",
                    "kops",
                    "managed")
            .stream()
            .map(KubernetesDistribution::loadFromResource)
            .toList();

    private static KubernetesDistribution loadFromResource(String name) {
        var file = "distributions/" + name + ".properties";
        try (var in = Objects.requireNonNull(KubernetesDistribution.class.getResourceAsStream(file), file)) {
            var properties = new Properties();
            properties.load(new InputStreamReader(in, StandardCharsets.UTF_8));
            return new KubernetesDistribution(
                    getRequiredProperty(properties, "name"),
                    List.of(getRequiredProperty(properties, "markers").split(" ", -1)),
                    getRequiredProperty(properties, "restore"),
                    getRequiredProperty(properties, "backup"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String getRequiredProperty(Properties properties, String key) {
        return Objects.requireNonNull(properties.getProperty(key), key);
    }

    /** Returns an error if the host belongs to an unsupported Kubernetes distribution, such as K3s. */
    static Optional<Problem> detectUnsupportedDistribution(CachingHostQueryClient host)
            throws NodeUnreachableException {
        host.query(ALL.stream()
                .flatMap(each -> each.markerPaths().stream())
                .<HostQuery>map(HostQuery.FileStatQuery::new)
                .toList());
        return ALL.stream()
                .filter(each -> each.markerPaths().stream()
                        .anyMatch(path ->
                                host.getResult(new HostQuery.FileStatQuery(path)) instanceof HostQueryResult.PathInfo))
                .findFirst()
                .map(each -> each.createProblem(host.node().name()));
    }

    private Problem createProblem(String host) {
        return Problem.onHost(
                host,
                "unsupported-distribution",
                "this host runs " + name
                        + ", which manages and restores etcd with its own tools; runbook does not support this"
                        + " distribution",
                "restore etcd with " + restore + ". Backups of this distribution are made as follows: " + backup);
    }
}
