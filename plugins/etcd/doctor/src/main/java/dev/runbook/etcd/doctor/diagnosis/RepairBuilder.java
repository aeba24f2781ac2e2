package dev.runbook.etcd.doctor.diagnosis;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.ETCD;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.doctor.evidence.ComponentState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds the commands that repair the configuration of a host, for the faults whose repair is certain. */
record RepairBuilder(ClusterView cluster, ShellCommandBuilder commands, HostFacts host) {
    /** Matches the values that are safe in a sed expression. */
    private static final Pattern PLAIN_VALUE = Pattern.compile("[\\w/.:,=@*+-]+");

    /** Matches the settings that decide which data a component sees, or which version writes the data. */
    private static final Pattern DATA_SETTING = Pattern.compile(
            ".* (image|--root-dir|root|--etcd-prefix|.*encryption.*)|etcd .*(dir|name|volume|cluster).*");

    /** Edits a manifest, and makes the kubelet read the manifest at once. */
    static List<List<String>> buildManifestEdit(String file, String expression) {
        var sequence = new ArrayList<>(buildEditOfCopy(file, expression));
        sequence.add(ComponentChecks.RESTART_KUBELET);
        return sequence;
    }

    /** Edits a copy outside the manifest directory, because the kubelet would load the temporary file of sed. */
    static List<List<String>> buildEditOfCopy(String file, String expression) {
        var copy = file.replaceFirst("[^/]+/([^/]+)$", "$1.new");
        var edit = List.of("sed", "-E", "-i", expression, copy);
        return List.of(List.of("cp", "-p", file, copy), edit, List.of("mv", copy, file));
    }

    /** Returns the commands that make components read their files again. */
    List<String> formatRestart(Collection<String> components) {
        return formatRestart(components, cluster.hasQuorum());
    }

    /** Returns the same commands. Without {@code waits}, they return before the units are ready. */
    List<String> formatRestart(Collection<String> components, boolean waits) {
        var pods = new ArrayList<String>();
        var units = new LinkedHashSet<String>();
        for (var component : components) {
            if (host.manifest(component).isPresent()) {
                pods.add(component);
                units.add(ControlPlaneComponent.KUBELET_UNIT);
            } else {
                units.add(ComponentState.findUnit(host, component)
                        .map(SystemdUnitFacts::unit)
                        .orElse(ControlPlaneComponent.unitName(component)));
            }
        }
        var lines = new ArrayList<String>();
        if (!pods.isEmpty()) {
            // The command selects processes by name, because a crashing container gets a new ID at every restart.
            // Only the host's network namespace is searched, because a workload may have a process of the same name.
            lines.add(commands.formatAttempt(
                    host,
                    "pkill",
                    "--ns",
                    "1",
                    "--nslist",
                    "net",
                    "-f",
                    "^(/[^ ]*/)?(" + String.join("|", pods) + ") "));
        }
        var restart = new ArrayList<>(List.of("systemctl", "restart"));
        if (!waits) {
            restart.add("--no-block");
        }
        restart.addAll(units);
        lines.add(commands.formatSequence(host.host(), List.of(List.of("systemctl", "daemon-reload"), restart)));
        return lines;
    }

    Optional<NextStep> unmask(ConfigurationFault fault) {
        if (!fault.setting().equals(ConfigurationFault.UNIT_MASK)
                || fault.component().equals(ETCD)) {
            return Optional.empty();
        }
        var unit = ControlPlaneComponent.unitName(fault.component());
        var sequence = List.of(List.of("systemctl", "unmask", unit), List.of("systemctl", "restart", unit));
        return Optional.of(buildStep("Unmask and start " + unit + ".", fault.component(), sequence));
    }

    /** Gives a setting the value that most hosts have, in a manifest or in a file of the kubelet or the runtime. */
    Optional<NextStep> align(PeerComparison.Difference difference) {
        var component = difference.component();
        var setting = difference.setting();
        var own = difference.own().map(ComponentSetting::value);
        var wanted = difference.wanted();
        var key = setting.name().replaceFirst(".*\\.", "");
        var manifest = host.manifest(component).filter(file -> file.path().equals(setting.file()));
        if (!difference.isMajority()
                || setting.kind() != ComponentSetting.Kind.VALUE
                || setting.isSecret()
                || wanted.isPresent() != difference.theirs().isPresent()
                || !Stream.of(key, own.orElse(key), wanted.orElse(key)).allMatch(PLAIN_VALUE.asMatchPredicate())
                || DATA_SETTING.matcher(component + " " + setting.name()).matches()
                || (component.equals(ETCD) && cluster.dataStateOf(host) != ClusterView.MemberDataState.INTACT)
                || ((own.isEmpty() || wanted.isEmpty()) && !(key.startsWith("--") && manifest.isPresent()))) {
            return Optional.empty();
        }
        var find = own.map(value -> "(" + key + "(=|: | = )\"?)" + value.replaceAll("[.*+]", "[$0]") + "(\"| |$)")
                .map(assignment -> wanted.isPresent() ? assignment : "^ *- " + assignment)
                .orElse("^( *- )" + component + "$");
        var edit = wanted.map(value -> "s#" + find
                        + (own.isPresent() ? "#\\1" + value + "\\3#" : "#&\\n\\1" + key + "=" + value + "#"))
                .orElse("\\#" + find + "#d");
        var description =
                wanted.map(value -> "Set " + setting.name() + " to " + value).orElse("Remove " + setting.name())
                        + ", as on " + String.join(", ", difference.peers()) + ".";
        if (ConfigurationChecks.isNodeService(component)) {
            var restart = List.of("systemctl", "restart", ControlPlaneComponent.unitName(component));
            var sequence = List.of(
                    List.of("sed", "-E", "-i", edit, setting.file()), List.of("systemctl", "daemon-reload"), restart);
            return Optional.of(buildStep(description, component, sequence));
        }
        var lines = manifest.stream().flatMap(file -> file.text().lines());
        if (lines.filter(Pattern.compile(find).asPredicate()).count() != 1) {
            return Optional.empty();
        }
        return Optional.of(buildStep(description, component, buildManifestEdit(setting.file(), edit)));
    }

    private NextStep buildStep(String description, String component, List<List<String>> sequence) {
        var command = commands.formatSequence(host.host(), sequence);
        var step = new NextStep(description, List.of(command), component + " restarts on the host, no data loss");
        return new HostChecks(cluster, commands, host).addStaticPodPrecaution(step);
    }
}
