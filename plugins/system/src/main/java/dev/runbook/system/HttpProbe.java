package dev.runbook.system;

import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.StoredName;

/** Checks that a GET request without TLS, which curl sends from the host, returns status 200. */
@StoredName("probe.http-health")
record HttpProbe(String url) implements PluginProbe {
    private static final ShellScript SCRIPT = ShellScript.of(HttpProbe.class, "http.sh");

    @Override
    public String describe() {
        return SecretMasker.maskSecrets(url) + " returns HTTP 200";
    }

    @Override
    public Evaluation evaluation() {
        return SCRIPT.call("system_is_url_healthy", url);
    }

    @Override
    public ProbeResult simulate(SimulatedHost host) {
        host.recordAssumption("a simulated host serves no requests; assuming that " + describe());
        return new ProbeResult.ProbeSuccess();
    }
}
