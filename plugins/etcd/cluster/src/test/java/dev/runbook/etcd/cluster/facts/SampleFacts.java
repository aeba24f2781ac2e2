package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sample facts for healthy three-member clusters, in the form that fact gathering produces. */
public final class SampleFacts {
    public static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
    private static final List<String> TOOLS =
            List.of("sha256sum", "flock", "setsid", "timeout", "dd", "mv", "systemctl");
    private static final List<String> CONTROL_PLANE_COMPONENTS =
            List.of("kube-apiserver", "kube-controller-manager", "kube-scheduler");

    private SampleFacts() {}

    /** Returns a stacked kubeadm cluster with static pods, in which the etcd binaries exist only in the image. */
    public static ClusterFacts stacked() {
        return stacked(3);
    }

    /** Returns a stacked kubeadm cluster with the given number of members. */
    public static ClusterFacts stacked(int size) {
        var hosts = new LinkedHashMap<String, HostFacts>();
        for (int number = 1; number <= size; number++) {
            hosts.put("cp" + number, stackedHost(number, size));
        }
        return new ClusterFacts(
                hosts, Map.of("etcd", List.copyOf(hosts.keySet()), "kube_control_plane", List.copyOf(hosts.keySet())));
    }

    /**
     * Returns a cluster with external etcd and two separate API server hosts. Each member runs as etcd.service with its
     * flags in an environment file, and the etcd tools are installed on the host.
     */
    public static ClusterFacts external() {
        var hosts = new LinkedHashMap<String, HostFacts>();
        for (int number = 1; number <= 3; number++) {
            hosts.put("etcd" + number, externalHost(number));
        }
        for (int number = 8; number <= 9; number++) {
            hosts.put("cp" + number, apiServerHost(number));
        }
        return new ClusterFacts(
                hosts, Map.of("etcd", List.of("etcd1", "etcd2", "etcd3"), "kube_control_plane", List.of("cp8", "cp9")));
    }

    private static HostFacts apiServerHost(int number) {
        var name = "cp" + number;
        return host(
                name,
                "crictl",
                Optional.of(manifests(CONTROL_PLANE_COMPONENTS, number)),
                Map.of("kubelet.service", unit("kubelet.service", Map.of())),
                containers(CONTROL_PLANE_COMPONENTS, name),
                Optional.empty());
    }

    private static ManifestDirectory manifests(List<String> pods, int number) {
        return new ManifestDirectory(
                "/etc/kubernetes/manifests",
                pods.stream()
                        .map(pod -> new FileFacts(
                                "/etc/kubernetes/manifests/" + pod + ".yaml",
                                manifest(pod, number),
                                new PathAttributes("0600", 0, 0)))
                        .toList(),
                List.of(),
                Optional.empty());
    }

    private static List<HostQueryResult.ContainerInfo> containers(List<String> pods, String host) {
        return pods.stream()
                .map(pod -> new HostQueryResult.ContainerInfo(pod + "-id", pod, pod + "-" + host, "image"))
                .toList();
    }

    private static HostFacts stackedHost(int number, int size) {
        var name = "cp" + number;
        var manifests = manifests(
                Stream.concat(Stream.of("etcd"), CONTROL_PLANE_COMPONENTS.stream())
                        .toList(),
                number);
        var member = new MemberFacts(
                name,
                List.of("https://10.0.0." + number + ":2380"),
                List.of("https://10.0.0." + number + ":2379"),
                etcdAccess("/etc/kubernetes/pki/etcd/"),
                new MemberConfigSource.StaticPodSource(manifests.manifests().getFirst()),
                Map.of("name", name, "listen-peer-urls", "http://0.0.0.0:2380"),
                Optional.of("registry.k8s.io/etcd:3.5.16-0"),
                data("/var/lib/etcd", 0),
                Optional.empty(),
                liveMember(
                        number,
                        "cp",
                        size,
                        IntStream.rangeClosed(1, size)
                                .mapToObj(each -> "10.0.0." + each)
                                .toList()));
        return host(
                name,
                "ctr",
                Optional.of(manifests),
                Map.of("kubelet.service", unit("kubelet.service", Map.of())),
                containers(
                        Stream.concat(Stream.of("etcd"), CONTROL_PLANE_COMPONENTS.stream())
                                .toList(),
                        name),
                Optional.of(member));
    }

