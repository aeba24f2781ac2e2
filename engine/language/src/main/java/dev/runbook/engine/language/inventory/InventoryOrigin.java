package dev.runbook.engine.language.inventory;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.PythonFormat;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What the hosts of one inventory share to evaluate their variables. It is not a record, so that it prints no secret. */
public final class InventoryOrigin {
    /** The origin of a host that does not come from an inventory. */
    static final InventoryOrigin NONE =
            new InventoryOrigin(Optional.empty(), Map.of(), Map.of(), (_, _) -> new Inventory(List.of(), Map.of()));

    /** The variable through which the name of a secret refers to a file of a playbook. */
    static final String ENCRYPTED_FILES = "encrypted_files";

    private final Map<Scalar, String> secretNames = Collections.synchronizedMap(new IdentityHashMap<>());
    private final Optional<InventoryDecryptor> decryptor;
    private final Map<String, Path> files;
    private final BiFunction<List<GroupMembership>, Consumer<Problem>, Inventory> regrouping;
    private final Map<String, InventoryGroup> groups;
    private final Map<String, InventoryHost> hosts = new LinkedHashMap<>();
    private final Map<Scalar, JinjaTemplate> templates = new ConcurrentHashMap<>();
    private Optional<InventoryHost> implicitLocalhost = Optional.empty();

    InventoryOrigin(
            Optional<InventoryDecryptor> decryptor,
            Map<String, Path> files,
            Map<String, InventoryGroup> groups,
            BiFunction<List<GroupMembership>, Consumer<Problem>, Inventory> regrouping) {
        this.regrouping = regrouping;
        this.decryptor = decryptor;
        this.files = files;
        this.groups = groups;
    }

    void declareHost(String name, List<String> hostGroups, Map<String, YamlValue> variables) {
        hosts.put(
                name,
                new InventoryHost(
                        name, hostGroups, variables, new ConnectionSettingsResult.InvalidSettings(List.of()), this));
    }

    void declareImplicitLocalhost(List<String> hostGroups, Map<String, YamlValue> variables) {
        var plain = InventoryHost.IMPLICIT_LOCALHOST;
        implicitLocalhost =
                Optional.of(new InventoryHost(plain.name(), hostGroups, variables, plain.connectionSettings(), this));
    }

    boolean isImplicitLocalhost(String host) {
        return implicitLocalhost.isPresent() && implicitLocalhost.get().name().equals(host);
    }

    /** Returns the hosts with their variables as written, including passwords, and without connection settings. */
    Inventory toInventory() {
        return new Inventory(
                List.copyOf(hosts.values()),
                groups,
                implicitLocalhost.orElse(InventoryHost.IMPLICIT_LOCALHOST),
                Optional.empty());
    }

    /**
     * Returns the inventory as if its files had further members. The hosts have no connection settings, and only those
     * variables that differ from the declared ones. Passwords are erased.
     */
    public Inventory regroup(List<GroupMembership> memberships, Consumer<Problem> problems) {
        return regrouping.apply(memberships, problems).withVariables((name, variables) -> {
            var declared = findDeclared(name);
            if (declared != null) {
                declared.vars().forEach(variables::remove);
            }
            InventoryDecryptor.erasePasswords(variables);
        });
    }

    /** Returns whether any part of a value is encrypted. */
    public static boolean hasEncryptedPart(YamlValue value) {
        return value.streamScalars().anyMatch(InventoryDecryptor::isEncrypted);
    }

    boolean isDeclared(String host, String variable) {
        var declared = findDeclared(host);
        return declared != null && declared.vars().containsKey(variable);
    }

    private @Nullable InventoryHost findDeclared(String host) {
        return isImplicitLocalhost(host) ? implicitLocalhost.orElseThrow() : hosts.get(host);
    }

    /** Returns the file in which a host first appears. */
    Optional<Path> findFile(String host) {
        return Optional.ofNullable(files.get(host));
    }

    Optional<Object> decrypt(Scalar value) {
        return decryptor.flatMap(present -> present.decryptValue(value));
    }

    /**
     * Reads a file of a playbook, which may be encrypted or have encrypted values. A plan refers to such a value by its
     * file and key, so that a resumed run can decrypt it again.
     *
     * @param name the path for messages
     * @return the content, or empty after reporting an error
     */
    public Optional<YamlValue> readFile(Path path, String name, Consumer<Problem> problems) {
        var root = AnsibleVarsFileLoader.readDocument(path, name, decryptor, problems);
        root.ifPresent(value -> visitEncryptedValues(
                value,
                "",
                (key, scalar) -> secretNames.put(
                        scalar,
                        ENCRYPTED_FILES + "[" + PythonFormat.formatLiteral(path.toString()) + "]["
                                + PythonFormat.formatLiteral(key) + "]")));
        return root;
    }

    private static void visitEncryptedValues(YamlValue value, String key, BiConsumer<String, Scalar> visitor) {
        var prefix = key.isEmpty() ? "" : key + "/";
        switch (value) {
            case Scalar scalar when InventoryDecryptor.isEncrypted(scalar) -> visitor.accept(key, scalar);
            case Scalar _ -> {}
            case YamlValue.Sequence(var _, var items) ->
                IntStream.range(0, items.size())
                        .forEach(index -> visitEncryptedValues(items.get(index), prefix + index, visitor));
            case YamlValue.Mapping(var _, var entries) ->
                entries.forEach(entry -> visitEncryptedValues(
                        entry.value(), prefix + URLEncoder.encode(entry.name(), StandardCharsets.UTF_8), visitor));
        }
    }

    Optional<String> findSecretName(Scalar value) {
        return Optional.ofNullable(secretNames.get(value));
    }

    Optional<Object> decryptFromFile(Path path, String key) {
        var values = new HashMap<String, Scalar>();
        AnsibleVarsFileLoader.readDocument(path, path.toString(), decryptor, _ -> {})
                .ifPresent(root -> visitEncryptedValues(root, "", values::put));
        return Optional.ofNullable(values.get(key)).flatMap(this::decrypt);
    }

    JinjaTemplate parse(Scalar value) {
        return templates.computeIfAbsent(value, JinjaTemplate::parseVariable);
    }
}
