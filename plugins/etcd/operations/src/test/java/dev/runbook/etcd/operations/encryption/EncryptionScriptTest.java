package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.etcd.operations.ScriptContract;
import dev.runbook.etcd.operations.ScriptExamples;
import java.util.List;
import java.util.Map;

class EncryptionScriptTest extends ScriptContract {
    @Override
    protected List<Class<?>> storedTypes() {
        return new EncryptionCapability().storedTypes();
    }

    @Override
    protected List<Action> actions() {
        return List.of(
                new StageEncryptionConfig(
                        "/etc/keys.yaml",
                        "/etc/.runbook-1/keys.yaml",
                        PathAttributes.PRIVATE_FILE,
                        StageEncryptionConfig.KeyChange.ADD,
                        "key-1",
                        Map.of("cp2", "/etc/keys.yaml")),
                new RewriteEncryptedObjects(
                        new ApiServerAccess("10.0.0.1", 6443, "/etc/ca.crt", "/etc/admin.conf"),
                        "/etc/keys.yaml",
                        ScriptExamples.MINUTE));
    }
}
