package dev.runbook.fleet;

import com.github.dockerjava.api.DockerClient;
import org.testcontainers.DockerClientFactory;

/** Provides direct access to the container engine for operations that Testcontainers does not support. */
final class Docker {
    private Docker() {}

    static DockerClient client() {
        // Testcontainers would try to pull its reaper image, which takes minutes if no registry is reachable. A fleet
        // removes its own containers.
        if (!"true".equalsIgnoreCase(System.getenv("TESTCONTAINERS_RYUK_DISABLED"))) {
            throw new FleetException("a fleet runs without Testcontainers' reaper, whose image may not be available;"
                    + " try TESTCONTAINERS_RYUK_DISABLED=true in the environment");
        }
        try {
            return DockerClientFactory.instance().client();
        } catch (IllegalStateException unreachable) {
            throw new FleetException(
                    "no container engine answers; try fleet/setup as root, or start dockerd", unreachable);
        }
    }

    /** Returns whether a container engine is available. */
    static boolean isAvailable() {
        try {
            return DockerClientFactory.instance().isDockerAvailable();
        } catch (IllegalStateException unreachable) {
            return false;
        }
    }
}
