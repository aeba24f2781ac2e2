package dev.runbook.engine.transport.ssh;

import com.hierynomus.sshj.userauth.certificate.Certificate;
import dev.runbook.engine.transport.ssh.SshAgent.AgentIdentity;
import dev.runbook.engine.transport.ssh.SshAgent.AgentUnavailableException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import net.schmizz.sshj.common.Buffer;
import net.schmizz.sshj.common.Factory;
import net.schmizz.sshj.userauth.UserAuthException;
import net.schmizz.sshj.userauth.keyprovider.KeyProvider;

/** Signs data with a private key that is held in memory or by an SSH agent. */
sealed interface SshAuthSigner {
    /** Returns the public key in SSH wire format. */
    byte[] publicKey();

    /** Signs data with an algorithm such as {@code rsa-sha2-512}, and returns the signature in SSH wire format. */
    byte[] sign(byte[] data, String algorithm) throws UserAuthException;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record InMemorySigner(KeyProvider key, byte[] publicKey) implements SshAuthSigner {
        /**
         * Creates a signer for the plain public key. sshj would return the certificate instead if a certificate file is
         * next to the key file.
         */
        static InMemorySigner of(KeyProvider key) throws IOException {
            PublicKey plainKey =
                    key.getPublic() instanceof Certificate<?> certificate ? certificate.getKey() : key.getPublic();
            return new InMemorySigner(
                    key, new Buffer.PlainBuffer().putPublicKey(plainKey).getCompactData());
        }

        @Override
        public byte[] sign(byte[] data, String algorithm) throws UserAuthException {
            try {
                var signature = Factory.Named.Util.create(new SshConfig().getKeyAlgorithms(), algorithm)
                        .newSignature();
                signature.initSign(key.getPrivate());
                signature.update(data);
                return new Buffer.PlainBuffer()
                        .putString(signature.getSignatureName())
                        .putBytes(signature.encode(signature.sign()))
                        .getCompactData();
            } catch (IOException e) {
                throw new UserAuthException("failed to sign with the private key: " + e.getMessage(), e);
            }
        }
    }

    record AgentSigner(Path socket, AgentIdentity identity) implements SshAuthSigner {
        private static final int RSA_SHA2_256 = 2;
        private static final int RSA_SHA2_512 = 4;

        @Override
        public byte[] publicKey() {
            return identity.blob();
        }

        @Override
        public byte[] sign(byte[] data, String algorithm) throws UserAuthException {
            var flags = switch (algorithm) {
                case "rsa-sha2-256" -> RSA_SHA2_256;
                case "rsa-sha2-512" -> RSA_SHA2_512;
                case String _ -> 0;
            };
            try {
                return SshAgent.sign(socket, identity, data, flags);
            } catch (AgentUnavailableException e) {
                throw new UserAuthException("SSH agent failed to sign: " + e.getMessage(), e);
            }
        }
    }
}
