package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.ValueType;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.ConnectionSettingsResult;
import dev.runbook.engine.language.inventory.Inventory;
import dev.runbook.engine.language.inventory.InventoryHost;
import dev.runbook.engine.language.inventory.InventoryLoader;
import dev.runbook.engine.language.inventory.WrittenSecrets;
import dev.runbook.engine.language.inventory.pattern.HostPatternParser;
import dev.runbook.engine.language.inventory.pattern.WellKnownGroups;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Loads a runbook with its inventories and input values. Reports the errors in all files, not only in the first invalid
 * file.
 */
public final class RunbookLoader {

    /** The error codes for unreadable inventories, whose hosts are therefore unknown. */
    private static final Set<String> UNREADABLE_INVENTORY_CODES =
            Set.of("inventory-plugin", "inventory-script", "inventory-toml", "inventory-encrypted");

    private static final Set<String> UNDEFINED_VALUE_CODES = Set.of("unknown-variable", "opaque-variable");

    private final Catalog catalog;

    public RunbookLoader(Catalog catalog) {
        this.catalog = catalog;
    }

    public RunbookLoadResult load(RunbookLoadRequest request) {
        var attempt = tryLoad(request);
        if (attempt.loaded().isEmpty() || attempt.problems().stream().anyMatch(Problem::isError)) {
            return new RunbookLoadResult.LoadFailure(attempt.problems(), attempt.loaded());
        }
        return attempt.loaded().get();
    }

    /** Expands a loaded runbook again with facts, which are given as variables by host. As in Ansible, they override the inventory. */
    public RunbookLoadResult applyHostFacts(
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            Map<String, Map<String, YamlValue>> facts) {
        var inventory = loaded.inventory()
                .withVariables((host, variables) -> variables.putAll(facts.getOrDefault(host, Map.of())));

        Set<Problem> found = new LinkedHashSet<>(loaded.warnings());
        var noValues = new CommandLineValues(List.of(), request.environment(), found::add);
        var read = new RunbookReader(catalog, request.environment(), noValues, inventory, found::add)
                .reparse(request.runbook(), loaded.inputs());
        var problems = sortProblems(found);
        return read.isEmpty() || problems.stream().anyMatch(Problem::isError)
                ? new RunbookLoadResult.LoadFailure(problems, Optional.empty())
                : new RunbookLoadResult.LoadedRunbook(
                        read.get().runbook(),
                        // The interpreter gathers its own facts, which a `setup` task can refresh.
                        read.get().runbook().play().isPresent() ? loaded.inventory() : inventory,
                        loaded.inputs(),
                        loaded.limit(),
                        loaded.options(),
                        loaded.unreachable(),
                        problems);
    }

    /** Reads the command-line input values as secrets, for CLI commands that execute an existing plan. */
    public static Secrets loadSecrets(RunbookLoadRequest request, Consumer<Problem> problems) {
        List<Problem> found = new ArrayList<>();
        var provided = new CommandLineValues(request.values(), request.environment(), found::add);
        var secrets = new RunbookInputBinder(request.environment(), found::add)
                .resolveSecrets(provided.collectInputValues(List.of()));
        found.stream().map(provided::hideSourceLine).forEach(problems);
        return secrets;
    }

    /** Returns the names of the inputs that the request sets. Invalid arguments are reported only by loading. */
    public static Set<String> listInputNames(RunbookLoadRequest request) {
        return new CommandLineValues(request.values(), request.environment(), _ -> {})
                .collectInputValues(List.of())
                .keySet();
    }

    /** Validates a runbook like {@link #load}, but does not require a value for every input. */
    public ValidationResult validateRunbook(RunbookLoadRequest request) {
        return toValidationResult(tryLoad(request));
    }

    private static ValidationResult toValidationResult(LoadOutcome attempt) {
        var problems = attempt.problems().stream()
                .filter(problem -> !problem.code().equals(RunbookInputBinder.MISSING_INPUT_CODE))
                .toList();
        boolean hasErrors = problems.stream().anyMatch(Problem::isError);
        return new ValidationResult(
                hasErrors ? Optional.empty() : attempt.loaded(),
                attempt.loaded().map(RunbookLoader::findMissingInputs).orElse(List.of()),
                problems);
    }

    static List<InputDeclaration> findMissingInputs(RunbookLoadResult.LoadedRunbook readable) {
        return readable.runbook().inputs().stream()
                .filter(input -> input.required() && !readable.inputs().containsKey(input.name()))
                .toList();
    }

