package dev.runbook.etcd.cluster.lint;

import dev.runbook.engine.language.LoadCasesTest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the cases under {@code load/groups}, which have the format of {@link LoadCasesTest}. */
class MissingGroupHintsTest {
    @ParameterizedTest
    @ValueSource(strings = {"host-list-without-groups", "k3s", "other-groups", "rke2"})
    void explainsMissingControlPlaneGroup(String name) throws IOException {
        LoadCasesTest.assertLoadsWithExpectedResult(
                Path.of("src/test/resources/load/groups", name).toAbsolutePath());
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubeconfig", "kubespray-folder"})
    void doesNotReadGroupsFromKubernetesFiles(String name) throws IOException {
        LoadCasesTest.assertLoadsWithExpectedResult(
                Path.of("src/test/resources/load/groups", name).toAbsolutePath());
    }
}
