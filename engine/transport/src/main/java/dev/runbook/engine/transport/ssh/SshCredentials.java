package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import net.schmizz.sshj.common.Buffer;
import net.schmizz.sshj.common.Message;
import net.schmizz.sshj.common.SSHPacket;
import net.schmizz.sshj.transport.TransportException;
import net.schmizz.sshj.userauth.UserAuthException;
import net.schmizz.sshj.userauth.method.AbstractAuthMethod;
import net.schmizz.sshj.userauth.method.AuthKeyboardInteractive;
import net.schmizz.sshj.userauth.method.AuthMethod;
import net.schmizz.sshj.userauth.method.AuthPassword;
import net.schmizz.sshj.userauth.method.PasswordResponseProvider;
import net.schmizz.sshj.userauth.password.PasswordUtils;

/** The SSH credentials for a host, in the order in which they are offered to the server. */
final class SshCredentials {
    private final SshTarget target;
    private final PrivateKeyLoader files;
    private final List<AuthMethod> methods = new ArrayList<>();
    private final List<String> offered = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();

    /** The public keys that have already been offered, which are tracked to avoid offering a key twice. */
    private final List<byte[]> keys = new ArrayList<>();

    private final List<byte[]> configuredKeys = new ArrayList<>();
    private final List<byte[]> certificates;
    private Optional<NodeUnreachableException> lockedKeyError = Optional.empty();
    private final IdentityHashMap<SshAuthSigner, Path> keyFiles = new IdentityHashMap<>();
    private volatile Optional<Path> lastSigningFile = Optional.empty();
    private volatile boolean hasUsedSecurityKey;
    private volatile boolean isSignatureMissing;

    private SshCredentials(SshTarget target, PrivateKeyLoader files) {
        this.target = target;
        this.files = files;
        this.certificates = new ArrayList<>(target.certificates().stream()
                .flatMap(path -> SshKeys.readPublicKey(path).stream())
                .toList());
    }

    static SshCredentials of(SshTarget target, SshSettings settings, PrivateKeyLoader files)
            throws NodeUnreachableException {
        var credentials = new SshCredentials(target, files);
        for (var path : target.host().keys()) {
            credentials.addRequiredKey(path);
        }
        target.identities().forEach(credentials::addKeyIfUsable);
        if (target.usesDefaultKeys(settings)) {
            settings.defaultKeys().stream().filter(Files::exists).forEach(credentials::addKeyIfUsable);
        }
        target.agent().ifPresent(credentials::addAgentKeys);
        credentials.addPasswordAuthentication();
        if (credentials.methods.isEmpty() && credentials.lockedKeyError.isPresent()) {
            throw credentials.lockedKeyError.get();
        }
        return credentials;
    }

    List<AuthMethod> methods() {
        return methods;
    }

    List<String> offered() {
        return offered;
    }

    List<String> skipped() {
        return skipped;
    }

    /** Returns whether the server has asked for the signature of a security key. */
    boolean hasUsedSecurityKey() {
        return hasUsedSecurityKey;
    }

    /** Returns whether the server would accept a key, but the agent has refused to sign or has not answered yet. */
    boolean isSignatureMissing() {
        return isSignatureMissing;
    }

    /** Returns the file of the last key whose signature the server has asked for. */
    Optional<Path> findLastSigningFile() {
        return lastSigningFile;
    }

    private void addRequiredKey(Path path) throws NodeUnreachableException {
        try {
            addKeyFile(path);
        } catch (PrivateKeyLoader.UnusableKeyException e) {
            var unusable = e.toUnreachableException();
            if (!e.isLocked() || target.agent().isEmpty()) {
                throw unusable;
            }
            lockedKeyError = Optional.of(unusable);
            skipped.add(String.valueOf(e.getMessage()));
        }
    }

    private void addKeyIfUsable(Path path) {
        try {
            addKeyFile(path);
        } catch (PrivateKeyLoader.UnusableKeyException e) {
            skipped.add(String.valueOf(e.getMessage()));
        }
    }

    private void addKeyFile(Path path) throws PrivateKeyLoader.UnusableKeyException {
        SshKeys.readPublicKey(path.resolveSibling(path.getFileName() + "-cert.pub"))
                .ifPresent(certificates::add);
        // The agent may hold the private key even if the key file is encrypted or contains only the public key.
        SshKeys.readPublicKey(path.resolveSibling(path.getFileName() + ".pub"))
                .or(() -> SshKeys.readPublicKey(path))
                .ifPresent(configuredKeys::add);
        if (String.valueOf(path.getFileName()).endsWith(".pub")
                && target.agent().isPresent()) {
            return;
        }
        try {
            var signer = SshAuthSigner.InMemorySigner.of(
                    files.load(path, target.host().keyPassphrase()));
            configuredKeys.add(signer.publicKey());
            keyFiles.put(signer, path);
            offerKey(signer, path.toString());
        } catch (IOException e) {
            skipped.add(path + ": " + e.getMessage());
        }
    }

