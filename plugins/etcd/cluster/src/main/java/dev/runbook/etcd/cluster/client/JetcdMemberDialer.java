package dev.runbook.etcd.cluster.client;

import dev.runbook.etcd.core.client.DatabaseFile;
import dev.runbook.etcd.core.client.EtcdClientException;
import dev.runbook.etcd.core.client.ReadOnlyEtcdClient;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import dev.runbook.etcd.core.client.TlsMaterial;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * Connects to members with the etcd client. Creates a new client for each connection, because an existing client backs
 * off after an outage.
 */
public final class JetcdMemberDialer implements MemberDialer {
    /**
     * The timeout for each etcd request. A healthy member on a loaded machine can take more than 3 s. A hung member
     * delays planning by the full timeout.
     */
    public static final Duration DEADLINE = Duration.ofSeconds(10);

    @Override
    public EtcdMemberClient dial(MemberEndpoint route, Optional<MemberTunnel> tunnel)
            throws MemberUnreachableException {
        try {
            var tls = loadTlsMaterial(route);
            return new JetcdMemberClient(open(route, tls), new MetricsClient(route, tls), tunnel);
        } catch (EtcdClientException e) {
            throw JetcdMemberClient.toMemberUnreachableException(e);
        }
    }

    @Override
    public SnapshotTransferResult streamSnapshot(
            MemberEndpoint route,
            DatabaseFile file,
            OutputStream target,
            Duration deadline,
            SnapshotProgressListener progress)
            throws MemberUnreachableException, IOException {
        try (var reader = open(route, loadTlsMaterial(route))) {
            return reader.streamSnapshot(file, deadline, target, progress);
        } catch (EtcdClientException e) {
            throw JetcdMemberClient.toMemberUnreachableException(e);
        }
    }

    private static Optional<TlsMaterial> loadTlsMaterial(MemberEndpoint route) throws EtcdClientException {
        return route.tls().isPresent() ? Optional.of(loadTlsMaterial(route.tls().get())) : Optional.empty();
    }

    private static ReadOnlyEtcdClient open(MemberEndpoint route, Optional<TlsMaterial> tls) throws EtcdClientException {
        return ReadOnlyEtcdClient.open(
                new InetSocketAddress(route.host(), route.port()),
                tls,
                route.access().url().replaceFirst(".*://", ""),
                DEADLINE);
    }

    private static TlsMaterial loadTlsMaterial(TlsCredentials tls) throws EtcdClientException {
        if (tls.caCertificate().isEmpty()) {
            throw new EtcdClientException(new EtcdClientException.InvalidTlsConfigReason(
                    "cannot verify the member's certificate because the member configuration specifies no"
                            + " certificate authority"));
        }
        var caCertificate = toBytes(tls.caCertificate().get());
        if (tls.identity().isEmpty()) {
            return TlsMaterial.forServerOnlyTls(caCertificate);
        }
        var identity = tls.identity().get();
        return TlsMaterial.forMutualTls(
                caCertificate,
                toBytes(identity.certificate()),
                toBytes(identity.key().reveal()));
    }

    private static byte[] toBytes(String pem) {
        return pem.getBytes(StandardCharsets.US_ASCII);
    }
}
