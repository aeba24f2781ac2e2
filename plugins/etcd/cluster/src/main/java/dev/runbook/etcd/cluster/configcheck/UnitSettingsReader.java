package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault.Certainty;
import dev.runbook.etcd.core.config.EtcdConfigFile;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.SystemdUnit;
import dev.runbook.etcd.core.config.startup.EtcdFlags;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the settings of a systemd unit: its drop-ins, its directives, its environment and its command line. */
record UnitSettingsReader(ComponentConfiguration configuration, SystemdUnitFacts unit) {
    private static final Pattern DIRECTIVE = Pattern.compile("(?m)^[ \\t]*([A-Z]\\w+)[ \\t]*=(.*)$");

    /** The directives that have no effect, or whose effect is read from systemd. */
    private static final Set<String> SKIPPED =
            Set.of("Description", "Documentation", "ExecStart", "Environment", "EnvironmentFile");

    private static final String CONFIG_FILE = "config-file";

    /** A package's unit sets defaults, which a configuration file is meant to replace. */
    private static final Pattern PACKAGED_UNIT = Pattern.compile("(/usr)?/lib/");

    /** Parses what systemctl prints about several units, and skips the units that do not exist. */
    static Map<String, SystemdUnitFacts> parseUnits(String output) {
        var units = new HashMap<String, SystemdUnitFacts>();
        for (var block : output.split("\n\n", -1)) {
            var properties = DIRECTIVE
                    .matcher(block)
                    .results()
                    .collect(Collectors.toMap(
                            line -> line.group(1), line -> line.group(2), (first, second) -> first + "\n" + second));
            var name = properties.get("Id");
            if (name != null && !"not-found".equals(properties.get("LoadState"))) {
                units.put(name, new SystemdUnitFacts(name, properties, false));
            }
        }
        return units;
    }

    void read() {
        var texts = new LinkedHashMap<String, String>();
        var fragment = unit.properties().getOrDefault("FragmentPath", unit.unit());
        // The drop-in with which a run keeps a unit stopped is not part of the host's own configuration.
        var dropIns = unit.listUnitsIn("DropInPaths").stream()
                .filter(path -> !path.endsWith("runbook-hold.conf"))
                .toList();
        // The names of the drop-ins that a run writes contain the ID of the run.
        dropIns.stream()
                .filter(path -> !path.contains("runbook-"))
                .forEach(path -> configuration.add(ComponentSetting.ofDropIn(path)));
        Stream.concat(Stream.of(fragment), dropIns.stream()).forEach(path -> texts.put(path, readText(path)));
        texts.forEach((path, text) -> SystemdUnit.listDirectives(text).stream()
                .filter(directive -> !SKIPPED.contains(directive.name()))
                .forEach(directive -> configuration.add(directive.name(), directive.value(), path)));
        var state = unit.properties().getOrDefault("LoadState", "loaded");
        if (!state.equals("loaded")) {
            boolean isMasked = state.equals("masked");
            configuration.addFault(
                    isMasked ? ConfigurationFault.UNIT_MASK : "LoadState",
                    texts.lastEntry().getKey(),
                    Certainty.CERTAIN,
                    "systemd cannot start " + unit.unit() + ", whose LoadState is " + state,
                    isMasked ? "unmask the unit" : "correct the unit file and its drop-ins");
            return;
        }
        var service = SystemdUnit.tryParseSystemctlShowOutput(unit.formatProperties());
        service.stream()
                .flatMap(found -> found.environmentFiles().stream())
                .forEach(file -> texts.put(file.path(), readText(file.path())));
        var environment = service.map(found -> found.readEnvironment(texts)).orElse(Map.of());
        UnaryOperator<String> findFile = word -> texts.reversed().entrySet().stream()
                .filter(file -> file.getValue().contains(word))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(fragment);
        boolean isEtcd = configuration.component().equals(ComponentConfiguration.ETCD);
        if (service.isPresent() && !(isEtcd && readEtcdSettings(service.get(), environment, findFile))) {
            configuration.addCommandLine(service.get().expandCommand(environment), findFile);
        }
        new TreeMap<>(environment).forEach((name, value) -> {
            boolean becomesFlags =
                    unit.properties().getOrDefault("ExecStart", "").contains(name) || name.startsWith("ETCD");
            if (!becomesFlags) {
                configuration.add("env[" + name + "].value", value, findFile.apply(name + "="));
            }
        });
    }

    /**
     * Reads etcd's settings from its flags and variables, or from its configuration file, even if etcd would reject
     * them. Returns false if the unit does not start etcd in a known way.
     */
    private boolean readEtcdSettings(
            SystemdUnit service, Map<String, String> environment, UnaryOperator<String> findFile) {
        Map<String, String> flags;
        Map<String, String> all;
        try {
            flags = service.resolveFlags(environment);
            all = new TreeMap<>(service.resolveFlagsAndVariables(environment));
        } catch (MemberConfigException _) {
            return false;
        }
        UnaryOperator<String> spell = name -> flags.containsKey(name) ? "--" + name : EtcdFlags.toVariableName(name);
        var words = service.expandCommand(environment);
        var path = all.getOrDefault(CONFIG_FILE, "");
        if (path.isEmpty()) {
            configuration.addCommandLine(words, findFile);
            all.forEach((name, value) -> configuration.add("--" + name, value, findFile.apply(spell.apply(name))));
            return true;
        }
        configuration.addCommandLine(
                words.stream().takeWhile(word -> !word.startsWith("-")).toList(), findFile);
        configuration.add("--" + CONFIG_FILE, path, findFile.apply(spell.apply(CONFIG_FILE)));
        readConfigFile(path).ifPresent(used -> {
            used.forEach((name, value) -> configuration.add("--" + name, value, path));
            all.forEach((name, value) -> {
                var file = findFile.apply(spell.apply(name));
                if (isLost(name, value, used) && !PACKAGED_UNIT.matcher(file).lookingAt()) {
                    configuration.add(ComponentSetting.ofIgnored(spell.apply(name), value, file));
                }
            });
        });
        return true;
    }

    /** Returns whether a setting next to the configuration file would change how a member with data runs. */
    private static boolean isLost(String name, String value, Map<String, String> used) {
        var inFile = used.getOrDefault(name, "");
        return EtcdFlags.isKnown(name)
                && !name.equals(CONFIG_FILE)
                && !name.startsWith("initial-cluster")
                && !value.equals(
                        EtcdFlags.isBoolean(name)
                                ? EtcdFlags.normalizeBoolean(inFile).orElse(inFile)
                                : inFile);
    }

    private Optional<Map<String, String>> readConfigFile(String path) {
        try {
            return Optional.of(
                    new TreeMap<>(EtcdConfigFile.parse(readText(path)).flags()));
        } catch (MemberConfigException _) {
            // The facts of the member report a file that is missing or invalid.
            return Optional.empty();
        }
    }

    private String readText(String path) {
        return configuration.resources().lookUpFile(path).text().orElse("");
    }
}
