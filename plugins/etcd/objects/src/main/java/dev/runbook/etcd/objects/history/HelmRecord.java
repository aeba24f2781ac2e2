package dev.runbook.etcd.objects.history;

import dev.runbook.etcd.core.objects.RegistryKey;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * A Secret or a ConfigMap in which Helm records a revision of a release (helm: pkg/storage).
 *
 * @param number the number of the revision, starting at 1
 */
public record HelmRecord(Release release, long number, Status status) {
    private static final String PREFIX = "sh.helm.release.v1.";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "(.+)\\.v([0-9]{1,18})");

    public record Release(String namespace, String name) {
        /** Returns the release that has installed an object. */
        static Optional<Release> findOwnerOf(JsonNode object) {
            var annotations = object.at("/metadata/annotations");
            var name = annotations.path("meta.helm.sh/release-name").asString("");
            var namespace = annotations.path("meta.helm.sh/release-namespace").asString("");
            return name.isEmpty() ? Optional.empty() : Optional.of(new Release(namespace, name));
        }

        public String describe() {
            return "the Helm release " + namespace + "/" + name;
        }
    }

    public enum Status {
        PENDING_INSTALL,
        PENDING_UPGRADE,
        PENDING_ROLLBACK,
        /** The uninstallation has begun or has finished. */
        UNINSTALLED,
        /** The revision is deployed, superseded or failed. */
        FINISHED;

        static Status parse(String label) {
            return switch (label) {
                case "pending-install" -> PENDING_INSTALL;
                case "pending-upgrade" -> PENDING_UPGRADE;
                case "pending-rollback" -> PENDING_ROLLBACK;
                case "uninstalling", "uninstalled" -> UNINSTALLED;
                default -> FINISHED;
            };
        }

        boolean isPending() {
            return this != UNINSTALLED && this != FINISHED;
        }
    }

    /** Returns the record, or empty if the object is not one. */
    public static Optional<HelmRecord> of(JsonNode object) {
        var metadata = object.path("metadata");
        var name = NAME.matcher(metadata.path("name").asString(""));
        if (!name.matches()) {
            return Optional.empty();
        }
        return Optional.of(new HelmRecord(
                new Release(metadata.path("namespace").asString(""), name.group(1)),
                Long.parseLong(name.group(2)),
                Status.parse(metadata.at("/labels/status").asString(""))));
    }

    /** Returns the record in a decrypted value. Decodes the value only if the key is that of a record. */
    static Optional<HelmRecord> of(RegistryKey key, MemorySegment value) {
        return findRelease(key).flatMap(_ -> ObjectChange.decode(value)).flatMap(HelmRecord::of);
    }

    /** Returns the release that a key records. */
    static Optional<Release> findRelease(RegistryKey key) {
        var name = NAME.matcher(key.name());
        return name.matches() ? Optional.of(new Release(key.namespace(), name.group(1))) : Optional.empty();
    }

    /** Returns whether {@code helm uninstall} wrote this decrypted value. Helm marks the record before it deletes any object. */
    public static boolean isUninstallMark(RegistryKey key, MemorySegment value) {
        return of(key, value)
                .filter(found -> found.status == Status.UNINSTALLED)
                .isPresent();
    }

    /** Returns the name of the object that records the next revision. */
    public String getSuccessorName() {
        return PREFIX + release.name() + ".v" + (number + 1);
    }
}
