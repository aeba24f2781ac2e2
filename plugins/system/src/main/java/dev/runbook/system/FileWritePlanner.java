package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.action.WriteOptions;
import dev.runbook.api.facts.InspectedPath;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Plans the actions with which the copy and template steps write a file on a host.
 *
 * @param dest the destination as the runbook writes it
 * @param directoryMode the mode of the directories that the step creates or copies
 */
record FileWritePlanner(
        StepContext context,
        String dest,
        RequestedFileAttributes attributes,
        WriteOptions options,
        Optional<String> directoryMode) {

    /** The attributes that a file is assumed to get if the step specifies none. */
    private static final PathAttributes NEW_FILE = new PathAttributes("0644", 0, 0);

    FileWritePlanner(StepContext context, String dest, RequestedFileAttributes attributes) {
        this(context, dest, attributes, WriteOptions.NONE, Optional.empty());
    }

    static StepConditions buildStepConditions(RawStepParameter parameters) {
        var isUnspecified = parameters.field("owner") instanceof RawStepParameter.AbsentValue;
        var claim = new StepConditions.LintableParameter.PathWithUnspecifiedOwner(
                List.of("dest"), parameters.field("dest").text().orElse(""));
        return StepConditions.of(StepConditions.StepCategory.CHANGES)
                .withLintableParameters(isUnspecified ? List.of(claim) : List.of());
    }

    /**
     * Requests the current state of the destination file. The content of a file with secrets is only compared, because a
     * plan must not contain the hash of a secret.
     *
     * @param fileName the name that the file gets if the destination is a directory
     */
    static List<FactRequest> listFactRequests(String dest, Optional<String> fileName, Optional<SecretText> content) {
        boolean hasSecrets =
                content.filter(text -> text.findPlainText().isEmpty()).isPresent();
        var requests = new ArrayList<>(listFactRequests(dest, fileName, hasSecrets));
        if (hasSecrets) {
            requests.add(new FactRequest.QueryRequest(
                    new PathComparisons.ContentQuery(toPathOnHost(dest, fileName), fileName, content.orElseThrow())));
        }
        return requests;
    }

    static List<FactRequest> listFactRequests(String dest, Optional<String> fileName, boolean hasSecrets) {
        var path = toPathOnHost(dest, fileName);
        return Stream.concat(Stream.of(path), fileName.map(name -> path + "/" + name).stream())
                .<FactRequest>map(each -> new FactRequest.PathRequest(each, !hasSecrets))
                .toList();
    }

    private static String toPathOnHost(String dest, Optional<String> fileName) {
        return PathSteps.tidy(dest)
                + fileName.filter(_ -> PathSteps.namesDirectory(dest))
                        .map(name -> "/" + name)
                        .orElse("");
    }

    static void requirePrivateModeForSecrets(SecretText content, RequestedFileAttributes attributes) {
        if (content.findPlainText().isEmpty() && attributes.applyTo(NEW_FILE).isWorldReadable()) {
            throw new IllegalArgumentException(
                    "a file that contains a secret must not be readable by everyone; set mode: \"0600\"");
        }
    }

    /** Plans the action that writes a text file. */
    StepPlan planTextWrite(Optional<String> fileName, SecretText content) {
        var query = new PathComparisons.ContentQuery(toPathOnHost(dest, fileName), fileName, content);
        if (query.isUpToDate(context, attributes)) {
            return PathComparisons.planNoChange(query.path());
        }
        var plan = startPlan(PathSteps.namesDirectory(dest));
        addWrite(
                plan,
                List.of(),
                new PathAction.WriteFile(
                        plan.nextNumber(),
                        toPathOnHost(dest, fileName),
                        attributes,
                        fileName,
                        content,
                        storedOptions()),
                _ -> content.findPlainText());
        return plan.build();
    }

    StepPlan planUpload(Path source, boolean preservesMode) throws IOException {
        var plan = startPlan(PathSteps.namesDirectory(dest));
        addUpload(plan, source, toPathOnHost(dest, Optional.of(String.valueOf(source.getFileName()))), preservesMode);
        return plan.build();
    }

    /** Plans the upload of files and directories, which are given with their paths on the host, parents first. */
    StepPlan planTreeUpload(SequencedMap<Path, String> targets, boolean preservesMode) throws IOException {
        var plan = startPlan(true);
        for (var target : targets.entrySet()) {
            if (context.files().isDirectory(target.getKey())) {
                plan.add(new PathAction.EnsureDirectory(
                        plan.nextNumber(),
                        target.getValue(),
                        attributes.withMode(directoryMode),
                        /* updatesExisting= */ true));
            } else {
                addUpload(plan, target.getKey(), target.getValue(), preservesMode);
            }
        }
        return plan.build();
    }

    /** Plans a copy within the host. The plan shows no diff, because the source may be private. */
    StepPlan planHostCopy(String source, String fileName, boolean preservesMode) {
        var tree = PathComparisons.TreeQuery.forCopy(source, dest, fileName, options.keepsExisting());
        if (tree.isUpToDate(context, attributes, attributes.withMode(Optional.empty()))) {
            return PathComparisons.planNoChange(tree.path());
        }
        var plan = startPlan(PathSteps.namesDirectory(dest));
        plan.add(new PathAction.CopyHostPath(
                plan.nextNumber(),
                PathSteps.tidy(dest),
                attributes,
                source,
                fileName,
                preservesMode,
                Optional.empty(),
                /* isSecret= */ false,
                options));
        return plan.build();
    }

    /**
     * Plans a transfer to the run's directory, and the write of the transferred file.
     *
     * @param transfer returns the action that puts the content at the given path
     * @param sha256 the hash of the content, if the plan knows it
     */
    StepPlan planTransfer(
            Function<String, Action> transfer, String fileName, Optional<String> sha256, boolean isSecret) {
        var plan = startPlan(PathSteps.namesDirectory(dest));
        var staged = PathAction.toStagingPath(context.run().id(), plan.nextNumber());
        var write = new PathAction.CopyHostPath(
                plan.nextNumber(),
                toPathOnHost(dest, Optional.of(fileName)),
                attributes,
                staged,
                fileName,
                /* preservesMode= */ false,
                sha256,
                isSecret,
                options);
        addWrite(plan, List.of(transfer.apply(staged)), write, _ -> Optional.empty());
        return plan.build();
    }

    private void addUpload(PathPlanBuilder plan, Path source, String path, boolean preservesMode) throws IOException {
        var file = context.files().read(source).orElseThrow(() -> new IOException(source + " cannot be read"));
        var write = new PathAction.WriteUploadedFile(
                plan.nextNumber(),
                path,
                preservesMode ? attributes.withMode(Optional.of(context.files().readMode(source))) : attributes,
                String.valueOf(source.getFileName()),
                file.size(),
                file.sha256(),
                storedOptions());
        var send = new TransferAction.SendFile(
                source, write.uploadPath(context.run().id()), file.size(), file.sha256(), PathAttributes.PRIVATE_FILE);
        addWrite(
                plan,
                List.of(send),
                write,
                written -> written.isWorldReadable() ? readText(source, file) : Optional.empty());
    }

    private Optional<WriteOptions> storedOptions() {
        return options.equals(WriteOptions.NONE) ? Optional.empty() : Optional.of(options);
    }

    /** Starts a plan, with the creation of the destination if that must be a directory. */
    private PathPlanBuilder startPlan(boolean isDirectory) {
        var plan = new PathPlanBuilder(context);
        if (isDirectory) {
            // As in Ansible, the new directories get the owner and group of the file, but not its mode.
            plan.add(new PathAction.EnsureDirectory(
                    plan.nextNumber(),
                    PathSteps.tidy(dest),
                    attributes.withMode(directoryMode),
                    /* updatesExisting= */ false));
        }
        return plan;
    }

    /** Returns the text of the source file for a diff, or empty if the file is large or binary. */
    private Optional<String> readText(Path source, ControllerFileAccess.LocalFile file) {
        if (file.size() > InspectedPath.MAX_TEXT_BYTES) {
            return Optional.empty();
        }
        try {
            var bytes = context.files().readText(source).getBytes(StandardCharsets.ISO_8859_1);
            return Optional.of(new String(bytes, StandardCharsets.UTF_8))
                    .filter(text -> text.indexOf(0) < 0 && Sha256.hashText(text).equals(file.sha256()));
        } catch (IOException e) {
            // The file's text is needed only for the diff. If the file is no longer readable, the upload reports the
            // error.
            return Optional.empty();
        }
    }

    /**
     * Adds a write, unless the file is up to date.
     *
     * @param text returns the new content of a file with the given attributes, or empty if the plan must not show it
     */
    private static void addWrite(
            PathPlanBuilder plan,
            List<Action> preparation,
            PathAction write,
            Function<PathAttributes, Optional<String>> text) {
        plan.add(preparation, write, prediction -> {
            switch (prediction) {
                case PathPrediction.NoChange _ ->
                    plan.addNote(
                            write.path() + " is up to date now, and is written only if an earlier step changes it");
                case PathPrediction.Change change -> {
                    if (change.path().startsWith(write.path() + "/")) {
                        plan.addNote(write.path() + " is a directory, so the step applies to " + change.path());
                    }
                    describeChange(change, text, plan);
                }
                case PathPrediction.Refusal _ ->
                    plan.addNote("no diff is shown, because the path depends on what earlier steps do");
            }
        });
    }

    private static void describeChange(
            PathPrediction.Change change, Function<PathAttributes, Optional<String>> text, PathPlanBuilder plan) {
        var path = change.path();
        var current = plan.state().findPathState(path).orElse(null);
        var written = change.after()
                .findPathState(path)
                .flatMap(PathState::findAttributes)
                .flatMap(text);
        if (change.isInPlace()) {
            plan.addNote("the content is up to date, so only the owner or mode of " + path + " changes");
        } else if (current instanceof PathState.SymbolicLink(var target)) {
            plan.addNote(path + " is a symbolic link to " + target + ", and the file replaces the link");
        } else if (current instanceof PathState.TextFile old && written.isPresent()) {
            plan.addDiff(path, old.text(), written.get());
        } else if (current instanceof PathState.AbsentPath && written.isPresent()) {
            plan.addDiff(path, "", written.get());
        } else if (current != null) {
            plan.addNote("no diff is shown, because the file is private, binary or large");
        }
    }
}
