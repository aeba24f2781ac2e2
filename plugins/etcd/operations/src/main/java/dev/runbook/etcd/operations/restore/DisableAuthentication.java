package dev.runbook.etcd.operations.restore;

import static dev.runbook.engine.transport.shell.script.ScriptArguments.normalizePath;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;

/**
 * Disables authentication in an uploaded snapshot, whose checksum no longer matches afterwards. The members of the
 * temporary cluster can then be queried without a password or a certificate.
 *
 * @param path the snapshot, in the temporary directory
 * @param offset the position in the file of the byte that enables authentication
 */
@StoredName("temporary.disable-authentication")
public record DisableAuthentication(RemoteTemporaryDirectory scratch, String path, long offset)
        implements TemporaryClusterAction, AttemptForTrial.Preparation {
    @Override
    public String describe() {
        return "disable etcd authentication in the temporary copy " + path;
    }

    @Override
    public String describeProgress() {
        return "disabling authentication in the temporary copy";
    }

    @Override
    public ShellCall execution(ActionId id) {
        return SCRIPT.call(
                "rb_disable_temporary_authentication", directory(), normalizePath(path), Long.toString(offset));
    }
}
