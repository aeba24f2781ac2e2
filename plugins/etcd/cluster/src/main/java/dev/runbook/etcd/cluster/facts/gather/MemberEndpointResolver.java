package dev.runbook.etcd.cluster.facts.gather;

import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.config.MemberConfig;
import dev.runbook.etcd.core.config.MemberConfig.ClientTls;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists the connection settings with which a member can be queried from its own host, with the most likely first. */
public final class MemberEndpointResolver {
    private MemberEndpointResolver() {}

    private record ClientAddress(boolean tls, String host, int port) {
        static Optional<ClientAddress> of(String url) {
            return EtcdConnectionConfig.fromUrl(url, Optional.empty())
                    .map(plain -> new ClientAddress(url.startsWith("https:"), plain.host(), plain.port()));
        }

        boolean isWildcard() {
            return host.equals("0.0.0.0") || host.equals("::");
        }

        boolean isLoopback() {
            return isWildcard() || host.startsWith("127.") || host.equals("localhost") || host.equals("::1");
        }

        ClientAddress toDialAddress() {
            return isWildcard() ? new ClientAddress(tls, "127.0.0.1", port) : this;
        }
    }

    /**
     * Returns the candidate connection settings, or an empty list if no URL has a host and a port. Loopback addresses
     * come first. A certificate may not be valid for loopback, so the other listen addresses follow, and then the
     * advertised addresses if the member listens on all interfaces.
     */
    public static List<EtcdConnectionConfig> of(MemberConfig config) {
        var listenAddresses = config.listenClientUrls().stream()
                .flatMap(url -> ClientAddress.of(url).stream())
                .toList();
        var addresses = new LinkedHashSet<ClientAddress>();
        listenAddresses.stream()
                .sorted(Comparator.comparing((ClientAddress address) -> !address.isLoopback()))
                .map(ClientAddress::toDialAddress)
                .forEach(addresses::add);
        if (listenAddresses.stream().anyMatch(ClientAddress::isWildcard)) {
            config.advertiseClientUrls().stream()
                    .flatMap(url -> ClientAddress.of(url).stream())
                    .filter(address -> !address.isWildcard())
                    .forEach(addresses::add);
        }
        var files = listCandidateClientCertificates(config);
        var candidates = new ArrayList<EtcdConnectionConfig>();
        files.forEach(tls -> addresses.forEach(address -> candidates.add(
                new EtcdConnectionConfig(address.host(), address.port(), address.tls() ? tls : Optional.empty()))));
        return candidates.stream().distinct().toList();
    }

    /** Returns the client certificates to try, because the server certificate may not allow client authentication. */
    private static List<Optional<EtcdConnectionConfig.TlsFiles>> listCandidateClientCertificates(MemberConfig config) {
        if (config.clientTls().isEmpty()) {
            return List.of(Optional.empty());
        }
        var configured = config.clientTls().get();
        var identities = new LinkedHashSet<Optional<EtcdConnectionConfig.ClientCertificate>>();
        identities.add(configured.identity().map(MemberEndpointResolver::toClientCertificate));
        // Try the certificates from the client and peer flags only if etcd runs under systemd. In a pod, those paths
        // refer to the container's file system.
        if (configured.identity().isPresent() && !config.isStaticPod()) {
            Stream.of("client", "peer")
                    .flatMap(flagPrefix -> toClientCertificate(config, flagPrefix))
                    .forEach(identities::add);
        }
        return identities.stream()
                .map(identity -> Optional.of(new EtcdConnectionConfig.TlsFiles(configured.caFile(), identity)))
                .toList();
    }

    private static Stream<Optional<EtcdConnectionConfig.ClientCertificate>> toClientCertificate(
            MemberConfig config, String flagPrefix) {
        var certificate = Optional.ofNullable(config.flags().get(flagPrefix + "-cert-file"));
        var key = Optional.ofNullable(config.flags().get(flagPrefix + "-key-file"));
        return certificate.isPresent() && key.isPresent()
                ? Stream.of(Optional.of(new EtcdConnectionConfig.ClientCertificate(certificate.get(), key.get())))
                : Stream.empty();
    }

    private static EtcdConnectionConfig.ClientCertificate toClientCertificate(ClientTls.ClientCertificateFiles own) {
        return new EtcdConnectionConfig.ClientCertificate(own.certFile(), own.keyFile());
    }
}
