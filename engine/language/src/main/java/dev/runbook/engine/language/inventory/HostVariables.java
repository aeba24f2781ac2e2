package dev.runbook.engine.language.inventory;

import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.ScalarKind;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.JinjaValue.Secret;
import dev.runbook.engine.jinja.JinjaValue.Undefined;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.PythonFormat;
import dev.runbook.engine.jinja.SecretNames;
import dev.runbook.engine.jinja.Values;
import dev.runbook.engine.jinja.YamlScalars;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The variables that Jinja sees on one host. As in Ansible, a variable is evaluated when it is used. Methods throw
 * {@link JinjaException}. An instance caches values and is not thread-safe.
 */
public final class HostVariables {
    private static final Pattern ADDRESS = Pattern.compile("\\d+(?:\\.\\d+){3}|.*:.*");
    private static final List<String> MAGIC =
            List.of("inventory_hostname", "inventory_hostname_short", "group_names", "groups");

    /** The names that Ansible may define without the inventory. Taking one as undefined could change a result. */
    private static final Pattern DEFINED_BY_ANSIBLE = Pattern.compile(
            "ansible_(?!(?:host|port|user|connection|private_key_file|password|python_interpreter|ssh_\\w+|become\\w*)$)\\w+"
                    + "|template_(?:host|path|mtime|uid|run_date|destpath|fullpath)|role_(?:name|names|path|uuid)"
                    + "|play_hosts|playbook_dir|environment|vars");

    private static final int MAX_DEPTH = 40;
    private static final int MAX_SMALL_LENGTH = 256;

    /** The state that all hosts of one evaluation share. */
    private record Evaluation(
            Inventory inventory,
            boolean revealsSecrets,
            Map<String, Object> views,
            ArrayDeque<Scalar> stack,
            AtomicBoolean isForSetting) {

        Evaluation(Inventory inventory, boolean revealsSecrets) {
            this(inventory, revealsSecrets, new HashMap<>(), new ArrayDeque<>(), new AtomicBoolean());
        }
    }

    private final Evaluation evaluation;
    private final InventoryHost host;
    private final Function<String, Optional<Object>> overrides;
    private final Map<String, Object> values = new HashMap<>();
    private final Set<Scalar> evaluating = new HashSet<>();

    /** Creates the variables of a host. {@code overrides} finds the variables that take precedence over the host's. */
    public HostVariables(Inventory inventory, InventoryHost host, Function<String, Optional<Object>> overrides) {
        this(new Evaluation(inventory, false), host, overrides);
    }

    public HostVariables(Inventory inventory, InventoryHost host) {
        this(inventory, host, _ -> Optional.empty());
    }

    private HostVariables(Evaluation evaluation, InventoryHost host, Function<String, Optional<Object>> overrides) {
        this.evaluation = evaluation;
        this.host = host;
        this.overrides = overrides;
    }

    /** Creates variables whose encrypted values are plain values instead of secrets. */
    static HostVariables revealingSecrets(Inventory inventory, InventoryHost host) {
        return new HostVariables(new Evaluation(inventory, true), host, _ -> Optional.empty());
    }

    /** Returns the value of a variable, or an {@link Undefined}. */
    public Object lookUp(String name) {
        var value = values.get(name);
        if (value == null) {
            value = overrides.apply(name).orElse(null);
            if (value == null) {
                value = load(name);
            } else if (value instanceof YamlValue written) {
                value = evaluate(written, List.of(name));
            }
            values.put(name, SecretNames.note(name, value));
        }
        return value;
    }

    /** Drops the cached values, which can be as large as the inventory. */
    public void clearCache() {
        values.clear();
        evaluation.views().clear();
    }

    /** Evaluates the templates in a value with these variables. The result may be or contain an {@link Undefined}. */
    public Object evaluate(YamlValue value) {
        return evaluate(value, List.of(""));
    }

    /** Returns whether a variable is a short string or a number, without evaluating any YAML. */
    private boolean isSmall(String name) {
        if (evaluation.stack().size() > 1) {
            // An enclosing template already has a guard.
            return false;
        }
        try {
            var value = overrides
                    .apply(name)
                    .or(() -> Optional.ofNullable(host.vars().get(name)))
                    .orElseGet(() -> load(name));
            return switch (value) {
                case Scalar scalar ->
                    !scalar.isEncryptedOrTemplated() && scalar.text().length() <= MAX_SMALL_LENGTH;
                case String text -> text.length() <= MAX_SMALL_LENGTH;
                case Object _ -> value instanceof Long;
            };
        } catch (JinjaException e) {
            // The evaluation reports the failure with its position.
            return false;
        }
    }

