package dev.runbook.facts;

import dev.runbook.model.Answer;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The API server that a host runs.
 *
 * @param starter the unit or static pod that starts it
 * @param flags without dashes, of {@link #FLAGS} those that it has
 * @param hostAddresses the host's own; empty where they are not known, or not needed
 */
public record ApiServerFacts(String starter, Map<String, String> flags, List<String> hostAddresses) {
    /** Flags that are kept. */
    public static final Set<String> FLAGS =
            Set.of(("advertise-address bind-address secure-port client-ca-file etcd-compaction-interval etcd-servers"
                            + " etcd-cafile etcd-certfile etcd-keyfile kubelet-client-certificate kubelet-client-key")
                    .split(" "));

    /** Units that run an API server as a part of their own process, or as a pod that they alone know. */
    public static final List<String> OTHER_STARTERS = List.of(
            "k3s.service",
            "rke2-server.service",
            "k0scontroller.service",
            "snap.microk8s.daemon-kubelite.service",
            "snap.k8s.kube-apiserver.service");

    private static final String API_SERVER = "kube-apiserver";
    private static final Pattern FLAG = Pattern.compile("--([a-z-]+)[= ]([^\\s\"';]+?),?(?=[\\s\"';\\]]|$)");

    public ApiServerFacts {
        flags = Map.copyOf(flags);
        hostAddresses = List.copyOf(hostAddresses);
    }

    /** That of a host, whatever starts it. */
    public static Optional<ApiServerFacts> of(HostFacts host) {
        return host.apiServer()
                .or(() -> host.manifest(API_SERVER).map(file -> written(API_SERVER, file.text())))
                .or(() -> Optional.ofNullable(host.units().get(API_SERVER + ".service"))
                        .map(unit -> written(unit.unit(), unit.properties().getOrDefault("ExecStart", ""))))
                .or(() -> OTHER_STARTERS.stream()
                        .filter(host.units()::containsKey)
                        .map(unit -> written(unit, ""))
                        .findFirst())
                .or(() -> host.containers().stream()
                        .filter(container -> container.name().equals(API_SERVER))
                        .map(Answer.Container::pod)
                        .map(pod -> written("pod " + pod, ""))
                        .findFirst());
    }

    /** As its manifest or command line has them, where no more is known. */
    private static ApiServerFacts written(String starter, String text) {
        var flags = new java.util.HashMap<String, String>();
        FLAG.matcher(text)
                .results()
                .filter(found -> FLAGS.contains(found.group(1)))
                .forEach(found -> flags.put(found.group(1), found.group(2)));
        return new ApiServerFacts(starter, flags, List.of());
    }

    /** Whether stopping the host's API server is a matter of its manifest or its own unit, as a run does it. */
    public boolean isStoppedByRuns() {
        return starter.equals(API_SERVER) || starter.equals(API_SERVER + ".service");
    }

    public Optional<String> flag(String name) {
        return Optional.ofNullable(flags.get(name));
    }

    /**
     * Addresses at which it may keep its lease: the advertised one, else the one that it listens on, else any of the host's own.
     * Empty where they cannot be told.
     */
    public List<String> addresses() {
        return flag("advertise-address")
                .filter(ApiServerFacts::isOneAddress)
                .or(() -> flag("bind-address").filter(ApiServerFacts::isOneAddress))
                .map(List::of)
                .orElse(hostAddresses);
    }

    public boolean isAt(String address) {
        return addresses().stream().anyMatch(own -> own.equals(address) || isSame(own, address));
    }

    private static boolean isOneAddress(String text) {
        return address(text).filter(found -> !found.isAnyLocalAddress()).isPresent();
    }

    private static boolean isSame(String one, String other) {
        return address(one).isPresent() && address(one).equals(address(other));
    }

    /** Never asks for a name. */
    private static Optional<InetAddress> address(String text) {
        try {
            return Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
    }
}
