package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.engine.formats.yaml.YamlValue;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;

/** Finds the unencrypted secrets in variables that no template has read yet. */
public final class WrittenSecrets {
    private WrittenSecrets() {}

    /** Makes the output mask the secrets of all hosts. A command can print a secret that no task has used. */
    public static void noteAll(Inventory inventory) {
        // The hosts of a group share its values, which can be large.
        Set<YamlValue> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (var host : inventory.hosts()) {
            host.vars().forEach((name, value) -> {
                if (seen.add(value) || OutputPolicy.canHoldSecret(name)) {
                    note(name, value);
                }
            });
        }
    }

    /** Makes the output mask the secrets in a variable, and returns whether it has any. */
    public static boolean note(String name, YamlValue value) {
        boolean isFound = false;
        switch (value) {
            case YamlValue.Scalar scalar ->
                isFound = !scalar.isEncryptedOrTemplated()
                        && OutputPolicy.current()
                                .addIfSecret(name, Objects.requireNonNullElse(scalar.toJavaValue(), ""));
            case YamlValue.Sequence sequence -> {
                for (var item : sequence.items()) {
                    isFound |= note(name, item);
                }
            }
            case YamlValue.Mapping mapping -> {
                for (var entry : mapping.entries()) {
                    isFound |= note(OutputPolicy.nameEntry(name, entry.name()), entry.value());
                }
            }
        }
        return isFound;
    }
}
