package dev.runbook.engine.crypto;

import static dev.runbook.engine.crypto.BackupCryptoException.createInvalidKeyError;

import dev.runbook.engine.crypto.BackupCryptoException.FailureKind;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.ssh.SshPatternList;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The SSH keys whose signatures are trusted, from an OpenSSH allowed signers file or a single public key. */
public final class AllowedSigners {
    private final String source;
    private final List<AllowedSigner> signers;

    private AllowedSigners(String source, List<AllowedSigner> signers) {
        this.source = source;
        this.signers = List.copyOf(signers);
    }

    /** Returns signers that consist of one public key. {@code source} names its origin in messages. */
    public static AllowedSigners of(String key, String source) throws BackupCryptoException {
        return new AllowedSigners(source, List.of(parseSigner(key, source)));
    }

    /** Reads an allowed signers file, or a {@code .pub} key that is trusted for all principals and namespaces. */
    public static AllowedSigners read(Path file) throws BackupCryptoException {
        var lines = TextFile.read(file, "the allowed signers file " + file, BackupCryptoException::ofKeyFile)
                .lines()
                .toList();
        var signers = new ArrayList<AllowedSigner>();
        for (int number = 1; number <= lines.size(); number++) {
            var line = lines.get(number - 1).strip();
            if (!line.isEmpty() && !line.startsWith("#")) {
                signers.add(parseSigner(line, file + ":" + number));
            }
        }
        return new AllowedSigners(file.toString(), signers);
    }

    private static AllowedSigner parseSigner(String line, String location) throws BackupCryptoException {
        boolean isBareKey = SshPublicKey.parse(line).isPresent();
        var signer = AllowedSigner.parse(isBareKey ? "* " + line : line);
        if (signer.isEmpty()) {
            BackupCryptoException.requireVisible(line, location);
        }
        return signer.orElseThrow(() -> createInvalidKeyError(
                location + ": invalid allowed signers entry",
                "use the format `NAME namespaces=\"runbook-backup\" ssh-ed25519 AAAA...`; see ALLOWED"
                        + " SIGNERS in `man ssh-keygen`"));
    }

    /**
     * Verifies an SSH signature and checks that its key belongs to an allowed signer.
     *
     * @param name the name of the message, for use in error messages
     * @param armored the signature as written by {@link SshSigner} or {@code ssh-keygen -Y sign}
     * @param at the time at which the key must have been valid
     * @return the principals of the signer
     */
    public String verify(String name, byte[] message, String armored, String namespace, Instant at)
            throws BackupCryptoException {
        var signature = SshSignature.parse(armored)
                .orElseThrow(() ->
                        createBadSignatureError("the signature of " + name + " is corrupt or is not an SSH signature"));
        if (!signature.isValidFor(message)) {
            throw createBadSignatureError(name + " does not match the signature by "
                    + signature.key().computeFingerprint() + ": the file or its signature was modified");
        }
        if (!signature.namespace().equals(namespace)) {
            throw createBadSignatureError(
                    name + " was signed for the namespace '" + signature.namespace() + "', not '" + namespace + "'");
        }
        var rejectionReason = Optional.<String>empty();
        for (var signer : signers) {
            if (signer.key().equals(signature.key())) {
                rejectionReason = signer.findRejectionReason(namespace, at);
                if (rejectionReason.isEmpty()) {
                    return signer.principals().patterns();
                }
            }
        }
        throw new BackupCryptoException(
                FailureKind.UNTRUSTED,
                name + " is signed by " + signature.key().computeFingerprint() + ", but "
                        + rejectionReason.orElse("the key is not an allowed signer") + " (" + source + ")",
                "if you trust this key to sign your backups, add it to the allowed signers file: " + signature.key());
    }

    private static BackupCryptoException createBadSignatureError(String message) {
        return new BackupCryptoException(
                FailureKind.BAD_SIGNATURE, message, "do not restore this backup; use another copy or another backup");
    }

