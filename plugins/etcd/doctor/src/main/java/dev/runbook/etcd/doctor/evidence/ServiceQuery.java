package dev.runbook.etcd.doctor.evidence;

import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Calls a function of {@code services.sh}. */
record ServiceQuery(String function, List<String> arguments) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(ServiceQuery.class, "services.sh");

    /** Far exceeds a health check that times out, so that a slow component is not mistaken for a host that hangs. */
    private static final Duration TIMEOUT = Duration.ofSeconds(75);

    @Override
    public ShellCall call() {
        return SCRIPT.call(function, arguments);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.QueryFailure("a simulated host serves no requests");
    }

    HostQueryResult sendTo(HostConnection host) throws NodeUnreachableException {
        return host.query(List.of(this), TIMEOUT).getFirst();
    }

    /** Returns the value of the first line {@code name=value} in the output of a function, unless it is empty. */
    static Optional<String> findProperty(String output, String name) {
        return output.lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .filter(value -> !value.isEmpty());
    }
}
