package dev.runbook.survey;

import dev.runbook.backup.bundle.HostArchive;
import dev.runbook.etcd.aftercare.SiteObjects;
import dev.runbook.etcd.config.ConfigProblem;
import dev.runbook.etcd.config.MemberConfig;
import dev.runbook.etcd.config.StaticPodManifest;
import dev.runbook.etcd.identity.PeerUrl;
import dev.runbook.facts.EncryptionAtRest;
import dev.runbook.facts.FileFacts;
import dev.runbook.model.Attributes;
import dev.runbook.model.KubeadmFiles;
import dev.runbook.model.Need;
import dev.runbook.model.Secret;
import dev.runbook.model.UrlHost;
import dev.runbook.needs.FileFlags;
import dev.runbook.needs.Needs;
import dev.runbook.needs.PodNeeds;
import dev.runbook.needs.StaticPod;
import dev.runbook.node.NodeUnreachable;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The host of a control plane after which new ones are made: one of a backup, or one that serves. It holds private keys. */
final class ModelHost {
    static final String ADMIN = KubeadmFiles.FOLDER + "/admin.conf";
    static final String API_SERVER = "kube-apiserver";
    static final List<String> OF_KUBELET = List.of(
            KubeadmFiles.KUBELET, "/var/lib/kubelet/kubeadm-flags.env", "/var/lib/kubelet/instance-config.yaml");

    /** As an admission configuration names further files. */
    private static final Pattern NAMED = Pattern.compile(KubeadmFiles.FOLDER + "(/[\\w-][\\w.-]*)+");

    /** Lines that say where the host itself is. In others its address is that of something else, such as a proxy or the issuer of tokens. */
    private static final Pattern OF_ITSELF = Pattern.compile(
            "--([\\w-]*(advertise|listen|bind)[\\w-]*|address|etcd-servers)=|^\\s*(host|address|healthzBindAddress):|kubeadm\\.kubernetes\\.io/");

    private final String host;
    private final FileSource source;
    private final SortedMap<String, FileFacts> files = new TreeMap<>();
    private final List<FileFacts> additionalPods = new ArrayList<>();
    private final Needs needs = new Needs();
    private final MemberConfig member;

    /** Reads those of some files that are there. */
    @FunctionalInterface
    interface FileSource {
        List<FileFacts> read(List<String> paths) throws NodeUnreachable;

        /** Returns the exact bytes of a file that {@link #read} returned. A source that can hold binary files overrides this. */
        default byte[] content(FileFacts file) {
            return file.text().getBytes(StandardCharsets.UTF_8);
        }
    }

    /** @throws ConfigProblem when it is not as kubeadm makes a stacked host */
    ModelHost(String host, FileSource source) throws ConfigProblem, NodeUnreachable {
        this.host = host;
        this.source = source;
        read(source, Stream.of(KubeadmFiles.NEEDED, OF_KUBELET, List.of(ADMIN)).flatMap(List::stream));
        var obstacle = KubeadmFiles.obstacle(files.keySet(), text(KubeadmFiles.API_SERVER));
        if (obstacle.isPresent()) {
            throw new ConfigProblem(obstacle.get());
        }
        HostSurvey.PODS.forEach(pod -> PodNeeds.add(needs, pod, text(manifest(pod)), Optional.empty()));
        if (flag("advertise-address").isEmpty()) {
            throw new ConfigProblem("the flags of its API server cannot be read");
        }
        member = MemberConfig.fromManifest(manifest("etcd"), StaticPodManifest.parse(text(manifest("etcd"))));
        read(
                source,
                needs.all().stream()
                        .filter(need -> need instanceof Need.AtPath path && path.isOwnFile())
                        .map(Need::describe)
                        .filter(ModelHost::isShared));
        for (int known = 0; known < files.size(); ) {
            known = files.size();
            read(
                    source,
                    shared().stream()
                            .flatMap(file -> NAMED.matcher(file.text()).results())
                            .map(MatchResult::group)
                            .filter(ModelHost::isShared));
        }
        encryption().flatMap(EncryptionAtRest::text).stream()
                .flatMap(text -> Needs.socketsIn(text.reveal()))
                .forEach(socket -> needs.path(API_SERVER, Need.Shape.SOCKET, socket, Optional.empty()));
    }

    static FileSource in(HostArchive archive) {
        return new FileSource() {
            @Override
            public List<FileFacts> read(List<String> wanted) {
                return archive.paths().stream()
                        .filter(path -> wanted.contains(path.path()))
                        .flatMap(path -> archive.text(path.path()).stream()
                                .map(text -> new FileFacts(
                                        path.path(),
                                        text,
                                        path.target().isPresent() ? Attributes.PRIVATE_FILE : path.attributes())))
                        .toList();
            }

            @Override
            public byte[] content(FileFacts file) {
                return archive.bytes(file.path()).orElseThrow();
            }
        };
    }

    /** Reads the static pods other than those of the control plane. Paths that the kubelet does not load are ignored. */
    void readAdditionalPods(Stream<String> paths) throws NodeUnreachable {
        var candidates = paths.filter(path -> path.matches(KubeadmFiles.MANIFESTS + "/[^./][^/]*") && !provides(path))
                .toList();
        for (var file : source.read(candidates)) {
            // A forgotten copy of a control plane manifest must not start a second instance of that component.
            if (StaticPod.read(file.text())
                    .filter(pod -> HostSurvey.PODS.stream().noneMatch(pod::isNamed))
                    .isPresent()) {
                additionalPods.add(file);
            }
        }
    }

