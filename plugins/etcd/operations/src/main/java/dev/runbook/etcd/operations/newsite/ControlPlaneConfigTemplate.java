package dev.runbook.etcd.operations.newsite;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.etcd.backup.bundle.HostFileTarArchive;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.EncryptionConfigFile;
import dev.runbook.etcd.cluster.kms.KmsPlugin;
import dev.runbook.etcd.cluster.model.HostNameMatcher;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.prerequisites.FilePathFlags;
import dev.runbook.etcd.cluster.prerequisites.PodPrerequisiteFinder;
import dev.runbook.etcd.cluster.prerequisites.PrerequisiteCollector;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.config.MemberConfig;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPod;
import dev.runbook.etcd.core.config.StaticPodManifest;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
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

/**
 * The configuration of an existing control plane host, which serves as the template for new hosts. It is read from the
 * running host or from a backup. Instances hold private keys.
 */
final class ControlPlaneConfigTemplate {
    static final String ADMIN = KubeadmFiles.DIRECTORY + "/admin.conf";
    static final String API_SERVER = "kube-apiserver";
    static final List<String> KUBELET_FILES = List.of(
            KubeadmFiles.KUBELET, "/var/lib/kubelet/kubeadm-flags.env", "/var/lib/kubelet/instance-config.yaml");

    /** Matches references to other files, such as those in an admission configuration. */
    private static final Pattern FILE_REFERENCE = Pattern.compile(KubeadmFiles.DIRECTORY + "(/[\\w-][\\w.-]*)+");

    /**
     * Matches the configuration lines in which an address identifies the host itself. In other lines, the same address
     * may refer to a proxy or to the issuer of service account tokens.
     */
    private static final Pattern OWN_ADDRESS_LINE = Pattern.compile(
            "--([\\w-]*(advertise|listen|bind)[\\w-]*|address|etcd-servers)=|^\\s*(host|address|healthzBindAddress):|kubeadm\\.kubernetes\\.io/");

    private final String host;
    private final FileSource source;
    private final SortedMap<String, FileFacts> files = new TreeMap<>();
    private final List<FileFacts> additionalPods = new ArrayList<>();
    private final PrerequisiteCollector needs = new PrerequisiteCollector();
    private final MemberConfig member;

    /** Reads the requested files, skipping any that do not exist. */
    @FunctionalInterface
    interface FileSource {
        List<FileFacts> read(List<String> paths) throws NodeUnreachableException;

        /**
         * Returns the exact bytes of a file that {@link #read} returned. Override this method to support binary files.
         */
        default byte[] content(FileFacts file) {
            return file.text().getBytes(StandardCharsets.UTF_8);
        }
    }

    /**
     * Reads the files of the host whose configuration is copied to new hosts. It must be a kubeadm control-plane host
     * with stacked etcd.
     */
    ControlPlaneConfigTemplate(String host, FileSource source) throws MemberConfigException, NodeUnreachableException {
        this.host = host;
        this.source = source;
        read(
                source,
                Stream.of(KubeadmFiles.REQUIRED_FILES, KUBELET_FILES, List.of(ADMIN))
                        .flatMap(List::stream));
        var obstacle =
                KubeadmFiles.findReasonHostCannotBeTemplate(files.keySet(), getFileText(KubeadmFiles.API_SERVER));
        if (obstacle.isPresent()) {
            throw new MemberConfigException(obstacle.get());
        }
        ControlPlaneComponent.ALL.forEach(pod -> PodPrerequisiteFinder.collectPrerequisites(
                needs, pod, getFileText(getManifestPath(pod)), Optional.empty()));
        if (findApiServerFlag("advertise-address").isEmpty()) {
            throw new MemberConfigException("cannot read the flags of the API server");
        }
        member = MemberConfig.fromManifest(StaticPodManifest.parse(getFileText(getManifestPath("etcd"))));
        read(
                source,
                needs.requirements().stream()
                        .filter(need ->
                                need instanceof StartupRequirement.RequiredPath path && path.isHostSpecificFile())
                        .map(StartupRequirement::describe)
                        .filter(ControlPlaneConfigTemplate::isFileCommonToAllHosts));
        for (int known = 0; known < files.size(); ) {
            known = files.size();
            read(
                    source,
                    sharedFiles().stream()
                            .flatMap(file -> FILE_REFERENCE.matcher(file.text()).results())
                            .map(MatchResult::group)
                            .filter(ControlPlaneConfigTemplate::isFileCommonToAllHosts));
        }
        findEncryptionConfig().stream()
                .flatMap(file -> KmsPlugin.list(host, file, Optional.of(getFileText(KubeadmFiles.API_SERVER))).stream())
                .flatMap(plugin -> plugin.socket().stream())
                .filter(socket -> socket.startsWith("/"))
                .forEach(socket -> needs.addPath(
                        API_SERVER, StartupRequirement.RequiredFileType.SOCKET, socket, Optional.empty()));
    }

