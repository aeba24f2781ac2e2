package dev.runbook.survey.certificates;

import dev.runbook.facts.CertificateFile.Role;
import dev.runbook.facts.HostFacts;
import dev.runbook.model.Answer;
import dev.runbook.model.KubeadmFiles;
import dev.runbook.model.Need;
import dev.runbook.model.Problem;
import dev.runbook.model.Query;
import dev.runbook.needs.Needs;
import dev.runbook.needs.StaticPod;
import dev.runbook.node.Node;
import dev.runbook.node.NodeUnreachable;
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
final class HostCertificates {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final int LARGEST_FILE = 256 * 1024;
    private static final List<String> KUBECONFIGS =
            List.of("admin", "super-admin", "kubelet", "controller-manager", "scheduler");
    private static final String KUBELET_KUBECONFIG = KubeadmFiles.FOLDER + "/kubelet.conf";
    private static final String SELF_SIGNED = "/var/lib/kubelet/pki/kubelet.crt";
    private static final String ROTATED_SERVING = "/var/lib/kubelet/pki/kubelet-server-current.pem";

    /** A certificate with the role {@link Role#UNMANAGED} may still turn out to be a copy, or to belong to another cluster. */
    record Found(String path, WrittenCertificate written, Role role) {}

    /** @param path on the host, with symbolic links resolved */
    private record Mount(String container, String path) {}

    private final Node node;
    private final HostFacts host;
    private final boolean worker;
    private final List<Found> found = new ArrayList<>();
    private final List<Mount> mounts = new ArrayList<>();
    private final Set<String> seen = new HashSet<>();
    private final List<Problem> problems;

    HostCertificates(Node node, HostFacts host, boolean worker) {
        this.node = node;
        this.host = host;
        this.worker = worker;
        this.problems = new ArrayList<>(host.problems());
    }

    List<Found> found() {
        return found;
    }

    List<Problem> problems() {
        return problems;
    }

    /** Returns the containers of additional static pods that mount a file, or a directory above it other than a top-level one. */
    List<String> mounting(String path) {
        return mounts.stream()
                .filter(mount -> path.equals(mount.path())
                        || (mount.path().lastIndexOf('/') > 0 && path.startsWith(mount.path() + "/")))
                .map(Mount::container)
                .distinct()
                .toList();
    }

    void gather() throws NodeUnreachable {
        if (worker) {
            var named = Needs.namedIn(text(KUBELET_KUBECONFIG));
            read(
                    Stream.concat(Stream.of(KUBELET_KUBECONFIG), named).toList(),
                    written -> written.isNodeIdentity() ? Role.KUBELET_CLIENT : Role.UNMANAGED,
                    true);
        } else {
            read(controlPlanePaths(), _ -> Role.CONTROL_PLANE, true);
        }
        readServingCertificate();
        findMounts();
        var candidates = new ArrayList<>(homeKubeconfigs());
        mounts.forEach(mount -> candidates.add(mount.path()));
        // A worker may hold a copy of admin.conf under its usual name.
        candidates.add(KubeadmFiles.ADMIN);
        // These files belong to users and other programs, so a damaged one is not a problem of the cluster.
        read(candidates, _ -> Role.UNMANAGED, false);
    }

    private Set<String> controlPlanePaths() {
        var paths = new TreeSet<String>();
        // Other files in these directories are left out: the certificate of a former administrator must not be renewed.
        for (var certificate : host.certificates()) {
            paths.add(certificate.path());
            paths.add(certificate.path().replaceFirst("[^/]*$", "healthcheck-client.crt"));
        }
        KUBECONFIGS.forEach(name -> paths.add(KubeadmFiles.FOLDER + "/" + name + ".conf"));
        for (var needed : host.start().orElse(List.of())) {
            if (needed.need() instanceof Need.AtPath file && file.isOwnFile()) {
                paths.add(file.path());
            }
        }
        return paths;
    }

