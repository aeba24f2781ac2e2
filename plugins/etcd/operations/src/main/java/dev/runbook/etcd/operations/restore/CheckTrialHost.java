package dev.runbook.etcd.operations.restore;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig.ClientCertificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks, directly before a trial, that the host can still afford it.
 *
 * @param disk the required disk space in bytes
 * @param memory the required memory in bytes
 * @param servers the URLs of the real API servers, of which one must answer a read. Empty for a drill.
 * @param identity the client certificate on the host for that read
 */
@StoredName("temporary.check-trial-host")
public record CheckTrialHost(
        RemoteTemporaryDirectory scratch,
        long disk,
        long memory,
        List<String> servers,
        Optional<ClientCertificate> identity)
        implements TemporaryClusterAction, AttemptForTrial.Preparation {
    public CheckTrialHost {
        servers = List.copyOf(servers);
    }

    @Override
    public String describe() {
        return "check that " + (memory >> 20) + " MiB of memory are available for the trial"
                + (servers.isEmpty() ? "" : ", and that an API server answers a read");
    }

    @Override
    public ShellCall execution(ActionId id) {
        var arguments = new ArrayList<>(List.of(
                directory(),
                Long.toString(disk),
                Long.toString(memory),
                identity.map(ClientCertificate::certificate).orElse(""),
                identity.map(ClientCertificate::key).orElse("")));
        arguments.addAll(servers);
        return AttemptForTrial.TRIAL_SCRIPT.call("rb_check_trial_host", arguments);
    }
}
