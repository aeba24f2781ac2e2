package dev.runbook.etcd.cluster.facts;

import static dev.runbook.api.model.UrlHostFormatter.parseAddress;

import dev.runbook.etcd.cluster.model.EtcdConnectionConfig.ClientCertificate;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig.TlsFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Facts about the API server that runs on a host.
 *
 * @param starter the systemd unit or static pod that starts the API server
 * @param flags the API server's flags that are listed in {@link #FLAGS}, without leading dashes
 * @param hostAddresses the host's IP addresses, or an empty list if they are unknown or not needed
 */
public record ApiServerFacts(String starter, Map<String, String> flags, List<String> hostAddresses) {
    /** The API server flags that are recorded in the facts. */
    public static final Set<String> FLAGS =
            Set.of(("advertise-address bind-address secure-port client-ca-file etcd-compaction-interval etcd-servers"
                            + " etcd-cafile etcd-certfile etcd-keyfile etcd-prefix etcd-servers-overrides"
                            + " kubelet-client-certificate kubelet-client-key authorization-config authorization-mode"
                            + " disable-admission-plugins emulated-version emulation-forward-compatible"
                            + " encryption-provider-config feature-gates runtime-config"
                            + " runtime-config-emulation-forward-compatible service-cluster-ip-range"
                            + " service-node-port-range storage-media-type")
                    .split(" "));

    /** The flags whose values add up if they are repeated. For the other flags, the last value counts. */
    public static final Set<String> LIST_FLAGS = Set.of(
            "authorization-mode", "disable-admission-plugins", "emulated-version", "feature-gates", "runtime-config");

    /**
     * The systemd units through which Kubernetes distributions such as K3s run an embedded API server or manage the API
     * server's pod.
     */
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

    /** Returns the facts about a host's API server, regardless of how it is started. */
    public static Optional<ApiServerFacts> of(HostFacts host) {
        return host.apiServer()
                .or(() -> host.manifest(API_SERVER).map(file -> fromCommandText(API_SERVER, file.text())))
                .or(() -> Optional.ofNullable(host.units().get(API_SERVER + ".service"))
                        .map(unit ->
                                fromCommandText(unit.unit(), unit.properties().getOrDefault("ExecStart", ""))))
                .or(() -> findOtherStarter(host).map(starter -> fromCommandText(starter, "")));
    }

    private static Optional<String> findOtherStarter(HostFacts host) {
        for (var unit : OTHER_STARTERS) {
            if (host.units().containsKey(unit)) {
                return Optional.of(unit);
            }
        }
        for (var container : host.containers()) {
            if (container.name().equals(API_SERVER)) {
                return Optional.of("pod " + container.pod());
            }
        }
        return Optional.empty();
    }

    /** Parses API server flags from a manifest or command line. Used when the effective flags are unknown. */
    private static ApiServerFacts fromCommandText(String starter, String text) {
        var flags = new java.util.HashMap<String, String>();
        FLAG.matcher(text)
                .results()
                .filter(found -> FLAGS.contains(found.group(1)))
                .forEach(found -> flags.put(found.group(1), found.group(2)));
        return new ApiServerFacts(starter, flags, List.of());
    }

    /** Returns whether a run can stop this API server, which requires a static pod or a dedicated systemd unit. */
    public boolean canBeStoppedAutomatically() {
        return starter.equals(API_SERVER) || starter.equals(API_SERVER + ".service");
    }

    public Optional<String> flag(String name) {
        return Optional.ofNullable(flags.get(name));
    }

    /** Returns {@code --etcd-servers} of the host's API server. */
    public static Optional<String> findEtcdServers(HostFacts host) {
        return of(host).flatMap(server -> server.flag("etcd-servers"));
    }

    /** Returns whether the host has an API server that is configured with exactly one etcd endpoint. */
    public static boolean hasSingleEtcdEndpoint(HostFacts host) {
        return findEtcdServers(host).filter(urls -> !urls.contains(",")).isPresent();
    }

    /** Returns the files with which the API server connects to etcd. */
    public TlsFiles findEtcdTlsFiles() {
        return new TlsFiles(flag("etcd-cafile"), findClientCertificate("etcd-certfile", "etcd-keyfile"));
    }

    /** Returns the certificate and the key that two flags name, if both flags are set. */
    public Optional<ClientCertificate> findClientCertificate(String certificateFlag, String keyFlag) {
        return flag(certificateFlag).flatMap(path -> flag(keyFlag).map(key -> new ClientCertificate(path, key)));
    }

    /**
     * Returns the IP addresses that may identify the API server's endpoint lease. This is the advertise address if set,
     * otherwise the bind address, and otherwise all host addresses. The list is empty if the addresses are unknown.
     */
    public List<String> resolveAddresses() {
        return flag("advertise-address")
                .filter(ApiServerFacts::isNonWildcardAddress)
                .or(() -> flag("bind-address").filter(ApiServerFacts::isNonWildcardAddress))
                .map(List::of)
                .orElse(hostAddresses);
    }

    /** Returns the value of {@code --etcd-prefix}, with a leading and a final slash. */
    public String keyPrefix() {
        return ("/" + flag("etcd-prefix").orElse("registry") + "/").replaceAll("/+", "/");
    }

    public boolean hasAddress(String address) {
        return resolveAddresses().stream()
                .anyMatch(candidate -> candidate.equals(address) || isSameAddress(candidate, address));
    }

    private static boolean isNonWildcardAddress(String text) {
        return parseAddress(text).filter(found -> !found.isAnyLocalAddress()).isPresent();
    }

    private static boolean isSameAddress(String one, String other) {
        return parseAddress(one).isPresent() && parseAddress(one).equals(parseAddress(other));
    }
}