    private Object load(String name) {
        var declared = host.vars().get(name);
        if (declared != null && !MAGIC.contains(name)) {
            if (mayBeOverridden(name)) {
                requireReadableFiles(name);
            }
            return evaluate(declared, List.of(name));
        }
        var groups = evaluation.inventory().groups();
        return switch (name) {
            case "inventory_hostname", "ansible_host" -> host.name();
            case "inventory_hostname_short" ->
                ADDRESS.matcher(host.name()).matches()
                        ? host.name()
                        : host.name().split("\\.", 2)[0];
            case "inventory_file", "inventory_dir" ->
                host.origin()
                        .findFile(host.name())
                        .<Object>map(file -> String.valueOf(name.equals("inventory_dir") ? file.getParent() : file))
                        .orElse(JinjaValue.None.NONE);
            case "group_names" -> host.groups().stream().sorted().toList();
            case "groups" ->
                new LazyMap(
                        groups.keySet(),
                        group -> Objects.requireNonNull(groups.get(group)).subscriptOrder());
            case "hostvars" -> LazyMap.withSharedKeys(evaluation.inventory().hostNames(), this::viewHost);
            case "vars" ->
                new LazyMap(host.vars().keySet(), key -> lookUp(key.toString()), key -> lookUp(key.toString()))
                        .withIncompleteKeys("the variables");
            case InventoryOrigin.ENCRYPTED_FILES ->
                evaluation.revealsSecrets()
                        ? JinjaValue.Attributes.of(file -> JinjaValue.Attributes.of(key -> revealFromFile(file, key)))
                        : handleMissingVariable(name);
            case "ansible_managed" -> "Ansible managed";
            default -> handleMissingVariable(name);
        };
    }

    private Object revealFromFile(Object file, Object key) {
        return evaluation.inventory().hosts().stream()
                .limit(1)
                .flatMap(any -> any.origin().decryptFromFile(Path.of(file.toString()), key.toString()).stream())
                .findFirst()
                .orElseThrow(() -> InventoryDecryptor.createDecryptionError("cannot decrypt " + key + " in " + file));
    }

    /** Settings and the address {@code ip} are exempt, so that a recovery can reach its hosts without the keys of other playbooks. */
    private boolean mayBeOverridden(String name) {
        return host.vars().containsKey(InventoryHost.UNREADABLE_FILE)
                && !evaluation.isForSetting().get()
                && !name.matches("ansible_.*|ip")
                && host.vars().keySet().stream()
                        .takeWhile(key -> !key.equals(InventoryHost.UNREADABLE_FILE))
                        .anyMatch(name::equals);
    }

    /** Throws if the host has a file that could not be decrypted, because that file may define the variable. */
    public void requireReadableFiles(String name) {
        var file = host.vars().get(InventoryHost.UNREADABLE_FILE);
        if (file != null) {
            throw InventoryDecryptor.createDecryptionError("variable \"" + name + "\" may be defined in "
                    + file.position().file() + ", which could not be decrypted");
        }
    }

    private Object handleMissingVariable(String name) {
        if (!Set.of("range", "dict", "namespace", "lookup").contains(name)) {
            requireReadableFiles(name);
        }
        if (DEFINED_BY_ANSIBLE.matcher(name).matches()) {
            throw createUnavailableError(name);
        }
        return Undefined.ofVariable(name);
    }

    private JinjaException createUnavailableError(String name) {
        return new JinjaException(
                JinjaException.Kind.UNSUPPORTED,
                "Ansible may provide " + name + ", but that value is not available for host " + host.name());
    }

    /** Returns an entry of {@code hostvars}. As in Ansible, it has neither the runbook's variables nor its defaults. */
    private Object viewHost(Object name) {
        var other = evaluation.inventory().findHost(name.toString()).orElse(InventoryHost.IMPLICIT_LOCALHOST);
        if (!other.name().equals(name)) {
            return Undefined.of("host \"" + name + "\"");
        }
        return evaluation.views().computeIfAbsent(other.name(), _ -> {
            var visible = new LinkedHashMap<>(other.vars());
            // The name of a secret also refers to an encrypted default through hostvars.
            visible.keySet()
                    .removeIf(key -> !evaluation.revealsSecrets()
                            && !key.startsWith("ansible_")
                            && !other.origin().isDeclared(other.name(), key));
            var variables = new HostVariables(evaluation, other.withVars(visible), _ -> Optional.empty());
            var keys = Stream.of(visible.keySet(), List.of("inventory_file", "inventory_dir"), MAGIC)
                    .flatMap(Collection::stream)
                    .toList();
            return new LazyMap(
                            keys,
                            key -> variables.lookUp(key.toString()),
                            key -> variables.handleMissingVariable(key.toString()))
                    .withIncompleteKeys("the variables of a host");
        });
    }

    /** Evaluates a value. {@code path} is the name of its variable, followed by the keys and indexes that lead to it. */
    private Object evaluate(YamlValue value, List<Object> path) {
        return switch (value) {
            case Scalar scalar -> SecretNames.note(path, evaluateScalar(scalar, path));
            case Sequence(var _, var items) ->
                IntStream.range(0, items.size())
                        .mapToObj(index -> evaluate(items.get(index), extendPath(path, (long) index)))
                        .toList();
            case Mapping mapping -> evaluateMapping(mapping, path);
        };
    }

