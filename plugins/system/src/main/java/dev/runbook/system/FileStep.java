package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathAction.ExpectedPath;
import dev.runbook.api.action.PathAction.Times;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SelinuxLabel;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.FileStepType;
import dev.runbook.api.step.OctalMode;
import dev.runbook.api.step.PathScope;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates a directory, a symbolic link or an empty file, removes a path, or sets the owner and mode of a path. */
public final class FileStep extends FileStepType<FileStep.Parameters> {
    private static final Times PRESERVED_TIMES = new Times(Times.PRESERVE, Times.PRESERVE);
    private static final Times CURRENT_TIMES = new Times(Times.NOW, Times.NOW);

    public enum DesiredState {
        FILE,
        DIRECTORY,
        LINK,
        HARD,
        TOUCH,
        ABSENT
    }

    public record Parameters(
            @Doc("Absolute path on the host.") String path,

            @Doc("Desired state of the path. `directory` creates the directory and its missing parents, all with the"
                    + " given owner and mode. `link` creates a symbolic link or changes its target. `hard` creates a hard link. `touch` creates an"
                    + " empty file, or updates the timestamps of an existing path. `absent` removes the path with its"
                    + " contents. `file` requires an existing file. By default, the step only sets the owner and mode"
                    + " of an existing file or directory. Except for `link` and `absent`, a symbolic link is followed.")
            Optional<DesiredState> state,

            @Doc("The target of the link, for `state: link`. A relative target starts in the directory of the link."
                    + " The target does not have to exist. If it exists, `mode`, `owner` and `group` apply to the"
                    + " target. For `state: hard`, the absolute path of a regular file on the same mount.")
            Optional<String> src,

            @Doc("Mode, in octal or symbolic as in `u=rwX,go=rX`. By default, an existing path keeps its mode. The"
                    + " mode of a new path follows from the host's umask or the default ACL of its directory, and"
                    + " is usually 0755 for a directory and 0644 for a file.")
            @OctalMode
            Optional<String> mode,

            @Doc(PathSteps.OWNER_DOC) Optional<String> owner,
            @Doc(PathSteps.GROUP_DOC) Optional<String> group,
            @Doc(PathSteps.SEUSER_DOC) Optional<String> seuser,
            @Doc(PathSteps.SEROLE_DOC) Optional<String> serole,
            @Doc(PathSteps.SETYPE_DOC) Optional<String> setype,
            @Doc(PathSteps.SELEVEL_DOC) Optional<String> selevel,

            @Doc("Whether everything in the directory gets `mode`, `owner` and `group` too. Symbolic links in the"
                    + " directory are not followed. Implies `state: directory`.")
            @Default("false")
            boolean recurse,

            @Doc("Whether `state: link` and `state: hard` may replace a file.") @Default("false")
            boolean force,

            @Doc(
                    "Time of the last access: `now`, `preserve`, or a time such as `2024-12-31 23:59:00` in the host's time"
                            + " zone. The default is `now` for `state: touch`, and otherwise `preserve`.")
            Optional<String> accessTime,

            @Doc("Time of the last modification, in the same form as `access_time`.")
            Optional<String> modificationTime,

            @Doc("If false, `owner` and `group` apply to the symbolic link at `path` itself, and `mode` has no effect.")
            @Default("true")
            boolean follow,

            @Doc("Whether `state: link` fails if the target does not exist.") @Default("false")
            boolean requireTarget)
            implements AttributeParameters, PathScope.Provider {
        @Override
        public PathScope pathScope() {
            return switch (state.orElse(DesiredState.FILE)) {
                case ABSENT -> PathScope.REMOVAL;
                case LINK, HARD -> PathScope.CONTENT;
                case FILE, DIRECTORY, TOUCH -> recurse ? PathScope.CONTENT : PathScope.ATTRIBUTES;
            };
        }

        public Parameters {
            PathSteps.validatePath("path", path);
            var attributes = RequestedFileAttributes.parse(mode, owner, group)
                    .withLabel(new SelinuxLabel(seuser, serole, setype, selevel));

            if (recurse) {
                if (state.orElse(DesiredState.DIRECTORY) != DesiredState.DIRECTORY) {
                    throw new IllegalArgumentException("`recurse` can be used only with `state: directory`");
                }
                state = Optional.of(DesiredState.DIRECTORY);
            }
            var desired = state.orElse(DesiredState.FILE);
            if (desired == DesiredState.LINK && src.orElse("").isEmpty()) {
                throw new IllegalArgumentException("`state: link` requires `src`, which is the target of the link");
            }
            if (desired == DesiredState.HARD) {
                PathSteps.validatePath(
                        "src",
                        src.orElseThrow(() -> new IllegalArgumentException(
                                "`state: hard` requires `src`, which is the existing file")));
            } else if (desired != DesiredState.LINK && src.isPresent()) {
                throw new IllegalArgumentException("`src` can be used only with `state: link` or `state: hard`");
            }
            if (!follow && state.orElse(DesiredState.LINK) != DesiredState.LINK) {
                throw new IllegalArgumentException(
                        "`follow: false` can be used only with `state: link`, or without `state`");
            }
            if (!toTimes(desired, accessTime, modificationTime).equals(PRESERVED_TIMES)
                    && (recurse || !follow || desired == DesiredState.ABSENT)) {
                throw new IllegalArgumentException(
                        "a time cannot be set with `recurse`, `follow: false` or `state: absent`");
            }
            if (desired == DesiredState.ABSENT && !attributes.isEmpty()) {
                throw new IllegalArgumentException(
                        "`mode`, `owner`, `group` and a label cannot be used with `state: absent`");
            }
            if (desired == DesiredState.ABSENT && PathSteps.namesDirectory(path)) {
                throw new IllegalArgumentException("the path to remove must end with a name, but is " + path
                        + "; check whether a variable at its end is empty, or remove the trailing slash");
            }
            if (desired == DesiredState.LINK && PathSteps.namesDirectory(path)) {
                throw new IllegalArgumentException("the path of a link must end with a name, but is " + path);
            }
            if (state.isEmpty() && attributes.isEmpty() && accessTime.isEmpty() && modificationTime.isEmpty()) {
                throw new IllegalArgumentException(
                        "specify `mode`, `owner` or `group`, or set `state` to `directory`, `link`, `touch` or"
                                + " `absent`");
            }
        }
    }

