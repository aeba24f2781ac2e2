package dev.runbook.etcd.objects.history;

import dev.runbook.etcd.core.objects.RegistryKey;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes the Secrets and ConfigMaps in which Helm records the revisions of a release (helm: pkg/storage). */
public final class HelmRecord {
    private static final Pattern NAME = Pattern.compile("sh\\.helm\\.release\\.v1\\.(.+)\\.v[0-9]+");

    private HelmRecord() {}

    /** Returns the release that a key records, as {@link #describeRelease} names it. */
    static Optional<String> findRelease(RegistryKey key) {
        var name = NAME.matcher(key.name());
        return name.matches() ? Optional.of(describeRelease(key.namespace(), name.group(1))) : Optional.empty();
    }

    static String describeRelease(String namespace, String name) {
        return "the Helm release " + namespace + "/" + name;
    }

    /** Returns whether {@code helm uninstall} wrote this decrypted value. Helm marks the record before it deletes any object. */
    public static boolean isUninstallMark(RegistryKey key, MemorySegment value) {
        return findRelease(key).isPresent()
                && ObjectChange.decode(value)
                        .filter(fields -> fields.at("/metadata/labels/status")
                                .asString("")
                                .matches("uninstalling|uninstalled"))
                        .isPresent();
    }
}
