package dev.runbook.engine.language.inventory.sops;

import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * Decrypts the values of SOPS files with the {@code sops} binary, at most once for each file, and only when a value is
 * needed. The inventory is built from the encrypted text, so positions and excerpts refer to the file on disk.
 */
public final class SopsDecryptor {
    /** Leaves time to type a passphrase or to touch a hardware key. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final String TAG = "!sops";
    private static final String METADATA_KEY = "sops";

    /** Keeps the text that was parsed, so that sops authenticates the same content even if the file changes. */
    private record EncryptedFile(String text, YamlValue content, SourcePosition metadataPosition) {}

    private final Map<String, String> variables;
    private final AgeIdentities identities;
    private final Duration timeout;
    private final Consumer<Problem> problems;
    private final Map<String, EncryptedFile> files = new HashMap<>();
    private final Map<String, Map<SourcePosition, Object>> values = new HashMap<>();

    private final Map<String, Problem> failures = new HashMap<>();

    /** Whether sops is missing or has timed out. Further files would only repeat the message and the wait. */
    private boolean unavailable;

    /**
     * Creates a decryptor.
     *
     * @param variables the environment of sops, including the PATH on which the binary is found
     * @param identities the age identities that sops gets in addition to the keys that it finds itself
     */
    public SopsDecryptor(Map<String, String> variables, AgeIdentities identities, Consumer<Problem> problems) {
        this(variables, identities, TIMEOUT, problems);
    }

    SopsDecryptor(
            Map<String, String> variables, AgeIdentities identities, Duration timeout, Consumer<Problem> problems) {
        this.variables = variables;
        this.identities = identities;
        this.timeout = timeout;
        this.problems = problems;
    }

    /**
     * Replaces each encrypted value in a SOPS file with a placeholder. Other files are returned unchanged.
     *
     * @param text the text from which {@code root} was parsed
     */
    public YamlValue read(YamlValue root, String text) {
        var metadata = findMetadata(root);
        if (metadata.isEmpty() || !(root instanceof Mapping mapping)) {
            return root;
        }
        var entries = new ArrayList<>(mapping.entries());
        entries.removeIf(entry -> entry.name().equals(METADATA_KEY));
        var content = maskEncryptedValues(new Mapping(mapping.position(), entries));
        files.put(root.position().file(), new EncryptedFile(text, content, metadata.get()));
        return content;
    }

    private static Optional<SourcePosition> findMetadata(YamlValue root) {
        return root instanceof Mapping mapping
                        && mapping.findMappingEntry(METADATA_KEY).orElse(null)
                                instanceof MappingEntry(var key, Mapping metadata)
                        && metadata.findMappingEntry("lastmodified").isPresent()
                ? Optional.of(key.position())
                : Optional.empty();
    }

