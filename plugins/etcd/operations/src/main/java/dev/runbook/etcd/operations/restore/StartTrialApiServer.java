package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.formatSeconds;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.shell.EtcdToolScriptRenderer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts an API server on the first temporary member. The server has a network namespace of its own, and stops like the
 * members. It reaches the member and a KMS plugin through Unix sockets.
 *
 * @param flags the flags that come from the host's API server, as {@code --name=value}
 * @param mounts the host paths that a container gets read-only, by their path in the container
 * @param memory the memory limit in bytes
 */
@StoredName("temporary.start-api-server")
public record StartTrialApiServer(
        RemoteTemporaryDirectory scratch,
        EtcdTool.EtcdBinary binary,
        List<String> flags,
        Map<String, String> mounts,
        long memory,
        Duration lifetime)
        implements TemporaryClusterAction, AttemptForTrial.Preparation {
    /** The address of the server in its own network namespace. */
    static final String URL = "https://127.0.0.1:6443";

    public StartTrialApiServer {
        flags = List.copyOf(flags);
        mounts = Map.copyOf(mounts);
    }

    @Override
    public String describe() {
        return "start a trial API server without network access and with at most " + (memory >> 20) + " MiB of memory";
    }

    @Override
    public Duration deadline() {
        return Duration.ofMinutes(2);
    }

    @Override
    public ShellCall execution(ActionId id) {
        boolean inContainer = EtcdToolScriptRenderer.runsInContainer(binary);
        // Without this variable, Go lets garbage accumulate until the kernel kills the process.
        var softLimit = "GOMEMLIMIT=" + memory / 4 * 3;
        var command = StartTemporaryMember.buildIsolatedCommandPrefix(
                new EtcdTool.ResourceLimitedBinary(binary, memory),
                scratch.name() + "-apiserver",
                directory(),
                List.of(softLimit),
                mounts);
        var arguments = new ArrayList<>(List.of(
                directory(), Long.toString(memory), formatSeconds(lifetime), inContainer ? "container" : "required"));
        arguments.addAll(command);
        arguments.addAll(flags);
        arguments.addAll(buildOwnFlags());
        return AttemptForTrial.TRIAL_SCRIPT.call("rb_start_trial_api_server", arguments);
    }

    private List<String> buildOwnFlags() {
        var files = directory() + "/apiserver";
        return List.of(
                "--etcd-servers=" + EtcdConnectionConfig.formatRelativeSocketUrl(TemporaryMemberResources.FIRST_PORT),
                "--etcd-compaction-interval=0",
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=6443",
                "--endpoint-reconciler-type=none",
                "--cert-dir=" + files,
                "--token-auth-file=" + files + "/tokens",
                // The server generates this key for its certificate before it reads the keys of service accounts.
                "--service-account-key-file=" + files + "/apiserver.key",
                "--service-account-signing-key-file=" + files + "/apiserver.key",
                "--service-account-issuer=https://trial.invalid",
                "--watch-cache=false",
                // The server writes while it starts, and an unreachable webhook would refuse those writes.
                "--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook");
    }
}
