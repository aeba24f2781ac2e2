package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.Sha256;
import java.util.HashSet;
import java.util.SortedMap;
import java.util.TreeMap;

/** Computes a fingerprint for each host, so that a plan cannot be applied with a different inventory. */
public final class InventoryFingerprint {
    private InventoryFingerprint() {}

    /** Returns, for each host, a hash of its groups, connection settings and non-secret variables. */
    public static SortedMap<String, String> of(Inventory inventory) {
        var fingerprints = new TreeMap<String, String>();
        inventory
                .declared()
                .orElse(inventory)
                .hosts()
                .forEach(host -> fingerprints.put(host.name(), Sha256.hashText(toCanonicalText(host))));
        return fingerprints;
    }

    /**
     * Returns one hash of the hosts, their groups and their variables. The variables that start with {@code ansible_} are left out, so that a host can be reached in another way. The hash covers secrets, and must stay private.
     */
    public static String ofTaskVariables(Inventory inventory) {
        var text = new StringBuilder();
        var declared = inventory.declared().orElse(inventory);
        var names = new HashSet<>(declared.hostNames());
        names.add(InventoryHost.IMPLICIT_LOCALHOST.name());
        for (var host : declared.findHosts(names)) {
            text.append(host.name()).append(host.groups()).append('\n');
            new TreeMap<>(host.vars()).forEach((name, value) -> {
                if (!name.startsWith("ansible_") && !name.equals(InventoryHost.ALLOW_VARIABLE)) {
                    text.append(name).append('=').append(value.toJavaValue()).append('\n');
                }
            });
        }
        return Sha256.hashText(text.toString());
    }

    private static String toCanonicalText(InventoryHost host) {
        var text = new StringBuilder();
        text.append(host.groups()).append('\n');
        if (host.connectionSettings() instanceof ConnectionSettingsResult.ValidSettings(var connection, var warnings)) {
            text.append(connection).append('\n');
        }
        new TreeMap<>(host.vars()).forEach((name, value) -> {
            // A short secret could be guessed from its hash.
            if (!SecretMasker.mentionsSecret(name) && !name.equals(InventoryHost.ALLOW_VARIABLE)) {
                text.append(name).append('=').append(value.toJavaValue()).append('\n');
            }
        });
        return text.toString();
    }
}
