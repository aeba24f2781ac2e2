package dev.runbook.survey.certificates;

import dev.runbook.facts.CertificateFile;
import dev.runbook.facts.ClusterFacts;
import dev.runbook.facts.HostFacts;
import dev.runbook.facts.StepFacts;
import dev.runbook.model.Answer;
import dev.runbook.model.Need;
import dev.runbook.model.Problem;
import dev.runbook.model.Query;
import dev.runbook.node.Node;
import dev.runbook.node.NodeSet;
import dev.runbook.node.NodeUnreachable;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Looks for certificates in all files that a host's control plane needs to start, and in kubeadm's kubeconfigs. */
public final class CertificateFiles {
    private static final Duration DEADLINE = Duration.ofSeconds(60);
    private static final int LARGEST = 256 * 1024;
    private static final List<String> KUBECONFIGS =
            List.of("admin", "super-admin", "kubelet", "controller-manager", "scheduler");

    private CertificateFiles() {}

    /** The facts with the certificates of all hosts; what cannot be read is among the problems of its host. */
    public static ClusterFacts addTo(ClusterFacts facts, NodeSet fleet) {
        var hosts = new LinkedHashMap<>(facts.hosts());
        var certificates = new ArrayList<CertificateFile>();
        hosts.replaceAll((name, host) -> {
            var problems = new ArrayList<>(host.problems());
            try {
                texts(fleet.node(name), paths(host)).forEach((path, text) -> {
                    try {
                        WrittenCertificate.in(text).forEach(found -> certificates.add(found.at(name, path)));
                    } catch (CertificateException e) {
                        problems.add(Problem.on(
                                name,
                                "bad-certificate",
                                path + " cannot be read: " + e.getMessage(),
                                "put the right file back from a backup"));
                    }
                });
            } catch (NodeUnreachable e) {
                problems.add(Problem.on(name, "unreadable", String.valueOf(e.getMessage()), "try again"));
            }
            return host.with(problems);
        });
        return new ClusterFacts(
                hosts,
                facts.groups(),
                facts.unreachable(),
                new StepFacts(facts.forSteps().folders(), certificates));
    }

    private static List<String> paths(HostFacts host) {
        var paths = new TreeSet<String>();
        // No other files of their folders: the certificate of an administrator who has left must not be renewed.
        for (var certificate : host.certificates()) {
            paths.add(certificate.path());
            paths.add(certificate.path().replaceFirst("[^/]*$", "healthcheck-client.crt"));
        }
        KUBECONFIGS.forEach(name -> paths.add("/etc/kubernetes/" + name + ".conf"));
        for (var found : host.start().orElse(List.of())) {
            if (found.need() instanceof Need.AtPath file && file.isOwnFile()) {
                paths.add(file.path());
            }
        }
        return List.copyOf(paths);
    }

    /** Those that are text files, by where their paths lead. */
    static SortedMap<String, String> texts(Node node, List<String> paths) throws NodeUnreachable {
        var queries = paths.stream()
                .flatMap(path -> Stream.<Query>of(new Query.Place(path), new Query.ReadText(path, LARGEST)))
                .toList();
        var answers = node.ask(queries, DEADLINE);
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
