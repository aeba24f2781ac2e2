package dev.runbook.cli.snapshot;

import dev.runbook.etcd.core.objects.RegistryKey;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that filter the objects of a snapshot by kind and namespace. */
final class ObjectFilterOptions {
    @Option(
            names = "--kind",
            paramLabel = "KIND",
            description = "Include only objects of this kind, such as Secret or secrets.")
    @Nullable
    String kind;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "Include only objects in this namespace.")
    @Nullable
    String namespace;

    boolean matches(RegistryKey key) {
        return (kind == null || key.isKind(kind))
                && (namespace == null || key.namespace().equals(namespace));
    }
}
