package dev.runbook.engine.transport.ssh;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.formats.io.OwnerOnly;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.ssh.SshPatternList;
import dev.runbook.engine.transport.UnknownHostKeyException.HostKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The host keys in known_hosts files. The files are reread for each connection, as the user may have fixed them. */
final class KnownHosts {
    /**
     * Guards all access to the known_hosts files. Closing any descriptor of a file releases all POSIX locks that the
     * process holds on the file, so no thread may read while another thread appends.
     */
    private static final ReentrantLock FILE_ACCESS = new ReentrantLock();

    /** OpenSSH ignores a hashed name unless its salt is as long as a SHA-1 hash. */
    private static final int SALT_BYTES = 20;

    private final List<Path> files;

    KnownHosts(List<Path> files) {
        this.files = List.copyOf(files);
    }

    /** Returns the known_hosts file to which new entries are appended. */
    Path primaryFile() {
        return files.getFirst();
    }

    List<KnownHostEntry> findEntries(String name) throws IOException {
        var found = new ArrayList<KnownHostEntry>();
        for (var file : files) {
            if (!Files.exists(file)) {
                continue;
            }
            var number = 0;
            for (var text : readLines(file)) {
                number++;
                KnownHostEntry.parse(file, number, text)
                        .filter(line -> line.appliesTo(name))
                        .ifPresent(found::add);
            }
        }
        return found;
    }

    private static List<String> readLines(Path file) throws IOException {
        FILE_ACCESS.lock();
        try {
            return TextFile.readOpenSshLines(file);
        } finally {
            FILE_ACCESS.unlock();
        }
    }

    /** Returns whether a host has a key of its own, as opposed to a certificate authority or a revoked key. */
    boolean hasKey(String name) throws IOException {
        return findEntries(name).stream().anyMatch(entry -> entry.marker() == KnownHostEntry.EntryMarker.NONE);
    }

    /** Appends a host key to the first known_hosts file in a single write, so readers never see a partial line. */
    void add(HostKey key, boolean hashesName) throws IOException {
        var name = hashesName ? formatHashedName(key.name()) : key.name().toLowerCase(Locale.ROOT);
        appendLine(() -> name + " " + key.type() + " " + key.encoded() + "\n");
    }

    private static String formatHashedName(String name) {
        var salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        var base64 = Base64.getEncoder();
        return "|1|" + base64.encodeToString(salt) + "|" + base64.encodeToString(hashName(name, salt));
    }

    /** Hashes a name as {@code ssh-keygen -H} does. The hash only hides host names and authenticates nothing. */
    private static byte[] hashName(String name, byte[] salt) {
        try {
            var mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(salt, "HmacSHA1"));
            return mac.doFinal(name.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform must support HmacSHA1", e);
        }
    }

    /** Appends a line to the first known_hosts file. The line is computed and written while the file is locked. */
    void appendLine(Supplier<String> line) throws IOException {
        var file = files.getFirst();
        FILE_ACCESS.lock();
        try {
            var directory = file.toAbsolutePath().getParent();
            if (directory != null && !Files.exists(directory)) {
                Files.createDirectories(directory, OwnerOnly.DIRECTORY);
            }
            var options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            try (var channel = FileChannel.open(file, options, OwnerOnly.FILE);
                    // Keep this channel open, because closing any descriptor of the file releases the lock.
                    var reader = FileChannel.open(file, StandardOpenOption.READ);
                    var _ = channel.lock()) {
                var text = (endsWithLineBreak(reader) ? "" : "\n") + line.get();
                channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
                channel.force(true);
            }
        } finally {
            FILE_ACCESS.unlock();
        }
    }

    private static boolean endsWithLineBreak(FileChannel reader) throws IOException {
        if (reader.size() == 0) {
            return true;
        }
        var last = ByteBuffer.allocate(1);
        reader.read(last, reader.size() - 1);
        return last.get(0) == '\n';
    }

    /** One line of a known_hosts file, with host patterns or one hashed name, a key type and a Base64-encoded key. */
    record KnownHostEntry(Path file, int line, EntryMarker marker, String hosts, String type, String key) {
        enum EntryMarker {
            NONE,
            AUTHORITY,
            REVOKED
        }

        /** Parses a known_hosts line. Returns empty for comments, blank lines and other lines that OpenSSH ignores. */
        static Optional<KnownHostEntry> parse(Path file, int line, String text) {
            var fields = text.strip().split("\\s+", -1);
            if (fields[0].isEmpty() || fields[0].startsWith("#")) {
                return Optional.empty();
            }
            var marker = switch (fields[0]) {
                case "@cert-authority" -> EntryMarker.AUTHORITY;
                case "@revoked" -> EntryMarker.REVOKED;
                default -> EntryMarker.NONE;
            };
            var first = marker == EntryMarker.NONE ? 0 : 1;
            if (fields.length < first + 3) {
                return Optional.empty();
            }
            return Optional.of(
                    new KnownHostEntry(file, line, marker, fields[first], fields[first + 1], fields[first + 2]));
        }

        /** Returns whether this entry matches {@code host}, or {@code [host]:port} if the port is not 22. */
        boolean appliesTo(String name) {
            if (hosts.startsWith("|1|")) {
                return matchesHashedName(name);
            }
            return new SshPatternList(hosts).matchesHost(name);
        }

        private boolean matchesHashedName(String name) {
            var parts = hosts.split("\\|", -1);
            if (parts.length != 4) {
                return false;
            }
            try {
                var hash = hashName(name, Base64.getDecoder().decode(parts[2]));
                return MessageDigest.isEqual(hash, Base64.getDecoder().decode(parts[3]));
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        /** Returns the key's fingerprint in the format of {@code ssh-keygen -l}. */
        String computeFingerprint() {
            try {
                return computeFingerprint(Base64.getDecoder().decode(key));
            } catch (IllegalArgumentException e) {
                return "<invalid key>";
            }
        }

        static String computeFingerprint(byte[] blob) {
            var hash = Sha256.newDigest().digest(blob);
            return "SHA256:" + Base64.getEncoder().withoutPadding().encodeToString(hash);
        }

        String format() {
            var prefix = switch (marker) {
                case NONE -> "";
                case AUTHORITY -> "@cert-authority ";
                case REVOKED -> "@revoked ";
            };
            return prefix + hosts + " " + type + " " + key;
        }

        String location() {
            return file + ":" + line;
        }
    }
}