    private Object evaluateMapping(Mapping mapping, List<Object> path) {
        var entries = new LinkedHashMap<Object, YamlValue>();
        mapping.entries().forEach(entry -> entries.put(YamlScalars.toValue(entry.key()), entry.value()));
        Function<Object, Object> loader =
                key -> evaluate(Objects.requireNonNull(entries.get(key)), extendPath(path, key));
        var variable = path.getFirst().toString();
        if (entries.isEmpty()
                || !variable.startsWith("ansible_")
                || host.origin().isDeclared(host.name(), variable)) {
            return new LazyMap(entries.keySet(), loader);
        }
        // Ansible gathers more facts, so a missing key does not mean that a fact is undefined.
        return new LazyMap(entries.keySet(), loader, key -> {
                    throw createUnavailableError(formatPath(extendPath(path, key)));
                })
                .withIncompleteKeys("the facts in " + formatPath(path));
    }

    private Object evaluateScalar(Scalar scalar, List<Object> path) {
        var variable = path.getFirst().toString();
        if (InventoryLoader.isPassword(variable)
                && (!evaluation.revealsSecrets()
                        || (scalar.isEncryptedOrTemplated() && scalar.text().isEmpty()))) {
            throw JinjaException.unreadable(
                    variable + " is a connection password and cannot be used in templates",
                    "pass the value as an input of type \"secret\" instead");
        }
        if (!scalar.isEncryptedOrTemplated()) {
            return YamlScalars.toValue(scalar);
        }
        if (InventoryDecryptor.isEncrypted(scalar)) {
            Supplier<Object> plain = () -> host.origin()
                    .decrypt(scalar)
                    .orElseThrow(() -> InventoryDecryptor.createDecryptionError("cannot decrypt " + formatPath(path))
                            .at(scalar.position()));
            return evaluation.revealsSecrets()
                    ? plain.get()
                    : Secret.named(host.origin().findSecretName(scalar).orElseGet(() -> nameSecret(path)), plain);
        }
        if (scalar.text().isEmpty() || scalar.tag().isPresent()) {
            throw JinjaException.unsupported(scalar.describe()).at(scalar.position());
        }
        return evaluateTemplate(scalar, path);
    }

    private Object evaluateTemplate(Scalar scalar, List<Object> path) {
        if (evaluation.stack().size() >= MAX_DEPTH) {
            throw JinjaException.unsupported("a chain of more than " + MAX_DEPTH + " variables");
        }
        if (!evaluating.add(scalar)) {
            throw JinjaException.invalid("variable " + formatPath(path) + " refers to itself");
        }
        evaluation.stack().push(scalar);
        try {
            return host.origin().parse(scalar).evaluate(this::lookUp, this::isSmall);
        } catch (JinjaException e) {
            if (e.kind() == JinjaException.Kind.UNDEFINED) {
                return new Undefined(e);
            }
            throw e;
        } finally {
            evaluating.remove(evaluation.stack().pop());
        }
    }

    /** Names a secret after the first host that has it, so that hosts with the same secret get the same plan. */
    private String nameSecret(List<Object> path) {
        var variable = path.getFirst().toString();
        var owner = evaluation.inventory().hosts().stream()
                .filter(other ->
                        Objects.equals(other.vars().get(variable), host.vars().get(variable)))
                .findFirst()
                .orElse(host);
        return formatPath(Stream.concat(Stream.of("hostvars", owner.name()), path.stream())
                .toList());
    }

    /** Evaluates a variable that must be a single value and no secret, such as a connection setting. */
    Scalar evaluateSetting(String name, Scalar written) {
        evaluation.isForSetting().set(true);
        var value = lookUp(name);
        var kind = switch (value) {
            case String _, Double _ -> ScalarKind.STRING;
            case Long _ -> ScalarKind.INT;
            case Boolean _ -> ScalarKind.BOOL;
            case JinjaValue.None _ -> ScalarKind.NULL;
            case Undefined(var failure) -> throw failure;
            case Secret _ ->
                throw new JinjaException(
                        JinjaException.Kind.SECRET,
                        "the value is encrypted, but would be printed and passed as an argument");
            default -> throw JinjaException.invalid("the value is a list or a mapping");
        };
        var text = value instanceof Boolean ? value.toString() : Values.toText(value);
        var replaced = written.withText(
                InventoryLoader.isPassword(name)
                                && !(written.tag().isEmpty() && written.text().endsWith("\n"))
                        ? text
                        : text.strip());
        return replaced.withKind(kind);
    }

    private static List<Object> extendPath(List<Object> path, Object key) {
        return Stream.concat(path.stream(), Stream.of(key)).toList();
    }

    /** Formats a path as a Jinja expression, such as {@code users[0].name}. */
    private static String formatPath(List<Object> path) {
        return path.getFirst()
                + path.stream().skip(1).map(PythonFormat::formatSelector).collect(Collectors.joining());
    }
}
