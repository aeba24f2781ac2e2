package dev.runbook.engine.controller.planning;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection;
import dev.runbook.engine.formats.ssh.SshDestination;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.pattern.WellKnownGroups;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.runtime.journal.SupplementaryPlanData.RecordedHost;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Records where the hosts of a cluster are. A run may stop everything from which they could be discovered, and its
 * inventory may be lost with its controller.
 */
record HostRecorder(Catalog catalog, Facts facts) {
    /** Returns the hosts of the run and of the well-known groups, or empty if the run has no host in those groups. */
    Optional<SortedMap<String, RecordedHost>> record(Inventory inventory) {
        var known = catalog.extensions(WellKnownGroups.class).stream()
                .flatMap(groups -> groups.names().stream())
                .toList();
        var hosts = new TreeMap<String, RecordedHost>();
        boolean concernsCluster = false;
        for (var host : inventory.hosts()) {
            var groups = known.stream().filter(host.groups()::contains).toList();
            boolean isInRun = facts.hosts().containsKey(host.name());
            if ((isInRun || !groups.isEmpty())
                    && host.connectionSettings()
                            instanceof ConnectionSettingsResult.ValidSettings(SshConnection ssh, var _)) {
                hosts.put(host.name(), new RecordedHost(listAddresses(host, ssh), groups));
                concernsCluster |= isInRun && !groups.isEmpty();
            }
        }
        return concernsCluster ? Optional.of(hosts) : Optional.empty();
    }

    /** The inventory may use an alias that only this controller has, so the addresses from the facts follow. */
    private List<String> listAddresses(InventoryHost host, SshConnection ssh) {
        var addresses = new LinkedHashSet<String>();
        addresses.add(SshDestination.ofHost(host.variableText("ansible_host").orElse(host.name()))
                .address());
        addresses.add(ssh.address());
        catalog.extensions(FactProvider.class)
                .forEach(provider -> addresses.addAll(provider.listAddresses(facts, host.name())));
        addresses.removeIf(
                address -> !OutputPolicy.current().listSecretsIn(address).isEmpty());
        return List.copyOf(addresses);
    }
}