    static FileSource fromArchive(HostFileTarArchive archive) {
        return new FileSource() {
            @Override
            public List<FileFacts> read(List<String> requested) {
                return archive.paths().stream()
                        .filter(path -> requested.contains(path.path()))
                        .flatMap(path -> archive.readFileText(path.path()).stream()
                                .map(text -> new FileFacts(
                                        path.path(),
                                        text,
                                        path.target().isPresent() ? PathAttributes.PRIVATE_FILE : path.attributes())))
                        .toList();
            }

            @Override
            public byte[] content(FileFacts file) {
                return archive.readFileBytes(file.path()).orElseThrow();
            }
        };
    }

    /** Reads the manifests of static pods other than the control plane, skipping files that the kubelet ignores. */
    void readAdditionalPods(Stream<String> paths) throws NodeUnreachableException {
        var candidates = paths.filter(
                        path -> path.matches(KubeadmFiles.MANIFESTS + "/[^./][^/]*") && !providesFile(path))
                .toList();
        for (var file : source.read(candidates)) {
            // Skip leftover copies of control plane manifests, which would start a second instance of a component.
            if (StaticPod.read(file.text())
                    .filter(pod -> ControlPlaneComponent.ALL.stream().noneMatch(pod::isNamed))
                    .isPresent()) {
                additionalPods.add(file);
            }
        }
    }

    List<FileFacts> additionalPods() {
        return List.copyOf(additionalPods);
    }

    /**
     * Returns the content of a file that is copied to a new host. Kubelet files are adapted to the new name and
     * address.
     */
    byte[] buildFileContentForNewHost(FileFacts file, String name, String address) {
        return KUBELET_FILES.contains(file.path())
                ? adaptFileForHost(file.path(), name, address).getBytes(StandardCharsets.UTF_8)
                : source.content(file);
    }

    private void read(FileSource source, Stream<String> paths) throws NodeUnreachableException {
        source.read(paths.distinct().filter(path -> !files.containsKey(path)).toList())
                .forEach(file -> files.put(file.path(), file));
    }

    private static boolean isFileCommonToAllHosts(String path) {
        return !KubeadmFiles.PER_HOST_CREDENTIALS.contains(path)
                && !path.equals(KubeadmFiles.SUPER_ADMIN)
                && !path.startsWith(KubeadmFiles.MANIFESTS);
    }

    static String getManifestPath(String pod) {
        return KubeadmFiles.MANIFESTS + "/" + pod + ".yaml";
    }

    String host() {
        return host;
    }

    /** Returns the etcd key of the host's Node object. kubeadm gives a member the same name as its node. */
    String getNodeKey() {
        return "/registry/minions/" + member.name();
    }

    MemberConfig member() {
        return member;
    }

    /** Returns the text of a file, or an empty string if the host does not have the file. */
    String getFileText(String path) {
        return Optional.ofNullable(files.get(path)).map(FileFacts::text).orElse("");
    }

    List<FileFacts> sharedFiles() {
        return files.values().stream()
                .filter(file -> isFileCommonToAllHosts(file.path()))
                .toList();
    }

