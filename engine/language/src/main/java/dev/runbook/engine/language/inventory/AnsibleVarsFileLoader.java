package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.crypto.FileFormat;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.yaml.SourceText;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.language.inventory.sops.AgeInventoryDecryptor;
import dev.runbook.engine.language.inventory.sops.SopsDecryptor;
import dev.runbook.engine.language.inventory.vault.AnsibleVaultDecryptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads the {@code group_vars} and {@code host_vars} files next to an inventory, each once and on demand. */
final class AnsibleVarsFileLoader {
    private static final List<String> EXTENSIONS = List.of("", ".yml", ".yaml", ".json");

    /**
     * The file name extensions of encrypted variable files: files for Ansible's SOPS plugin, and files that are
     * entirely encrypted with age.
     */
    private static final List<String> ENCRYPTED_EXTENSIONS =
            List.of(".sops.yml", ".sops.yaml", ".sops.json", ".age", ".yml.age", ".yaml.age", ".json.age");

    private final Path directory;
    private final Path displayDirectory;
    private final InventoryDecryptor opaque;
    private final AgeInventoryDecryptor age;
    private final SopsDecryptor sops;
    private final Consumer<Problem> problems;
    private final Map<String, Map<String, YamlValue>> cache = new HashMap<>();

    /**
     * Creates a loader for the Ansible variable files in a directory. {@code displayDirectory} is the path of that
     * directory as given on the command line.
     */
    AnsibleVarsFileLoader(
            Path directory,
            Path displayDirectory,
            InventoryDecryptor opaque,
            AgeInventoryDecryptor age,
            SopsDecryptor sops,
            Consumer<Problem> problems) {
        this.opaque = opaque;
        this.age = age;
        this.sops = sops;
        this.directory = directory;
        this.displayDirectory = displayDirectory;
        this.problems = problems;
    }

    /** Returns a loader that keeps the files that have been read, and reports the problems of further files elsewhere. */
    AnsibleVarsFileLoader withProblems(Consumer<Problem> other) {
        var copy = new AnsibleVarsFileLoader(directory, displayDirectory, opaque, age, sops, other);
        copy.cache.putAll(cache);
        return copy;
    }

    Map<String, YamlValue> readGroupVariables(String group) {
        return readCached("group_vars/" + group);
    }

    Map<String, YamlValue> readHostVariables(String host) {
        return readCached("host_vars/" + host);
    }

    private Map<String, YamlValue> readCached(String name) {
        return cache.computeIfAbsent(name, this::readVariablesForHostOrGroup);
    }

    /**
     * Reads the Ansible variables of a host or group. As in Ansible, all files in the directory named after the host or
     * group are read. If there is no such directory, the first file with that name is read. Encrypted files with that
     * name are read last.
     */
    private Map<String, YamlValue> readVariablesForHostOrGroup(String name) {
        Map<String, YamlValue> vars = new LinkedHashMap<>();
        var plain = directory.resolve(name);
        if (Files.isDirectory(plain)) {
            listFilesRecursively(plain).forEach(file -> addVariablesFromFile(file, vars));
        } else {
            findFiles(name, EXTENSIONS).findFirst().ifPresent(file -> addVariablesFromFile(file, vars));
        }
        findFiles(name, ENCRYPTED_EXTENSIONS).forEach(file -> addVariablesFromFile(file, vars));
        return vars;
    }

    private Stream<Path> findFiles(String name, List<String> extensions) {
        return extensions.stream()
                .map(extension -> directory.resolve(name + extension))
                .filter(Files::isRegularFile);
    }

    private List<Path> listFilesRecursively(Path path) {
        List<Path> files = new ArrayList<>();
        for (var entry : listVisibleEntries(path, formatPath(path), problems)) {
            if (Files.isDirectory(entry)) {
                files.addAll(listFilesRecursively(entry));
            } else if (isVariablesFile(entry.getFileName().toString())) {
                files.add(entry);
            }
        }
        return files;
    }

    /** Lists a directory in the order of the names, without hidden files and the backups of editors. */
    static List<Path> listVisibleEntries(Path directory, String displayName, Consumer<Problem> problems) {
        List<Path> entries = new ArrayList<>();
        try (var listed = Files.newDirectoryStream(directory)) {
            for (var entry : listed) {
                var name = entry.getFileName().toString();
                if (!name.startsWith(".") && !name.endsWith("~")) {
                    entries.add(entry);
                }
            }
        } catch (IOException failed) {
            problems.accept(Problem.onCommandLine(
                    "file-unreadable",
                    "cannot read " + displayName + ": " + failed.getMessage(),
                    "check the directory permissions"));
        }
        entries.sort(null);
        return entries;
    }

    private static boolean isVariablesFile(String file) {
        return !file.contains(".")
                || file.endsWith(".age")
                || EXTENSIONS.stream().anyMatch(extension -> !extension.isEmpty() && file.endsWith(extension));
    }

    private void addVariablesFromFile(Path path, Map<String, YamlValue> vars) {
        var name = formatPath(path);
        if (FileFormat.detect(path) == FileFormat.AGE) {
            addAgeFile(
                    path,
                    new SourceText(
                            name, FileFormat.readStart(path).lines().findFirst().orElse("")),
                    vars);
            return;
        }
        TextFile.readSource(path, name, problems).ifPresent(content -> {
            if (AnsibleVaultDecryptor.isEncrypted(content)) {
                addVaultFile(name, content, vars);
                return;
            }
            var document = YamlDocument.parse(name, content, YamlDialect.INVENTORY);
            document.problems().forEach(problems);
            document.root().ifPresent(root -> addVariablesFromDocument(sops.read(root, content), vars));
        });
    }

