package dev.runbook.cli.options;

import dev.runbook.api.model.SensitiveString;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookOutline;
import dev.runbook.engine.language.inventory.sops.AgeIdentities;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The options that select a runbook, its target hosts, and its inputs. */
public final class RunbookTargetOptions {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec = CommandSpec.create();

    // The runbook argument is optional in picocli, because the `plan show` subcommand does not take it.
    @Parameters(
            paramLabel = "RUNBOOK",
            converter = UnresolvedPathConverter.class,
            arity = "0..1",
            description = "A runbook file (YAML), or the name of a runbook that is shipped with this program, such as"
                    + " restore. The apply command also accepts a saved plan.")
    @Nullable
    Path runbook;

    @Mixin
    final InventoryOptions inventory;

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "NAME=VALUE",
            description = "Set inputs as NAME=VALUE, as @FILE.yml, or as a YAML or JSON mapping. Can be repeated.")
    public List<String> values = new ArrayList<>();

    @Option(
            names = {"-l", "--limit"},
            paramLabel = "PATTERN",
            description = "Limit every step to the hosts that match this pattern.")
    @Nullable
    String limit;

    @Option(
            names = "--unreachable",
            paramLabel = "PATTERN",
            description =
                    "Treat the matching hosts as down and proceed without them. Equivalent to `expect: unreachable` in"
                            + " the inventory.")
    @Nullable
    String unreachable;

    @Option(
            names = {"-t", "--tags"},
            paramLabel = "TAG",
            split = ",",
            description = "Run only steps with one of these tags.")
    List<String> tags = new ArrayList<>();

    @Option(names = "--skip-tags", paramLabel = "TAG", split = ",", description = "Skip steps with one of these tags.")
    List<String> skippedTags = new ArrayList<>();

    @Option(
            names = "--allow-outage",
            description = "Allow the tasks of a playbook to make etcd or the Kubernetes API unavailable.")
    boolean allowsOutage;

    private final CommandEnvironment environment;

    public RunbookTargetOptions(CommandEnvironment environment) {
        this.environment = environment;
        inventory = new InventoryOptions(environment);
    }

    /** Returns the runbook's path. A name without a path, such as {@code restore}, resolves to a shipped runbook. */
    public Path runbook() {
        return resolveRunbook(requireRunbookArgument());
    }

    /** Returns the path of the runbook file that a command-line argument selects. */
    public Path resolveRunbook(Path argument) {
        return findShippedRunbook(argument).orElse(argument);
    }

    public Optional<Path> findShippedRunbook() {
        return Optional.ofNullable(runbook).flatMap(this::findShippedRunbook);
    }

    /** Returns whether the command names a shipped runbook, by its name or by its path. */
    public boolean isShipped() {
        var directory = new ShippedFileLocator(environment)
                .runbookDirectory()
                .toAbsolutePath()
                .normalize();
        return runbook != null
                && directory.equals(environment
                        .resolve(runbook())
                        .toAbsolutePath()
                        .normalize()
                        .getParent());
    }

    /** Returns the outline of the runbook, or empty if the file is invalid or is a pipe, which can be read only once. */
    public Optional<RunbookOutline> readOutline() {
        return runbook != null && Files.isRegularFile(environment.resolve(runbook()))
                ? RunbookOutline.read(runbook(), toInvocationEnvironment(environment), _ -> {})
                : Optional.empty();
    }

    private Optional<Path> findShippedRunbook(Path name) {
        var shipped = new ShippedFileLocator(environment).findRunbook(name);
        if (shipped.isPresent() && Files.isRegularFile(environment.resolve(name))) {
            throw new ParameterException(
                    spec.commandLine(),
                    name
                            + " is both a file in the current directory and a runbook that is shipped with this"
                            + " program; specify ./"
                            + name + " or " + shipped.get());
        }
        return shipped;
    }

    /** Returns the name of a similar shipped runbook if the requested runbook file does not exist. */
    public Optional<String> suggestRunbook() {
        return Files.exists(environment.resolve(runbook()))
                ? Optional.empty()
                : new ShippedFileLocator(environment).suggestRunbook(requireRunbookArgument());
    }

    private Path requireRunbookArgument() {
        if (runbook == null) {
            throw new ParameterException(spec.commandLine(), "Missing required parameter: 'RUNBOOK'");
        }
        return runbook;
    }

    public List<Path> inventories() {
        return inventory.inventories();
    }

    public InventoryCheck inventoryCheck() {
        return inventory::runChecks;
    }

    /** Returns whether the command line restricts the hosts or steps. */
    public boolean hasFilters() {
        return limit != null || unreachable != null || buildOptions().hasTagFilter();
    }

    private RunOptions buildOptions() {
        return new RunOptions(stripTags(tags), stripTags(skippedTags), allowsOutage);
    }

    private static Set<String> stripTags(List<String> names) {
        return names.stream().map(String::strip).collect(Collectors.toSet());
    }

    public RunbookLoadRequest buildRequest() {
        return buildRequest(runbook());
    }

    /** Builds the request to load the given runbook with the inventories and inputs that these options specify. */
    public RunbookLoadRequest buildRequest(Path file) {
        return buildRequest(environment, file, inventories(), values, Optional.ofNullable(limit))
                .with(buildOptions())
                .withUnreachableHosts(Optional.ofNullable(unreachable));
    }

    public static RunbookLoadRequest buildInventoryRequest(CommandEnvironment environment, List<Path> inventories) {
        return buildRequest(environment, Path.of(""), inventories, List.of());
    }

    /** Converts the values of the {@code -e} option to runbook input arguments. */
    public static List<RunbookLoadRequest.InputArgument> toInputArguments(List<String> values) {
        return values.stream()
                .map(text -> new RunbookLoadRequest.InputArgument(text, "-e"))
                .toList();
    }

    /** Builds a request for all hosts, for a command that runs a runbook of its own choice. */
    public static RunbookLoadRequest buildRequest(
            CommandEnvironment environment, Path runbook, List<Path> inventories, List<String> values) {
        return buildRequest(environment, runbook, inventories, values, Optional.empty());
    }

    /** Builds a request for the hosts that match the limit. */
    public static RunbookLoadRequest buildRequest(
            CommandEnvironment environment,
            Path runbook,
            List<Path> inventories,
            List<String> values,
            Optional<String> limit) {
        return new RunbookLoadRequest(
                runbook, inventories, toInputArguments(values), limit, Set.of(), toInvocationEnvironment(environment));
    }

    /** Returns the environment in which the engine loads runbooks and inventories. */
    public static InvocationEnvironment toInvocationEnvironment(CommandEnvironment environment) {
        return new InvocationEnvironment(
                        environment.directory().toAbsolutePath(), environment.home(), System.getProperty("user.name"))
                .with(environment.variables())
                .with(new AgeIdentityLocator(environment))
                .withShippedRunbooks(new ShippedFileLocator(environment)
                        .runbookDirectory()
                        .toAbsolutePath()
                        .normalize());
    }

    /** Finds the user's age private keys, in RUNBOOK_AGE_IDENTITY and in the locations that SOPS searches. */
    private record AgeIdentityLocator(CommandEnvironment environment) implements AgeIdentities {
        private static final String KEY = "SOPS_AGE_KEY";

        @Override
        public SearchResult find() throws BackupCryptoException {
            var keys = new ArrayList<SensitiveString>();
            var locations = new ArrayList<String>();
            locations.add(KEY);
            var text = readEnvironmentVariable(KEY);
            if (text.isPresent()) {
                // Put each age key on its own line, because SOPS also accepts several keys on one line.
                var lines = text.get().replaceAll("\\s+(?=AGE-)", "\n");
                keys.addAll(AgeDecryptionKeys.of(lines, KEY, KEY).keys());
            }
            for (var name : List.of("SOPS_AGE_KEY_FILE", "RUNBOOK_AGE_IDENTITY")) {
                locations.add(name);
                var file = readEnvironmentVariable(name);
                if (file.isPresent()) {
                    keys.addAll(AgeDecryptionKeys.read(environment.directory().resolve(file.get()))
                            .keys());
                }
            }
            var defaultFile = readEnvironmentVariable("XDG_CONFIG_HOME")
                    .map(environment.directory()::resolve)
                    .orElse(environment.home().resolve(".config"))
                    .resolve("sops/age/keys.txt");
            locations.add(defaultFile.toString());
            if (Files.exists(defaultFile)) {
                keys.addAll(AgeDecryptionKeys.read(defaultFile).keys());
            }
            return new SearchResult(new AgeDecryptionKeys(keys, Optional.empty()), locations);
        }

        private Optional<String> readEnvironmentVariable(String name) {
            return environment.findVariable(name).filter(value -> !value.isBlank());
        }
    }
}
