package dev.runbook.cli.morning;

import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the generated cases of {@link NextMorningTest} on one kubeadm cluster, which no other test can use afterwards. */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class NextMorningStackedTest {
    private TestCluster fleet;
    private MorningHosts hosts;

    @BeforeAll
    void startHosts() throws IOException {
        fleet = TestCluster.startWithStackedEtcd(3);
        hosts = MorningHosts.install(ControlPlane.stacked(fleet));
    }

    @AfterAll
    void removeHosts() {
        fleet.close();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("dev.runbook.cli.morning.MorningScenario#listSelected")
    void keepsChosenSideInGeneratedCases(MorningScenario scenario, @TempDir Path directory) throws Exception {
        Morning.play(hosts, scenario, directory);
    }
}