    /** Reads the serving certificate that the kubelet is configured to use. It leaves an unused kubelet.crt behind. */
    private void readServingCertificate() throws NodeUnreachable {
        var configuration = text(KubeadmFiles.KUBELET);
        var configured = configuration
                .lines()
                .filter(line -> line.startsWith("tlsCertFile:"))
                .flatMap(Needs::namedIn)
                .findFirst();
        var path =
                configuration.contains("serverTLSBootstrap: true") ? ROTATED_SERVING : configured.orElse(SELF_SIGNED);
        var chain = texts(node, List.of(path));
        for (var file : chain.entrySet()) {
            var selfSigned = WrittenCertificate.selfSignedByKubelet(file.getValue());
            if (selfSigned.isPresent() && seen.add(file.getKey())) {
                found.add(new Found(file.getKey(), selfSigned.get(), Role.KUBELET_SELF_SIGNED));
            }
        }
        parse(chain, written -> written.isNodeIdentity() ? Role.KUBELET_SERVING : Role.UNMANAGED, false);
    }

    private void findMounts() throws NodeUnreachable {
        var manifests = host.manifests().stream()
                .flatMap(folder -> folder.strangers().stream().map(name -> folder.path() + "/" + name))
                .toList();
        var declared = texts(node, manifests).values().stream()
                .flatMap(manifest -> StaticPod.mounts(manifest).stream())
                .toList();
        if (declared.isEmpty()) {
            return;
        }
        var places = node.ask(
                declared.stream()
                        .<Query>map(mount -> new Query.Place(mount.hostPath()))
                        .toList(),
                DEADLINE);
        for (int index = 0; index < declared.size(); index++) {
            if (places.get(index) instanceof Answer.Place place) {
                mounts.add(new Mount(declared.get(index).container(), place.path()));
            }
        }
    }

    /** Returns the default kubeconfig of root and of every local account that can log in. */
    private Set<String> homeKubeconfigs() throws NodeUnreachable {
        var homes = new TreeSet<>(Set.of("/root"));
        text("/etc/passwd")
                .lines()
                .map(line -> line.split(":", -1))
                .filter(fields -> fields.length == 7 && !fields[6].matches(".*/(nologin|false|sync)"))
                .map(fields -> fields[5])
                .filter(home -> home.matches("(/[\\w@][\\w@.-]*)+"))
                .forEach(homes::add);
        return new TreeSet<>(homes.stream().map(home -> home + "/.kube/config").toList());
    }

    private void read(Collection<String> paths, Function<WrittenCertificate, Role> role, boolean required)
            throws NodeUnreachable {
        parse(texts(node, paths), role, required);
    }

    /** @param required whether a damaged file is a problem */
    private void parse(SortedMap<String, String> files, Function<WrittenCertificate, Role> role, boolean required) {
        files.forEach((path, text) -> {
            try {
                if (seen.add(path)) {
                    WrittenCertificate.in(text)
                            .forEach(written -> found.add(new Found(path, written, role.apply(written))));
                }
            } catch (CertificateException e) {
                if (required) {
                    problems.add(Problem.on(
                            host.host(),
                            "bad-certificate",
                            path + " cannot be read: " + e.getMessage(),
                            "put the right file back from a backup"));
                }
            }
        });
    }

    /** Returns the content of a file, or an empty string if the file does not exist. */
    private String text(String path) throws NodeUnreachable {
        return texts(node, List.of(path)).values().stream().findFirst().orElse("");
    }

    /** Returns the contents of those paths that are text files, by resolved path. */
    static SortedMap<String, String> texts(Node node, Collection<String> paths) throws NodeUnreachable {
        var queries = paths.stream()
                .flatMap(path -> Stream.<Query>of(new Query.Place(path), new Query.ReadText(path, LARGEST_FILE)))
                .toList();
        var answers = queries.isEmpty() ? List.<Answer>of() : node.ask(queries, DEADLINE);
        var texts = new TreeMap<String, String>();
        for (int index = 0; index < answers.size(); index += 2) {
            if (answers.get(index) instanceof Answer.Place place
                    && answers.get(index + 1) instanceof Answer.Text(var text)) {
                texts.put(place.path(), text);
            }
        }
        return texts;
    }
}
