package dev.runbook.engine.language.inventory.sops;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import java.math.BigDecimal;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** A YAML or JSON file in which SOPS has encrypted only the values, split into its content and SOPS metadata. */
record SopsFile(Mapping content, SourcePosition metadataPosition, Mapping metadata) {
    private static final Pattern ENCRYPTED_VALUE =
            Pattern.compile("ENC\\[AES256_GCM,data:([^,]*),iv:([^,]+),tag:([^,]+),type:\\w+]");
    static final String TAG = "!sops";

    private static final String METADATA_KEY = "sops";
    private static final int KEY_LENGTH = 32;

    /** The bytes with which SOPS initializes the MAC when {@code mac_only_encrypted} is set. */
    private static final String MAC_ONLY_ENCRYPTED_PREFIX =
            "8a3fd2ad54ce66527b1034f3d147be0b0b975b3bf44f72c6fdadec8176f27d69";

    /** Thrown when a value in a SOPS file was modified outside SOPS. */
    static final class IntegrityException extends Exception {
        private final transient SourcePosition position;

        IntegrityException(SourcePosition position, String reason) {
            super(reason);
            this.position = position;
        }

        SourcePosition position() {
            return position;
        }
    }

    /** A SOPS file's data key, encrypted for one age recipient. */
    record Recipient(String publicKey, String dataKey) {}

    static Optional<SopsFile> of(YamlValue root) {
        if (!(root instanceof Mapping mapping)) {
            return Optional.empty();
        }
        var added = mapping.findMappingEntry(METADATA_KEY);
        if (added.isEmpty()
                || !(added.get().value() instanceof Mapping metadata)
                || metadata.findMappingEntry("lastmodified").isEmpty()) {
            return Optional.empty();
        }
        var others = mapping.entries().stream()
                .filter(entry -> !entry.name().equals(METADATA_KEY))
                .toList();
        return Optional.of(new SopsFile(
                new Mapping(mapping.position(), others), added.get().key().position(), metadata));
    }

    YamlValue maskEncryptedValues() {
        return maskEncryptedValues(content);
    }

    private static YamlValue maskEncryptedValues(YamlValue value) {
        return switch (value) {
            case Mapping mapping ->
                new Mapping(
                        mapping.position(),
                        mapping.entries().stream()
                                .map(entry -> new MappingEntry(entry.key(), maskEncryptedValues(entry.value())))
                                .toList());
            case Sequence sequence ->
                new Sequence(
                        sequence.position(),
                        sequence.items().stream()
                                .map(SopsFile::maskEncryptedValues)
                                .toList());
            case Scalar scalar
            when isEncrypted(scalar.text()) ->
                new Scalar(
                        getStartPosition(scalar),
                        scalar.text(),
                        scalar.style(),
                        ScalarKind.OPAQUE,
                        Optional.of(TAG),
                        scalar.source());
            case Scalar scalar -> scalar;
        };
    }

    /** Returns the position of a value's first character, so that errors do not underline the entire ciphertext. */
    private static SourcePosition getStartPosition(Scalar scalar) {
        var at = scalar.position();
        return new SourcePosition(at.file(), at.line(), at.column(), 1, at.lineText());
    }

    List<Recipient> readRecipients() {
        return metadata.findMappingEntry("age").map(MappingEntry::value).orElse(null) instanceof Sequence keys
                ? keys.items().stream()
                        .map(key -> new Recipient(readString(key, "recipient"), readString(key, "enc")))
                        .toList()
                : List.of();
    }

    /** Returns the SOPS key types other than age that can decrypt the data key, such as {@code pgp} and {@code kms}. */
    List<String> findOtherKeyTypes() {
        return metadata.entries().stream()
                .filter(entry -> !entry.name().equals("age")
                        && entry.value() instanceof Sequence keys
                        && !keys.items().isEmpty())
                .map(MappingEntry::name)
                .toList();
    }