    /** Returns an error for a SOPS file that nothing decrypts, because its ciphertext would be used as the values. */
    public static Optional<Problem> refuseOutsideInventory(YamlValue root) {
        return findMetadata(root)
                .map(position -> Problem.at(
                        position,
                        "sops-failed",
                        "this file is encrypted with SOPS, but only the files of an inventory are decrypted",
                        "move the file to group_vars or host_vars"));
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
                                .filter(item -> !isEncryptedComment(item))
                                .map(SopsDecryptor::maskEncryptedValues)
                                .toList());
            case Scalar scalar
            when isCiphertext(scalar) -> {
                // Errors underline only the first character instead of the entire ciphertext.
                var at = scalar.position();
                var start = new SourcePosition(at.file(), at.line(), at.column(), 1, at.lineText());
                yield new Scalar(
                        start, scalar.text(), scalar.style(), ScalarKind.OPAQUE, Optional.of(TAG), scalar.source());
            }
            case Scalar scalar -> scalar;
        };
    }

    private static boolean isCiphertext(Scalar scalar) {
        return scalar.text().startsWith("ENC[AES256_GCM,");
    }

    /** Recognizes a comment in a list, which SOPS stores as an additional item. */
    private static boolean isEncryptedComment(YamlValue item) {
        return item instanceof Scalar scalar
                && isCiphertext(scalar)
                && scalar.text().endsWith(",type:comment]");
    }

    public static boolean isEncryptedValue(Scalar scalar) {
        return scalar.tag().equals(Optional.of(TAG));
    }

    /** Returns the String, Long, Double or Boolean of a placeholder, or empty if it could not be decrypted. */
    public Optional<Object> decryptValue(Scalar scalar) {
        return Optional.ofNullable(values.computeIfAbsent(scalar.position().file(), this::decryptAllValues)
                .get(scalar.position()));
    }

    /** Returns the problem that was reported for the file of a placeholder. */
    public Optional<Problem> findFailure(Scalar scalar) {
        return Optional.ofNullable(failures.get(scalar.position().file()));
    }

    private Map<SourcePosition, Object> decryptAllValues(String name) {
        var file = files.get(name);
        // The file is unknown if the user has added the !sops tag manually.
        if (file == null || unavailable) {
            return Map.of();
        }
        var environment = new HashMap<>(variables);
        var identitySearch = addAgeIdentities(environment);
        var position = file.metadataPosition();
        var check = "run `" + CommandText.formatCommandLine(List.of("sops", "-d", name)) + " >/dev/null`";
        var plain = new HashMap<SourcePosition, Object>();
        switch (SopsProcess.decrypt(file.text(), environment, timeout)) {
            case SopsProcess.Decrypted(var document) -> collectValues(file.content(), document, plain);
            case SopsProcess.NoKey(var report) ->
                report(
                        name,
                        Problem.at(
                                        position,
                                        "sops-key",
                                        "sops has no key that can decrypt this file" + identitySearch + ": " + report,
                                        "provide one of the listed keys. For age, set SOPS_AGE_KEY_FILE to the identity file")
                                .asWarning());
            case SopsProcess.Modified() ->
                report(
                        name,
                        Problem.at(
                                position,
                                "sops-modified",
                                "the file was modified outside SOPS; no values in this file were decrypted",
                                "save a copy of your changes, restore the file from version control, then reapply the changes"
                                        + " with `" + CommandText.formatCommandLine(List.of("sops", name)) + "`"));
            case SopsProcess.NotInstalled() -> {
                unavailable = true;
                reportFailure(
                        position,
                        "sops was not found on the PATH",
                        "install sops on the controller; see https://getsops.io");
            }
            case SopsProcess.TimedOut() -> {
                unavailable = true;
                reportFailure(
                        position,
                        "timed out after " + timeout.toSeconds() + " s waiting for sops",
                        check + " to see whether sops waits for a passphrase or a key service");
            }
            case SopsProcess.Failed(var reason) -> reportFailure(position, reason, check + " to see the cause");
        }
        return Collections.unmodifiableMap(plain);
    }

    /**
     * Passes the age identities to sops, which does not search all of their locations itself. Returns a description of
     * the search, as a suffix for an error message.
     */
    private String addAgeIdentities(Map<String, String> environment) {
        try {
            var found = identities.find();
            for (var key : found.identities().keys()) {
                environment.merge("SOPS_AGE_KEY", key.reveal(), (earlier, next) -> earlier + "\n" + next);
            }
            return found.locations().isEmpty() ? "" : " (searched " + String.join(", ", found.locations()) + ")";
        } catch (BackupCryptoException e) {
            // sops may still succeed, because it supports more kinds of keys and identities.
            return " (" + e.getMessage() + ")";
        }
    }

    private void collectValues(YamlValue encrypted, JsonNode decrypted, Map<SourcePosition, Object> plain) {
        switch (encrypted) {
            case Mapping mapping -> {
                for (var entry : mapping.entries()) {
                    collectValues(entry.value(), decrypted.path(entry.name()), plain);
                }
            }
            case Sequence sequence -> {
                for (int index = 0; index < sequence.items().size(); index++) {
                    collectValues(sequence.items().get(index), decrypted.path(index), plain);
                }
            }
            case Scalar scalar
            when isEncryptedValue(scalar) -> {
                if (decrypted.isBoolean()) {
                    plain.put(scalar.position(), decrypted.booleanValue());
                } else if (decrypted.isInt() || decrypted.isLong()) {
                    plain.put(scalar.position(), decrypted.longValue());
                } else if (decrypted.isNumber()) {
                    plain.put(scalar.position(), decrypted.doubleValue());
                } else if (decrypted.isString() && !decrypted.stringValue().equals(scalar.text())) {
                    plain.put(scalar.position(), decrypted.stringValue());
                } else {
                    reportFailure(
                            scalar.position(),
                            "sops returned no plaintext for this value",
                            "set the value again with sops, outside any YAML merge key (<<)");
                }
            }
            case Scalar _ -> {}
        }
    }

    private void report(String file, Problem problem) {
        failures.putIfAbsent(file, problem);
        problems.accept(problem);
    }

    /** Reports a warning, because a command fails only if it uses one of the values. */
    private void reportFailure(SourcePosition position, String reason, String hint) {
        report(
                position.file(),
                Problem.at(position, "sops-failed", reason, hint).asWarning());
    }
}
