package dev.runbook.engine.transport.ssh;

import com.hierynomus.sshj.userauth.certificate.Certificate;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.ChangedHostKeyException;
import dev.runbook.engine.transport.UnknownHostKeyException;
import dev.runbook.engine.transport.UnknownHostKeyException.HostKey;
import dev.runbook.engine.transport.ssh.KnownHosts.KnownHostEntry;
import dev.runbook.engine.transport.ssh.KnownHosts.KnownHostEntry.EntryMarker;
import java.io.IOException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import net.schmizz.sshj.common.Buffer;
import net.schmizz.sshj.common.KeyType;
import net.schmizz.sshj.transport.verification.HostKeyVerifier;
import org.jspecify.annotations.Nullable;

/** Verifies the host key during one connection, and records the reason if the key is rejected. */
final class KnownHostsVerifier implements HostKeyVerifier {
    /** The certificate type of a host certificate. A user certificate cannot authenticate a host. */
    private static final long HOST_CERTIFICATE_TYPE = 2;

    private static final List<String> CERTIFICATES = List.of(
            "ssh-ed25519-cert-v01@openssh.com",
            "ecdsa-sha2-nistp256-cert-v01@openssh.com",
            "ecdsa-sha2-nistp384-cert-v01@openssh.com",
            "ecdsa-sha2-nistp521-cert-v01@openssh.com",
            "ssh-rsa-cert-v01@openssh.com");

    private final KnownHosts known;
    private final boolean acceptNew;
    private final List<HostConnectionConfig.SshConnection> jumps;
    private final SshTarget target;
    private volatile @Nullable NodeUnreachableException rejection;

    /** Creates a host key verifier. If HostKeyAlias is set, it is looked up in known_hosts instead of the host name. */
    KnownHostsVerifier(SshTarget target, boolean acceptNew, List<HostConnectionConfig.SshConnection> jumps) {
        this.target = target;
        this.known = new KnownHosts(target.knownHosts());
        this.acceptNew = acceptNew;
        this.jumps = List.copyOf(jumps);
    }

    Optional<NodeUnreachableException> rejection() {
        return Optional.ofNullable(rejection);
    }

    @Override
    public boolean verify(String host, int port, PublicKey key) {
        try {
            verifyHostKey(host, port, key);
            return true;
        } catch (NodeUnreachableException e) {
            rejection = e;
        } catch (IOException e) {
            rejection = createFileError(e);
        }
        return false;
    }

    static NodeUnreachableException createFileError(IOException cause) {
        return new NodeUnreachableException(
                "cannot read or write the known_hosts file: " + cause.getMessage(),
                "fix the known_hosts file, then try again");
    }

    /**
     * Compares a host key with the known keys. For a certificate, only the signing CA is checked here, because the key
     * exchange has already checked the validity and the host name.
     */
    private void verifyHostKey(String host, int port, PublicKey presented)
            throws IOException, NodeUnreachableException {
        var name = getLookupName(host, port);
        PublicKey key = presented instanceof Certificate<?> certificate ? certificate.getKey() : presented;
        var caKey = presented instanceof Certificate<?> certificate && certificate.getType() == HOST_CERTIFICATE_TYPE
                ? Base64.getEncoder().encodeToString(certificate.getSignatureKey())
                : "";
        var blob = new Buffer.PlainBuffer().putPublicKey(key).getCompactData();
        var encoded = Base64.getEncoder().encodeToString(blob);
        var type = KeyType.fromKey(key).toString();
        var fingerprint = KnownHostEntry.computeFingerprint(blob);
        var lines = known.findEntries(name);
        for (var line : lines) {
            if (line.marker() == EntryMarker.REVOKED && List.of(encoded, caKey).contains(line.key())) {
                throw new ChangedHostKeyException(
                        name + " presented the host key " + fingerprint + ", but " + line.location()
                                + " revokes that key",
                        "do not connect to this host until you know why the key was revoked");
            }
        }
        for (var line : lines) {
            if ((line.marker() == EntryMarker.NONE && line.key().equals(encoded))
                    || (line.marker() == EntryMarker.AUTHORITY && line.key().equals(caKey))) {
                return;
            }
        }
        for (var line : lines) {
            if (line.marker() == EntryMarker.NONE) {
                throw new ChangedHostKeyException(
                        "host key for " + name + " has changed: the host presented " + type + " " + fingerprint
                                + ", but " + line.location() + " has " + line.type() + " " + line.computeFingerprint(),
                        "this could be a man-in-the-middle attack. If the host was reinstalled, remove the old key"
                                + " with `ssh-keygen -R '" + name + "' -f " + line.file()
                                + "` and verify the new fingerprint on the host's console");
            }
        }
        var unknown = new HostKey(name, type, encoded, fingerprint);
        if (!acceptNew) {
            throw new UnknownHostKeyException(
                    unknown,
                    "verify the fingerprint with `" + SshCommandHints.buildFingerprintCommand(type)
                            + "` on the host's console, then add the key with `"
                            + SshCommandHints.buildKeyscanCommand(host, port, jumps, known.primaryFile())
                            + "`, or pass --accept-new-host-keys");
        }
        known.add(unknown, target.hashesKnownHosts());
    }

    private String getLookupName(String host, int port) {
        return target.hostKeyAlias().orElse(port == 22 ? host : "[" + host + "]:" + port);
    }

    /** Returns the known key algorithms, so that a host with several keys presents a key of a known type. */
    @Override
    public List<String> findExistingAlgorithms(String host, int port) {
        var types = new ArrayList<String>();
        try {
            for (var line : known.findEntries(getLookupName(host, port))) {
                switch (line.marker()) {
                    case NONE -> types.add(line.type());
                    case AUTHORITY -> types.addAll(CERTIFICATES);
                    case REVOKED -> {}
                }
            }
        } catch (IOException e) {
            // Ignore the read error here, because verify() then reads the same known_hosts files and reports it.
            return List.of();
        }
        return List.copyOf(types);
    }
}
