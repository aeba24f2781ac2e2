package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.Sha256;

/**
 * One value in the configuration of a component.
 *
 * @param name a flag with its dashes, the path of a field, or a description of a part of a file
 * @param value the value, or its hash if the setting is secret
 * @param file the path on the host of the file that contains the value
 * @param parent the name of the setting that refers to that file, or an empty string
 */
public record ComponentSetting(String name, String value, String file, String parent, boolean isSecret) {
    static ComponentSetting of(String name, String value, String file, String parent) {
        var assignment = name.replaceAll("^.*\\[|]\\.value$", "") + "=" + value;
        return SecretMasker.maskSecrets(assignment).equals(assignment)
                ? new ComponentSetting(name, value, file, parent, false)
                : ofSecret(name, value, file, parent);
    }

    static ComponentSetting ofSecret(String name, String value, String file, String parent) {
        return new ComponentSetting(name, Sha256.hashText(value), file, parent, true);
    }

    /** Returns the value for a message. The hash of a secret is not shown, because it could confirm a guess. */
    public String formatValue() {
        if (isSecret) {
            return "set (not shown)";
        }
        return value.isEmpty() ? "empty" : value;
    }
}