    public FileStep() {
        super(
                "file",
                Parameters.class,
                "Creates a directory, a symbolic link or an empty file, removes a path, or sets an owner and mode. A"
                        + " rollback undoes the change, and restores a removed path with its contents. See"
                        + " [File steps](file-steps.md) for the details.");
    }

    @Override
    protected List<PathAction> listChanges(Parameters parameters) {
        var attributes = parameters.attributes();
        var state = parameters.state().orElse(DesiredState.FILE);
        // A trailing slash becomes "/.", which only a directory has.
        var named = PathResolution.tidy(parameters.path())
                + (PathSteps.namesDirectory(parameters.path()) && state != DesiredState.DIRECTORY ? "/." : "");
        // A hard link may be inside the named directory, but it shares its attributes with the source.
        var path = state == DesiredState.HARD
                ? PathResolution.tidy(parameters.src().orElseThrow())
                : named;
        var times = toTimes(state, parameters.accessTime(), parameters.modificationTime());
        boolean isPlainTouch = state == DesiredState.TOUCH && times.equals(CURRENT_TIMES);
        var changes = new ArrayList<PathAction>();
        if (state == DesiredState.LINK) {
            var requiresTarget = checksTarget(parameters) ? Optional.of(true) : Optional.<Boolean>empty();
            changes.add(new PathAction(
                    path, new PathAction.Link(parameters.src().orElseThrow(), parameters.force(), requiresTarget)));
        } else if (state == DesiredState.HARD) {
            changes.add(new PathAction(named, new PathAction.HardLink(path, parameters.force())));
        }
        PathAction.Goal goal = switch (state) {
            case FILE, HARD ->
                new PathAction.Attributes(
                        parameters.state().isPresent() ? ExpectedPath.FILE : ExpectedPath.FILE_OR_DIRECTORY);
            case DIRECTORY -> new PathAction.Directory(/* updatesExisting= */ true);
            case LINK -> new PathAction.Attributes(ExpectedPath.OPTIONAL_TARGET);
            case TOUCH -> new PathAction.Touch(isPlainTouch ? Optional.empty() : Optional.of(true));
            case ABSENT -> new PathAction.Absent();
        };
        if ((state != DesiredState.LINK && state != DesiredState.HARD) || !attributes.isEmpty()) {
            changes.add(new PathAction(path, parameters.follow() ? goal : new PathAction.LinkOwner())
                    .withAttributes(attributes));
        }
        if (parameters.recurse() && !attributes.isEmpty()) {
            changes.add(new PathAction(path, new PathAction.TreeAttributes()).withAttributes(attributes));
        }
        if (!isPlainTouch && !times.equals(PRESERVED_TIMES)) {
            changes.add(new PathAction(path, times));
        }
        return changes;
    }

