package dev.runbook.etcd.operations.certificates;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.facts.CertificateFile.CertificateRole;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.prerequisites.PrerequisiteCollector;
import dev.runbook.etcd.core.config.StaticPod;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads the certificates on one host. */
final class HostCertificateScanner {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final int MAX_FILE_BYTES = 256 * 1024;
    private static final List<String> KUBECONFIGS =
            List.of("admin", "super-admin", "kubelet", "controller-manager", "scheduler");
    private static final String KUBELET_KUBECONFIG = KubeadmFiles.DIRECTORY + "/kubelet.conf";
    private static final String SELF_SIGNED = "/var/lib/kubelet/pki/kubelet.crt";
    private static final String ROTATED_SERVING = "/var/lib/kubelet/pki/kubelet-server-current.pem";

    /**
     * A certificate found on the host. A certificate with the role {@link CertificateRole#UNMANAGED} may later be
     * identified as a copy of a control plane certificate, or as belonging to another cluster.
     */
    record FoundCertificate(String path, EncodedCertificate encoded, CertificateRole role) {}

    private record ContainerMount(String container, String path) {}

    private final Node node;
    private final HostFacts host;
    private final boolean worker;
    private final List<FoundCertificate> found = new ArrayList<>();
    private final List<ContainerMount> mounts = new ArrayList<>();
    private final Set<String> seen = new HashSet<>();
    private final List<Problem> problems;

    HostCertificateScanner(Node node, HostFacts host, boolean worker) {
        this.node = node;
        this.host = host;
        this.worker = worker;
        this.problems = new ArrayList<>(host.problems());
    }

    List<FoundCertificate> found() {
        return found;
    }

    List<Problem> problems() {
        return problems;
    }

    /**
     * Returns the containers of non-control-plane static pods that mount the file or a parent directory. Mounts of
     * top-level directories such as /etc are ignored.
     */
    List<String> findContainersMounting(String path) {
        return mounts.stream()
                .filter(mount -> path.equals(mount.path())
                        || (mount.path().lastIndexOf('/') > 0 && path.startsWith(mount.path() + "/")))
                .map(ContainerMount::container)
                .distinct()
                .toList();
    }

    void scanCertificates() throws NodeUnreachableException {
        if (worker) {
            var named = PrerequisiteCollector.findReferencedFiles(readText(KUBELET_KUBECONFIG));
            readCertificateFiles(
                    Stream.concat(Stream.of(KUBELET_KUBECONFIG), named).toList(),
                    encoded -> encoded.isNodeIdentity() ? CertificateRole.KUBELET_CLIENT : CertificateRole.UNMANAGED,
                    true);
        } else {
            readCertificateFiles(listControlPlanePaths(), _ -> CertificateRole.CONTROL_PLANE, true);
        }
        readServingCertificate();
        collectStaticPodMounts();
        var candidates = new ArrayList<>(findHomeKubeconfigs());
        mounts.forEach(mount -> candidates.add(mount.path()));
        // Also check the default path of admin.conf, because a worker may have a copy there.
        candidates.add(KubeadmFiles.ADMIN);
        // These kubeconfigs belong to users and other programs, so do not report a corrupt kubeconfig as a problem with
        // the cluster.
        readCertificateFiles(candidates, _ -> CertificateRole.UNMANAGED, false);
    }

    private Set<String> listControlPlanePaths() {
        var paths = new TreeSet<String>();
        // Collect only the known control plane certificates. Other files in the PKI directories must not be renewed,
        // such as the certificate of a former administrator.
        for (var certificate : host.certificates()) {
            paths.add(certificate.path());
            paths.add(certificate.path().replaceFirst("[^/]*$", "healthcheck-client.crt"));
        }
        KUBECONFIGS.forEach(name -> paths.add(KubeadmFiles.DIRECTORY + "/" + name + ".conf"));
        for (var needed : host.start().orElse(List.of())) {
            if (needed.requirement() instanceof StartupRequirement.RequiredPath file && file.isHostSpecificFile()) {
                paths.add(file.path());
            }
        }
        return paths;
    }

