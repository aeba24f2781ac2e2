package dev.runbook.engine.language.inventory;

import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.language.inventory.sops.SopsDecryptor;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A host in an inventory, with its direct and indirect groups except {@code all}, and its effective variables. */
public record InventoryHost(
        String name,
        List<String> groups,
        Map<String, YamlValue> vars,
        ConnectionSettingsResult connectionSettings,
        InventoryOrigin origin) {
    /**
     * The name under which {@link #vars} records a variables file that could not be decrypted. Such a file may define
     * any variable, so no variable of the host is known to be undefined. It may override those before this entry.
     */
    public static final String UNREADABLE_FILE = "<unreadable file>";

    /** The variable that accepts a problem of the host for every command. It does not affect what a run does. */
    public static final String ALLOW_VARIABLE = "runbook_allow";

    /**
     * The machine on which runbook runs. It is available as {@code localhost} unless the inventory uses that name.
     * {@link Inventory#findHost} returns it with its variables.
     */
    public static final InventoryHost IMPLICIT_LOCALHOST = new InventoryHost(
            "localhost",
            List.of(),
            Map.of(),
            new ConnectionSettingsResult.ValidSettings(
                    new HostConnectionConfig.LocalConnection(
                            new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation()),
                    List.of()));

    public InventoryHost {
        groups = List.copyOf(groups);
        vars = Collections.unmodifiableMap(new LinkedHashMap<>(vars));
    }

    /** Creates a host that does not come from an inventory file. */
    public InventoryHost(
            String name,
            List<String> groups,
            Map<String, YamlValue> vars,
            ConnectionSettingsResult connectionSettings) {
        this(name, groups, vars, connectionSettings, InventoryOrigin.NONE);
    }

    public InventoryHost withVars(Map<String, YamlValue> others) {
        return new InventoryHost(name, groups, others, connectionSettings, origin);
    }

    /** Returns the host's connection settings, which were validated when the runbook was loaded. */
    public HostConnectionConfig connection() {
        return switch (connectionSettings) {
            case ConnectionSettingsResult.ValidSettings(var connection, var warnings) -> connection;
            case ConnectionSettingsResult.InvalidSettings(var problems) ->
                throw new IllegalStateException("host " + name + " has invalid connection settings: " + problems);
        };
    }

    /** Returns a host variable as text, or empty if it is unset, a list or mapping, encrypted, or cannot be evaluated. */
    public Optional<String> variableText(String variable) {
        if (!(vars.get(variable) instanceof YamlValue.Scalar written)) {
            return Optional.empty();
        }
        try {
            var value = written.isEncryptedOrTemplated()
                    ? new HostVariables(origin.toInventory(), this).evaluateSetting(variable, written)
                    : written;
            return value.isNull() ? Optional.empty() : Optional.of(value.text());
        } catch (JinjaException _) {
            // The variable may need the facts or the variables of a playbook that shares this inventory.
            return Optional.empty();
        }
    }

    /** Returns whether the variable {@link #ALLOW_VARIABLE} is the given problem code, or a list that contains it. */
    public boolean allowsProblem(String code) {
        var value = vars.get(ALLOW_VARIABLE);
        return variableText(ALLOW_VARIABLE).equals(Optional.of(code))
                || (value instanceof YamlValue.Sequence
                        && value.toJavaValue() instanceof List<?> codes
                        && codes.contains(code));
    }

    /** Returns the name of a variables file of this host that cannot be decrypted. Runs sops for a SOPS file. */
    public Optional<String> findLockedFile() {
        var unreadable = Optional.ofNullable(vars.get(UNREADABLE_FILE));
        return unreadable
                .or(() -> vars.values().stream()
                        .flatMap(YamlValue::streamScalars)
                        .filter(value -> SopsDecryptor.isEncryptedValue(value) && !canDecrypt(value))
                        .findFirst())
                .map(value -> value.position().file());
    }

    private boolean canDecrypt(YamlValue.Scalar value) {
        try {
            return origin.decrypt(value).isPresent();
        } catch (JinjaException _) {
            return false;
        }
    }

    public boolean isImplicitLocalhost() {
        return equals(IMPLICIT_LOCALHOST) || origin.isImplicitLocalhost(name);
    }
}
