package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SelinuxLabel;
import dev.runbook.api.model.SourcePath;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.FilePlanner;
import dev.runbook.api.step.OctalMode;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.RelativeToRunbook;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** Writes a file on a host. */
public final class CopyFileStep extends AbstractStepType<CopyFileStep.Parameters> {
    private static final String PRESERVE = "preserve";
    private static final String MISSING_SOURCE_HINT =
            "correct the src parameter of the copy step. A relative path starts in the directory of the runbook";

    public record Parameters(
            @Doc("File or directory on the controller to upload. A directory is copied into `dest`, or only its"
                    + " contents if it is written with a trailing slash. A relative path starts in the directory"
                    + " of the runbook. Mutually exclusive with content.")
            @RelativeToRunbook
            Optional<SourcePath> src,

            @Doc("Text to write, encoded as UTF-8. May contain secrets. Mutually exclusive with `src`.")
            Optional<SecretText> content,

            @Doc("Absolute destination path on the host. With `src`, the path may be a directory, in which the file"
                    + " keeps its name. A directory that is written with a trailing slash is created if it is"
                    + " missing.")
            String dest,

            @Doc(PathSteps.FILE_MODE_DOC + " `preserve` uses the mode of `src`.") @OctalMode
            Optional<String> mode,

            @Doc(PathSteps.OWNER_DOC) Optional<String> owner,
            @Doc(PathSteps.GROUP_DOC) Optional<String> group,
            @Doc(PathSteps.SEUSER_DOC) Optional<String> seuser,
            @Doc(PathSteps.SEROLE_DOC) Optional<String> serole,
            @Doc(PathSteps.SETYPE_DOC) Optional<String> setype,
            @Doc(PathSteps.SELEVEL_DOC) Optional<String> selevel,
            @Doc(PathSteps.VALIDATE_DOC) Optional<String> validate,
            @Doc(PathSteps.BACKUP_DOC) @Default("false") boolean backup,
            @Doc(PathSteps.FORCE_DOC) @Default("true") boolean force,

            @Doc("Whether `src` is an absolute path on the host. An earlier step may create that path.")
            @Default("false")
            boolean remoteSrc,

            @Doc("Host of the inventory on which `src` is the absolute path of a file. An earlier step may create"
                    + " that file. The file is treated as a secret, and `mode` defaults to 0600. See [Downloads,"
                    + " archives and files of other hosts](downloads-and-archives.md).")
            Optional<String> srcHost,

            @Doc("Mode of the directories that are uploaded, and of a `dest` directory that the step creates.")
            @OctalMode
            Optional<String> directoryMode,

            @Doc(
                    "Whether the symbolic links in a source directory are replaced with their targets. Defaults to true, and with `remote_src` to false.")
            Optional<Boolean> localFollow) {
        public Parameters {
            PathSteps.validatePath("dest", dest);
            if (src.isPresent() == content.isPresent()) {
                throw new IllegalArgumentException("specify exactly one of `src` and `content`");
            }
            if (content.isPresent() && PathSteps.namesDirectory(dest)) {
                throw new IllegalArgumentException("with `content`, `dest` must end with a file name, but is " + dest);
            }
            if (content.isPresent() && (remoteSrc || mode.equals(Optional.of(PRESERVE)))) {
                throw new IllegalArgumentException("`remote_src` and `mode: preserve` require `src`");
            }
            if (srcHost.isPresent()) {
                if (src.isEmpty() || PathSteps.namesDirectory(src.get().text()) || mode.equals(Optional.of(PRESERVE))) {
                    throw new IllegalArgumentException(
                            "`src_host` requires a file as `src`, and does not support `mode: preserve`");
                }
                remoteSrc = true;
                mode = mode.or(() -> Optional.of(PathAttributes.PRIVATE_FILE.mode()));
            }
            if (remoteSrc) {
                PathSteps.validatePath("src", src.orElseThrow().text());
            }
            directoryMode = RequestedFileAttributes.parse(directoryMode, Optional.empty(), Optional.empty())
                    .mode();
            var attributes = RequestedFileAttributes.parse(mode.filter(text -> !text.equals(PRESERVE)), owner, group)
                    .withLabel(new SelinuxLabel(seuser, serole, setype, selevel));
            PathSteps.checkValidator(validate);
            content.ifPresent(text -> PathSteps.requirePrivateModeForSecrets(text, attributes));
        }

        Optional<HostToHostCopy> findHostToHostCopy() {
            return srcHost.map(host -> new HostToHostCopy(
                    host,
                    hostSource().orElseThrow(),
                    destination(),
                    sourceName().orElseThrow()));
        }

        boolean preservesMode() {
            return mode.equals(Optional.of(PRESERVE));
        }

        Optional<Path> localSource() {
            if (remoteSrc) {
                return Optional.empty();
            }
            return src.map(SourcePath::local);
        }

        Optional<String> hostSource() {
            if (!remoteSrc) {
                return Optional.empty();
            }
            return src.map(source -> PathResolution.tidy(source.text()));
        }

        /** Returns the name that the source gets in a directory, or empty if only its contents are copied. */
        Optional<String> sourceName() {
            return src.filter(source -> !PathSteps.namesDirectory("/" + source.text()))
                    .map(source -> String.valueOf(source.local().getFileName()));
        }

        Destination destination() {
            return new Destination(
                    dest,
                    RequestedFileAttributes.parse(mode.filter(text -> !text.equals(PRESERVE)), owner, group)
                            .withLabel(new SelinuxLabel(seuser, serole, setype, selevel)),
                    force,
                    validate,
                    directoryMode);
        }

        /** Returns the changes of a step that needs no transfer. */
        List<PathAction> listChanges() {
            if (content.isPresent()) {
                return destination().listChanges("", new PathAction.Text(Optional.empty(), content.get()));
            }
            var copy = destination()
                    .write(
                            dest,
                            new PathAction.Copy(
                                    hostSource().orElseThrow(),
                                    sourceName().orElse(""),
                                    preservesMode(),
                                    Optional.empty(),
                                    /* isSecret= */ false,
                                    localFollow.filter(follows -> follows)));
            return PathSteps.namesDirectory(dest)
                    ? List.of(destination().createDirectory(dest, false), copy)
                    : List.of(copy);
        }
    }

