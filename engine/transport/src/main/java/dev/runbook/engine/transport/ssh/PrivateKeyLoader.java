package dev.runbook.engine.transport.ssh;

import com.hierynomus.sshj.common.KeyDecryptionFailedException;
import com.hierynomus.sshj.userauth.fido.SecurityKeyPrivateKey;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.transport.UnusableCredentialsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.common.KeyType;
import net.schmizz.sshj.userauth.keyprovider.KeyProvider;
import net.schmizz.sshj.userauth.password.PasswordUtils;

/** Loads and caches private key files, because decrypting a key is deliberately slow (about 100 ms). */
final class PrivateKeyLoader {
    private record CacheKey(Path path, Optional<SensitiveString> passphrase) {}

    private static final EnumSet<PosixFilePermission> GROUP_AND_OTHER_PERMISSIONS = EnumSet.complementOf(EnumSet.of(
            PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE));

    private final Map<CacheKey, FutureTask<KeyProvider>> loaded = new ConcurrentHashMap<>();

    static final class UnusableKeyException extends Exception {
        private final String hint;
        private final boolean locked;

        UnusableKeyException(String reason, String hint) {
            this(reason, hint, false);
        }

        private UnusableKeyException(String reason, String hint, boolean locked) {
            super(reason);
            this.hint = hint;
            this.locked = locked;
        }

        /**
         * Returns whether the private key requires a passphrase or a hardware token. An SSH agent may still be able to
         * sign with such a key.
         */
        boolean isLocked() {
            return locked;
        }

        NodeUnreachableException toUnreachableException() {
            return new UnusableCredentialsException(String.valueOf(getMessage()), hint);
        }
    }

    private static final String CHOOSE_KEY_HINT = "specify a private key with ansible_ssh_private_key_file";

    private record LoadedKey(PrivateKey getPrivate, PublicKey getPublic, KeyType getType) implements KeyProvider {}

    KeyProvider load(Path path, Optional<SensitiveString> passphrase) throws UnusableKeyException {
        var cacheKey = new CacheKey(path, passphrase);
        // Connections to several hosts request the key concurrently. The first request reads the key for all of them.
        var key = loaded.computeIfAbsent(cacheKey, _ -> new FutureTask<>(() -> readPrivateKey(path, passphrase)));
        key.run();
        try {
            return key.get();
        } catch (ExecutionException e) {
            // Do not cache the failure, because the key file may be created or fixed before the next connection.
            loaded.remove(cacheKey, key);
            if (e.getCause() instanceof UnusableKeyException unusable) {
                throw unusable;
            }
            throw new IllegalStateException("failed to read a private key for SSH authentication", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnusableKeyException("interrupted while reading " + path, CHOOSE_KEY_HINT);
        }
    }

    private static KeyProvider readPrivateKey(Path path, Optional<SensitiveString> passphrase)
            throws UnusableKeyException {
        var text = TextFile.read(
                path, path.toString(), problem -> new UnusableKeyException(problem.summary(), CHOOSE_KEY_HINT));
        checkPermissions(path);
        try (var client = new SSHClient(new SshConfig())) {
            var finder = passphrase
                    .map(secret -> PasswordUtils.createOneOff(secret.reveal().toCharArray()))
                    .orElse(null);
            var file = client.loadKeys(text, null, finder);
            var pair = new KeyPair(file.getPublic(), file.getPrivate());
            if (pair.getPrivate() instanceof SecurityKeyPrivateKey) {
                throw new UnsupportedOperationException("signing requires the hardware security key");
            }
            return new LoadedKey(pair.getPrivate(), pair.getPublic(), file.getType());
        } catch (UnsupportedOperationException e) {
            throw new UnusableKeyException(
                    path + " contains a key type that is supported only through ssh-agent",
                    "load the key into ssh-agent with `ssh-add " + path + "`",
                    true);
        } catch (IOException | RuntimeException e) {
            // sshj reports an unreadable private key with many different exceptions, which mention padding or ASN.1.
            if (!(e instanceof KeyDecryptionFailedException) && !text.contains("ENCRYPTED")) {
                throw new UnusableKeyException(
                        path + " is not a supported private key (" + e.getMessage() + ")", CHOOSE_KEY_HINT);
            }
            throw passphrase.isPresent()
                    ? new UnusableKeyException(
                            "incorrect passphrase for " + path, "check ansible_ssh_private_key_passphrase")
                    : new UnusableKeyException(
                            path + " is protected by a passphrase, but none was provided",
                            "load the key into ssh-agent with `ssh-add " + path
                                    + "`, or write ansible_ssh_private_key_passphrase for the host to an inventory"
                                    + " file that only you can read and pass that file with -i",
                            true);
        }
    }

    private static void checkPermissions(Path path) throws UnusableKeyException {
        try {
            var permissions = Files.getPosixFilePermissions(path);
            // Like OpenSSH, skip the permission check if another user owns the key file, as when a container or systemd
            // provides it.
            boolean ownedByCurrentUser = Files.getOwner(path).getName().equals(System.getProperty("user.name"));
            if (ownedByCurrentUser && permissions.stream().anyMatch(GROUP_AND_OTHER_PERMISSIONS::contains)) {
                throw new UnusableKeyException(
                        path + " is accessible by other users (" + PosixFilePermissions.toString(permissions) + ")",
                        "run `chmod 600 " + path + "`");
            }
        } catch (IOException e) {
            throw new UnusableKeyException(path + ": " + e.getMessage(), CHOOSE_KEY_HINT);
        }
    }
}
