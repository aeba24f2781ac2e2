package dev.runbook.etcd.cluster.client;

import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.DatabaseFile;
import dev.runbook.etcd.core.client.EtcdClientException;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import dev.runbook.etcd.core.client.TlsMaterial;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.KeyManager;

/** Connects to an etcd member through an address that is reachable from the local machine. */
public interface MemberDialer extends HostService.Factory {
    @Override
    default HostService createService(RemoteShellNode node) {
        return new TunnelledMemberConnector(node, this);
    }

    /** Opens a client. {@code tunnel} is the SSH tunnel that the route leads to, or empty for a direct connection. */
    EtcdMemberClient dial(MemberEndpoint route, Optional<MemberTunnel> tunnel) throws MemberUnreachableException;

    /**
     * Streams a snapshot to the target at the rate that the target accepts, and verifies the trailing SHA-256.
     *
     * @param file the member's database file, if the file can be read directly
     */
    SnapshotTransferResult streamSnapshot(
            MemberEndpoint route,
            DatabaseFile file,
            OutputStream target,
            Duration deadline,
            SnapshotProgressListener progress)
            throws MemberUnreachableException, IOException;

    /**
     * The connection details for an etcd member.
     *
     * @param host the host to connect to, usually the loopback address
     * @param port the port to connect to
     * @param access the endpoint as seen from the remote host, whose host name is used to verify the certificate
     */
    record MemberEndpoint(String host, int port, EtcdConnectionConfig access, Optional<TlsCredentials> tls) {}

    /** The PEM-encoded certificates and key read from the host. The CA certificate is empty if none is configured. */
    record TlsCredentials(Optional<String> caCertificate, Optional<ClientIdentity> identity) {}

    record ClientIdentity(String certificate, SensitiveString key) {

        public KeyManager createKeyManager() throws GeneralSecurityException {
            try {
                return TlsMaterial.createKeyManager(
                        certificate.getBytes(StandardCharsets.US_ASCII),
                        key.reveal().getBytes(StandardCharsets.US_ASCII));
            } catch (EtcdClientException unusable) {
                throw new GeneralSecurityException(unusable.getMessage(), unusable);
            }
        }
    }

    /** Returns the time allowed for streaming a snapshot of a database of the given size. */
    static Duration computeSnapshotTimeout(long databaseBytes) {
        return Duration.ofSeconds(600 + databaseBytes / TransferAction.SLOWEST_BYTES_PER_SECOND);
    }
}