    /** Returns whether a new host receives the given file, either as a copy or as a newly generated file. */
    boolean providesFile(String path) {
        return files.containsKey(path)
                || KubeadmFiles.PER_HOST_CREDENTIALS.contains(path)
                || path.equals(KubeadmFiles.SUPER_ADMIN);
    }

    List<StartupRequirement> findPrerequisites() {
        return needs.requirements().stream()
                .filter(need -> !providesFile(need.describe())
                        && files.keySet().stream().noneMatch(path -> path.startsWith(need.describe() + "/")))
                .toList();
    }

    Optional<String> findApiServerFlag(String name) {
        return needs.getFlags(API_SERVER).stream()
                .filter(flag -> flag.name().equals(name))
                .map(FilePathFlags.CommandLineFlag::value)
                .reduce((_, last) -> last);
    }

    String address() {
        return findApiServerFlag("advertise-address").orElseThrow();
    }

    int port() {
        return findApiServerFlag("secure-port").map(Integer::parseInt).orElse(6443);
    }

    /** Returns the addresses at which other hosts reach this host's API server and etcd member. */
    List<String> addresses() {
        return Stream.concat(
                        Stream.of(address()),
                        member.initialAdvertisePeerUrls().stream().map(url -> new PeerUrl(url).host()))
                .distinct()
                .toList();
    }

    Optional<String> describeMultipleAddresses() {
        return addresses().size() > 1
                ? Optional.of("API server and etcd member at " + addresses())
                : KUBELET_FILES.stream()
                        .flatMap(path -> Pattern.compile("--node-ip=[\\w.:]+,[\\w.:]+")
                                .matcher(getFileText(path))
                                .results())
                        .map(MatchResult::group)
                        .findFirst();
    }

    /**
     * Returns the Kubernetes API endpoint that clients use. The endpoint is read from the {@code cluster-info}
     * ConfigMap, or else from the administrator's kubeconfig.
     */
    String findApiEndpoint(Optional<byte[]> clusterInfo) {
        return clusterInfo
                .flatMap(value ->
                        ControlPlaneObjectRewriter.findServerAddress(new String(value, StandardCharsets.ISO_8859_1)))
                .or(() -> ControlPlaneObjectRewriter.findServerAddress(getFileText(ADMIN)))
                .map(server -> server.matches(".*:\\d+") ? server : server + ":443")
                .orElseGet(() -> UrlHostFormatter.formatHostForUrl(address()) + ":" + port());
    }

    static String parseHost(String endpoint) {
        return UrlHostFormatter.stripBrackets(endpoint.substring(0, endpoint.lastIndexOf(':')));
    }

    Optional<EncryptionConfigFile> findEncryptionConfig() {
        return needs.encryptionConfigurationPaths().stream()
                .findFirst()
                .map(path -> new EncryptionConfigFile(
                        path, Optional.ofNullable(files.get(path)).map(file -> new SensitiveString(file.text()))));
    }

    /** Parses a certificate, given its file name relative to the PKI directory. */
    X509Certificate parseCertificate(String name) throws MemberConfigException {
        var path = KubeadmFiles.PKI + "/" + name;
        try {
            return PemCertificates.parse(getFileText(path)).first();
        } catch (CertificateException e) {
            throw new MemberConfigException(path + " is not a valid certificate: " + e.getMessage());
        }
    }

    /** Returns a manifest or kubelet file, rewritten for a host with the given name and address. */
    String adaptFileForHost(String path, String name, String address) {
        var own = HostNameMatcher.buildHostPattern(addresses());
        return getFileText(path)
                .lines()
                .filter(line -> !line.startsWith("providerID:"))
                .map(line -> OWN_ADDRESS_LINE.matcher(line).find()
                        ? own.matcher(line).replaceAll(address)
                        : line)
                .map(line -> line.replaceAll("(--hostname-override=)[\\w.-]+", "$1" + name)
                        .replaceAll("(--node-ip=)[\\w.:,]+", "$1" + address)
                        .replaceAll("--provider-id=[^\\s\"]+", ""))
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
