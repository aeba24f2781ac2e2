package dev.runbook.cli.colleague;

import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the generated cases of {@link RestoreWithColleagueTest} on the shared kubeadm cluster. */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class RestoreWithColleagueStackedTest {
    private Hosts hosts;

    @BeforeAll
    void prepareHosts(@TempDir Path directory) throws IOException {
        hosts = Hosts.install(ControlPlanes.stacked(), directory);
    }

    @AfterAll
    void removeFiles() {
        hosts.uninstall();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("dev.runbook.cli.colleague.Scenario#listSelected")
    void recoversFromGeneratedIncidents(Scenario scenario, @TempDir Path directory) throws Exception {
        try {
            Incident.play(hosts, scenario, directory);
        } finally {
            // After a failure, FleetGuard would reject a broken cluster before an AfterEach method could reset it.
            hosts.reset();
        }
    }
}