    public CopyFileStep() {
        super(
                "copy",
                Parameters.class,
                "Writes a file on the host, from inline text or from a file or directory on the controller or the"
                        + " host. The plan shows a diff, and a file that is up to date is left unchanged. A rollback"
                        + " restores the replaced file. Replacing the manifest of a running etcd or API server pod"
                        + " restarts the pod, on one host at a time. See [File steps](file-steps.md) for the details.");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return PathSteps.buildStepConditions(parameters);
    }

    @Override
    public List<Problem> checkLocalFiles(Parameters parameters, ControllerFileAccess files) {
        return files.checkReadable(
                parameters.localSource().filter(source -> !files.isDirectory(source)), MISSING_SOURCE_HINT);
    }

    @Override
    public boolean readsOtherHosts(RawStepParameter parameters) {
        return !(parameters.field("src_host") instanceof RawStepParameter.AbsentValue);
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters) {
        return parameters
                .findHostToHostCopy()
                .map(HostToHostCopy::listFactRequests)
                .orElseGet(() -> parameters.localSource().isPresent()
                        ? parameters
                                .destination()
                                .listFactRequests(parameters.sourceName().orElse(""), /* isSecret= */ false)
                        : FilePlanner.listFactRequests(parameters.listChanges()));
    }

    @Override
    public List<FactRequest> listFactRequestsForLocalFiles(Parameters parameters, ControllerFileAccess files) {
        if (parameters.localSource().filter(files::isDirectory).isEmpty()) {
            return List.of();
        }
        try {
            var requests = new ArrayList<FactRequest>();
            var destination = parameters.destination();
            for (var path : listTargets(parameters, files).values()) {
                requests.add(new FactRequest.PathRequest(path, true));
                if (destination.attributes().label().isPresent()) {
                    // The query for the label is the same for a file and for a directory.
                    requests.addAll(FilePlanner.listFactRequests(List.of(destination.createDirectory(path, true))));
                }
            }
            return List.copyOf(requests);
        } catch (IOException e) {
            // Planning lists the directory again, and reports the error.
            return List.of();
        }
    }