    private static Times toTimes(DesiredState state, Optional<String> accessed, Optional<String> modified) {
        var fallback = state == DesiredState.TOUCH ? Times.NOW : Times.PRESERVE;
        return new Times(accessed.orElse(fallback), modified.orElse(fallback));
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        if (checksTarget(parameters) && isTargetMissing(parameters, context.predictedHostState())) {
            return context.createPlanningFailure(
                    "no-such-path",
                    "cannot link " + parameters.path() + " to "
                            + parameters.src().orElse("") + ", because the target does not exist",
                    "create the target first. In a playbook, `force: true` accepts a missing target");
        }

        var plan = super.plan(parameters, context);
        if (parameters.state().equals(Optional.of(DesiredState.ABSENT))
                && parameters.path().contains("//")
                && plan instanceof PlannedActions planned
                && !planned.actions().isEmpty()) {
            var warning = Problem.onHost(
                    context.host(),
                    "empty-name-in-path",
                    "the path " + parameters.path() + " has two adjacent slashes, so this step removes "
                            + PathResolution.tidy(parameters.path()),
                    "check whether a variable in the path is empty");
            return PlannedActions.builder()
                    .actions(planned.actions())
                    .notes(planned.notes())
                    .warnings(List.of(warning.asWarning()))
                    .build();
        }
        return plan;
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, String host, Facts facts) {
        var requests = new ArrayList<>(listFactRequests(parameters));
        if (checksTarget(parameters)) {
            requests.add(new FactRequest.PathRequest(locateTarget(parameters), false));
        }
        return requests;
    }

    /** A target such as /proc/mounts or /dev/stdout leads to another path for each process, so a plan cannot check it. */
    private static boolean checksTarget(Parameters parameters) {
        return parameters.requireTarget()
                && !locateTarget(parameters).matches("/|(.*/\\.\\.)?/(proc/|dev/std|dev/fd).*");
    }

    private static String locateTarget(Parameters parameters) {
        var target = parameters.src().orElse("/");
        var directory = parameters.path().substring(0, parameters.path().lastIndexOf('/') + 1);
        return PathResolution.tidy(target.startsWith("/") ? target : directory + target);
    }

    private static boolean isTargetMissing(Parameters parameters, PredictedHostState host) {
        var found = PathResolution.resolve(host, locateTarget(parameters), true);
        return host.hasReliableFiles()
                && (found instanceof PathResolution.MissingParent
                        || found instanceof PathResolution.Resolved(var _, PathState.AbsentPath _));
    }
}
