package dev.runbook.system;

import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.HostQueryResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The goal of a step such as {@code package}, {@code sysctl} or {@code mount}. The host compares the goal with its
 * state, once for the plan and again before it acts. The entry points are in {@code change.sh}.
 *
 * @param options the values that the shell functions read as {@code system_opt_NAME}
 */
record SystemChange(Kind kind, String description, Map<String, String> options) {
    /** The script of all actions that share the functions of {@code revert.sh}. */
    static final ShellScript SCRIPT = ShellScript.of(
            SystemChange.class,
            "change.sh",
            "snapshot.sh",
            "revert.sh",
            "moves.sh",
            "finished.sh",
            "command-files.sh",
            "enablement.sh",
            "accounts.sh",
            "sysctl.sh",
            "settings.sh",
            "modules.sh",
            "mounts.sh",
            "apt-keys.sh",
            "locales.sh",
            "tempfiles.sh",
            "packages.sh",
            "package-units.sh",
            "apt.sh",
            "dnf.sh");

    enum Kind {
        PACKAGE,
        SYSCTL,
        USER,
        GROUP,
        MODULE,
        SELECTION,
        KEY,
        MOUNT,
        HOSTNAME,
        LOCALE,
        TEMPFILE,
        LISTS
    }

    SystemChange {
        // A journal on a host is untrusted, and the names become names of shell variables.
        if (!options.keySet().stream().allMatch(name -> name.matches("[a-z_]+"))) {
            throw new IllegalArgumentException(
                    "the name of an option may contain only lowercase letters and underscores");
        }
        options = Collections.unmodifiableMap(new TreeMap<>(options));
    }

    static SystemChange of(Kind kind, String description, String name, Enum<?> state) {
        return new SystemChange(kind, description, Map.of("name", name, "state", toWord(state)));
    }

    static String toWord(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    SystemChange with(String name, String value) {
        var all = new TreeMap<>(options);
        all.put(name, value);
        return new SystemChange(kind, description, all);
    }

    SystemChange withOptional(String name, Optional<?> value) {
        return value.map(present -> with(name, present.toString())).orElse(this);
    }

    SystemChange withFlag(String name, boolean isSet) {
        return isSet ? with(name, "yes") : this;
    }

    /** Adds variables for the package manager, each as one line {@code NAME=VALUE}. */
    SystemChange withEnvironment(List<String> assignments) {
        return assignments.isEmpty() ? this : with("environment", String.join("\n", assignments));
    }

    String getOption(String name) {
        return options.getOrDefault(name, "");
    }

    ShellCall call(String function, Optional<String> record, Duration timeout) {
        var arguments = new ArrayList<>(List.of(toWord(kind)));
        record.ifPresent(arguments::add);
        options.forEach((name, value) -> arguments.add(name + "=" + value));
        arguments.add("timeout=" + Math.max(1, timeout.toSeconds()));
        return SCRIPT.call(function, arguments);
    }

    /** Returns the paths that stand for the change. The files of a package are unknown until it is downloaded. */
    List<String> listPaths() {
        return switch (kind) {
            case PACKAGE -> List.of("/var/lib/dpkg/status", "/var/lib/rpm");
            case SYSCTL -> List.of(getOption("file"));
            case USER, GROUP -> List.of("/etc/passwd", "/etc/group");
            case MODULE -> List.of("/etc/modules-load.d", "/etc/modprobe.d");
            case SELECTION -> List.of("/var/lib/dpkg/status");
            case KEY -> List.of(options.getOrDefault("keyring", "/etc/apt/trusted.gpg.d"));
            // The mount point may be read-only, which does not prevent a remount.
            case MOUNT -> List.of(getOption("fstab"));
            case TEMPFILE -> List.of(getOption("name"));
            case LISTS -> List.of();
            case HOSTNAME -> List.of("/etc/hostname");
            case LOCALE -> List.of("/etc/locale.gen");
        };
    }

    /** Returns the entries of {@link SimulatedHost#state()} that differ from the goal. An empty value means no entry. */
    Map<String, String> findSimulatedDifferences(SimulatedHost host) {
        var goal = new TreeMap<String, String>();
        for (var name : getOption("name").split(" ", -1)) {
            var nameAndVersion = name.split("=", 2);
            var key = "system " + toWord(kind) + " " + nameAndVersion[0];
            var value = switch (kind) {
                case PACKAGE ->
                    nameAndVersion.length == 2
                            ? nameAndVersion[1]
                            : host.state().getOrDefault(key, "present");
                case SYSCTL -> "=" + getOption("value");
                case USER, GROUP, MODULE, SELECTION, KEY, MOUNT, HOSTNAME, LOCALE, TEMPFILE -> getOption("state");
                case LISTS -> "current";
            };
            goal.put(key, getOption("state").equals("absent") ? "" : value);
        }
        goal.entrySet().removeIf(entry -> entry.getValue().equals(host.state().getOrDefault(entry.getKey(), "")));
        return goal;
    }

    /** Prints a line for each difference between the host and the goal, and fails if the goal cannot be reached. */
    record DifferenceQuery(SystemChange change) implements PluginQuery {
        @Override
        public ShellCall call() {
            return change.call("system_plan", Optional.empty(), Duration.ofMinutes(1));
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.TextResult(
                    change.findSimulatedDifferences(host).isEmpty() ? "" : "assuming that the host needs this change");
        }
    }
}
