package dev.runbook.engine.controller.stages;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.runs.LocalFileHash;
import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.controller.runs.ReplayException;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadRequest.InputArgument;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.HostListParser;
import dev.runbook.engine.language.inventory.InventoryFingerprint;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * What another process needs to load the tasks of a run again, and to notice that they have changed.
 *
 * @param values the arguments of {@code -e}, without the secret inputs of a runbook
 * @param skippedTags absent, like {@code allowsOutage}, in the file of an older version
 * @param files the SHA-256 of each source file, by absolute path
 * @param inventory see {@link InventoryFingerprint#ofTaskVariables}
 * @param hostFacts the facts with which a runbook was loaded, see {@link HostFactGatherer#copyOutputs}
 * @param taskNames the names of the expected tasks, by {@link Work#toTaskKey}. It is absent in the file of an older version.
 * @param dueHandlers see {@link InheritedHandlers}. It is absent in the file of an older version.
 */
record RunSources(
        RunIdentity run,
        Path workingDirectory,
        String runbook,
        List<InputArgument> values,
        Set<String> secretInputs,
        Optional<String> limit,
        Set<String> tags,
        Optional<Set<String>> skippedTags,
        Optional<Boolean> allowsOutage,
        Optional<String> unreachable,
        Map<String, String> files,
        String inventory,
        Map<String, String> hostFacts,
        Optional<Map<String, String>> taskNames,
        Optional<Map<String, List<String>>> dueHandlers) {

    private static final String UNREADABLE = "";

    static RunSources of(
            RunIdentity run,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            Collection<Path> sourceFiles,
            Map<String, String> hostFacts,
            Map<String, String> taskNames,
            InheritedHandlers inherited) {
        var values = new ArrayList<>(request.values());
        if (!loaded.runbook().inputs().isEmpty()) {
            values.removeIf(value -> !value.text().startsWith("ansible_"));
            values.addAll(RecordedArguments.of(request, loaded).listInputs());
        }
        var environment = request.environment();
        var paths = new ArrayList<>(sourceFiles);
        paths.add(environment.workingDirectory().resolve(request.runbook()));
        for (var value : values) {
            var text = value.text().strip();
            if (text.startsWith("@")) {
                paths.add(environment.resolvePath(text.substring(1)));
            }
        }
        return new RunSources(
                run,
                environment.workingDirectory(),
                request.runbook().toString(),
                values,
                Secrets.of(loaded.inputs()).values().keySet(),
                request.limit(),
                request.options().tags(),
                Optional.of(request.options().skippedTags()),
                Optional.of(request.options().allowsOutage()),
                request.unreachable(),
                hashFiles(paths),
                InventoryFingerprint.ofTaskVariables(loaded.inventory()),
                hostFacts,
                Optional.of(taskNames),
                Optional.of(inherited.due()));
    }

    InheritedHandlers toInheritedHandlers() {
        return new InheritedHandlers(dueHandlers.orElse(Map.of()));
    }

    /** Returns false if the main file is missing, or if a source was a pipe. */
    boolean canBeReadAgain() {
        return Files.exists(workingDirectory.resolve(runbook)) && !hasUnreadableFile();
    }

    static Map<String, String> hashFiles(Collection<Path> paths) {
        var hashes = new TreeMap<String, String>();
        paths.forEach(path -> hashes.put(path.toString(), hash(path)));
        return hashes;
    }

    /** Throws {@link ReplayException} if a file differs from the result of {@link #hashFiles}. */
    static void requireUnchanged(Map<String, String> hashes) {
        hashes.forEach((file, expected) -> {
            if (expected.equals(UNREADABLE)) {
                throw new ReplayException(file + " was not a regular file, so it cannot be read again");
            }
            if (!hash(Path.of(file)).equals(expected)) {
                throw ReplayException.forChanged(file);
            }
        });
    }

    /** Returns a source that has been edited. */
    Optional<String> findEditedFile() {
        return files.keySet().stream()
                .filter(file -> !hash(Path.of(file)).equals(files.get(file)))
                .findFirst();
    }

    /** Returns whether a source is a pipe, for example, which cannot be read again. */
    boolean hasUnreadableFile() {
        return files.containsValue(UNREADABLE);
    }

    private static String hash(Path file) {
        try {
            return LocalFileHash.hashFiles(List.of(file)).orElse(UNREADABLE);
        } catch (UsageException e) {
            // Only a replay needs the file again, and reports it.
            return UNREADABLE;
        }
    }

    /** Returns the original request, with the inventories, the passwords and the secret inputs of the current command. */
    RunbookLoadRequest toRequest(RunbookLoadRequest current, Secrets secrets) {
        var inputs = new TreeMap<String, String>();
        secrets.values().forEach((name, secret) -> {
            if (secretInputs.contains(name)) {
                inputs.put(name, secret.reveal());
            }
        });
        var all = new ArrayList<>(values);
        if (!inputs.isEmpty()) {
            all.add(new InputArgument(JsonMapper.shared().writeValueAsString(inputs), "secret input"));
        }
        return new RunbookLoadRequest(
                        Path.of(runbook),
                        listAbsoluteInventories(current),
                        all,
                        limit,
                        new RunOptions(tags, skippedTags.orElse(Set.of()), allowsOutage.orElse(false)),
                        unreachable,
                        current.environment().withWorkingDirectory(workingDirectory),
                        current.sudoPassword())
                .withVariablesNextToRunbook();
    }

    static List<Path> listAbsoluteInventories(RunbookLoadRequest request) {
        return request.inventories().stream()
                .map(path -> Path.of(HostListParser.makeInventoryPathAbsolute(path, request.environment())))
                .toList();
    }

    /** Loads the result of {@link #toRequest}. Throws {@link ReplayException} if a source differs. */
    RunbookLoadResult.LoadedRunbook load(Catalog catalog, RunbookLoadRequest request) {
        requireUnchanged(files);
        if (!RunbookLoader.listInputNames(request).containsAll(secretInputs)) {
            throw new ReplayException("the tasks need the secret inputs " + String.join(", ", secretInputs)
                    + ", which are never stored. Pass them with -e @FILE");
        }
        var loaded = loadTasks(catalog, request, hostFacts);
        if (!InventoryFingerprint.ofTaskVariables(loaded.inventory()).equals(inventory)) {
            throw new ReplayException(
                    "the hosts, groups or variables of the inventory differ from those with which the run was planned. Use the original inventory, and the same vault password or key");
        }
        return loaded;
    }

    /** Throws {@link ReplayException} if the runbook is missing or invalid. */
    static RunbookLoadResult.LoadedRunbook loadTasks(
            Catalog catalog, RunbookLoadRequest request, Map<String, String> hostFacts) {
        var loader = new RunbookLoader(catalog);
        var loaded = requireValid(loader.load(request));
        return loaded.runbook().usesHostFacts()
                ? requireValid(loader.applyHostFacts(
                        request, loaded, HostFactGatherer.restore(hostFacts).toVariables()))
                : loaded;
    }

    static RunbookLoadResult.LoadedRunbook requireValid(RunbookLoadResult result) {
        return switch (result) {
            case RunbookLoadResult.LoadedRunbook valid -> valid;
            case RunbookLoadResult.LoadFailure failed ->
                throw new ReplayException(StopCauses.describeFirstError(failed.problems()));
        };
    }
}