    /**
     * The result of validating a runbook.
     *
     * @param loaded the runbook with the inputs that have values, or empty if there are errors
     * @param missingInputs the inputs that still need a value before the runbook can run
     */
    public record ValidationResult(
            Optional<RunbookLoadResult.LoadedRunbook> loaded,
            List<InputDeclaration> missingInputs,
            List<Problem> problems) {
        public ValidationResult {
            missingInputs = List.copyOf(missingInputs);
            problems = List.copyOf(problems);
        }
    }

    private record LoadOutcome(Optional<RunbookLoadResult.LoadedRunbook> loaded, List<Problem> problems) {}

    private LoadOutcome tryLoad(RunbookLoadRequest request) {
        var attempt = tryLoadWithoutPrerequisiteRunbooks(request);
        var problems = new ArrayList<>(attempt.problems());
        attempt.loaded().map(RunbookLoadResult.LoadedRunbook::runbook).ifPresent(runbook -> {
            for (var input : runbook.inputs()) {
                var values = attempt.loaded().orElseThrow().inputs();
                if (input.needsDerivedFile(values) && values.containsKey(input.name())) {
                    problems.add(Problem.at(
                            input.position(),
                            RunbookInputBinder.MISSING_INPUT_CODE,
                            "input " + input.fromIf().orElseThrow()
                                    + " needs a separate run that creates the file for input " + input.name()
                                    + ", which this command cannot start",
                            "omit the input " + input.fromIf().orElseThrow()));
                }
                if (input.fromIf().isEmpty() || input.needsDerivedFile(values)) {
                    PrerequisiteRunbook.of(request, input)
                            .flatMap(source -> source.findProblem(
                                    runbook, toValidationResult(tryLoadWithoutPrerequisiteRunbooks(source.request()))))
                            .ifPresent(problems::add);
                }
            }
        });
        return new LoadOutcome(attempt.loaded(), problems);
    }

    private LoadOutcome tryLoadWithoutPrerequisiteRunbooks(RunbookLoadRequest request) {
        Set<Problem> found = new LinkedHashSet<>();
        var provided = new CommandLineValues(request.values(), request.environment(), found::add);
        Set<Problem> inventoryProblems = new LinkedHashSet<>();
        var inventory = loadInventory(request.withVariablesNextToRunbook(), provided, inventoryProblems);
        found.addAll(inventoryProblems);
        var limit = request.limit().flatMap(text -> new HostPatternParser(found::add).parseArgument(text));
        var read = new RunbookReader(catalog, request.environment(), provided, inventory, found::add)
                .read(request.runbook());
        read.ifPresent(parsed -> {
            // The etcd steps print no variables, but they print commands that a password such as "etcd" would garble.
            if (parsed.runbook().hasAnsibleContent()) {
                WrittenSecrets.noteAll(inventory);
            }
            if (parsed.runbook().usesHostFacts()) {
                // The value may come from a fact. If it does not, the expansion with the facts reports it.
                found.removeIf(problem ->
                        !inventoryProblems.contains(problem) && UNDEFINED_VALUE_CODES.contains(problem.code()));
            }
            var checks = new RunbookInventoryValidator(found::add);
            if (!request.inventories().isEmpty() && isInventoryComplete(inventory, inventoryProblems)) {
                checks.checkHosts(parsed, inventory, limit, request.options());
            }
            if (found.stream().noneMatch(Problem::isError)
                    && parsed.runbook().steps().stream().noneMatch(AnsibleContent::includesTasks)) {
                checks.checkTags(parsed.runbook(), request.options());
            }
        });
        var unreachable = findUnreachableHosts(inventory, request.unreachable(), found::add);
        if (!request.inventories().isEmpty() && found.stream().noneMatch(Problem::isError)) {
            read.ifPresent(it -> new RunbookInventoryValidator(found::add)
                    .checkRequiredHosts(new RunbookLoadResult.LoadedRunbook(
                            it.runbook(), inventory, it.inputs(), limit, request.options(), unreachable, List.of())));
        }
        boolean mayHaveSecrets = read.map(parsed ->
                        parsed.runbook().inputs().stream().anyMatch(input -> input.type() == ValueType.SECRET))
                .orElse(true);
        var problems = sortProblems(found).stream()
                .map(problem -> mayHaveSecrets ? provided.hideSourceLine(problem) : problem)
                .toList();
        return new LoadOutcome(
                read.map(it -> new RunbookLoadResult.LoadedRunbook(
                        it.runbook(), inventory, it.inputs(), limit, request.options(), unreachable, problems)),
                problems);
    }

    /** Loads only the inventories, for CLI commands that do not take a runbook. */
    public static InventoryLoadResult loadInventory(RunbookLoadRequest request) {
        Set<Problem> found = new LinkedHashSet<>();
        var provided = new CommandLineValues(request.values(), request.environment(), found::add);
        var inventory = loadInventory(request, provided, found);
        return new InventoryLoadResult(inventory, sortProblems(found));
    }

