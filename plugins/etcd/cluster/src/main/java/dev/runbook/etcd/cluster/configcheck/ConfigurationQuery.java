package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.util.List;

/** A query for something that a configuration refers to. The result may contain private keys. */
public record ConfigurationQuery(Subject subject, List<String> arguments) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(ConfigurationQuery.class, "configuration.sh");

    public enum Subject {
        FILES,
        NETWORK,
        UNITS,
        CONTAINERD
    }

    public ConfigurationQuery {
        arguments = List.copyOf(arguments);
    }

    @Override
    public ShellCall call() {
        var function = switch (subject) {
            case FILES -> "rb_configuration_files";
            case NETWORK -> "rb_configuration_network";
            case UNITS -> "rb_configuration_units";
            case CONTAINERD -> "rb_configuration_containerd";
        };
        return SCRIPT.call(function, arguments);
    }

    @Override
    public List<String> listPrintedFiles() {
        return subject == Subject.FILES ? arguments : List.of();
    }

    /** Leaves the subject unknown, because a simulated host has only a few of the files and sockets of a real host. */
    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.NotFoundResult();
    }
}
