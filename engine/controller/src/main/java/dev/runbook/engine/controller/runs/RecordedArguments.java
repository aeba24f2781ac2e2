package dev.runbook.engine.controller.runs;

import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadRequest.InputArgument;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.inventory.AnsibleSettings;
import dev.runbook.engine.language.inventory.InventoryLoader;
import dev.runbook.engine.runtime.journal.RunEvent.RunInvocation;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * The arguments of a run in the form in which they are typed, so that a later run can repeat them.
 *
 * @param values the inputs by name, without secrets, and the options that were used, such as {@code --limit}
 */
public record RecordedArguments(Map<String, String> values) {
    /** The options for the login, with the settings that they stand for. Hosts do not store them, because another operator has another login. */
    private static final Map<String, String> LOGIN_OPTIONS =
            Map.of("--user", AnsibleSettings.REMOTE_USER, "--become", AnsibleSettings.BECOME);

    public static RecordedArguments of(RunbookLoadRequest request, RunbookLoadResult.LoadedRunbook loaded) {
        var values = new LinkedHashMap<String, String>();
        loaded.inputs().forEach((name, value) -> {
            if (!(value instanceof SensitiveString)) {
                values.put(name, formatValue(value));
            }
        });
        values.putAll(listConnectionSettings(request));
        values.putAll(listAllowedProblems(
                AllowedProblems.allowsClosedLogin(request, loaded.inputs()), AllowedProblems.allowsSudoLog(request)));
        request.limit().ifPresent(limit -> values.put(RunInvocation.LIMIT, limit));
        if (!request.options().tags().isEmpty()) {
            values.put(
                    RunInvocation.TAGS,
                    String.join(",", new TreeSet<>(request.options().tags())));
        }
        if (!request.options().skippedTags().isEmpty()) {
            values.put(
                    RunInvocation.SKIP_TAGS,
                    String.join(",", new TreeSet<>(request.options().skippedTags())));
        }
        if (!loaded.unreachable().isEmpty()) {
            values.put(RunInvocation.UNREACHABLE, String.join(",", new TreeSet<>(loaded.unreachable())));
        }
        if (request.options().allowsOutage()) {
            values.put(RunInvocation.ALLOW_OUTAGE, "true");
        }
        return new RecordedArguments(values);
    }

    /** Returns the value that {@link #allowsClosedLogin} and {@link #allowsSudoLog} read. */
    public static Map<String, String> listAllowedProblems(boolean allowsClosedLogin, boolean allowsSudoLog) {
        var codes = new ArrayList<String>();
        if (allowsClosedLogin) {
            codes.add(AllowedProblems.LOGIN_CLOSED);
        }
        if (allowsSudoLog) {
            codes.add(AllowedProblems.SUDO_IO_LOG);
        }
        return codes.isEmpty() ? Map.of() : Map.of(RunInvocation.ALLOW, String.join(",", codes));
    }

    public boolean allowsSudoLog() {
        return listItems(RunInvocation.ALLOW).contains(AllowedProblems.SUDO_IO_LOG);
    }

    public boolean allowsClosedLogin() {
        return listItems(RunInvocation.ALLOW).contains(AllowedProblems.LOGIN_CLOSED);
    }

    /** Applies the acceptance of sudo's I/O log, if the run has one, to its hosts. */
    public void applySudoLogPolicy(NodeSet fleet) {
        if (allowsSudoLog()) {
            fleet.relaxSudoLogPolicy(SudoLogPolicy.ACCEPT);
        }
    }

    /** Returns the values that {@link #addConnectionSettings} reads. */
    public static Map<String, String> listConnectionSettings(RunbookLoadRequest request) {
        var values = new LinkedHashMap<String, String>();
        if (request.values().contains(Interpreter.ESCALATION)) {
            values.put(RunInvocation.BECOME, "true");
        }
        LOGIN_OPTIONS.forEach((option, variable) -> {
            var value = request.environment().ansible().get(variable);
            if (value != null) {
                values.put(option, value);
            }
        });
        return values;
    }

    /** Returns those recorded values of a run that {@link #listConnectionSettings} has contributed. */
    public static Map<String, String> selectConnectionSettings(Map<String, String> recorded) {
        var values = new LinkedHashMap<>(recorded);
        values.keySet().removeIf(name -> !name.equals(RunInvocation.BECOME) && !LOGIN_OPTIONS.containsKey(name));
        return values;
    }

