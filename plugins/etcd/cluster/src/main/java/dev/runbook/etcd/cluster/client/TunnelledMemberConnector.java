package dev.runbook.etcd.cluster.client;

import dev.runbook.api.action.HostConnection;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.transport.shell.HostService;
import dev.runbook.engine.transport.shell.NodeFileReader;
import dev.runbook.engine.transport.shell.PemFileReader;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.SnapshotProgressListener;
import dev.runbook.etcd.core.client.SnapshotTransferResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Connects to etcd members through an SSH tunnel to a host, using certificates read from that host. */
public final class TunnelledMemberConnector implements MemberConnector, HostService {

    private final RemoteShellNode node;
    private final MemberDialer dialer;
    private final MemberConnectionCache connectionCache = new MemberConnectionCache();
    private final PeerTimeoutCache peerTimeouts = new PeerTimeoutCache(System::nanoTime, Thread::startVirtualThread);

    TunnelledMemberConnector(RemoteShellNode node, MemberDialer dialer) {
        this.node = node;
        this.dialer = dialer;
    }

    /** Returns the connector of a real host. */
    public static TunnelledMemberConnector of(HostConnection host) {
        return host.service(TunnelledMemberConnector.class);
    }

    /** Returns the host through which the members are reached. */
    public RemoteShellNode node() {
        return node;
    }

    public PeerTimeoutCache peerTimeouts() {
        return peerTimeouts;
    }

    @Override
    public EtcdMemberClient open(EtcdConnectionConfig access)
            throws NodeUnreachableException, MemberUnreachableException {
        if (access.usesUnixSocket()) {
            return new TemporaryMemberClient(node, access);
        }
        var known = connectionCache.takeConnection(access);
        if (known.isPresent()) {
            return known.get();
        }
        var tls = loadTlsCredentials(access);
        var tunnel = node.getOrOpenTunnel(access.host(), access.port());
        return dialer.dial(
                new MemberDialer.MemberEndpoint(tunnel.host(), tunnel.port(), access, tls),
                Optional.of(new MemberTunnel(access, tunnel, connectionCache)));
    }

    /** Disables caching of etcd connections, because an idle connection slows down the shutdown of a member. */
    @Override
    public void onLocking() {
        connectionCache.disableCaching();
    }

    @Override
    public void onDisconnect() {
        connectionCache.close();
        peerTimeouts.clear();
    }

    public SnapshotTransferResult streamSnapshot(
            EtcdConnectionConfig access,
            Optional<String> database,
            OutputStream target,
            Duration deadline,
            SnapshotProgressListener progress)
            throws NodeUnreachableException, MemberUnreachableException, IOException {
        var tls = loadTlsCredentials(access);
        var tunnel = node.getOrOpenTunnel(access.host(), access.port());
        try {
            return dialer.streamSnapshot(
                    new MemberDialer.MemberEndpoint(tunnel.host(), tunnel.port(), access, tls),
                    () -> open(database),
                    target,
                    deadline,
                    progress);
        } catch (MemberUnreachableException e) {
            throw new MemberTunnel(access, tunnel, connectionCache).recordFailure(e);
        }
    }

    /**
     * Opens the etcd database file on the host. Returns empty if the file is unknown or unreadable, in which case the
     * snapshot is streamed from the member.
     */
    private Optional<InputStream> open(Optional<String> database) throws IOException {
        try {
            return database.isPresent() ? Optional.of(NodeFileReader.open(node, database.get())) : Optional.empty();
        } catch (AccessDeniedException e) {
            return Optional.empty();
        } catch (NodeUnreachableException | ShellDisconnectedException e) {
            throw new IOException("failed to read " + database.orElseThrow() + ": " + e.getMessage(), e);
        }
    }

    private Optional<MemberDialer.TlsCredentials> loadTlsCredentials(EtcdConnectionConfig access)
            throws NodeUnreachableException, MemberUnreachableException {
        return access.tls().isPresent() ? Optional.of(readTlsFiles(access.tls().get())) : Optional.empty();
    }

    public MemberDialer.TlsCredentials readTlsFiles(EtcdConnectionConfig.TlsFiles files)
            throws NodeUnreachableException, MemberUnreachableException {
        var texts = readPemFiles(files.listPaths());
        return new MemberDialer.TlsCredentials(
                files.caFile().map(texts::get),
                files.identity()
                        .map(identity -> new MemberDialer.ClientIdentity(
                                requireFileContent(texts, identity.certificate()),
                                new SensitiveString(requireFileContent(texts, identity.key())))));
    }

    private static String requireFileContent(Map<String, String> texts, String path) {
        return Objects.requireNonNull(
                texts.get(path), "internal error: the host did not return the content of " + path);
    }

    private Map<String, String> readPemFiles(List<String> paths)
            throws NodeUnreachableException, MemberUnreachableException {
        try {
            return new PemFileReader(node).readPemFiles(paths);
        } catch (IOException e) {
            throw new MemberUnreachableException(String.valueOf(e.getMessage()), MemberUnreachableReason.TLS);
        }
    }
}
