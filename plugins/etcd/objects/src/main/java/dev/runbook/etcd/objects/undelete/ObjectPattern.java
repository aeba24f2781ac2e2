package dev.runbook.etcd.objects.undelete;

import dev.runbook.engine.formats.text.PathGlob;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Matches Kubernetes objects by {@code KIND} or {@code KIND/NAME}. The kind may be {@code *}, and {@code *} in the name
 * matches any text.
 */
public record ObjectPattern(String text) {
    boolean matches(RegistryKey key) {
        var parts = text.split("/", 2);
        var name = PathGlob.joinWithWildcards(Arrays.stream((parts.length == 1 ? "*" : parts[1]).split("\\*", -1))
                .map(Pattern::quote)
                .toList());
        return (parts[0].equals("*") || key.isKind(parts[0]))
                && name.matcher(key.name()).matches();
    }
}