    /** Verifies the SOPS file's MAC and returns all decrypted values by source position. */
    Map<SourcePosition, String> decrypt(byte[] dataKey) throws IntegrityException {
        if (dataKey.length != KEY_LENGTH) {
            throw new IntegrityException(metadataPosition, "the SOPS data key (sops.age) is corrupt");
        }
        var key = new SecretKeySpec(dataKey, "AES");
        var onlyEncrypted = readString(metadata, "mac_only_encrypted").equals("true");
        try {
            var hash = MessageDigest.getInstance("SHA-512");
            if (onlyEncrypted) {
                hash.update(HexFormat.of().parseHex(MAC_ONLY_ENCRYPTED_PREFIX));
            }
            var values = new HashMap<SourcePosition, String>();
            visitScalars(content, "", (scalar, path) -> {
                if (isEncrypted(scalar.text())) {
                    var plain = decryptScalar(scalar, key, path);
                    values.put(getStartPosition(scalar), new String(plain, UTF_8));
                    hash.update(plain);
                } else if (!onlyEncrypted) {
                    hash.update(toMacInput(scalar).getBytes(UTF_8));
                }
            });
            var expected = decryptValue(
                    readString(metadata, "mac"),
                    key,
                    readString(metadata, "lastmodified").getBytes(UTF_8));
            if (MessageDigest.isEqual(
                    expected,
                    HexFormat.of().withUpperCase().formatHex(hash.digest()).getBytes(UTF_8))) {
                return values;
            }
        } catch (GeneralSecurityException e) {
            throw new IntegrityException(metadataPosition, "the SOPS checksum (sops.mac) is missing or corrupt");
        }
        throw new IntegrityException(
                metadataPosition, "the file was modified outside SOPS: the values do not match the checksum");
    }

    @FunctionalInterface
    private interface ScalarVisitor {
        void visit(Scalar scalar, String path) throws IntegrityException;
    }

    /** Visits the non-null YAML scalars in document order. As in SOPS, list items have the same path as their list. */
    private static void visitScalars(YamlValue value, String path, ScalarVisitor visitor) throws IntegrityException {
        switch (value) {
            case Mapping mapping -> {
                for (var entry : mapping.entries()) {
                    visitScalars(entry.value(), path + entry.name() + ":", visitor);
                }
            }
            case Sequence sequence -> {
                for (var item : sequence.items()) {
                    visitScalars(item, path, visitor);
                }
            }
            case Scalar scalar when scalar.isNull() -> {}
            case Scalar scalar -> visitor.visit(scalar, path);
        }
    }

    private static byte[] decryptScalar(Scalar scalar, SecretKeySpec key, String path) throws IntegrityException {
        try {
            return decryptValue(scalar.text(), key, path.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IntegrityException(
                    getStartPosition(scalar), "this value was modified, moved or renamed outside SOPS");
        }
    }

    /** Formats an unencrypted value as SOPS does when it computes the MAC, including numbers and booleans. */
    private static String toMacInput(Scalar scalar) {
        if (scalar.kind() == ScalarKind.BOOL) {
            return Boolean.TRUE.equals(scalar.toJavaValue()) ? "True" : "False";
        }
        // Unlike Ansible, SOPS reads 1e3 as a number.
        return scalar.isUnquotedYaml()
                        && scalar.text().matches("(?=.*[.eE])[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d{1,2})?")
                ? BigDecimal.valueOf(Double.parseDouble(scalar.text()))
                        .stripTrailingZeros()
                        .toPlainString()
                : scalar.text();
    }

    private static String readString(YamlValue value, String name) {
        return value instanceof Mapping mapping
                        && mapping.findMappingEntry(name)
                                        .map(MappingEntry::value)
                                        .orElse(null)
                                instanceof Scalar scalar
                ? scalar.text()
                : "";
    }

    private static boolean isEncrypted(String text) {
        return ENCRYPTED_VALUE.matcher(text).matches();
    }

    /** Decrypts one SOPS value. Its YAML path is authenticated too, so the value cannot be moved to another key. */
    private static byte[] decryptValue(String text, SecretKeySpec key, byte[] additionalData)
            throws GeneralSecurityException {
        var parts = ENCRYPTED_VALUE.matcher(text);
        if (!parts.matches()) {
            throw new GeneralSecurityException("the inventory value is not encrypted with SOPS");
        }
        try {
            var decoder = Base64.getDecoder();
            var tag = decoder.decode(parts.group(3));
            var cipher = Cipher.getInstance("AES/GCM/NoPadding");
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    key,
                    new GCMParameterSpec(tag.length * Byte.SIZE, decoder.decode(parts.group(2))));
            cipher.updateAAD(additionalData);
            cipher.update(decoder.decode(parts.group(1)));
            return cipher.doFinal(tag);
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException("the SOPS-encrypted value is not valid base64", e);
        }
    }
}