    /**
     * One line of an OpenSSH allowed signers file: {@code PRINCIPALS [OPTIONS] TYPE KEY}. The key of a certificate
     * authority only signs certificates.
     */
    private record AllowedSigner(
            SshPatternList principals,
            boolean certificateAuthority,
            SshPatternList namespaces,
            Instant validAfter,
            Instant validBefore,
            SshPublicKey key) {
        private static final String OPTION = "(?<name>[A-Za-z-]+)(?:=\"(?<value>[^\"]*)\")?";
        private static final Pattern ONE_OPTION = Pattern.compile(OPTION);
        private static final Pattern LINE = Pattern.compile(
                "(?:\"(?<quoted>[^\"]+)\"|(?<plain>[^\"\\s]+))\\s+(?:(?<options>OPTION(?:,OPTION)*)\\s+)?(?<key>KEY\\s.*)"
                        .replace("OPTION", OPTION.replaceAll("\\?<\\w+>", "?:"))
                        .replace("KEY", SshPublicKey.TYPE));
        private static final Set<String> KNOWN_OPTIONS =
                Set.of("cert-authority", "namespaces", "valid-after", "valid-before");

        /** The timestamp format of an OpenSSH allowed signers file: {@code YYYYMMDD[HHMM[SS]]}. */
        private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder()
                .appendValue(ChronoField.YEAR, 4)
                .appendPattern("MMdd[HHmm[ss]]")
                .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
                .parseDefaulting(ChronoField.MINUTE_OF_HOUR, 0)
                .parseDefaulting(ChronoField.SECOND_OF_MINUTE, 0)
                .toFormatter(Locale.ROOT);

        /** Parses one line of an allowed signers file. Returns empty for a line that OpenSSH would also reject. */
        static Optional<AllowedSigner> parse(String line) {
            var matcher = LINE.matcher(line);
            if (!matcher.matches()) {
                return Optional.empty();
            }
            var options =
                    parseOptions(Optional.ofNullable(matcher.group("options")).orElse(""));
            var key = SshPublicKey.parse(matcher.group("key"));
            if (key.isEmpty() || !KNOWN_OPTIONS.containsAll(options.keySet())) {
                return Optional.empty();
            }
            try {
                return Optional.of(new AllowedSigner(
                        new SshPatternList(
                                Optional.ofNullable(matcher.group("quoted")).orElse(matcher.group("plain"))),
                        options.containsKey("cert-authority"),
                        new SshPatternList(options.getOrDefault("namespaces", "*")),
                        parseTime(options, "valid-after").orElse(Instant.MIN),
                        parseTime(options, "valid-before").orElse(Instant.MAX),
                        key.get()));
            } catch (DateTimeException e) {
                return Optional.empty();
            }
        }

        private static Map<String, String> parseOptions(String text) {
            var options = new HashMap<String, String>();
            var option = ONE_OPTION.matcher(text);
            while (option.find()) {
                var value = Optional.ofNullable(option.group("value")).orElse("");
                options.put(option.group("name").toLowerCase(Locale.ROOT), value);
            }
            return options;
        }

        /**
         * Parses a {@code valid-after} or {@code valid-before} timestamp, which is local time unless it ends with Z.
         */
        private static Optional<Instant> parseTime(Map<String, String> options, String name) {
            return Optional.ofNullable(options.get(name)).map(text -> {
                var zone = text.endsWith("Z") ? ZoneOffset.UTC : ZoneId.systemDefault();
                return LocalDateTime.parse(text.replaceFirst("Z$", ""), TIME)
                        .atZone(zone)
                        .toInstant();
            });
        }

        /** Returns why this allowed signers entry does not authorize a signature, or empty if it does. */
        Optional<String> findRejectionReason(String namespace, Instant at) {
            if (certificateAuthority) {
                return Optional.of(
                        "the signing key is listed only as a certificate authority, and SSH certificates are not"
                                + " supported");
            }
            if (!namespaces.matches(namespace)) {
                return Optional.of("the signing key is not allowed to sign for the namespace '" + namespace + "'");
            }
            if (at.isBefore(validAfter)) {
                return Optional.of("the signing key is not valid before " + validAfter);
            }
            return at.isAfter(validBefore)
                    ? Optional.of("the signing key expired at " + validBefore)
                    : Optional.empty();
        }
    }
}