    /** Offers the certificates of a key and then the key itself, in the same order as OpenSSH. */
    private void offerKey(SshAuthSigner signer, String name) {
        var key = signer.publicKey();
        if (keys.stream().anyMatch(other -> Arrays.equals(other, key))) {
            return;
        }
        keys.add(key);
        for (var certificate : certificates) {
            if (SshKeys.isCertificateFor(certificate, key)) {
                methods.add(new PublicKeyAuthentication(certificate, signer));
                offered.add("certificate for " + name);
            }
        }
        methods.add(new PublicKeyAuthentication(key, signer));
        offered.add(name);
    }

    private void addAgentKeys(Path socket) {
        try {
            for (var identity : SshAgent.listIdentities(socket)) {
                if (!target.identitiesOnly() || configuredKeys.stream().anyMatch(key -> identity.matchesKey(key))) {
                    offerKey(new SshAuthSigner.AgentSigner(socket, identity), "agent key " + identity.comment());
                }
            }
        } catch (SshAgent.AgentUnavailableException e) {
            skipped.add("SSH agent at " + socket + " is not responding: " + e.getMessage());
        }
    }

    private void addPasswordAuthentication() {
        target.host().password().ifPresent(password -> {
            var finder = PasswordUtils.createOneOff(password.reveal().toCharArray());
            methods.add(new AuthPassword(finder));
            // Some servers accept passwords only through keyboard-interactive authentication.
            var interactiveFinder = PasswordUtils.createOneOff(password.reveal().toCharArray());
            methods.add(new AuthKeyboardInteractive(new PasswordResponseProvider(interactiveFinder)));
            offered.add("password");
        });
    }

    /**
     * Public key authentication (RFC 4252, section 7) with a key or its certificate. Replaces sshj's implementation,
     * which offers each RSA key once per hash algorithm, so that the server counts two attempts. With an agent, sshj
     * also signs for RSA certificates with SHA-1, which servers reject, and skips the certificates of security keys.
     */
    private final class PublicKeyAuthentication extends AbstractAuthMethod {
        private static final String CERTIFICATE = "-cert-v01@openssh.com";

        private final byte[] offered;
        private final SshAuthSigner signer;
        private volatile boolean hasSigned;

        PublicKeyAuthentication(byte[] offered, SshAuthSigner signer) {
            super("publickey");
            this.offered = offered;
            this.signer = signer;
        }

        /** Asks whether the server accepts the public key before signing, because signing may need user interaction. */
        @Override
        protected SSHPacket buildReq() throws UserAuthException {
            return buildAuthenticationRequest(false);
        }

        private SSHPacket buildAuthenticationRequest(boolean signed) throws UserAuthException {
            var packet = super.buildReq();
            packet.putBoolean(signed);
            packet.putString(
                    isCertificate()
                            ? selectSignatureAlgorithm().replace("@openssh.com", "") + CERTIFICATE
                            : selectSignatureAlgorithm());
            packet.putString(offered);
            return packet;
        }

        @Override
        public void handle(Message message, SSHPacket packet) throws UserAuthException, TransportException {
            if (message != Message.USERAUTH_60) {
                super.handle(message, packet);
                return;
            }
            var request = buildAuthenticationRequest(true);
            var data = new Buffer.PlainBuffer()
                    .putString(params.getTransport().getSessionID())
                    .putBuffer(request)
                    .getCompactData();
            if (SshKeys.isSecurityKey(offered)) {
                hasUsedSecurityKey = true;
            }
            isSignatureMissing = true;
            request.putString(signer.sign(data, selectSignatureAlgorithm()));
            isSignatureMissing = false;
            hasSigned = true;
            lastSigningFile = Optional.ofNullable(keyFiles.get(signer));
            params.getTransport().write(request);
        }

        /** Like sshj's implementation, accepts no success before the server has received a signature. */
        @Override
        public boolean isSuccessAcceptable() {
            return hasSigned;
        }

        private boolean isCertificate() throws UserAuthException {
            return parseKeyType().endsWith(CERTIFICATE);
        }

        private String selectSignatureAlgorithm() throws UserAuthException {
            var type = parseKeyType();
            if (type.startsWith("ssh-rsa")) {
                return "rsa-sha2-512";
            }
            return isCertificate() ? SshKeys.toPlainKeyType(type) : type;
        }

        private String parseKeyType() throws UserAuthException {
            return SshKeys.parseType(offered)
                    .orElseThrow(() -> new UserAuthException(
                            "cannot parse the public key that is offered for SSH authentication"));
        }
    }
}
