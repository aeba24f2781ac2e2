package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Looks up the IDs with which systemd would start a unit.
 *
 * @param user the unit's {@code User=}, as a name or a number
 */
public record UnitAccountQuery(String unit, String user) implements PluginQuery {
    private static final Pattern IDS = Pattern.compile("(1?\\d{1,9}):(1?\\d{1,9})(,.*)?");

    @Override
    public ShellCall call() {
        return ContainerScript.SCRIPT.call("rb_print_unit_account", user + ":" + unit);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.NotFoundResult();
    }

    /** Returns mode 0700 with the user ID and the group ID from a result, or empty if the lookup has failed. */
    public static Optional<PathAttributes> toPrivateDirectory(HostQueryResult result) {
        var ids = IDS.matcher(result instanceof HostQueryResult.TextResult(var text) ? text : "");
        return ids.matches()
                ? Optional.of(
                        new PathAttributes("0700", Integer.parseInt(ids.group(1)), Integer.parseInt(ids.group(2))))
                : Optional.empty();
    }
}