    /** Reads the kubelet's configured serving certificate, because a leftover kubelet.crt may be unused. */
    private void readServingCertificate() throws NodeUnreachableException {
        var configuration = readText(KubeadmFiles.KUBELET);
        var configured = configuration
                .lines()
                .filter(line -> line.startsWith("tlsCertFile:"))
                .flatMap(PrerequisiteCollector::findReferencedFiles)
                .findFirst();
        var path =
                configuration.contains("serverTLSBootstrap: true") ? ROTATED_SERVING : configured.orElse(SELF_SIGNED);
        var chain = readTextFiles(node, List.of(path));
        for (var file : chain.entrySet()) {
            var selfSigned = EncodedCertificate.parseSelfSignedKubeletCertificate(file.getValue());
            if (selfSigned.isPresent() && seen.add(file.getKey())) {
                found.add(new FoundCertificate(file.getKey(), selfSigned.get(), CertificateRole.KUBELET_SELF_SIGNED));
            }
        }
        parseCertificateFiles(
                chain,
                encoded -> encoded.isNodeIdentity() ? CertificateRole.KUBELET_SERVING : CertificateRole.UNMANAGED,
                false);
    }

    private void collectStaticPodMounts() throws NodeUnreachableException {
        var manifests = host.manifests().stream()
                .flatMap(directory -> directory.otherFiles().stream().map(name -> directory.path() + "/" + name))
                .toList();
        var declared = readTextFiles(node, manifests).values().stream()
                .flatMap(manifest -> StaticPod.readMounts(manifest).stream())
                .toList();
        if (declared.isEmpty()) {
            return;
        }
        var resolved = node.query(
                declared.stream()
                        .<HostQuery>map(mount -> new HostQuery.RealPathQuery(mount.hostPath()))
                        .toList(),
                DEADLINE);
        for (int index = 0; index < declared.size(); index++) {
            if (resolved.get(index) instanceof HostQueryResult.ResolvedPath place) {
                mounts.add(new ContainerMount(declared.get(index).container(), place.path()));
            }
        }
    }

    /** Returns the default kubeconfig of root and of every local account that can log in. */
    private Set<String> findHomeKubeconfigs() throws NodeUnreachableException {
        var homes = new TreeSet<>(Set.of("/root"));
        readText("/etc/passwd")
                .lines()
                .map(line -> line.split(":", -1))
                .filter(fields -> fields.length == 7 && !fields[6].matches(".*/(nologin|false|sync)"))
                .map(fields -> fields[5])
                .filter(home -> home.matches("(/[\\w@][\\w@.-]*)+"))
                .forEach(homes::add);
        return new TreeSet<>(homes.stream().map(home -> home + "/.kube/config").toList());
    }

    private void readCertificateFiles(
            Collection<String> paths, Function<EncodedCertificate, CertificateRole> role, boolean required)
            throws NodeUnreachableException {
        parseCertificateFiles(readTextFiles(node, paths), role, required);
    }

    /** Parses the certificates in the files. A corrupt file is a problem only if {@code required} is true. */
    private void parseCertificateFiles(
            SortedMap<String, String> files, Function<EncodedCertificate, CertificateRole> role, boolean required) {
        files.forEach((path, text) -> {
            try {
                if (seen.add(path)) {
                    EncodedCertificate.parseAll(text)
                            .forEach(encoded -> found.add(new FoundCertificate(path, encoded, role.apply(encoded))));
                }
            } catch (CertificateException e) {
                if (required) {
                    problems.add(Problem.onHost(
                            host.host(),
                            "bad-certificate",
                            "cannot read " + path + ": " + e.getMessage(),
                            "restore the certificate file from a backup"));
                }
            }
        });
    }

    /** Returns the content of a file, or an empty string if the file does not exist. */
    private String readText(String path) throws NodeUnreachableException {
        return readTextFiles(node, List.of(path)).values().stream().findFirst().orElse("");
    }

    /** Reads the given text files, and returns their contents by resolved path. Other paths are skipped. */
    static SortedMap<String, String> readTextFiles(Node node, Collection<String> paths)
            throws NodeUnreachableException {
        var queries = paths.stream()
                .flatMap(path -> Stream.<HostQuery>of(
                        new HostQuery.RealPathQuery(path), new HostQuery.TextFileQuery(path, MAX_FILE_BYTES)))
                .toList();
        var results = queries.isEmpty() ? List.<HostQueryResult>of() : node.query(queries, DEADLINE);
        var texts = new TreeMap<String, String>();
        for (int index = 0; index < results.size(); index += 2) {
            if (results.get(index) instanceof HostQueryResult.ResolvedPath place
                    && results.get(index + 1) instanceof HostQueryResult.TextResult(var text)) {
                texts.put(place.path(), text);
            }
        }
        return texts;
    }
}
