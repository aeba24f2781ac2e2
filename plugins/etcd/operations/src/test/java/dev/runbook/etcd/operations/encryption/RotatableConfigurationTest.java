package dev.runbook.etcd.operations.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RotatableConfigurationTest {
    private static final String SECRET = "b2xkIGtleSBvZiBleGFjdGx5IDMyIGNoYXJhY3RlcnM=";
    private static final RotatableConfiguration MIXED = RotatableConfiguration.parse("""
        resources:
          - resources: [events]
            providers: [identity: {}]
          - resources: [tokens.example.com]
            providers: [kms: {name: vault}]
          - resources: [secrets, '*.apps']
            providers:
              - aescbc: {keys: &keys [{name: "1", secret: %1$s}]}
              - secretbox: {keys: [{name: older, secret: %1$s}]}
              - identity: {}
          - resources: ['*.', widgets.example.com]
            providers: [aesgcm: {keys: *keys}]
        """.formatted(SECRET));

    @ParameterizedTest
    @CsvSource({
        "'', secrets, true",
        "'', configmaps, true",
        "'', events, false",
        "apps, deployments, true",
        "batch, jobs, false",
        "example.com, widgets, true",
        "example.com, tokens, false",
        "example.com, secrets, false"
    })
    void encryptsAResourceIfItsFirstMatchingEntryHasKeys(String group, String resource, boolean expected) {
        assertThat(MIXED.encrypts(group, resource)).isEqualTo(expected);
    }

    @Test
    void addsUsesAndKeepsOnlyTheNewKeyInEveryEntry() {
        var added = RotatableConfiguration.parse(MIXED.withNewKey("new").revealText());
        assertThat(added.hasKey("new")).isTrue();
        assertThat(added.encryptsWith("1")).isTrue();
        assertThat(added.withoutKey("new").hasSameContent(MIXED)).isTrue();

        var used = added.withWriteKey("new");
        assertThat(used.listKeyNames()).containsExactly("new", "1", "older");

        assertThat(used.withOnlyKey("new").revealText())
                .contains("identity", "vault", "aescbc", "aesgcm")
                .doesNotContain(SECRET, "secretbox");
    }

    @Test
    void refusesToRemoveTheKeyThatEncrypts() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MIXED.withNewKey("new").withOnlyKey("new"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        [kms: {name: vault}]                                        | no key to rotate
        [identity: {}, aescbc: {keys: [{name: a, secret: SECRET}]}] | change of provider is unfinished
        [aescbc: {keys: [{secret: SECRET}]}]                        | lacks a name
        [aescbc: {keys: [{name: a, secret: SECRET]                  | line 1
        """)
    void explainsWhyAFileCannotBeRotatedWithoutQuotingAKey(String providers, String reason) {
        var text = "resources: [{resources: [secrets], providers: " + providers.replace("SECRET", SECRET) + "}]";

        assertThatIllegalArgumentException()
                .isThrownBy(() -> RotatableConfiguration.parse(text))
                .withMessageContaining(reason)
                .withMessageNotContaining(SECRET)
                .withNoCause();
    }
}
