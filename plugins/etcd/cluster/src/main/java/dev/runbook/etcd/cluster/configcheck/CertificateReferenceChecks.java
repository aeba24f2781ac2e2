package dev.runbook.etcd.cluster.configcheck;

import dev.runbook.etcd.cluster.configcheck.ComponentConfiguration.Content;
import dev.runbook.etcd.cluster.configcheck.ConfigurationFault.Certainty;
import dev.runbook.etcd.cluster.prerequisites.FilePathFlags;
import dev.runbook.etcd.core.client.KeyPairValidator;
import dev.runbook.etcd.core.client.PemCertificates;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks that each certificate of a component matches its key, its issuer, its purpose and the advertised names. */
record CertificateReferenceChecks(ComponentConfiguration configuration, Instant now) {
    private static final String SERVER = PemCertificates.SERVER_USAGE;
    private static final String CLIENT = PemCertificates.CLIENT_USAGE;

    /** The names of the settings that belong to a certificate. An empty name means that there is no such setting. */
    private record Role(String certificate, String authority, String address, String usage) {}

    private static final List<Role> ROLES = List.of(
            new Role("--cert-file", "--trusted-ca-file", "--advertise-client-urls", SERVER),
            new Role("--peer-cert-file", "--peer-trusted-ca-file", "--initial-advertise-peer-urls", SERVER),
            new Role("--tls-cert-file", "--client-ca-file", "--advertise-address", SERVER),
            new Role("--etcd-certfile", "--etcd-cafile", "", CLIENT),
            new Role("--kubelet-client-certificate", "--client-ca-file", "", CLIENT),
            new Role("--proxy-client-cert-file", "--requestheader-client-ca-file", "", CLIENT),
            new Role(
                    KubeconfigField.CLIENT_CERTIFICATE.settingIn("--kubeconfig"),
                    KubeconfigField.CERTIFICATE_AUTHORITY.settingIn("--kubeconfig"),
                    "",
                    CLIENT));

    private static final Map<String, String> KEYS = listKeysByCertificate();

    private static Map<String, String> listKeysByCertificate() {
        var keys = new TreeMap<>(Map.of(
                "tlsCertFile",
                "tlsPrivateKeyFile",
                KubeconfigField.CLIENT_CERTIFICATE.settingIn("--kubeconfig"),
                KubeconfigField.CLIENT_KEY.settingIn("--kubeconfig")));
        FilePathFlags.KEY_FLAG_BY_CERTIFICATE_FLAG.forEach(
                (certificate, key) -> keys.put("--" + certificate, "--" + key));
        return keys;
    }

    static boolean isKeyOfCertificate(String setting) {
        return KEYS.containsValue(setting);
    }

    void checkAll() {
        KEYS.forEach((name, keyName) -> findCertificate(name)
                .ifPresent(certificate ->
                        configuration.findContent(keyName).ifPresent(key -> checkKey(certificate, key))));
        ROLES.forEach(
                role -> findCertificate(role.certificate()).ifPresent(certificate -> checkRole(role, certificate)));
    }

    private Optional<Content> findCertificate(String setting) {
        return configuration
                .findContent(setting)
                .filter(content -> !parse(content).certificates().isEmpty());
    }

    private static PemCertificates parse(Content content) {
        return PemCertificates.parseValid(content.text().reveal());
    }

    private void checkKey(Content certificate, Content key) {
        KeyPairValidator.findMismatch(certificate.text().reveal(), key.text().reveal())
                .ifPresent(reason -> rejectPair(
                        certificate, key, Certainty.CERTAIN, "cannot be used with " + key.describe() + ": " + reason));
    }

    private void checkRole(Role role, Content certificate) {
        var chain = parse(certificate);
        findCertificate(role.authority())
                .filter(authority -> !chain.isTrustedBy(parse(authority)))
                .ifPresent(authority -> rejectPair(
                        certificate, authority, Certainty.LIKELY, "was not issued by a CA in " + authority.describe()));
        if (!chain.permitsUsage(role.usage())) {
            reject(
                    certificate,
                    Certainty.LIKELY,
                    "is not a " + (role.usage().equals(SERVER) ? "server" : "client") + " certificate");
        }
        var start = chain.certificates().getFirst().getNotBefore().toInstant();
        if (start.isAfter(now)) {
            reject(certificate, Certainty.POSSIBLE, "is not valid before " + start);
        }
        var hosts = NetworkEndpoint.parseList(
                        configuration.findValue(role.address()).orElse(""))
                .stream()
                .filter(endpoint -> !endpoint.isWildcard() && !endpoint.scheme().equals("http"))
                .map(NetworkEndpoint::host)
                .toList();
        if (!hosts.isEmpty() && hosts.stream().noneMatch(host -> isValidFor(chain, host))) {
            reject(certificate, Certainty.LIKELY, "is not valid for " + hosts.getFirst() + " (" + role.address() + ")");
        }
    }

    private static boolean isValidFor(PemCertificates chain, String host) {
        return PemCertificates.findNames(chain.first()).orElse(List.of()).stream()
                .anyMatch(name -> NetworkEndpoint.isSameHost(name, host)
                        || name.equalsIgnoreCase(host.replaceFirst("^[^.]+", "*")));
    }

    private void reject(Content certificate, Certainty certainty, String objection) {
        configuration.addFault(
                certificate.setting(),
                certificate.file(),
                certainty,
                certificate.describe() + " " + objection,
                "correct the setting, or replace the certificate");
    }

    /** Reports two files that do not belong together, under the file that was changed last. */
    private void rejectPair(Content certificate, Content other, Certainty certainty, String objection) {
        var times = configuration.resources().modificationTimes();
        var newer = times.getOrDefault(other.file(), Instant.MIN)
                        .isAfter(times.getOrDefault(certificate.file(), Instant.MIN))
                ? other
                : certificate;
        configuration.addFault(
                certificate.setting(),
                newer.file(),
                certainty,
                certificate.describe() + " " + objection,
                "correct the paths, or restore two files that belong together");
    }
}
