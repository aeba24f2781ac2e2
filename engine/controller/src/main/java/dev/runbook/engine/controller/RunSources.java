package dev.runbook.engine.controller;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadRequest.InputArgument;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.HostListParser;
import dev.runbook.engine.language.inventory.InventoryFingerprint;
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
 * @param files the SHA-256 of each source file, by absolute path
 * @param inventory see {@link InventoryFingerprint#ofTaskVariables}
 */
record RunSources(
        RunIdentity run,
        Path workingDirectory,
        String runbook,
        List<InputArgument> values,
        Set<String> secretInputs,
        Optional<String> limit,
        Set<String> tags,
        Optional<String> unreachable,
        Map<String, String> files,
        String inventory) {

    static RunSources of(
            RunIdentity run,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            Collection<Path> sourceFiles)
            throws UsageException {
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
        var hashes = new TreeMap<String, String>();
        for (var path : paths) {
            hashes.put(path.toString(), hash(path));
        }
        return new RunSources(
                run,
                environment.workingDirectory(),
                request.runbook().toString(),
                values,
                Secrets.of(loaded.inputs()).values().keySet(),
                request.limit(),
                request.tags(),
                request.unreachable(),
                hashes,
                InventoryFingerprint.ofTaskVariables(loaded.inventory()));
    }

    private static String hash(Path file) throws UsageException {
        return LocalFileHash.hashFiles(List.of(file)).orElse("");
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
        var inventories = new ArrayList<Path>();
        for (var path : current.inventories()) {
            inventories.add(Path.of(HostListParser.makeInventoryPathAbsolute(path, current.environment())));
        }
        return new RunbookLoadRequest(
                Path.of(runbook),
                inventories,
                all,
                limit,
                tags,
                unreachable,
                current.environment().withWorkingDirectory(workingDirectory),
                current.sudoPassword());
    }

    /** Loads the result of {@link #toRequest}. Throws {@link ReplayException} if a source differs. */
    RunbookLoadResult.LoadedRunbook load(Catalog catalog, RunbookLoadRequest request) throws UsageException {
        for (var file : files.entrySet()) {
            if (!hash(Path.of(file.getKey())).equals(file.getValue())) {
                throw ReplayException.forChanged(file.getKey());
            }
        }
        if (!RunbookLoader.listInputNames(request).containsAll(secretInputs)) {
            throw new ReplayException("the tasks need the secret inputs " + String.join(", ", secretInputs)
                    + ", which are never stored. Pass them with -e @FILE");
        }
        var loaded = switch (new RunbookLoader(catalog).load(request)) {
            case RunbookLoadResult.LoadedRunbook valid -> valid;
            case RunbookLoadResult.LoadFailure failed ->
                throw new ReplayException(
                        StageDriver.toCause(failed.problems()).orElseThrow().describe());
        };
        if (!InventoryFingerprint.ofTaskVariables(loaded.inventory()).equals(inventory)) {
            throw new ReplayException(
                    "the hosts, groups or variables of the inventory differ from those with which the run was planned. Use the original inventory, and the same vault password or key");
        }
        return loaded;
    }
}
