package dev.runbook.cli.morning;

import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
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
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Recovers three members under systemd without some hosts, lets those hosts return, and follows the printed advice.
 * {@link Morning} lists the checks. {@code -Dseed} and {@code -Dcases} select the generated cases.
 */
@Tag("fleet")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class NextMorningTest {
    private TestCluster fleet;
    private MorningHosts hosts;

    @BeforeAll
    void startHosts() throws IOException {
        fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3);
        hosts = MorningHosts.install(ControlPlane.external(fleet));
    }

    @AfterAll
    void removeHosts() {
        fleet.close();
    }

    /** The hosts return during the wait, or the operator chooses them after a recovery by hand. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {0, 14})
    void keepsChosenSideWhenOldHostsReturn(long seed, @TempDir Path directory) throws Exception {
        Morning.play(hosts, MorningScenario.generate(seed), directory);
    }

    @Tag("thorough")
    @ParameterizedTest(name = "{0}")
    @MethodSource("dev.runbook.cli.morning.MorningScenario#listSelected")
    void keepsChosenSideInGeneratedCases(MorningScenario scenario, @TempDir Path directory) throws Exception {
        Morning.play(hosts, scenario, directory);
    }
}
