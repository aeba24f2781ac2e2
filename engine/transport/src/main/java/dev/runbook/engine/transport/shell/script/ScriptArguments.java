package dev.runbook.engine.transport.shell.script;

import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Validates and formats the arguments of shell library functions before they are quoted. */
public final class ScriptArguments {
    private ScriptArguments() {}

    /** Validates an absolute path and removes its trailing slashes. */
    public static String normalizePath(String path) {
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException("a path on a host must be absolute: " + path);
        }
        var end = path.length();
        while (end > 1 && path.charAt(end - 1) == '/') {
            end--;
        }
        return path.substring(0, end);
    }

    public static String getParentDirectory(String path) {
        var clean = normalizePath(path);
        var slash = clean.lastIndexOf('/');
        return slash == 0 ? "/" : clean.substring(0, slash);
    }

    /** Validates a name that is used as a single path component in one of runbook's own directories. */
    public static String validateName(String name) {
        if (!isValidName(name)) {
            throw new IllegalArgumentException(
                    "a name that is used in a path on a host must contain only lowercase letters, digits and hyphens: "
                            + name);
        }
        return name;
    }

    /** Returns whether {@link #validateName} accepts a name. */
    public static boolean isValidName(String name) {
        return name.matches("[a-z0-9][a-z0-9-]{0,62}");
    }

    public static String formatOwner(PathAttributes attributes) {
        return attributes.uid() + ":" + attributes.gid();
    }

    /** Formats a duration as whole seconds, rounded up to at least one. */
    public static String formatSeconds(Duration duration) {
        return Long.toString(Math.max(1, duration.plusMillis(999).toSeconds()));
    }

    public static String computeSha256(String content) {
        return computeSha256(content.getBytes(StandardCharsets.UTF_8));
    }

    public static String computeSha256(byte[] content) {
        return HexFormat.of().formatHex(Sha256.newDigest().digest(content));
    }

    public static List<String> concatArguments(List<String> start, List<String> rest) {
        return Stream.concat(start.stream(), rest.stream()).toList();
    }
}