    /** Reads a YAML file. The values of a file that Ansible Vault has encrypted are replaced by placeholders. */
    static Optional<YamlValue> readDocument(
            Path path, String name, Optional<InventoryDecryptor> decryptor, Consumer<Problem> problems) {
        var content = TextFile.readSource(path, name, problems).orElse(null);
        if (content == null) {
            return Optional.empty();
        }
        if (!AnsibleVaultDecryptor.isEncrypted(content)) {
            var document = YamlDocument.parse(name, content, YamlDialect.INVENTORY);
            document.problems().forEach(problems);
            var refusal = document.root().flatMap(SopsDecryptor::refuseOutsideInventory);
            refusal.ifPresent(problems);
            return refusal.isPresent() ? Optional.empty() : document.root();
        }
        var root = decryptor.flatMap(present -> present.decrypt(content, name)
                .flatMap(plain ->
                        YamlDocument.parse(name, plain, YamlDialect.INVENTORY).root())
                .map(plain -> present.hidePlaintext(plain, createPlaceholder(new SourceText(name, content)))));
        if (root.isEmpty()) {
            problems.accept(
                    Problem.onCommandLine("vault-password", "cannot decrypt " + name, SecretResolver.DECRYPTION_HINT));
        }
        return root;
    }

    private void addVaultFile(String name, String content, Map<String, YamlValue> vars) {
        var plain = opaque.decrypt(content, name);
        if (plain.isEmpty() || !addDecryptedVariables(plain.get(), new SourceText(name, content), vars)) {
            markUnreadable(new SourceText(name, content), vars);
            problems.accept(Problem.onCommandLine(
                            "vault-file",
                            name + " is encrypted with Ansible Vault, so its variables are unknown",
                            "pass the vault password with --vault-password-file FILE or --ask-vault-pass, or move the"
                                    + " connection variables to another file")
                    .asWarning());
        }
    }

    /** Appends the marker of an unreadable file, because that file may override every earlier variable. */
    private static void markUnreadable(SourceText encryptedFile, Map<String, YamlValue> vars) {
        merge(Map.of(InventoryHost.UNREADABLE_FILE, createPlaceholder(encryptedFile)), vars);
    }

    /** Adds variables of a higher precedence. From the mark of an unreadable file on, the order shows the precedence. */
    static void merge(Map<String, YamlValue> higher, Map<String, YamlValue> vars) {
        higher.forEach((name, value) -> {
            if (vars.containsKey(InventoryHost.UNREADABLE_FILE)) {
                vars.remove(name);
            }
            vars.put(name, value);
        });
    }

    private void addAgeFile(Path path, SourceText encryptedFile, Map<String, YamlValue> vars) {
        var position = createPlaceholder(encryptedFile).position();
        var plain = age.decryptFile(path, position);
        if (plain.isEmpty()) {
            markUnreadable(encryptedFile, vars);
        } else if (!addDecryptedVariables(plain.get(), encryptedFile, vars)) {
            problems.accept(Problem.at(
                    position,
                    "inventory-structure",
                    "the decrypted content of this variables file is not a mapping",
                    "view the content with `age -d " + position.file() + "`, and use the format `name: value`"));
        }
    }

    /**
     * Adds the Ansible variables from a decrypted file. Parse errors are reported without details, because the content
     * is secret.
     *
     * @param encryptedFile the encrypted file. Error messages about any of its values point to its first line.
     */
    private boolean addDecryptedVariables(String plain, SourceText encryptedFile, Map<String, YamlValue> vars) {
        var root = YamlDocument.parse(
                        createPlaceholder(encryptedFile).position().file(), plain, YamlDialect.INVENTORY)
                .root();
        if (root.isEmpty() || !(root.get() instanceof Mapping mapping)) {
            return false;
        }
        Map<String, YamlValue> fileVars = new LinkedHashMap<>();
        YamlInventoryParser.copyVariables(mapping, fileVars);
        fileVars.replaceAll((_, value) -> opaque.hidePlaintext(value, createPlaceholder(encryptedFile)));
        merge(fileVars, vars);
        return true;
    }

    private static Scalar createPlaceholder(SourceText encryptedFile) {
        return encryptedFile.createScalar(
                encryptedFile.position(0, 0, Math.max(1, encryptedFile.line(0).length())), "", ScalarKind.OPAQUE);
    }

    private void addVariablesFromDocument(YamlValue root, Map<String, YamlValue> vars) {
        if (root instanceof Mapping mapping) {
            Map<String, YamlValue> fileVars = new LinkedHashMap<>();
            YamlInventoryParser.copyVariables(mapping, fileVars);
            merge(fileVars, vars);
        } else if (!(root instanceof Scalar scalar && scalar.isNull())) {
            problems.accept(Problem.at(
                    root.position(),
                    "inventory-structure",
                    "a variables file must be a mapping, not " + root.describe(),
                    "use the format `name: value`"));
        }
    }

    private String formatPath(Path path) {
        return displayDirectory.resolve(directory.relativize(path)).toString();
    }
}
