package dev.runbook.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.HostConfig;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("fleet")
class ContainerOwnershipTrackerTest {
    @Test
    void removesLeftoversOfKilledProcessWhenSeveralClustersStartAtOnce() {
        DockerClient docker = DockerEngineClient.getClient();
        String image = TestClusterImages.ensureExternalEtcdImage(DebianSuite.TRIXIE, progress -> {});
        String name = "runbook-" + UUID.randomUUID();
        var labels = new HashMap<>(ContainerOwnershipTracker.buildLabels(name));
        // The owner is an earlier process that had our PID.
        labels.replaceAll((label, value) -> value.replaceFirst("#[0-9]+$", "#0"));
        TestClusterNetwork.create(name, labels);
        String container = docker.createContainerCmd(image)
                .withLabels(labels)
                .withHostConfig(HostConfig.newHostConfig().withNetworkMode(name))
                .withEntrypoint("sleep", "600")
                .exec()
                .getId();
        docker.startContainerCmd(container).exec();

        ParallelTasks.mapInParallel(List.of(1, 2, 3, 4), cluster -> {
            ContainerOwnershipTracker.removeOrphanedContainersAndNetworks();
            return cluster;
        });

        assertThat(docker.listContainersCmd()
                        .withShowAll(true)
                        .withLabelFilter(labels)
                        .exec())
                .isEmpty();
        assertThat(docker.listNetworksCmd().withNameFilter(name).exec()).isEmpty();
    }
}
