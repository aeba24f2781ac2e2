package dev.runbook.cli.schedule;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.RunbookValidator;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.WrittenSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the files that the pod of a CronJob needs, and refuses a run that would not work with those files alone. */
record PodFiles(CommandEnvironment environment, RunbookLoadRequest request, RunbookLoadResult.LoadedRunbook loaded) {

    /** Returns the name of the runbook if the image has it, together with the files that it includes. */
    Optional<String> findShippedName() {
        var shipped = new ShippedFileLocator(environment);
        return shipped.listRunbookNames().stream()
                .filter(name -> toAbsolute(shipped.resolveRunbook(name)).equals(toAbsolute(request.runbook())))
                .findFirst();
    }

    List<String> listConfigMapFiles(List<Path> clusters) throws UsageException, RefusedException {
        requireCompleteInventories(request);
        for (var cluster : clusters) {
            requireCompleteInventories(request.withInventories(List.of(cluster)));
        }
        var files = new ArrayList<Path>();
        if (findShippedName().isEmpty()) {
            files.add(toAbsolute(request.runbook()));
            files.addAll(listIncludedFiles(files.getFirst()));
        }
        request.inventories().stream()
                .map(this::toAbsolute)
                .filter(Files::exists)
                .forEach(files::add);
        return files.stream().map(Path::toString).toList();
    }

    static RefusedException createRefusal(String reason, String advice) {
        var arguments = new ArrayList<>(SuggestedCommand.Invocation.current().arguments());
        arguments.replaceAll(word -> word.equals("--kubernetes") ? "--cron" : word);
        int image = arguments.indexOf("--image");
        // cron needs a separate schedule for each cluster.
        if (image >= 0 && !arguments.contains("--clusters")) {
            arguments.subList(image, image + 2).clear();
            advice += ". To schedule the run on this machine instead, run "
                    + SuggestedCommand.of(arguments).withConnectionOptions().inBackticks();
        }
        return new RefusedException(Problem.onCommandLine("not-runnable-in-pod", reason, advice));
    }

    private Path toAbsolute(Path path) {
        return environment.resolve(path).toAbsolutePath().normalize();
    }

    /** Without its variable files, a run would succeed with other values. */
    private void requireCompleteInventories(RunbookLoadRequest run) throws RefusedException {
        for (var inventory : run.withVariablesNextToRunbook().inventories()) {
            var file = toAbsolute(inventory);
            var directory = Stream.of(file, file.resolveSibling("group_vars"), file.resolveSibling("host_vars"))
                    .filter(path -> Files.exists(file) && Files.isDirectory(path))
                    .findFirst();
            if (directory.isPresent()) {
                throw createRefusal(
                        "a ConfigMap cannot hold the directory " + directory.get()
                                + ", so the job would run without its variables",
                        "write the variables into an inventory file in another directory");
            }
        }
        for (var host : RunbookLoader.loadInventory(run.withValues(List.of()))
                .inventory()
                .hosts()) {
            for (var variable : host.vars().entrySet()) {
                if (WrittenSecrets.note(variable.getKey(), variable.getValue())) {
                    throw new RefusedException(Problem.onCommandLine(
                            "secret-in-schedule",
                            "the inventory goes into a ConfigMap, which must not contain "
                                    + variable.getKey() + " ("
                                    + variable.getValue().position()
                                    + ")",
                            "encrypt the value, or move it to a file and pass -e @FILE, which goes into a Secret"));
                }
            }
        }
    }

    /** Returns the other files in the directory of the runbook that it includes, after validating a copy of them. */
    private List<Path> listIncludedFiles(Path runbook) throws UsageException, RefusedException {
        var validator = new RunbookValidator(Catalog.installed());
        var original = validator.validate(request);
        var included = original.loaded().orElse(loaded).runbook().includedFiles().stream()
                .filter(file -> !file.equals(runbook) && file.equals(runbook.resolveSibling(file.getFileName())))
                .distinct()
                .toList();
        try {
            var directory = Files.createTempDirectory("runbook-pod");
            var copies = new ArrayList<Path>();
            try {
                for (var file :
                        Stream.concat(Stream.of(runbook), included.stream()).toList()) {
                    copies.add(Files.copy(file, directory.resolve(file.getFileName())));
                }
                var known = original.problems().stream().map(Problem::summary).toList();
                var missing = validator.validate(withRunbook(copies.getFirst())).problems().stream()
                        .filter(problem -> !known.contains(problem.summary()))
                        .filter(problem -> problem.isError() || problem.code().equals("file-missing"))
                        .findFirst();
                if (missing.isPresent()) {
                    throw createRefusal(
                            "the job would fail, because its ConfigMap holds only the runbook and the files that it includes from its own directory: "
                                    + missing.get().summary().replace(directory + "/", ""),
                            "move the content into the runbook");
                }
            } finally {
                for (var copy : copies) {
                    Files.delete(copy);
                }
                Files.delete(directory);
            }
        } catch (IOException e) {
            throw new UsageException("cannot validate a copy of " + runbook + ": " + e);
        }
        return included;
    }

    private RunbookLoadRequest withRunbook(Path copy) {
        return new RunbookLoadRequest(
                copy,
                request.inventories(),
                request.values(),
                request.limit(),
                request.options(),
                request.unreachable(),
                request.environment(),
                request.sudoPassword());
    }
}
