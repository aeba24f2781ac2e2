package dev.runbook.etcd.objects.undelete;

import dev.runbook.engine.formats.text.PathGlob;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Matches Kubernetes objects by {@code KIND}, {@code KIND/NAME} or {@code KIND/NAMESPACE/NAME}. The kind may be {@code *}, and {@code *} in the name
 * matches any text.
 */
public record ObjectPattern(String text) {
    public static boolean matchesAny(List<ObjectPattern> patterns, RegistryKey key) {
        return patterns.stream().anyMatch(pattern -> pattern.matches(key));
    }

    boolean matches(RegistryKey key) {
        var parts = text.split("/", 3);
        var name = PathGlob.joinWithWildcards(
                Arrays.stream((parts.length == 1 ? "*" : parts[parts.length - 1]).split("\\*", -1))
                        .map(Pattern::quote)
                        .toList());
        return (parts[0].equals("*") || key.isKind(parts[0]))
                && (parts.length < 3 || parts[1].equals(key.namespace()))
                && name.matcher(key.name()).matches();
    }
}
