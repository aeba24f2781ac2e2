package dev.runbook.etcd.cluster.facts.gather;

import static dev.runbook.etcd.cluster.facts.ControlPlaneComponent.KUBELET_UNIT;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.runtime.facts.CachingHostQueryClient;
import dev.runbook.etcd.cluster.containers.RunningContainersQuery;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.core.config.DownwardApiFields;
import dev.runbook.etcd.core.config.EnvironmentFile;
import dev.runbook.etcd.core.config.EtcdUrl;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.SystemdUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Resolves the {@code fieldRef} variables of a static pod to the node name and address that the kubelet uses. */
public final class PodFieldResolver {
    /** The file in which kubeadm stores additional kubelet flags. */
    private static final String KUBEADM_FLAGS = "/var/lib/kubelet/kubeadm-flags.env";

    private static final Pattern NAME = Pattern.compile("--hostname-override[= ]\"?([A-Za-z0-9.-]+)");
    private static final Pattern ADDRESS = Pattern.compile("--node-ip[= ]\"?([0-9a-fA-F.:]+)");
    private static final List<String> UNSPECIFIED = List.of("0.0.0.0", "::");

    private PodFieldResolver() {}

    /** Determines the Kubernetes node's name and address from the running static pods and the kubelet's flags. */
    public static DownwardApiFields resolveNodeNameAndAddress(
            CachingHostQueryClient host, Map<String, SystemdUnitFacts> units) throws NodeUnreachableException {
        var flags = readKubeletFlags(host, Optional.ofNullable(units.get(KUBELET_UNIT)));
        var name = findNodeNameInPods(host).or(() -> findLastFlagValue(NAME, flags));
        if (name.isEmpty() && units.containsKey(KUBELET_UNIT)) {
            // Without --hostname-override, the kubelet uses the host name.
            name = host.getResult(new HostQuery.HostIdentityQuery(), HostQueryResult.NodeIdentity.class)
                    .map(HostQueryResult.NodeIdentity::hostname);
        }
        return new DownwardApiFields(
                name.map(text -> text.toLowerCase(Locale.ROOT)),
                findLastFlagValue(ADDRESS, flags).filter(address -> !UNSPECIFIED.contains(address)));
    }

    /** Derives the node name from a running static pod, whose name ends with the node name. */
    private static Optional<String> findNodeNameInPods(CachingHostQueryClient host) {
        return host.getResult(new RunningContainersQuery(), HostQueryResult.ContainerList.class)
                .flatMap(running -> ControlPlaneComponent.findNodeName(running.containers()));
    }

    private static String readKubeletFlags(CachingHostQueryClient host, Optional<SystemdUnitFacts> kubelet)
            throws NodeUnreachableException {
        var text = new StringBuilder();
        var paths = new ArrayList<>(List.of(KUBEADM_FLAGS));
        // Without a readable unit, the flags are still read from kubeadm-flags.env.
        kubelet.flatMap(facts -> SystemdUnit.tryParseSystemctlShowOutput(facts.formatProperties()))
                .ifPresent(unit -> {
                    text.append(unit.formatCommand()).append('\n');
                    unit.environment()
                            .values()
                            .forEach(value -> text.append(value).append('\n'));
                    unit.environmentFiles().forEach(file -> paths.add(file.path()));
                });
        host.query(paths.stream()
                .distinct()
                .map(CachingHostQueryClient::buildTextQuery)
                .toList());
        for (var path : paths) {
            host.getResult(CachingHostQueryClient.buildTextQuery(path), HostQueryResult.TextResult.class)
                    .ifPresent(file -> EnvironmentFile.parseLeniently(file.text())
                            .values()
                            .values()
                            .forEach(value -> text.append(value).append('\n')));
        }
        return text.toString();
    }

    /** Returns the value of the last occurrence of a flag, which is the one that takes effect. */
    private static Optional<String> findLastFlagValue(Pattern pattern, String flags) {
        return pattern.matcher(flags).results().map(match -> match.group(1)).reduce((_, last) -> last);
    }

    /**
     * Looks up the member's real IP address in the member list, to replace a placeholder in its configured peer URLs.
     */
    static Optional<String> findAddress(MemberStatusResult live, List<String> configured, String placeholder) {
        if (!(live instanceof MemberStatusResult.ReachableMemberStatus status)) {
            return Optional.empty();
        }
        var self = status.members().stream()
                .filter(member -> member.id().equals(status.memberId()))
                .flatMap(member -> member.peerUrls().stream())
                .toList();
        for (var url : configured) {
            for (var known : self) {
                var address = findAddress(url, known, placeholder);
                if (address.isPresent()) {
                    return address;
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> findAddress(String configured, String known, String placeholder) {
        try {
            var one = EtcdUrl.parse(configured);
            var other = EtcdUrl.parse(known);
            return one.host().equals(placeholder) && one.port() == other.port()
                    ? Optional.of(other.host())
                    : Optional.empty();
        } catch (MemberConfigException malformedUrl) {
            return Optional.empty();
        }
    }
}