    private static HostFacts externalHost(int number) {
        var name = "etcd" + number;
        var environment = new FileFacts(
                "/etc/default/etcd",
                "# flags\nETCD_NAME=" + name + "\nETCD_DATA_DIR=/var/lib/etcd/default\nETCD_INITIAL_CLUSTER=" + name
                        + "=https://10.0.0." + number + ":2380\n",
                new PathAttributes("0644", 0, 0));
        var member = new MemberFacts(
                name,
                List.of("https://10.0.0." + number + ":2380"),
                List.of("https://10.0.0." + number + ":2379"),
                etcdAccess("/etc/etcd/pki/"),
                new MemberConfigSource.SystemdUnitSource("etcd.service", List.of(environment), Optional.empty()),
                Map.of("name", name, "listen-peer-urls", "http://0.0.0.0:2380"),
                Optional.empty(),
                data("/var/lib/etcd/default", 104),
                Optional.empty(),
                liveMember(number, "etcd", 3, List.of("10.0.0.8", "10.0.0.9")));
        return host(
                name,
                "etcdutl",
                Optional.empty(),
                Map.of(
                        "etcd.service",
                        unit(
                                "etcd.service",
                                Map.of(
                                        "ExecStart",
                                        "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd ; ignore_errors=no ;"
                                                + " start_time=[n/a] ; }",
                                        "EnvironmentFiles",
                                        "/etc/default/etcd (ignore_errors=yes)"))),
                List.of(),
                Optional.of(member));
    }

    private static HostFacts host(
            String name,
            String tool,
            Optional<ManifestDirectory> manifests,
            Map<String, SystemdUnitFacts> units,
            List<HostQueryResult.ContainerInfo> containers,
            Optional<MemberFacts> member) {
        var tools = new LinkedHashMap<String, HostQueryResult.ToolInfo>();
        TOOLS.forEach(each -> tools.put(each, new HostQueryResult.ToolInfo("/usr/bin/" + each, "")));
        tools.put(tool, new HostQueryResult.ToolInfo("/usr/bin/" + tool, tool + " version: 3.5.16"));
        return new HostFacts(
                name,
                new HostQueryResult.NodeIdentity("root", 0, name, NOW),
                Duration.ZERO,
                tools,
                manifests,
                units,
                containers,
                member,
                List.of(new CertificateFacts("/pki/ca.crt", "CN=ca", NOW.plus(Duration.ofDays(365)), Optional.empty())),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    static SystemdUnitFacts unit(String unit, Map<String, String> properties) {
        var all = new LinkedHashMap<>(properties);
        all.put("LoadState", "loaded");
        all.put("ActiveState", "active");
        return new SystemdUnitFacts(unit, all, false);
    }

    private static EtcdConnectionConfig etcdAccess(String directory) {
        return new EtcdConnectionConfig(
                "127.0.0.1",
                2379,
                Optional.of(new EtcdConnectionConfig.TlsFiles(
                        Optional.of(directory + "ca.crt"),
                        Optional.of(new EtcdConnectionConfig.ClientCertificate(
                                directory + "healthcheck-client.crt", directory + "healthcheck-client.key")))));
    }

    public static DataDirectoryFacts data(String path, int uid) {
        return new DataDirectoryFacts(
                path,
                true,
                new PathAttributes("0700", uid, uid),
                false,
                Optional.empty(),
                1 << 20,
                64 << 20,
                1L << 33,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private static MemberStatusResult liveMember(int number, String prefix, int size, List<String> apiServers) {
        var peers = IntStream.rangeClosed(1, size)
                .mapToObj(peer -> new MemberStatusResult.ClusterMember(
                        "a" + peer, prefix + peer, List.of("https://10.0.0." + peer + ":2380"), false))
                .toList();
        return new MemberStatusResult.ReachableMemberStatus(
                "a" + number, "c1", Optional.of("a1"), "3.5.16", 500, peers, List.of(), apiServers, Optional.empty());
    }

    /** Returns a kubeadm manifest. As on kubeadm's first node, the initial cluster lists only this member. */
    private static String manifest(String pod, int number) {
        if (!pod.equals("etcd")) {
            return "apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - command:\n    - " + pod
                    + "\n    - --advertise-address=10.0.0." + number
                    + (pod.equals("kube-apiserver") ? "" : "\n    - --leader-elect=true") + "\n    name: " + pod + "\n";
        }
        return """
            apiVersion: v1
            kind: Pod
            metadata:
              name: etcd
              namespace: kube-system
            spec:
              containers:
              - command:
                - etcd
                - --name=cp%1$d
                - --data-dir=/var/lib/etcd   # kubeadm's
                - --initial-advertise-peer-urls=https://10.0.0.%1$d:2380
                - --initial-cluster=cp%1$d=https://10.0.0.%1$d:2380
                image: registry.k8s.io/etcd:3.5.16-0
                name: etcd
                volumeMounts:
                - mountPath: /var/lib/etcd
                  name: etcd-data
              hostNetwork: true
              volumes:
              - hostPath:
                  path: /var/lib/etcd
                  type: DirectoryOrCreate
                name: etcd-data
            """.formatted(number);
    }
}
