package dev.runbook.etcd.operations.encryption;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * An EncryptionConfiguration whose keys can be rotated. Instances are immutable, and their text is secret.
 *
 * <p>An API server encrypts with the first key of an entry's first provider, and decrypts with any key. A rotation
 * changes every entry whose first provider holds its keys in the file. Entries that use only {@code identity} and
 * {@code kms} are left unchanged. See https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/.
 *
 * <p>Methods throw {@link IllegalArgumentException} with a one-line message that never quotes a key.
 */
final class RotatableConfiguration {
    private static final List<String> KEY_PROVIDERS = List.of("aescbc", "aesgcm", "secretbox");

    /** The only key size that all three providers accept. */
    private static final int KEY_BYTES = 32;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final JsonNode tree;
    private final boolean json;

    private RotatableConfiguration(JsonNode tree, boolean json) {
        this.tree = tree;
        this.json = json;
    }

    /** Parses the file that is passed to {@code --encryption-provider-config}, and checks that it can be rotated. */
    static RotatableConfiguration parse(String text) {
        var configuration =
                new RotatableConfiguration(readTree(text), text.stripLeading().startsWith("{\""));
        configuration.validate();
        return configuration;
    }

    /** Reads YAML with SnakeYAML, because Jackson reads an alias as its name instead of its value. */
    private static JsonNode readTree(String text) {
        try {
            Object document = new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
            return JsonMapper.shared().valueToTree(document == null ? Map.of() : document);
        } catch (YAMLException | JacksonException e) {
            // The parser's message quotes the text, which may be a key.
            throw new IllegalArgumentException("the file is not a single valid YAML document"
                    + (e instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                            ? " (line " + (marked.getProblemMark().getLine() + 1) + ")"
                            : ""));
        }
    }

    private void validate() {
        if (!tree.path("resources").isArray()) {
            throw new IllegalArgumentException("the file has no `resources` list");
        }
        for (var entry : tree.path("resources")) {
            var resources = String.join(", ", listResources(entry));
            if (!isRotated(entry) && streamKeyLists(entry).findAny().isPresent()) {
                throw new IllegalArgumentException("the entry for " + resources
                        + " has keys, but its first provider has none, so a change of provider is unfinished");
            }
            if (streamKeyLists(entry)
                    .flatMap(JsonNode::valueStream)
                    .anyMatch(key ->
                            !key.path("name").isString() || !key.path("secret").isString())) {
                throw new IllegalArgumentException("a key for " + resources + " lacks a name or a secret");
            }
        }
        if (listRotatedEntries().isEmpty()) {
            throw new IllegalArgumentException(
                    "no entry encrypts with aescbc, aesgcm or secretbox, so the file has no key to rotate");
        }
    }

    /** Returns the resources of the entries that a rotation changes, as written in the file. */
    List<String> listRotatedResources() {
        return listRotatedEntries().stream()
                .flatMap(entry -> listResources(entry).stream())
                .distinct()
                .toList();
    }

    /** Returns the resources of the entries that have no keys in the file. */
    List<String> listOtherResources() {
        return tree.path("resources")
                .valueStream()
                .filter(entry -> !isRotated(entry))
                .flatMap(entry -> listResources(entry).stream())
                .toList();
    }

    /** Returns the distinct names of all keys. */
    List<String> listKeyNames() {
        return listRotatedEntries().stream()
                .flatMap(RotatableConfiguration::streamKeyLists)
                .flatMap(JsonNode::valueStream)
                .map(RotatableConfiguration::getName)
                .distinct()
                .toList();
    }

    /**
     * Returns whether API servers encrypt a resource with a key from this file. The first entry that matches decides.
     *
     * @param group the API group, which is empty for the core group
     * @param resource the plural name, such as {@code secrets}
     */
    boolean encrypts(String group, String resource) {
        var patterns = List.of(group.isEmpty() ? resource : resource + "." + group, "*." + group, "*.*");
        return tree.path("resources")
                .valueStream()
                .filter(entry -> !Collections.disjoint(listResources(entry), patterns))
                .findFirst()
                .filter(RotatableConfiguration::isRotated)
                .isPresent();
    }

    /** Returns whether any resource of an API group may be encrypted with a key from this file. */
    boolean mayEncryptGroup(String group) {
        return listRotatedResources().stream()
                .map(pattern -> pattern.contains(".") ? pattern.substring(pattern.indexOf('.') + 1) : "")
                .anyMatch(listed -> listed.equals(group) || listed.equals("*"));
    }

    /** Returns whether two files have the same content, apart from comments and formatting. */
    boolean hasSameContent(RotatableConfiguration other) {
        return tree.equals(other.tree);
    }

