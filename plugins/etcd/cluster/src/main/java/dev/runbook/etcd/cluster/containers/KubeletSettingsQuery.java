package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Has the kubelet's binary validate settings that the running kubelet has not loaded. The result is {@link
 * HostQueryResult.NotFoundResult} if there are no such settings, and otherwise {@link HostQueryResult.RequirementCheckResult}.
 *
 * @param files the configuration file and the drop-in directory
 * @param flags the flags of the next start, each as {@code --name=value} and without a secret
 */
public record KubeletSettingsQuery(List<String> files, List<String> flags) implements PluginQuery {
    private static final ShellScript SCRIPT =
            ShellScript.of(KubeletSettingsQuery.class, "kubelet.sh").requiring(ContainerScript.SCRIPT);

    public KubeletSettingsQuery {
        files = List.copyOf(files);
        flags = List.copyOf(flags);
    }

    @Override
    public ShellCall call() {
        var arguments = new ArrayList<>(List.of(ControlPlaneComponent.KUBELET_UNIT, String.join("\n", files)));
        arguments.addAll(flags);
        return SCRIPT.call("rb_check_kubelet_settings", arguments);
    }

    @Override
    public HostQueryResult parse(String output) {
        return new HostQueryResult.RequirementCheckResult(Optional.of(output.strip())
                .filter(error -> !error.isEmpty())
                .map(error -> "the kubelet reports: " + SecretMasker.maskSecrets(error)));
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return new HostQueryResult.NotFoundResult();
    }
}
