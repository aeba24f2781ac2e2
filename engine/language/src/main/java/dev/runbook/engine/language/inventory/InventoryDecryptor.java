package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.MappingEntry;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.YamlScalars;
import dev.runbook.engine.language.inventory.sops.SopsDecryptor;
import dev.runbook.engine.language.inventory.vault.AnsibleVaultDecryptor;
import dev.runbook.engine.language.inventory.vault.AnsibleVaultPasswordProvider;
import java.nio.file.Path;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Decrypts the values and files of an inventory that are encrypted with Ansible Vault, SOPS or age. */
final class InventoryDecryptor {
    private static final String ENCRYPTED_FILE_TAG = "!encrypted-file";

    private final SopsDecryptor sops;
    private final AnsibleVaultPasswordProvider vault;
    private final Optional<Path> configuredPasswordFile;
    private final Consumer<Problem> problems;
    private Optional<List<SensitiveString>> passwords = Optional.empty();
    private final Map<String, Optional<String>> decrypted = new LinkedHashMap<>();

    /** The values from fully encrypted files, by the placeholders that the inventory holds instead. */
    private final IdentityHashMap<Scalar, Scalar> hidden = new IdentityHashMap<>();

    InventoryDecryptor(
            SopsDecryptor sops,
            AnsibleVaultPasswordProvider vault,
            Optional<Path> configuredPasswordFile,
            Consumer<Problem> problems) {
        this.sops = sops;
        this.vault = vault;
        this.configuredPasswordFile = configuredPasswordFile;
        this.problems = problems;
    }

    static boolean isEncrypted(Scalar value) {
        return value.tag()
                        .filter(Set.of(ENCRYPTED_FILE_TAG, "!vault")::contains)
                        .isPresent()
                || SopsDecryptor.isEncryptedValue(value);
    }

    /** Returns the plain value of an encrypted scalar, or empty if no password or key can decrypt it. */
    synchronized Optional<Object> decryptValue(Scalar value) {
        var plain = hidden.get(value);
        if (plain != null) {
            return Optional.of(toPlainValue(plain, value));
        }
        if (SopsDecryptor.isEncryptedValue(value)) {
            return decryptSopsValue(value);
        }
        return Optional.of(value.text())
                .filter(AnsibleVaultDecryptor::isEncrypted)
                .flatMap(text -> decrypt(text, "a !vault value at " + value.position()));
    }

    /** Throws the cause of a failure, because a value may first be needed after the problems have been printed. */
    private Optional<Object> decryptSopsValue(Scalar value) {
        var plain = sops.decryptValue(value);
        var failure = sops.findFailure(value);
        if (plain.isEmpty() && failure.isPresent()) {
            throw createDecryptionError("cannot decrypt the value at " + value.position() + ": "
                    + failure.get().summary());
        }
        return plain;
    }

    static JinjaException createDecryptionError(String summary) {
        return JinjaException.unreadable(summary, SecretResolver.DECRYPTION_HINT);
    }

    private static Object toPlainValue(Scalar plain, Scalar placeholder) {
        try {
            if (plain.isEncryptedOrTemplated()) {
                throw JinjaException.unsupported("a template or a tag inside an encrypted file");
            }
            return YamlScalars.toValue(plain);
        } catch (JinjaException e) {
            // The position of the plain value includes the text of its line.
            throw new JinjaException(JinjaException.Kind.UNREADABLE, e.reason()).at(placeholder.position());
        }
    }

    /** Explains why a connection variable has no value, without details that could reveal a password. */
    static String explainUnreadableVariable(String name, Scalar value) {
        if (SopsDecryptor.isEncryptedValue(value)) {
            return name + " is encrypted with SOPS and could not be decrypted";
        }
        return name + " is " + value.describe() + " that could not be "
                + (isEncrypted(value) ? "decrypted" : "evaluated");
    }

    /** Replaces the scalars of a variable from a fully encrypted file with placeholders. Keys stay readable. */
    YamlValue hidePlaintext(YamlValue value, Scalar file) {
        return switch (value) {
            case Sequence sequence ->
                new Sequence(
                        file.position(),
                        sequence.items().stream()
                                .map(item -> hidePlaintext(item, file))
                                .toList());
            case Mapping mapping ->
                new Mapping(
                        file.position(),
                        mapping.entries().stream()
                                .map(entry -> new MappingEntry(
                                        relocate(entry.key(), file), hidePlaintext(entry.value(), file)))
                                .toList());
            case Scalar scalar when scalar.isNull() -> relocate(scalar, file);
            case Scalar scalar -> {
                var placeholder = new Scalar(
                        file.position(),
                        SecretMasker.MASK,
                        file.style(),
                        ScalarKind.OPAQUE,
                        Optional.of(ENCRYPTED_FILE_TAG),
                        file.source());
                hidden.put(placeholder, scalar);
                yield placeholder;
            }
        };
    }

    private static Scalar relocate(Scalar scalar, Scalar file) {
        return new Scalar(file.position(), scalar.text(), scalar.style(), scalar.kind(), scalar.tag(), file.source());
    }

    /** Erases connection passwords, so that no expression or report can show them. The variables remain defined. */
    static void erasePasswords(Map<String, YamlValue> vars) {
        vars.entrySet()
                .removeIf(entry -> InventoryLoader.isPassword(entry.getKey())
                        && !(entry.getValue() instanceof Scalar scalar && !scalar.isNull()));
        vars.replaceAll((name, value) -> value instanceof Scalar scalar && InventoryLoader.isPassword(name)
                ? new Scalar(scalar.position(), "", scalar.style(), ScalarKind.OPAQUE, scalar.tag(), scalar.source())
                : value);
    }

    /** Decrypts Ansible Vault text and caches the result for other hosts. {@code name} is used in error messages. */
    Optional<String> decrypt(String text, String name) {
        return decrypted.computeIfAbsent(text, _ -> {
            var known = loadPasswords();
            var plain = AnsibleVaultDecryptor.decrypt(text, known);
            if (plain.isEmpty() && !known.isEmpty()) {
                problems.accept(Problem.onCommandLine(
                                "vault-password",
                                "none of the provided Ansible Vault passwords can decrypt " + name,
                                "pass the correct Ansible Vault password with an additional --vault-password-file"
                                        + " option")
                        .asWarning());
            }
            return plain;
        });
    }

    private List<SensitiveString> loadPasswords() {
        if (passwords.isEmpty()) {
            try {
                passwords = Optional.of(vault.find(configuredPasswordFile));
            } catch (AnsibleVaultPasswordProvider.PasswordUnavailableException e) {
                problems.accept(Problem.onCommandLine(
                        "vault-password",
                        "cannot read the Ansible Vault password: " + e.getMessage(),
                        "check --vault-password-file, ANSIBLE_VAULT_PASSWORD_FILE and ansible.cfg"));
                passwords = Optional.of(List.of());
            }
        }
        return passwords.get();
    }
}
