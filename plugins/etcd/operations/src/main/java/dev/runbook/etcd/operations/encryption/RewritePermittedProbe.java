package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.engine.transport.shell.RemoteShellNode;

/** Checks that a kubeconfig may list and patch every resource that an EncryptionConfiguration encrypts. */
@StoredName("probe.rewrite-permitted")
record RewritePermittedProbe(ApiServerAccess api, String configuration) implements EncryptionProbe {
    @Override
    public String describe() {
        return api.kubeconfig() + " may list and patch every encrypted resource";
    }

    @Override
    public ProbeResult check(RemoteShellNode node) throws NodeUnreachableException, EncryptionException {
        try (var client = TunnelledApiClient.open(node, api)) {
            new ObjectRewriter(client, EncryptionConfigStager.readConfiguration(node, configuration))
                    .checkPermissions();
        }
        return new ProbeResult.ProbeSuccess();
    }
}
