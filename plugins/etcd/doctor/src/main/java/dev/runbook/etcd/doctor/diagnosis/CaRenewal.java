package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.api.model.CommandText;
import dev.runbook.etcd.cluster.facts.CertificateFile;
import dev.runbook.etcd.cluster.model.KubeadmFiles;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.core.client.PemCertificates;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Builds the steps that sign expired CA certificates again with their own keys. The subject, the key, the serial number
 * and the extensions stay, so every certificate that a CA has issued remains valid.
 *
 * @param expired every copy of an expired CA certificate on the hosts
 */
record CaRenewal(ClusterView cluster, ShellCommandBuilder commands, List<CertificateFile> expired) {
    /** The validity that kubeadm gives a CA, in days. */
    private static final int VALID_DAYS = 3650;

    /** Prints a renewed certificate. With another key, OpenSSL would silently replace the public key. */
    private static final String SIGN =
            "test \"$(openssl x509 -in \"$1\" -noout -pubkey)\" = \"$(openssl pkey -in \"$2\" -pubout)\""
                    + " || { echo \"$2 is not the key of this CA\" >&2; exit 1; }; openssl x509 -in \"$1\" -signkey \"$2\" -days "
                    + VALID_DAYS;

    /** Puts the certificate in the first argument into the kubeconfig files that embed a CA with the same key. */
    private static final String EMBED =
            "set -e; ca=$1; shift; key=$(openssl x509 -in \"$ca\" -noout -pubkey); for file; do"
                    + " for old in $(grep -soP \"certificate-authority-data: *\\K[\\w+/=]+\" \"$file\"); do"
                    + " if [ \"$(echo $old | base64 -d | openssl x509 -noout -pubkey)\" = \"$key\" ];"
                    + " then sed -i.expired \"s#$old#$(base64 -w0 \"$ca\")#\" \"$file\"; fi; done; done";

    /** The kubelet keeps its client certificate in another file, so no certificate leads to this kubeconfig. */
    private static final String KUBELET_KUBECONFIG = KubeadmFiles.DIRECTORY + "/kubelet.conf";

    /** Returns the components that read a file when they start. */
    static Set<String> listReaders(ClusterView cluster, CertificateFile file) {
        var readers = new TreeSet<String>();
        var readersOfName = new TreeSet<String>();
        for (var need : cluster.facts().of(file.host()).start().orElse(List.of())) {
            if (need.requirement() instanceof StartupRequirement.RequiredPath path) {
                if (path.path().equals(file.path())) {
                    readers.add(path.component());
                } else if (path.path()
                        .endsWith(file.path().substring(file.path().lastIndexOf('/')))) {
                    readersOfName.add(path.component());
                }
            }
        }
        // The path of a certificate is resolved, while a component may reach the file through a symbolic link.
        return readers.isEmpty() ? readersOfName : readers;
    }

    Cause describe() {
        var copiesByCa = new LinkedHashMap<List<Object>, List<CertificateFile>>();
        for (var file : expired) {
            var key = PemCertificates.parseValid(file.written()).certificates().stream()
                    .map(X509Certificate::getPublicKey)
                    .toList();
            copiesByCa
                    .computeIfAbsent(List.of(file.subject(), key), _ -> new ArrayList<>())
                    .add(file);
        }
        var evidence = new ArrayList<String>();
        var subjects = new ArrayList<String>();
        var preparations = new ArrayList<String>();
        var lines = new ArrayList<String>();
        var remaining = new ArrayList<>(expired);
        for (var copies : copiesByCa.values()) {
            var first = copies.stream().filter(this::isPlainFile).findFirst().orElse(copies.getFirst());
            subjects.add(first.subject());
            evidence.add(first.subject() + " in " + first.path() + " on " + first.host() + " expired at "
                    + first.notAfter() + ".");
            // Only the issuer can sign an intermediate CA again.
            if (isPlainFile(first) && first.subject().equals(first.issuer())) {
                var suffix = copiesByCa.size() == 1 ? "" : "_" + subjects.size();
                var renewed = "renewed-ca" + suffix + ".crt";
                lines.addAll(formatSigning(copies, first, renewed, "CA_KEY" + suffix, preparations));
                for (var copy : copies) {
                    if (isPlainFile(copy)) {
                        lines.addAll(formatInstallation(copy, renewed));
                        remaining.remove(copy);
                    }
                }
            }
        }
        var steps = new ArrayList<NextStep>();
        if (!lines.isEmpty()) {
            lines.addAll(formatRestarts());
            preparations.add(
                    "Sign each expired CA certificate again with its own key, install the result, and restart the"
                            + " components. The certificates that the CA has issued stay valid. Stop if a command fails, and run"
                            + " doctor again at the end. Every other client needs the new CA certificate too."
                            + (expired.stream()
                                            .allMatch(file ->
                                                    listKubeconfigs(file).isEmpty())
                                    ? ""
                                    : " On each worker, replace pki/ca.crt and the CA in kubelet.conf, and restart the kubelet. Also"
                                            + " update your own kubeconfig and the ConfigMap kube-public/cluster-info, and restart the pods that use the API."));
            steps.add(new NextStep(
                    String.join(" ", preparations),
                    lines,
                    "the components restart on all hosts at once; no data loss"));
        }
        if (!remaining.isEmpty()) {
            steps.add(NextStep.createManualStep(
                    "No command is printed for a bundle or an intermediate CA. Have the issuer sign the certificate again for the same key, replace it in "
                            + String.join(
                                    ", ",
                                    remaining.stream()
                                            .map(file -> file.host() + ":" + file.path())
                                            .distinct()
                                            .toList())
                            + ", and restart the components that read these files."));
        }
        steps.add(NextStep.createManualStep(
                "If the key of a CA is lost, create a new CA, and issue all its certificates again."
                        + " See \"Manual Rotation of CA Certificates\" in the Kubernetes documentation."));
        var summary = subjects.size() == 1
                ? "the certificate authority " + subjects.getFirst() + " has expired"
                : "the certificate authorities " + String.join(", ", subjects) + " have expired";
        return Cause.inCluster(CauseKind.CA_EXPIRY, summary, evidence, steps.toArray(NextStep[]::new));
    }

