package dev.runbook.etcd.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.SecretMasker;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KubernetesConventionsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "data:\n  username: VALUE\nkind: Secret\nmetadata:\n  name: shown",
                "kind: Secret\nstringData:\n  settings: VALUE\ntype: Opaque",
                "{\"kind\":\"Secret\",\"data\":{VALUE}}"
            })
    void masksAllDataOfSecretButNotOfConfigMap(String manifest) {
        var secret = manifest.replace("VALUE", "swordfish");
        var configMap = secret.replace("Secret", "ConfigMap");

        assertThat(SecretMasker.maskSecrets(secret)).isEqualTo(manifest.replace("VALUE", SecretMasker.MASK));
        assertThat(SecretMasker.maskSecrets(configMap)).isEqualTo(configMap);
    }
}
