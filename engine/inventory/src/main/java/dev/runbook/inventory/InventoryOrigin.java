package dev.runbook.inventory;

import dev.runbook.formats.jinja.JinjaTemplate;
import dev.runbook.formats.yaml.YamlValue;
import dev.runbook.formats.yaml.YamlValue.Scalar;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** What the hosts of one inventory share to evaluate their variables. It is not a record, so that it prints no secret. */
public final class InventoryOrigin {
    /** The origin of a host that does not come from an inventory. */
    static final InventoryOrigin NONE = new InventoryOrigin(Optional.empty(), Map.of(), Map.of());

    private final Optional<InventoryDecryptor> decryptor;
    private final Map<String, Path> files;
    private final Map<String, InventoryGroup> groups;
    private final Map<String, InventoryHost> hosts = new LinkedHashMap<>();
    private final Map<Scalar, JinjaTemplate> templates = new ConcurrentHashMap<>();

    InventoryOrigin(
            Optional<InventoryDecryptor> decryptor, Map<String, Path> files, Map<String, InventoryGroup> groups) {
        this.decryptor = decryptor;
        this.files = files;
        this.groups = groups;
    }

    void declareHost(String name, List<String> hostGroups, Map<String, YamlValue> variables) {
        hosts.put(
                name,
                new InventoryHost(
                        name, hostGroups, variables, new ConnectionSettingsResult.InvalidSettings(List.of()), this));
    }

    /** Returns the hosts with their variables as written, including passwords, and without connection settings. */
    Inventory toInventory() {
        return new Inventory(List.copyOf(hosts.values()), groups);
    }

    boolean isDeclared(String host, String variable) {
        var declared = hosts.get(host);
        return declared != null && declared.vars().containsKey(variable);
    }

    /** Returns the file in which a host first appears. */
    Optional<Path> findFile(String host) {
        return Optional.ofNullable(files.get(host));
    }

    Optional<Object> decrypt(Scalar value) {
        return decryptor.flatMap(present -> present.decryptValue(value));
    }

    JinjaTemplate parse(Scalar value) {
        return templates.computeIfAbsent(value, JinjaTemplate::parseVariable);
    }
}
