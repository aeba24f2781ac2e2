package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.model.SensitiveString;
import java.util.Optional;

/**
 * What a path leads to on a host, after following symbolic links.
 *
 * @param content the text of a regular file, or empty if the text is unknown
 */
public record HostFile(Type type, Optional<SensitiveString> content) {
    public enum Type {
        MISSING,
        FILE,
        DIRECTORY,
        OTHER,
        /** The path was not examined, so nothing may be concluded from it. */
        UNKNOWN
    }

    public static HostFile of(Type type) {
        return new HostFile(type, Optional.empty());
    }

    public static HostFile withText(String text) {
        return new HostFile(Type.FILE, Optional.of(new SensitiveString(text)));
    }

    Optional<String> text() {
        return content.map(SensitiveString::reveal);
    }
}