    /**
     * Loads the inventories and selects hosts by a command-line pattern, for commands that need no runbook.
     *
     * @param pattern the host pattern. The default is the {@link WellKnownGroups}, or all hosts if none of them exists.
     */
    public static HostSelectionResult loadHosts(RunbookLoadRequest request, Optional<String> pattern) {
        var inventoryResult = loadInventory(request);
        var inventory = inventoryResult.inventory();
        Set<Problem> found = new LinkedHashSet<>(inventoryResult.problems());
        var groups = Catalog.installed().extensions(WellKnownGroups.class).stream()
                .flatMap(known -> known.names().stream())
                .filter(inventory.groups()::containsKey)
                .toList();
        var text = pattern.orElse(groups.isEmpty() ? "all" : String.join(":", groups));
        var hostPattern = new HostPatternParser(found::add).parseArgument(text);
        if (hostPattern.isPresent() && isInventoryComplete(inventory, found)) {
            new RunbookInventoryValidator(found::add).checkHosts(hostPattern.get(), inventory);
        }
        var hosts = hostPattern.map(it -> it.select(inventory).hosts()).orElse(List.of());
        return new HostSelectionResult(inventory, hosts, List.copyOf(found));
    }

    /** Returns the warnings and errors about the hosts' connection settings. */
    public static List<Problem> collectConnectionProblems(List<InventoryHost> hosts) {
        Set<Problem> found = new LinkedHashSet<>();
        hosts.forEach(host -> found.addAll(
                switch (host.connectionSettings()) {
                    case ConnectionSettingsResult.ValidSettings(var connection, var warnings) -> warnings;
                    case ConnectionSettingsResult.InvalidSettings(var reasons) -> reasons;
                }));
        return List.copyOf(found);
    }

    /** The selected hosts of an inventory, with any problems in the inventory or in the hosts' connection settings. */
    public record HostSelectionResult(Inventory inventory, List<InventoryHost> hosts, List<Problem> problems) {
        public HostSelectionResult {
            hosts = List.copyOf(hosts);
            problems = List.copyOf(problems);
        }
    }

    /** The hosts and groups that could be read from the inventories, with any errors and warnings. */
    public record InventoryLoadResult(Inventory inventory, List<Problem> problems) {
        public InventoryLoadResult {
            problems = List.copyOf(problems);
        }
    }

    private static Inventory loadInventory(RunbookLoadRequest request, CommandLineValues provided, Set<Problem> found) {
        return new InventoryLoader(
                        request.environment(), request.sudoPassword(), provided.collectHostVariables(), found::add)
                .load(request.inventories());
    }

    /**
     * Returns whether the whole inventory was loaded. If not, checking host patterns would only produce follow-on
     * errors.
     */
    private static boolean isInventoryComplete(Inventory inventory, Set<Problem> found) {
        return found.stream().noneMatch(problem -> UNREADABLE_INVENTORY_CODES.contains(problem.code()))
                && (!inventory.hosts().isEmpty() || found.stream().noneMatch(Problem::isError));
    }

    /** Returns the hosts that the user has marked as down, with a host variable or on the command line. */
    private static Set<String> findUnreachableHosts(
            Inventory inventory, Optional<String> option, Consumer<Problem> problems) {
        var hosts = new LinkedHashSet<String>();
        inventory.hosts().stream()
                .filter(host -> host.variableText("expect").equals(Optional.of("unreachable")))
                .forEach(host -> hosts.add(host.name()));
        option.flatMap(new HostPatternParser(problems)::parseArgument).ifPresent(pattern -> {
            new RunbookInventoryValidator(problems).checkHosts(pattern, inventory);
            pattern.select(inventory).hosts().forEach(host -> hosts.add(host.name()));
        });
        return hosts;
    }

    private static List<Problem> sortProblems(Set<Problem> found) {
        return found.stream()
                .sorted(Comparator.comparing(RunbookLoader::getSortPosition).thenComparing(Problem::severity))
                .toList();
    }

    /** Returns the source position by which a diagnostic is sorted. Command-line errors come first. */
    private static SourcePosition getSortPosition(Problem problem) {
        return switch (problem.where()) {
            case Problem.ProblemLocation.FileLocation(var position) -> position;
            case Problem.ProblemLocation.HostLocation(var host, var step) -> new SourcePosition("", 1, 2, 1, "");
            case Problem.ProblemLocation.CommandLineLocation() -> new SourcePosition("", 1, 1, 1, "");
        };
    }
}
