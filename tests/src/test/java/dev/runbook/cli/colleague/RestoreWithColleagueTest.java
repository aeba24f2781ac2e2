package dev.runbook.cli.colleague;

import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills a restore of three members under systemd, lets a colleague work on the hosts, and then follows the printed
 * advice. {@link Incident} lists the checks. {@code -Dseed} and {@code -Dcases} select the generated cases.
 */
@Tag("fleet")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class RestoreWithColleagueTest {
    private TestCluster fleet;
    private Hosts hosts;
    private boolean isUsed;

    @BeforeAll
    void startHosts(@TempDir Path directory) throws IOException {
        fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3);
        hosts = Hosts.install(ControlPlane.external(fleet), directory);
    }

    @BeforeEach
    void resetHosts() {
        if (isUsed) {
            hosts.reset();
        }
        isUsed = true;
    }

    @AfterAll
    void removeHosts() {
        fleet.close();
    }

    /** In both cases, etcd accepts writes on the restored data. The operator then rolls back, or resumes. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {98, 7})
    void recoversWithoutLosingWrites(long seed, @TempDir Path directory) throws Exception {
        Incident.play(hosts, Scenario.generate(seed), directory);
    }

    @Tag("thorough")
    @ParameterizedTest(name = "{0}")
    @MethodSource("dev.runbook.cli.colleague.Scenario#listSelected")
    void recoversFromGeneratedIncidents(Scenario scenario, @TempDir Path directory) throws Exception {
        Incident.play(hosts, scenario, directory);
    }
}
