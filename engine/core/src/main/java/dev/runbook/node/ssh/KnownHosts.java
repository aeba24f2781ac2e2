package dev.runbook.node.ssh;

import com.hierynomus.sshj.userauth.certificate.Certificate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import net.schmizz.sshj.common.Buffer;
import net.schmizz.sshj.common.KeyType;

/** The known host keys, from OpenSSH's files. Read anew for each connection, because the operator may have just mended them. */
final class KnownHosts {
    /**
     * Guards every access to the files. Closing any descriptor of a file releases all POSIX locks that the process holds on
     * it, so no thread may read while another one appends.
     */
    private static final ReentrantLock FILE_ACCESS = new ReentrantLock();

    /** The type of a certificate for a host; one for a user proves no machine. */
    private static final long OF_A_HOST = 2;

    private final List<Path> files;

    KnownHosts(List<Path> files) {
        this.files = List.copyOf(files);
    }

    /** The file that new lines go to. */
    Path first() {
        return files.getFirst();
    }

    static String name(String host, int port) {
        return port == 22 ? host : "[" + host + "]:" + port;
    }

    /** Every line about this host, those of the first file first. */
    List<KnownHost> about(String name) throws IOException {
        var found = new ArrayList<KnownHost>();
        for (var file : files) {
            if (!Files.exists(file)) {
                continue;
            }
            var number = 0;
            for (var text : readLines(file)) {
                number++;
                KnownHost.parse(file, number, text)
                        .filter(line -> line.appliesTo(name))
                        .ifPresent(found::add);
            }
        }
        return found;
    }

    private static List<String> readLines(Path file) throws IOException {
        FILE_ACCESS.lock();
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } finally {
            FILE_ACCESS.unlock();
        }
    }

    /**
     * Compares a host's key with what is known. That a certificate is valid, and for this host, is checked before, in the key
     * exchange; here counts who signed it.
     */
    HostVerdict judge(String name, PublicKey shown) throws IOException {
        var certificate =
                shown instanceof Certificate<?> signed ? Optional.of(signed) : Optional.<Certificate<?>>empty();
        PublicKey key = certificate.<PublicKey>map(Certificate::getKey).orElse(shown);
        var blob = new Buffer.PlainBuffer().putPublicKey(key).getCompactData();
        var encoded = Base64.getEncoder().encodeToString(blob);
        var authority = certificate
                .filter(signed -> signed.getType() == OF_A_HOST)
                .map(signed -> Base64.getEncoder().encodeToString(signed.getSignatureKey()))
                .orElse("");
        var type = KeyType.fromKey(key).toString();
        var fingerprint = KnownHost.fingerprint(blob);
        var lines = about(name);
        for (var line : lines) {
            if (line.marker() == KnownHost.Marker.REVOKED
                    && List.of(encoded, authority).contains(line.key())) {
                return new HostVerdict.Revoked(line, fingerprint);
            }
        }
        for (var line : lines) {
            var known = switch (line.marker()) {
                case NONE -> line.key().equals(encoded);
                case AUTHORITY -> line.key().equals(authority);
                case REVOKED -> false;
            };
            if (known) {
                return new HostVerdict.Known();
            }
        }
        for (var line : lines) {
            if (line.marker() == KnownHost.Marker.NONE) {
                return new HostVerdict.Changed(line, type, fingerprint);
            }
        }
        return new HostVerdict.Unknown(type, encoded, fingerprint);
    }

    /** Adds a line to the first file. One write at its end, so that readers see all of it or nothing. */
    void add(String name, String type, String key) throws IOException {
        append(() -> name + " " + type + " " + key + "\n");
    }

    /** Appends a line to the first file. The line is computed and written while the file is locked. */
    void append(Supplier<String> line) throws IOException {
        var file = files.getFirst();
        FILE_ACCESS.lock();
        try {
            var folder = file.toAbsolutePath().getParent();
            if (folder != null && !Files.exists(folder)) {
                var mine = PosixFilePermissions.fromString("rwx------");
                Files.createDirectories(folder, PosixFilePermissions.asFileAttribute(mine));
            }
            var options = Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            var mine = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
            try (var channel = FileChannel.open(file, options, mine);
                    // The reader stays open until the lock is released.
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
}