    List<FileFacts> additionalPods() {
        return List.copyOf(additionalPods);
    }

    /** Returns the bytes that a new host gets for one of the {@link #shared} files. */
    byte[] contentFor(FileFacts file, String name, String address) {
        return OF_KUBELET.contains(file.path())
                ? adapted(file.path(), name, address).getBytes(StandardCharsets.UTF_8)
                : source.content(file);
    }

    private void read(FileSource source, Stream<String> paths) throws NodeUnreachable {
        source.read(paths.distinct().filter(path -> !files.containsKey(path)).toList())
                .forEach(file -> files.put(file.path(), file));
    }

    private static boolean isShared(String path) {
        return !KubeadmFiles.ISSUED.contains(path)
                && !path.equals(KubeadmFiles.SUPER_ADMIN)
                && !path.startsWith(KubeadmFiles.MANIFESTS);
    }

    static String manifest(String pod) {
        return KubeadmFiles.MANIFESTS + "/" + pod + ".yaml";
    }

    String host() {
        return host;
    }

    /** kubeadm names a member as its node. */
    String nodeKey() {
        return "/registry/minions/" + member.name();
    }

    MemberConfig member() {
        return member;
    }

    /** Empty for a file that it does not have. */
    String text(String path) {
        return Optional.ofNullable(files.get(path)).map(FileFacts::text).orElse("");
    }

    /** What a new host gets a copy of. */
    List<FileFacts> shared() {
        return files.values().stream().filter(file -> isShared(file.path())).toList();
    }

    /** Whether a new host gets this file, or one of its own in its place. */
    boolean provides(String path) {
        return files.containsKey(path) || KubeadmFiles.ISSUED.contains(path) || path.equals(KubeadmFiles.SUPER_ADMIN);
    }

    /** What a new host must have itself. */
    List<Need> needs() {
        return needs.all().stream()
                .filter(need -> !provides(need.describe())
                        && files.keySet().stream().noneMatch(path -> path.startsWith(need.describe() + "/")))
                .toList();
    }

    /** Of its API server. */
    Optional<String> flag(String name) {
        return needs.flagsOf(API_SERVER).stream()
                .filter(flag -> flag.name().equals(name))
                .map(FileFlags.Flag::value)
                .reduce((_, last) -> last);
    }

    String address() {
        return flag("advertise-address").orElseThrow();
    }

    int port() {
        return flag("secure-port").map(Integer::parseInt).orElse(6443);
    }

    /** Under which others reach its API server and its member. */
    List<String> addresses() {
        return Stream.concat(
                        Stream.of(address()),
                        member.initialAdvertisePeerUrls().stream().map(url -> new PeerUrl(url).host()))
                .distinct()
                .toList();
    }

    /** In words, where it has more than one. */
    Optional<String> otherAddresses() {
        return addresses().size() > 1
                ? Optional.of("its API server and its member at " + addresses())
                : OF_KUBELET.stream()
                        .flatMap(path -> Pattern.compile("--node-ip=[\\w.:]+,[\\w.:]+")
                                .matcher(text(path))
                                .results())
                        .map(MatchResult::group)
                        .findFirst();
    }

    /** Where clients reach the API, by the value of cluster-info, else by the administrator's kubeconfig. */
    String endpoint(Optional<byte[]> clusterInfo) {
        return clusterInfo
                .flatMap(value -> SiteObjects.server(new String(value, StandardCharsets.ISO_8859_1)))
                .or(() -> SiteObjects.server(text(ADMIN)))
                .map(server -> server.matches(".*:\\d+") ? server : server + ":443")
                .orElseGet(() -> UrlHost.of(address()) + ":" + port());
    }

    static String hostOf(String endpoint) {
        return UrlHost.plain(endpoint.substring(0, endpoint.lastIndexOf(':')));
    }

    Optional<EncryptionAtRest> encryption() {
        return needs.encryptionConfigurations().stream()
                .findFirst()
                .map(path -> new EncryptionAtRest(
                        path, Optional.ofNullable(files.get(path)).map(file -> new Secret(file.text()))));
    }

    /** @param name within the folder of certificates */
    X509Certificate certificate(String name) throws ConfigProblem {
        var path = KubeadmFiles.PKI + "/" + name;
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(text(path).getBytes(StandardCharsets.US_ASCII)));
        } catch (CertificateException e) {
            throw new ConfigProblem(path + " is no certificate: " + e.getMessage());
        }
    }

    /** A manifest, or a file of the kubelet, for another host. */
    String adapted(String path, String name, String address) {
        var own = SiteObjects.anyOf(addresses());
        return text(path)
                .lines()
                .filter(line -> !line.startsWith("providerID:"))
                .map(line -> OF_ITSELF.matcher(line).find() ? own.matcher(line).replaceAll(address) : line)
                .map(line -> line.replaceAll("(--hostname-override=)[\\w.-]+", "$1" + name)
                        .replaceAll("(--node-ip=)[\\w.:,]+", "$1" + address)
                        .replaceAll("--provider-id=[^\\s\"]+", ""))
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
