package dev.runbook.cli;

import dev.runbook.api.facts.LoginFacts;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.formats.json.JsonRecordMapper;
import dev.runbook.engine.formats.json.StoredNames;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.HostPlanFile;
import dev.runbook.engine.runtime.journal.MarkRevertedAction;
import dev.runbook.engine.runtime.journal.RevertPathAction;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.WithheldAction;
import dev.runbook.engine.runtime.planfile.DriftDetector;
import dev.runbook.engine.runtime.planfile.SavedPlanFile;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.cluster.facts.file.FactsFile;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.model.RestoredMemberSpec;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lists every name that a stored file can contain. A line has the form {@code PATH TYPE}, or {@code PATH = CONSTANT}
 * for an enum constant. A path starts with a kind of file or a stored name. In a path, {@code ?} marks an optional
 * field, {@code []} the elements of a list and <code>{}</code> the values of a map. No line contains a class name.
 */
final class StoredNameCatalog {
    private static final JsonMapper MAPPER = JsonRecordMapper.createMapper();

    private static final Map<Class<?>, String> SCALARS = Map.ofEntries(
            Map.entry(String.class, "string"),
            // The writer of a file removes each secret, so such a field is always absent.
            Map.entry(SensitiveString.class, "omitted"),
            Map.entry(Path.class, "path"),
            Map.entry(Instant.class, "time"),
            Map.entry(Duration.class, "duration"),
            Map.entry(boolean.class, "boolean"),
            Map.entry(Boolean.class, "boolean"),
            Map.entry(int.class, "integer"),
            Map.entry(Integer.class, "integer"),
            Map.entry(long.class, "integer"),
            Map.entry(Long.class, "integer"),
            Map.entry(double.class, "number"),
            Map.entry(Double.class, "number"));

    private static final Map<Class<?>, Class<?>> OPTIONAL_NUMBERS =
            Map.of(OptionalInt.class, int.class, OptionalLong.class, long.class, OptionalDouble.class, double.class);

    private final SortedSet<String> lines = new TreeSet<>();
    private final SortedMap<String, Class<?>> kinds = new TreeMap<>();
    private final Map<Class<?>, String> recordsInProgress = new HashMap<>();

    private StoredNameCatalog() {}

    /** Returns the sorted lines for all kinds of stored file. */
    static List<String> listAll() {
        return list(Map.of(
                "journal",
                RunEvent.class,
                "host-plan-index",
                HostPlanFile.Index.class,
                "host-plan-part",
                findDocumentType(HostPlanFile.class),
                "withheld-action",
                WithheldAction.class,
                "revert-action",
                RevertPathAction.class,
                "revert-mark",
                MarkRevertedAction.class,
                "saved-plan",
                findDocumentType(SavedPlanFile.class),
                "facts",
                findDocumentType(FactsFile.class),
                "backup-manifest",
                BackupManifest.class,
                "backup-check",
                BackupCheckResult.class));
    }

    /**
     * Returns the sorted lines for the given types, which are keyed by the kind of file.
     *
     * @throws IllegalArgumentException if a record of a sealed interface has no stored name, or shares it with another
     */
    static List<String> list(Map<String, Class<?>> files) {
        var catalog = new StoredNameCatalog();
        files.forEach((name, type) -> catalog.addValue(name + ":", type));
        return List.copyOf(catalog.lines);
    }

    private static Class<?> findDocumentType(Class<?> codec) {
        return Arrays.stream(codec.getDeclaredClasses())
                .filter(type -> type.getSimpleName().endsWith("Document"))
                .findFirst()
                .orElseThrow();
    }

    private void addValue(String path, Type type) {
        if (type instanceof ParameterizedType generic) {
            addContainer(path, (Class<?>) generic.getRawType(), generic.getActualTypeArguments());
            return;
        }
        if (type == ObjectNode.class) {
            addValue(path, LoginFacts.class);
            Catalog.installed()
                    .extensions(DriftDetector.class)
                    .forEach(detector -> addValue(path, detector.hostType()));
            return;
        }
        Class<?> plain = type == PathState.DirectoryContent.class ? RestoredMemberSpec.class : (Class<?>) type;
        if (OPTIONAL_NUMBERS.containsKey(plain)) {
            addValue(path + "?", OPTIONAL_NUMBERS.get(plain));
        } else if (SCALARS.containsKey(plain)) {
            lines.add(path + " " + SCALARS.get(plain));
        } else if (plain.isEnum() || plain == StepExecutionRole.class) {
            lines.add(path + " enum");
            for (var constant : plain.isEnum() ? plain.getEnumConstants() : listRoles()) {
                lines.add(path + " = " + MAPPER.valueToTree(constant).asString());
            }
        } else if (plain.isSealed() || plain.isAnnotationPresent(StoredName.class)) {
            lines.add(path + " kind");
            addKinds(plain);
        } else if (plain.isRecord()) {
            addFields(path, plain);
        } else {
            throw new IllegalArgumentException(path + " has the type " + plain.getName() + ", which cannot be stored");
        }
    }

    private void addContainer(String path, Class<?> container, Type[] arguments) {
        if (container == Optional.class) {
            addValue(path + "?", arguments[0]);
        } else if (Collection.class.isAssignableFrom(container)) {
            lines.add(path + " list");
            addValue(path + "[]", arguments[0]);
        } else if (Map.class.isAssignableFrom(container)) {
            lines.add(path + " map");
            if (arguments[0] != String.class) {
                addValue(path + "{key}", arguments[0]);
            }
            addValue(path + "{}", arguments[1]);
        } else {
            throw new IllegalArgumentException(path + " has the type " + container + ", which cannot be stored");
        }
    }

    private void addKinds(Class<?> type) {
        if (type.isSealed()) {
            Arrays.stream(type.getPermittedSubclasses()).forEach(this::addKinds);
            return;
        }
        if (type.isInterface()) {
            Catalog.installed().plugins().stream()
                    .flatMap(plugin -> plugin.storedTypes().stream())
                    .flatMap(listed -> StoredNames.listImplementations(listed).stream())
                    .filter(type::isAssignableFrom)
                    .forEach(this::addKinds);
            return;
        }
        var name = StoredNames.of(type);
        var previous = kinds.putIfAbsent(name, type);
        if (previous == null) {
            // The lines of a kind must not depend on the path on which the kind was found first.
            var enclosing = Map.copyOf(recordsInProgress);
            recordsInProgress.clear();
            addFields(name + ":", type);
            recordsInProgress.putAll(enclosing);
        } else if (previous != type) {
            throw new IllegalArgumentException(type + " and " + previous + " have the same stored name " + name);
        }
    }

    private void addFields(String path, Class<?> type) {
        var enclosing = recordsInProgress.putIfAbsent(type, path);
        if (enclosing != null) {
            lines.add(path + " like " + enclosing);
            return;
        }
        lines.add(path + " object");
        for (var component : type.getRecordComponents()) {
            var name = Optional.ofNullable(component.getAccessor().getAnnotation(StoredName.class))
                    .map(StoredName::value)
                    .orElse(component.getName());
            addValue(path + (path.endsWith(":") ? "" : ".") + name, component.getGenericType());
        }
        recordsInProgress.remove(type);
    }

    private static Object[] listRoles() {
        return Stream.of(StepExecutionRole.class, ControlPlaneRoles.class)
                .flatMap(type -> Arrays.stream(type.getFields()))
                .map(field -> ReflectionSupport.tryToReadFieldValue(field, null).getOrThrow(IllegalStateException::new))
                .toArray();
    }
}
