package dev.runbook.cli.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.fleet.TestKmsPlugin;
import java.nio.file.Path;
import tools.jackson.databind.json.JsonMapper;

/** Takes a cluster with the providers of {@link #PROVIDERS} through an undo, two refused restores and a restore. */
record KmsScenario(EncryptedCluster cluster, Path directory) {
    /** Entries for the end of an EncryptionConfiguration: KMS v2 at a path, and KMS v1 at an abstract socket. */
    static final String PROVIDERS = """
          - resources: [serviceaccounts]
            providers:
            - kms: {apiVersion: v2, name: new, endpoint: "unix:///run/kms/socket"}
            - identity: {}
          - resources: [limitranges]
            providers:
            - kms: {name: old, endpoint: "unix:///@kms-v1"}
            - identity: {}
        """;

    private static final String ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";
    private static final String LIMITS = "/api/v1/namespaces/default/limitranges";

    void run() {
        TestKmsPlugin version2 = cluster.kmsPlugins().getFirst();
        TestKmsPlugin version1 = cluster.kmsPlugins().getLast();
        create(ACCOUNTS);
        create(LIMITS);
        assertThat(cluster.findKeysInEtcd("serviceaccounts/default/kept", "limitranges/"))
                .containsExactly("new", "old");
        String snapshot = "snapshot=" + directory.resolve("kms.db");
        cluster.runCli(ExitCode.DONE, "apply", "backup", "-y", "-e", "to=" + directory.resolve("kms.db"));
        String deletion = delete(ACCOUNTS);
        delete(LIMITS);

        version2.stop();
        version1.setKeys("k2");
        assertThat(cluster.runCli(ExitCode.PREFLIGHT, "plan", "restore", "-e", snapshot)
                        .toString())
                .contains("cannot-restart", "the KMS plugin does not answer at " + version2.socket())
                .contains("encryption-key-missing", "KMS provider old", "key k1 does not exist");
        assertThat(cluster.cli().run(cluster.arguments("doctor")).stdout())
                .contains("the KMS plugin does not answer at " + version2.socket(), "Do not restart the API servers")
                .doesNotContain("the cause is unknown");
        assertThat(cluster.runCli(ExitCode.STUCK, "history", "undo", deletion, "-y")
                        .toString())
                .contains("the KMS plugin does not answer", "no KMS plugin has decrypted it")
                .doesNotContain("older than the log", "--encryption-config");

        version2.setKeys("k2");
        version2.start();
        version1.setKeys("k1", "k2");
        assertThat(cluster.runCli(ExitCode.PREFLIGHT, "plan", "restore", "-e", snapshot)
                        .toString())
                .contains("encryption-key-missing", "the key k1 of the KMS provider new")
                .doesNotContain("cannot-restart", "KMS provider old");

        version2.setKeys("k1", "k2");
        cluster.runCli(ExitCode.DONE, "history", "undo", deletion, "-y");
        cluster.runCli(ExitCode.DONE, "undelete", "limitranges/default/kept", "-y");
        assertObjectsExistAndDelete();

        assertThat(cluster.runCli(ExitCode.DONE, "apply", "restore", "-y", "-e", snapshot)
                        .toString())
                .doesNotContain("kms-not-checked");
        assertObjectsExistAndDelete();
    }

    private void create(String resource) {
        cluster.request(cluster.first(), resource + """
             -d '{"metadata": {"name": "kept", "annotations": {"note": "needs the plugin"}}}'
            """);
    }

    /** Returns the revision of the deletion. */
    private String delete(String resource) {
        return JsonMapper.shared()
                .readTree(cluster.request(cluster.first(), resource + "/kept -X DELETE"))
                .at("/metadata/resourceVersion")
                .asString("");
    }

    private void assertObjectsExistAndDelete() {
        for (String resource : new String[] {ACCOUNTS, LIMITS}) {
            assertThat(cluster.request(cluster.nodes().getLast(), resource + "/kept"))
                    .contains("needs the plugin");
            delete(resource);
        }
    }
}
