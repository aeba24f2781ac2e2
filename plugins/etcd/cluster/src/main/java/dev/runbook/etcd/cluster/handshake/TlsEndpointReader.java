package dev.runbook.etcd.cluster.handshake;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.engine.transport.Node;
import dev.runbook.etcd.cluster.configcheck.ComponentSetting;
import dev.runbook.etcd.cluster.configcheck.HostConfiguration;
import dev.runbook.etcd.cluster.facts.ApiServerFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Certificates;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Role;
import dev.runbook.etcd.cluster.handshake.TlsEndpoint.Setting;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig.ClientCertificate;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig.TlsFiles;
import dev.runbook.etcd.core.client.PemCertificates;
import dev.runbook.etcd.core.config.ContainerMounts;
import dev.runbook.etcd.core.config.KubernetesYaml;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the TLS endpoints of a host. A file that cannot be read is unknown, because another check reports it. */
final class TlsEndpointReader {
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final int MAX_BLOCKS = 256;

    /** The files from which Go reads the system's CAs, which a component without a CA file trusts. */
    private static final List<String> SYSTEM_BUNDLES =
            List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem");

    private final HostFacts host;
    private final HostConfiguration configuration;
    private final Map<String, byte[]> contents = new HashMap<>();
    private final Set<String> requested = new LinkedHashSet<>();
    private final Map<String, ContainerMounts> mounts = new HashMap<>();
    private final Set<String> invalidRevocationLists = new LinkedHashSet<>();

    TlsEndpointReader(HostFacts host, HostConfiguration configuration) {
        this.host = host;
        this.configuration = configuration;
    }

    List<TlsEndpoint> read(Node node) throws NodeUnreachableException {
        // The first pass only collects the paths, so that one round trip reads all files.
        var _ = buildEndpoints();
        List<String> paths = List.copyOf(requested);
        if (paths.isEmpty()) {
            return List.of();
        }
        List<HostQuery> queries = new ArrayList<>();
        paths.forEach(path -> queries.add(new HostQuery.FileBlocksQuery(path, 0, MAX_BLOCKS)));
        List<HostQueryResult> results = node.query(queries, DEADLINE);
        for (int index = 0; index < paths.size(); index++) {
            if (results.get(index) instanceof HostQueryResult.BinaryContent(var buffer)
                    && buffer.remaining() < MAX_BLOCKS * HostQuery.FileBlocksQuery.BLOCK_BYTES) {
                byte[] bytes = new byte[buffer.remaining()];
                buffer.duplicate().get(bytes);
                contents.put(paths.get(index), bytes);
            }
        }
        return buildEndpoints();
    }

    /** Returns the paths that {@link #read} could not parse as revocation lists. etcd then rejects every client. */
    Set<String> invalidRevocationLists() {
        return invalidRevocationLists;
    }

    private List<TlsEndpoint> buildEndpoints() {
        List<TlsEndpoint> endpoints = new ArrayList<>();
        if (host.member().isPresent()) {
            MemberFacts member = host.member().get();
            Flags flags = new Flags("etcd", member.flags());
            if (flags.isSet("peer-cert-file") && member.peerUrls().stream().anyMatch(url -> url.startsWith("https:"))) {
                endpoints.add(buildPeer(flags));
            }
            if (flags.isSet("cert-file")) {
                endpoints.add(buildServer(flags, member));
            }
        }
        Optional<ApiServerFacts> api = ApiServerFacts.of(host);
        if (api.isPresent() && api.get().flag("etcd-servers").orElse("").contains("https:")) {
            endpoints.add(buildApiServer(new Flags("kube-apiserver", api.get().flags())));
        }
        return endpoints;
    }

    private TlsEndpoint buildPeer(Flags flags) {
        String client = flags.isSet("peer-client-cert-file") ? "peer-client-" : "peer-";
        return new TlsEndpoint(
                host,
                Role.PEER,
                readCertificates(flags, "peer-cert-file"),
                readCertificates(flags, client + "cert-file"),
                readAuthorities(flags, "peer-trusted-ca-file"),
                findFiles(flags, "peer-trusted-ca-file", client + "cert-file", client + "key-file"),
                new TlsEndpoint.ClientPolicy(
                        flags.isSet("peer-trusted-ca-file") || flags.isTrue("peer-client-cert-auth"),
                        findSetting(flags, "peer-cert-allowed-cn"),
                        findSetting(flags, "peer-cert-allowed-hostname"),
                        readRevocations(flags, "peer-crl-file")),
                findProtocols(flags));
    }

