package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.Sha256;
import java.util.Collection;
import java.util.List;

/**
 * One value in the configuration of a component.
 *
 * @param name a flag with its dashes, the path of a field, or a description of a part of a file
 * @param value the value, or its hash if the setting is secret
 * @param file the path on the host of the file that contains the value
 * @param parent the name of the setting that refers to that file, or an empty string
 */
public record ComponentSetting(Kind kind, String name, String value, String file, String parent, boolean isSecret) {
    private static final String IGNORED_PREFIX = "the ignored ";

    /** What the value is. Only the name of a {@link #VALUE} appears in a file. Other names serve messages. */
    public enum Kind {
        /** A flag or a field, which can be edited. */
        VALUE,
        /** A summary or the hash of the file to which the parent refers. */
        CONTENT,
        /** The DNS names and addresses in the certificate to which the parent refers, separated by commas. */
        CERTIFICATE_NAMES,
        /** The presence of a systemd drop-in. */
        DROP_IN,
        /** A flag or a variable that etcd ignores next to a configuration file, which lacks that value. */
        IGNORED
    }

    public ComponentSetting(String name, String value, String file, String parent, boolean isSecret) {
        this(Kind.VALUE, name, value, file, parent, isSecret);
    }

    /** Describes the file to which the setting {@code parent} refers. If the file is secret, the value is its hash. */
    public static ComponentSetting ofContent(String parent, String value, String file, boolean isSecret) {
        return new ComponentSetting(Kind.CONTENT, "the content of " + parent, value, file, parent, isSecret);
    }

    static ComponentSetting ofCertificateNames(String parent, List<String> names, String file) {
        return new ComponentSetting(
                Kind.CERTIFICATE_NAMES, "the list of names in " + parent, String.join(",", names), file, parent, false);
    }

    static ComponentSetting ofDropIn(String file) {
        var name = "the drop-in " + file.substring(file.lastIndexOf('/') + 1);
        return new ComponentSetting(Kind.DROP_IN, name, "present", file, "", false);
    }

    /** Describes a flag or a variable without effect. */
    static ComponentSetting ofIgnored(String written, String value, String file) {
        var setting = of(written, value, file, "");
        return new ComponentSetting(
                Kind.IGNORED, IGNORED_PREFIX + written, setting.value(), file, "", setting.isSecret());
    }

    /** Returns the flag or the variable of a setting of the kind {@link Kind#IGNORED}. */
    public String getIgnoredName() {
        return name.substring(IGNORED_PREFIX.length());
    }

    static ComponentSetting of(String name, String value, String file, String parent) {
        var assignment = name.replaceAll("^.*\\[|]\\.value$", "") + "=" + value;
        return SecretMasker.maskSecrets(assignment).equals(assignment)
                ? new ComponentSetting(name, value, file, parent, false)
                : ofSecret(name, value, file, parent);
    }

    static ComponentSetting ofSecret(String name, String value, String file, String parent) {
        return new ComponentSetting(name, Sha256.hashText(value), file, parent, true);
    }

    /** Returns whether this is the content of the file to which one of the named settings refers. */
    public boolean isContentOf(Collection<String> settings) {
        return kind == Kind.CONTENT && settings.contains(parent);
    }

    /** Returns the value for a message. The hash of a secret is not shown, because it could confirm a guess. */
    public String formatValue() {
        if (isSecret) {
            return "set (not shown)";
        }
        return value.isEmpty() ? "empty" : value;
    }
}
