package dev.runbook.etcd.history.protection;

import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.SpellingSuggester;
import dev.runbook.engine.formats.yaml.YamlDialect;
import dev.runbook.engine.formats.yaml.YamlDocument;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.etcd.history.select.RetentionInterval;
import dev.runbook.etcd.history.select.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The declared settings of a protected cluster. Every value has been checked, and an absent setting has its default. */
public record ProtectionSettings(Map<Setting, List<String>> declared) {
    /** The variable of the group {@code all} that holds the settings in an inventory. */
    public static final String VARIABLE = "runbook_protect";

    public static final ProtectionSettings DEFAULTS = new ProtectionSettings(Map.of());

    public ProtectionSettings {
        declared = Map.copyOf(declared);
    }

    /**
     * Returns the settings in an inventory file. Reads no other kind of source, because a pipe can be read only once, and a
     * script may be slow. The command that loads the inventory reports a file that is unreadable.
     */
    public static Optional<ProtectionSettings> read(Path inventory) throws UsageException {
        var name = inventory.toString();
        var text = Files.isRegularFile(inventory)
                ? TextFile.readSource(inventory, name, _ -> {}).orElse("")
                : "";
        if (!text.contains(VARIABLE)) {
            return Optional.empty();
        }
        var value = YamlDocument.parse(name, text, YamlDialect.INVENTORY).root();
        for (var key : List.of("all", "vars", VARIABLE)) {
            value = value.flatMap(parent -> parent instanceof YamlValue.Mapping mapping
                    ? mapping.findMappingEntry(key).map(YamlValue.MappingEntry::value)
                    : Optional.empty());
        }
        if (value.isEmpty()) {
            return Optional.empty();
        }
        if (!(value.get() instanceof YamlValue.Mapping mapping)) {
            throw new UsageException(
                    locate(value.get()) + VARIABLE + " must be a mapping, such as {store: s3://bucket/prod}");
        }
        var settings = DEFAULTS;
        for (var entry : mapping.entries()) {
            var values = entry.value()
                    .streamScalars()
                    .filter(scalar -> !scalar.isNull())
                    .map(YamlValue.Scalar::text);
            settings = settings.withChecked(locate(entry.key()), entry.name(), values.toList());
        }
        return Optional.of(settings);
    }

    private static String locate(YamlValue value) {
        return value.position().file() + ":" + value.position().line() + ": ";
    }

    /** Returns these settings with an assignment of the form {@code NAME=VALUE}, in which commas separate the items of a list. */
    public ProtectionSettings withAssignment(String assignment) throws UsageException {
        var parts = assignment.split("=", 2);
        if (parts.length < 2) {
            throw new UsageException("-e expects NAME=VALUE, such as keep_daily=14");
        }
        var values = findSetting("-e: ", parts[0]).isList() ? List.of(parts[1].split(",", -1)) : List.of(parts[1]);
        return withChecked("-e: ", parts[0], parts[1].isEmpty() ? List.of() : values);
    }

    /** No message quotes a value, because the heartbeat URL is a secret, and so may be a misplaced key. */
    ProtectionSettings withChecked(String position, String key, List<String> values) throws UsageException {
        var setting = findSetting(position, key);
        if ((values.size() > 1 && !setting.isList()) || !values.stream().allMatch(setting::accepts)) {
            throw new UsageException(
                    position + "`" + key + "` must be " + setting.describeValue() + ", without a template");
        }
        return with(setting, values);
    }

    private static Setting findSetting(String position, String key) throws UsageException {
        var keys = Stream.of(Setting.values()).map(Setting::key).toList();
        return Stream.of(Setting.values())
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .orElseThrow(() -> new UsageException(
                        position + "unknown setting `" + key + "`; " + SpellingSuggester.buildHint(key, keys)));
    }

    /** Returns these settings with other values for one of them. An empty list selects the default. */
    public ProtectionSettings with(Setting setting, List<String> values) {
        var all = new HashMap<>(declared);
        all.put(setting, List.copyOf(values));
        return new ProtectionSettings(all);
    }

    public ProtectionSettings overrideWith(ProtectionSettings others) {
        var all = new HashMap<>(declared);
        all.putAll(others.declared);
        return new ProtectionSettings(all);
    }

    public List<String> list(Setting setting) {
        var values = declared.getOrDefault(setting, List.of());
        return values.isEmpty() ? setting.listDefault() : values;
    }

    public Optional<String> find(Setting setting) {
        return list(setting).stream().findFirst();
    }

    /** Returns a setting that has a default, or whose presence the caller has checked. */
    public String get(Setting setting) {
        return find(setting).orElseThrow();
    }

    public Duration getDuration(Setting setting) {
        return Durations.parse(get(setting)).orElseThrow();
    }

    /** Returns the store as a URL, which an input of a runbook cannot take for the path of a file. */
    public Optional<String> findStore() {
        return find(Setting.STORE)
                .map(store ->
                        (store.startsWith("/") ? "file://" + store : store).replaceFirst("/+(?=\\?|$)(?<!://)", ""));
    }

    public RetentionPolicy toRetentionPolicy() {
        return new RetentionPolicy(
                Map.of(
                        RetentionInterval.DAILY, Integer.valueOf(get(Setting.KEEP_DAILY)),
                        RetentionInterval.WEEKLY, Integer.valueOf(get(Setting.KEEP_WEEKLY))),
                Optional.empty(),
                Optional.empty());
    }

    /** Returns whether pruning with these settings deletes the same objects as with the others. */
    public boolean prunesLike(ProtectionSettings others) {
        return findStore().equals(others.findStore())
                && toRetentionPolicy().equals(others.toRetentionPolicy())
                && getDuration(Setting.KEEP_LOG).equals(others.getDuration(Setting.KEEP_LOG));
    }

    /** Returns the lines of the YAML mapping, with the defaults. */
    public List<String> formatLines() {
        var lines = new ArrayList<String>();
        for (var setting : Setting.values()) {
            var values = list(setting).stream()
                    .map(value -> value.matches("[\\w/.-]+") ? value : "'" + value.replace("'", "''") + "'")
                    .collect(Collectors.joining(", "));
            if (!values.isEmpty()) {
                lines.add(setting.key() + ": " + (setting.isList() ? "[" + values + "]" : values));
            }
        }
        return lines;
    }

    /** Omits the values, which may include the heartbeat URL. */
    @Override
    public String toString() {
        return "ProtectionSettings" + declared.keySet();
    }
}
