package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.facts.HostFacts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the settings of a component in which a host differs from all its peers, while the peers agree with each other. */
record PeerComparison(ClusterView cluster, String component, HostFacts host, List<HostFacts> peers) {
    /** The settings that record how a host joined the cluster, and therefore differ in a healthy cluster. */
    private static final Pattern HISTORICAL =
            Pattern.compile("--(initial-cluster.*|provider-id|node-labels)|providerID");

    /** The settings that identify a host. Two hosts must not have the same value. */
    private static final Pattern IDENTIFYING =
            Pattern.compile("--(name|hostname-override|node-ip|.*advertise-(address|.*urls))");

    private static final Pattern ADDRESS = Pattern.compile("\\d+(?:\\.\\d+){3}|[0-9a-fA-F]*(?::[0-9a-fA-F]*){2,7}");

    /**
     * A setting that differs. At least one side has the setting, and {@code theirs} is from the first peer.
     *
     * @param isMajority whether at least half of the hosts agree with the peers. Only then may their setting be copied.
     * @param wanted the value of the peers with this host's address, or empty if there is no such value
     * @param template the value of the peers with placeholders, if that value contains their own names or addresses
     */
    record Difference(
            String component,
            Optional<ComponentSetting> own,
            Optional<ComponentSetting> theirs,
            List<String> peers,
            boolean isMajority,
            Optional<String> wanted,
            Optional<String> template) {
        ComponentSetting setting() {
            return own.or(() -> theirs).orElseThrow();
        }

        String name() {
            return setting().name();
        }

        String file() {
            return setting().file();
        }

        String describe() {
            var here = own.map(ComponentSetting::formatValue).orElse("not set");
            var there =
                    template.or(() -> theirs.map(ComponentSetting::formatValue)).orElse("not set");
            return "In " + component + ", " + setting().name()
                    + (here.equals(there) ? " is not the same as on " : " is " + here + ", but is " + there + " on ")
                    + String.join(", ", peers) + ".";
        }
    }

    PeerComparison {
        peers = peers.stream()
                .filter(peer -> !listSettings(cluster, peer, component).isEmpty())
                .toList();
    }

    private static List<ComponentSetting> listSettings(ClusterView cluster, HostFacts host, String component) {
        return cluster.configurationOf(host).settings().getOrDefault(component, List.of());
    }

    /** Returns the differences in the selected settings. If a path differs, it stands for the content of its file. */
    List<Difference> findDifferences(Predicate<ComponentSetting> isSelected) {
        if (peers.isEmpty() || listSettings(cluster, host, component).isEmpty()) {
            return List.of();
        }
        return Stream.of(host, peers.getFirst())
                .flatMap(each -> listSettings(cluster, each, component).stream())
                .filter(isSelected)
                .map(ComponentSetting::name)
                .distinct()
                .filter(HISTORICAL.asMatchPredicate().negate())
                .flatMap(name -> compare(name).stream())
                .flatMap(found -> traceToOrigin(found).stream())
                .distinct()
                .toList();
    }

    /** Follows a difference up the chain of files that refer to each other, as far as the references differ too. */
    private Optional<Difference> traceToOrigin(Difference difference) {
        var visited = new HashSet<String>();
        var origin = difference;
        // The fields of a file are untrusted, and may be named like the setting that refers to the file.
        while (visited.add(origin.setting().name())) {
            origin = compare(origin.setting().parent()).orElse(origin);
        }
        return Optional.of(origin).filter(this::isReadableOnBothSides);
    }

    private boolean isReadableOnBothSides(Difference difference) {
        return Stream.of(host, peers.getFirst())
                .allMatch(each -> listSettings(cluster, each, component).stream()
                        .anyMatch(setting ->
                                setting.parent().equals(difference.setting().parent())));
    }

    private Optional<Difference> compare(String name) {
        var first = peers.getFirst();
        if (peers.stream().anyMatch(peer -> isEquivalent(name, host, peer))
                || (find(host, name).isPresent()
                        && !peers.stream().allMatch(peer -> isEquivalent(name, first, peer)))) {
            return Optional.empty();
        }
        var theirs = findValue(first, name);
        var identical = peers.stream().filter(peer -> isEquivalent(name, first, peer));
        var voters = new ArrayList<>(cluster.reachableHosts());
        voters.removeIf(other -> listSettings(cluster, other, component).isEmpty());
        boolean isMissing = find(host, name).isEmpty();
        long votes = voters.stream()
                .filter(other -> isMissing ? find(other, name).isPresent() : isEquivalent(name, first, other))
                .count();
        var wanted = find(first, name)
                .filter(setting -> !setting.isSecret() && !setting.value().isEmpty())
                .map(setting -> setting.value().replace(addressOf(first), addressOf(host)))
                .filter(value -> normalize(host, value).equals(normalize(first, theirs.orElseThrow())));
        // A setting such as --name must differ between hosts. A peer's value is recommended only if it contains the
        // peer's address, which has been replaced with the address of this host.
        if (IDENTIFYING.matcher(name).matches() && (wanted.isEmpty() || wanted.equals(theirs))) {
            return Optional.empty();
        }
        var template =
                theirs.map(value -> replaceIdentity(first, value)).filter(value -> !theirs.equals(Optional.of(value)));
        var names = identical.map(HostFacts::host).toList();
        return Optional.of(new Difference(
                component, find(host, name), find(first, name), names, 2 * votes >= voters.size(), wanted, template));
    }

    private String addressOf(HostFacts on) {
        return cluster.evidence().addresses().getOrDefault(on.host(), on.host());
    }

    private Optional<ComponentSetting> find(HostFacts on, String name) {
        return cluster.configurationOf(on).find(component, name);
    }

    private Optional<String> findValue(HostFacts on, String name) {
        return find(on, name).map(ComponentSetting::value);
    }

    private boolean isEquivalent(String name, HostFacts first, HostFacts second) {
        return findValue(first, name).equals(findValue(second, name))
                || findValue(first, name)
                        .map(value -> normalize(first, value))
                        .equals(findValue(second, name).map(value -> normalize(second, value)));
    }

    /** Ignores a host's own names and addresses, and the order of a list. */
    private List<String> normalize(HostFacts on, String value) {
        return Stream.of(replaceIdentity(on, value).split(",", -1)).sorted().toList();
    }

    /** Replaces a host's names and addresses with placeholders. A member and a node keep their names if a host is renamed. */
    private String replaceIdentity(HostFacts on, String value) {
        var configuration = cluster.configurationOf(on);
        var hostname = on.identity().hostname();
        var own = new ArrayList<>(List.of(hostname, on.host(), hostname.replaceFirst("\\..*", "")));
        on.member().ifPresent(member -> own.add(member.name()));
        NodeNameChecks.findCertifiedName(configuration).ifPresent(own::add);
        var names = own.stream()
                .filter(name -> !name.isEmpty())
                .sorted(Comparator.comparingInt(String::length).reversed())
                .map(Pattern::quote)
                .collect(Collectors.joining("|"));
        Predicate<String> isOwn = word -> configuration.hasAddress(word) || word.equals(addressOf(on));
        return ADDRESS.matcher(value)
                .replaceAll(found -> isOwn.test(found.group()) ? "<address>" : found.group())
                .replaceAll("(?i)(?<![a-z0-9])(?:" + names + ")(?![a-z0-9])", "<host>");
    }
}
