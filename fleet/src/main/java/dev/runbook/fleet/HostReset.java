package dev.runbook.fleet;

import dev.runbook.fleet.TestNodeSpec.NodeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/** Returns a test host to its state before the first boot. {@code reset-host.sh} describes the steps. */
final class HostReset {
    private static final String SCRIPT = "/.fleet/reset-host";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private HostReset() {}

    /** Makes a host save its state at the end of the given setup. */
    static TestNodeSpec install(TestNodeSpec plan) {
        return plan.withAdditionalSetup(Map.of(SCRIPT, new NodeFile(readScript(), 0755)), SCRIPT + " save\n");
    }

    static void restore(TestClusterNode node) {
        // The script spares only its parent, which must be the persistent shell of the node.
        node.exec(TIMEOUT, "exec " + SCRIPT + " restore").requireSuccess("reset " + node.name());
        node.disableContainerRestartOnReboot();
    }

    static void boot(TestClusterNode node) {
        node.exec(TIMEOUT, SCRIPT + " boot").requireSuccess("boot " + node.name());
    }

    private static String readScript() {
        try (InputStream script = Objects.requireNonNull(HostReset.class.getResourceAsStream("reset-host.sh"))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failed) {
            throw new TestClusterException("cannot read reset-host.sh from the class path", failed);
        }
    }
}