    private static SequencedMap<Path, Optional<String>> listTree(Parameters parameters, ControllerFileAccess files)
            throws IOException {
        return files.listTree(
                parameters.localSource().orElseThrow(), parameters.localFollow().orElse(true));
    }

    /** Returns the path on the host for each path in the source directory, parents first. */
    private static SequencedMap<Path, String> listTargets(Parameters parameters, ControllerFileAccess files)
            throws IOException {
        var source = parameters.localSource().orElseThrow();
        var top = parameters.dest() + "/" + parameters.sourceName().orElse("");
        var targets = new LinkedHashMap<Path, String>();
        listTree(parameters, files)
                .keySet()
                .forEach(path -> targets.put(path, PathResolution.tidy(top + "/" + source.relativize(path))));
        if (parameters.sourceName().isEmpty()) {
            targets.remove(source);
        }
        return targets;
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        if (parameters.localSource().isEmpty()) {
            return parameters
                    .findHostToHostCopy()
                    .map(copy -> copy.plan(context))
                    .orElseGet(() -> FilePlanner.plan(parameters.listChanges(), context));
        }
        var source = parameters.localSource().get();
        var files = context.files();
        try {
            return FilePlanner.plan(listUploads(parameters, source, context), context);
        } catch (IOException e) {
            return StepPlan.PlanningFailure.createFailure(
                    files.isDirectory(source)
                            ? Problem.onCommandLine(
                                    "no-such-file",
                                    "cannot copy directory " + source + ": " + e.getMessage(),
                                    "repair or remove that path, or copy a large directory in several steps")
                            : files.createUnreadableFileProblem(source, MISSING_SOURCE_HINT));
        }
    }

    private static List<Action> listUploads(Parameters parameters, Path source, StepContext context)
            throws IOException {
        var destination = parameters.destination();
        var actions = new ArrayList<Action>();
        boolean isTree = context.files().isDirectory(source);
        var targets = isTree
                ? listTargets(parameters, context.files())
                : Map.of(
                        source,
                        parameters.dest()
                                + (PathSteps.namesDirectory(parameters.dest()) ? "/" + source.getFileName() : ""));
        if (isTree || PathSteps.namesDirectory(parameters.dest())) {
            actions.add(destination.createDirectory(parameters.dest(), false));
        }
        Map<Path, Optional<String>> links = isTree ? listTree(parameters, context.files()) : Map.of();
        for (var target : targets.entrySet()) {
            var local = target.getKey();
            var link = links.getOrDefault(local, Optional.empty());
            if (link.isPresent()) {
                actions.add(new PathAction(target.getValue(), new PathAction.Link(link.get(), parameters.force())));
                continue;
            }
            if (context.files().isDirectory(local)) {
                actions.add(destination.createDirectory(target.getValue(), true));
                continue;
            }
            var file = context.files().read(local).orElseThrow(() -> new IOException(local + " cannot be read"));
            var staged = FilePlanner.toStagingPath(context, target.getValue());
            var write = destination.write(
                    target.getValue(),
                    new PathAction.Upload(staged, String.valueOf(local.getFileName()), file.size(), file.sha256()));
            actions.add(new TransferAction.SendFile(
                    local, staged, file.size(), file.sha256(), PathAttributes.PRIVATE_FILE));
            actions.add(
                    parameters.preservesMode() ? write.withMode(context.files().readMode(local)) : write);
        }
        return actions;
    }
}