    /** Returns whether a file holds only this certificate. */
    private boolean isPlainFile(CertificateFile file) {
        return cluster.evidence().listCertificates().stream()
                        .filter(other ->
                                other.host().equals(file.host()) && other.path().equals(file.path()))
                        .count()
                == 1;
    }

    /** Returns the kubeconfig files on the host of a CA certificate that embed a client certificate from that CA. */
    private List<CertificateFile> listKubeconfigs(CertificateFile ca) {
        return cluster.evidence().listCertificates().stream()
                .filter(file -> file.host().equals(ca.host()) && file.issuer().equals(ca.subject()))
                .filter(file -> !file.authority()
                        && !PemCertificates.BLOCK.matcher(file.written()).find())
                .toList();
    }

    /** Signs on a host that has the key, or else on the controller. The key never moves. */
    private List<String> formatSigning(
            List<CertificateFile> copies,
            CertificateFile source,
            String renewed,
            String variable,
            List<String> preparations) {
        for (var copy : copies) {
            var host = cluster.facts().of(copy.host());
            var key = cluster.evidenceOf(host).caKeys().get(copy.path());
            if (key != null && isPlainFile(copy)) {
                return List.of(commands.formatReadOutput(host, List.of("sh", "-c", SIGN, "sh", copy.path(), key)) + " >"
                        + renewed);
            }
        }
        preparations.add(
                "The key of " + source.subject() + " was not found on the hosts, so first set the shell variable "
                        + variable + " to the path of that key on this machine.");
        var old = renewed.replace("renewed", "expired");
        return List.of(
                commands.formatReadFile(cluster.facts().of(source.host()), source.path()) + " >" + old,
                CommandText.formatCommandLine(List.of("sh", "-c", SIGN, "sh", old)) + " \"${" + variable + ":?}\" >"
                        + renewed);
    }

    private List<String> formatInstallation(CertificateFile file, String renewed) {
        var host = cluster.facts().of(file.host());
        var lines = new ArrayList<>(List.of(commands.formatWriteFile(host, file.path()) + " <" + renewed));
        var kubeconfigs = listKubeconfigs(file);
        if (!kubeconfigs.isEmpty()) {
            var words = new ArrayList<>(List.of("sh", "-c", EMBED, "sh", file.path(), KUBELET_KUBECONFIG));
            kubeconfigs.forEach(kubeconfig -> words.add(kubeconfig.path()));
            lines.add(commands.formatSequence(host.host(), List.of(words)));
        }
        return lines;
    }

    /** No member can connect to a peer that still has the expired CA, so no restart waits for its member. */
    private List<String> formatRestarts() {
        var lines = new ArrayList<String>();
        for (var host : cluster.reachableHosts()) {
            var components = new TreeSet<String>();
            for (var file : expired) {
                if (file.host().equals(host.host())) {
                    components.addAll(listReaders(cluster, file));
                    listKubeconfigs(file).forEach(kubeconfig -> components.addAll(listReaders(cluster, kubeconfig)));
                }
            }
            if (!components.isEmpty()) {
                lines.addAll(new RepairBuilder(cluster, commands, host).formatRestart(components, false));
            }
        }
        return lines;
    }
}