    /** Returns the value for {@link RunInvocation#overriddenInputs}. */
    public static List<String> listOverriddenInputs(RunbookLoadResult.LoadedRunbook loaded) {
        var names = new ArrayList<String>();
        for (var input : loaded.runbook().inputs()) {
            var value = Optional.ofNullable(loaded.inputs().get(input.name()));
            if (!input.required() && !value.equals(input.defaultValue())) {
                names.add(input.name());
            }
        }
        return names;
    }

    /** Formats the value of an input so that {@code -e NAME=VALUE} yields the same value. */
    private static String formatValue(Object value) {
        if (value instanceof Duration duration) {
            return Durations.format(duration);
        }
        return value instanceof List<?> ? JsonMapper.shared().writeValueAsString(value) : value.toString();
    }

    public List<InputArgument> listInputs() {
        return new TreeMap<>(values)
                .entrySet().stream()
                        .filter(entry -> !entry.getKey().startsWith("--"))
                        .map(entry -> toArgument(entry.getKey(), entry.getValue()))
                        .toList();
    }

    private static InputArgument toArgument(String name, String value) {
        // The form NAME=VALUE would drop trailing white space, such as the last line break of a text.
        return new InputArgument(
                value.equals(value.stripTrailing())
                        ? name + "=" + value
                        : JsonMapper.shared().writeValueAsString(Map.of(name, value)),
                "recorded input");
    }

    /** Adds what the playbook and the options of a run have contributed to its connections: the variables directory, the login and sudo. */
    public static RunbookLoadRequest addConnectionSettings(RunbookLoadRequest request, RunInvocation call) {
        var inventories = new LinkedHashSet<>(request.inventories());
        call.inventories().stream()
                .map(Path::of)
                .filter(InventoryLoader::isVariablesDirectory)
                .forEach(inventories::add);
        var complete = request.withInventories(List.copyOf(inventories));
        for (var option : LOGIN_OPTIONS.entrySet()) {
            var value = call.inputs().get(option.getKey());
            if (value != null && !request.environment().ansible().containsKey(option.getValue())) {
                complete = complete.withAnsibleSetting(option.getValue(), value);
            }
        }
        return call.inputs().containsKey(RunInvocation.BECOME) ? complete.with(Interpreter.ESCALATION) : complete;
    }

    /** Returns the values from the plan of a host, which must not choose the login for the other hosts. */
    static Map<String, String> removeLogin(Map<String, String> values) {
        var remaining = new LinkedHashMap<>(values);
        remaining.keySet().removeAll(LOGIN_OPTIONS.keySet());
        return remaining;
    }

    /**
     * Returns the arguments of {@code -e} for a suggested command, without {@code allow}. A possible secret is a placeholder.
     *
     * @param mayBeSecretInputs whether any name may be that of a secret
     */
    public static List<String> listPrintableVariables(RunbookLoadRequest request, boolean mayBeSecretInputs) {
        return request.values().stream()
                .filter(value -> !value.equals(Interpreter.ESCALATION)
                        && !AllowedProblems.isOnlyCodes(value, request.environment()))
                .map(InputArgument::text)
                .map(text -> text.startsWith("@") || !(mayBeSecretInputs || hasSecretName(text)) ? text : "@FILE")
                .toList();
    }

    private static boolean hasSecretName(String text) {
        return Stream.of(text.split("\\W+")).anyMatch(SecretMasker::mentionsSecret);
    }

    /** Returns the options that select the hosts and the tasks of the run, as they are typed. */
    public List<String> listSelectionOptions() {
        return Stream.of(RunInvocation.LIMIT, RunInvocation.TAGS, RunInvocation.SKIP_TAGS, RunInvocation.UNREACHABLE)
                .filter(values::containsKey)
                .flatMap(option -> Stream.of(option, values.getOrDefault(option, "")))
                .toList();
    }

    public Optional<String> findLimit() {
        return Optional.ofNullable(values.get(RunInvocation.LIMIT));
    }

    /** Returns the hosts that the option or the inventory has declared unreachable. */
    public Set<String> listUnreachableHosts() {
        return listItems(RunInvocation.UNREACHABLE);
    }

    public RunOptions toOptions() {
        return new RunOptions(
                listItems(RunInvocation.TAGS),
                listItems(RunInvocation.SKIP_TAGS),
                values.containsKey(RunInvocation.ALLOW_OUTAGE));
    }

    private Set<String> listItems(String option) {
        return Optional.ofNullable(values.get(option))
                .map(items -> Set.copyOf(List.of(items.split(","))))
                .orElse(Set.of());
    }
}
