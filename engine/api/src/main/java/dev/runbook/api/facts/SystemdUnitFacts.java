package dev.runbook.api.facts;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Facts about an existing systemd unit, with its properties as printed by {@code systemctl show}. */
public record SystemdUnitFacts(String unit, Map<String, String> properties, boolean dropInFolderExists) {
    private static final Set<String> RUNNING = Set.of("active", "activating", "deactivating", "reloading");

    public SystemdUnitFacts {
        properties = Map.copyOf(properties);
    }

    /** Returns the directory under /etc/systemd/system that holds the unit's drop-in files. */
    public String dropInDirectory() {
        return "/etc/systemd/system/" + unit + ".d";
    }

    /** Formats the properties as {@code systemctl show} prints them, with one line per value. */
    public String formatProperties() {
        var text = new StringBuilder();
        properties.forEach((name, value) -> value.lines()
                .forEach(line -> text.append(name).append('=').append(line).append('\n')));
        return text.toString();
    }

    /**
     * Returns the unit names in a property such as {@code Names} or {@code RequiredBy}. systemctl prints a name that
     * contains a backslash in double quotes, with the backslash doubled.
     */
    public List<String> listUnitsIn(String property) {
        return Arrays.stream(properties.getOrDefault(property, "").split("\\s+"))
                .filter(name -> !name.isEmpty())
                .map(name -> name.replace("\"", "").replace("\\\\", "\\"))
                .toList();
    }

    /** Returns the name or the number in {@code User=}, or empty if the unit runs as root. */
    public Optional<String> findUser() {
        var user = properties.getOrDefault("User", "");
        return user.isBlank() || user.equals("root") || user.equals("0") ? Optional.empty() : Optional.of(user);
    }

    /** Returns whether the unit is inactive without having failed. */
    public boolean isStopped() {
        return properties.getOrDefault("ActiveState", "").equals("inactive");
    }

    /**
     * Returns whether the systemd unit is running or starting. Until a service reports that it is ready, its unit is
     * {@code activating}. It is briefly {@code deactivating} each time the start times out and is retried.
     */
    public boolean isActive() {
        return RUNNING.contains(properties.getOrDefault("ActiveState", ""));
    }
}