    /** Returns whether every rotated entry can decrypt with the named key. */
    boolean hasKey(String name) {
        return listRotatedEntries().stream()
                .allMatch(entry -> findKey(entry, name).isPresent());
    }

    /** Returns whether every rotated entry encrypts with the named key. */
    boolean encryptsWith(String name) {
        return listRotatedEntries().stream()
                .allMatch(entry -> getName(getWriteKeys(entry).path(0)).equals(name));
    }

    /** Returns a copy with a new random key that only decrypts. Each type of provider gets its own secret. */
    RotatableConfiguration withNewKey(String name) {
        if (listKeyNames().contains(name)) {
            throw new IllegalArgumentException("the file already has a key named " + name);
        }
        var secrets = new HashMap<String, String>();
        return editEntries(entry -> getWriteKeys(entry)
                .addObject()
                .put("name", name)
                .put("secret", secrets.computeIfAbsent(findWriteProvider(entry).orElseThrow(), _ -> generateSecret())));
    }

    /** Returns a copy without the named key in the providers that encrypt. This undoes {@link #withNewKey}. */
    RotatableConfiguration withoutKey(String name) {
        return editEntries(
                entry -> getWriteKeys(entry).removeIf(key -> getName(key).equals(name)));
    }

    /** Returns a copy that encrypts with the named key, and still decrypts with all keys. */
    RotatableConfiguration withWriteKey(String name) {
        return editEntries(entry -> {
            var key = findKey(entry, name)
                    .orElseThrow(() -> new IllegalArgumentException("the file has no key named " + name));
            getWriteKeys(entry).removeIf(key::equals).insert(0, key);
        });
    }

    /** Returns a copy whose only key is the named key. The providers {@code identity} and {@code kms} remain. */
    RotatableConfiguration withOnlyKey(String name) {
        if (!encryptsWith(name)) {
            throw new IllegalArgumentException("the file does not encrypt with the key " + name);
        }
        return editEntries(entry -> {
            var key = getWriteKeys(entry).get(0);
            getWriteKeys(entry).removeAll().add(key);
            var providers = (ArrayNode) entry.path("providers");
            for (int index = providers.size() - 1; index > 0; index--) {
                if (findKeyProvider(providers.get(index)).isPresent()) {
                    providers.remove(index);
                }
            }
        });
    }

    /** Returns the content of the file, including the keys. Comments are not preserved. */
    String revealText() {
        return json ? tree.toString() + "\n" : YAMLMapper.shared().writeValueAsString(tree);
    }

    @Override
    public String toString() {
        return "EncryptionConfiguration with the keys " + listKeyNames();
    }

    private RotatableConfiguration editEntries(Consumer<JsonNode> edit) {
        var copy = new RotatableConfiguration(tree.deepCopy(), json);
        copy.listRotatedEntries().forEach(edit);
        return copy;
    }

    private List<JsonNode> listRotatedEntries() {
        return tree.path("resources")
                .valueStream()
                .filter(RotatableConfiguration::isRotated)
                .toList();
    }

    private static boolean isRotated(JsonNode entry) {
        return findWriteProvider(entry).isPresent();
    }

    private static Optional<String> findWriteProvider(JsonNode entry) {
        return findKeyProvider(entry.path("providers").path(0));
    }

    private static Optional<String> findKeyProvider(JsonNode provider) {
        return KEY_PROVIDERS.stream()
                .filter(type -> provider.path(type).path("keys").isArray())
                .findFirst();
    }

    private static ArrayNode getWriteKeys(JsonNode entry) {
        return (ArrayNode) streamKeyLists(entry).findFirst().orElseThrow();
    }

    private static Stream<JsonNode> streamKeyLists(JsonNode entry) {
        return entry.path("providers")
                .valueStream()
                .flatMap(provider -> findKeyProvider(provider)
                        .map(type -> provider.path(type).path("keys"))
                        .stream());
    }

    private static Optional<JsonNode> findKey(JsonNode entry, String name) {
        return getWriteKeys(entry)
                .valueStream()
                .filter(key -> getName(key).equals(name))
                .findFirst();
    }

    private static String getName(JsonNode key) {
        return key.path("name").asString("");
    }

    /** Returns an entry's resources. A core resource may be written with a final dot, which is dropped here. */
    private static List<String> listResources(JsonNode entry) {
        return entry.path("resources")
                .valueStream()
                .map(resource -> resource.asString("").replaceFirst("^([^*.]+)\\.$", "$1"))
                .toList();
    }

    private static String generateSecret() {
        var secret = new byte[KEY_BYTES];
        RANDOM.nextBytes(secret);
        return Base64.getEncoder().encodeToString(secret);
    }
}