    private TlsEndpoint buildServer(Flags flags, MemberFacts member) {
        TlsFiles files = member.access().tls().orElse(new TlsFiles(Optional.empty(), Optional.empty()));
        return new TlsEndpoint(
                host,
                Role.SERVER,
                readCertificates(flags, "cert-file"),
                files.identity().flatMap(identity -> readCertificates(identity.certificate())),
                readAuthorities(flags, "trusted-ca-file"),
                files,
                new TlsEndpoint.ClientPolicy(
                        flags.isSet("trusted-ca-file") || flags.isTrue("client-cert-auth"),
                        Setting.ABSENT,
                        findSetting(flags, "client-cert-allowed-hostname"),
                        readRevocations(flags, "client-crl-file")),
                findProtocols(flags));
    }

    private TlsEndpoint buildApiServer(Flags flags) {
        return new TlsEndpoint(
                host,
                Role.API_SERVER,
                Optional.empty(),
                readCertificates(flags, "etcd-certfile"),
                readAuthorities(flags, "etcd-cafile"),
                findFiles(flags, "etcd-cafile", "etcd-certfile", "etcd-keyfile"),
                TlsEndpoint.ClientPolicy.NONE,
                TlsEndpoint.Protocols.DEFAULT);
    }

    private TlsEndpoint.Protocols findProtocols(Flags flags) {
        return new TlsEndpoint.Protocols(
                findSetting(flags, "tls-min-version"),
                findSetting(flags, "tls-max-version"),
                findSetting(flags, "cipher-suites"));
    }

    private Setting findSetting(Flags flags, String name) {
        if (!flags.isSet(name)) {
            return Setting.ABSENT;
        }
        String file = configuration
                .find(flags.component(), "--" + name)
                .map(ComponentSetting::file)
                .orElse("the configuration");
        return new Setting(name, List.of(flags.get(name).split("\\s*,\\s*", -1)), file);
    }

    private TlsFiles findFiles(Flags flags, String authority, String certificate, String key) {
        return new TlsFiles(
                findPath(flags, authority),
                findPath(flags, certificate)
                        .flatMap(path -> findPath(flags, key).map(keyPath -> new ClientCertificate(path, keyPath))));
    }

    /** Returns the path on the host of the file that a flag names. */
    private Optional<String> findPath(Flags flags, String name) {
        String path = flags.get(name);
        if (!path.startsWith("/")) {
            return Optional.empty();
        }
        if (host.manifest(flags.component()).isEmpty()) {
            return Optional.of(path);
        }
        return mounts.computeIfAbsent(flags.component(), this::readMounts).toHostPath(path);
    }

    private ContainerMounts readMounts(String component) {
        String manifest = host.manifest(component).orElseThrow().text();
        var spec = KubernetesYaml.readTreeOrMissing(manifest).path("spec");
        return ContainerMounts.read(spec, ControlPlaneComponent.findContainerSpec(spec, component));
    }

    private Optional<Certificates> readAuthorities(Flags flags, String name) {
        if (flags.isSet(name)) {
            return readCertificates(flags, name);
        }
        Optional<Certificates> found = Optional.empty();
        for (String bundle : SYSTEM_BUNDLES) {
            found = found.or(() -> readCertificates(bundle));
        }
        return found;
    }

    private Optional<Certificates> readCertificates(Flags flags, String name) {
        return findPath(flags, name).flatMap(this::readCertificates);
    }

    private Optional<Certificates> readCertificates(String path) {
        return readBytes(path)
                .map(bytes -> PemCertificates.parseValid(new String(bytes, StandardCharsets.US_ASCII)))
                .filter(parsed -> !parsed.certificates().isEmpty())
                .map(parsed -> new Certificates(path, parsed));
    }

    private Optional<TlsEndpoint.Revocations> readRevocations(Flags flags, String name) {
        Optional<String> path = findPath(flags, name);
        Optional<byte[]> bytes = path.flatMap(this::readBytes);
        if (bytes.isEmpty()) {
            return Optional.empty();
        }
        try {
            var list = (X509CRL)
                    CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(bytes.get()));
            Set<BigInteger> serialNumbers = new HashSet<>();
            if (list.getRevokedCertificates() != null) {
                list.getRevokedCertificates().forEach(entry -> serialNumbers.add(entry.getSerialNumber()));
            }
            return Optional.of(new TlsEndpoint.Revocations(path.orElseThrow(), serialNumbers));
        } catch (GeneralSecurityException invalid) {
            invalidRevocationLists.add(path.orElseThrow());
            return Optional.empty();
        }
    }

    private Optional<byte[]> readBytes(String path) {
        requested.add(path);
        return Optional.ofNullable(contents.get(path));
    }

    private record Flags(String component, Map<String, String> values) {
        String get(String name) {
            return values.getOrDefault(name, "");
        }

        boolean isSet(String name) {
            return !get(name).isEmpty();
        }

        boolean isTrue(String name) {
            return get(name).equals("true");
        }
    }
}
