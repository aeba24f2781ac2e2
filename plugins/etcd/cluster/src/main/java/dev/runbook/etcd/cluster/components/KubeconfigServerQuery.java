package dev.runbook.etcd.cluster.components;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the URL of each server in a kubeconfig file, one on each line. The credentials stay on the host. */
public record KubeconfigServerQuery(String path) implements PluginQuery {
    private static final ShellScript SCRIPT = ShellScript.of(KubeconfigServerQuery.class, "kubeconfig.sh");
    private static final Pattern SERVER = Pattern.compile("(?m)^ *server: *(.*)$");

    @Override
    public ShellCall call() {
        return SCRIPT.call("rb_print_kubeconfig_servers", path);
    }

    @Override
    public HostQueryResult simulate(SimulatedHost host) {
        return host.readFile(path)
                .<HostQueryResult>map(text -> new HostQueryResult.TextResult(SERVER.matcher(text)
                        .results()
                        .map(found -> found.group(1) + "\n")
                        .collect(Collectors.joining())))
                .orElseGet(HostQueryResult.NotFoundResult::new);
    }
}
