package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathAction.SetPathAttributes.ExpectedPath;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.OctalMode;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates a directory, a symbolic link or an empty file, removes a path, or sets the owner and mode of a path. */
public final class FileStep extends AbstractStepType<FileStep.Parameters> {
    public enum DesiredState {
        FILE,
        DIRECTORY,
        LINK,
        TOUCH,
        ABSENT
    }

    public record Parameters(
            @Doc("Absolute path on the host.") String path,

            @Doc("Desired state of the path. `directory` creates the directory and its missing parents, all with the"
                    + " given owner and mode. `link` creates a symbolic link or changes its target. `touch` creates an"
                    + " empty file, or updates the timestamps of an existing path. `absent` removes the path with its"
                    + " contents. `file` requires an existing file. By default, the step only sets the owner and mode"
                    + " of an existing file or directory. Except for `link` and `absent`, a symbolic link is followed.")
            Optional<DesiredState> state,

            @Doc("The target of the link, for `state: link`. A relative target starts in the directory of the link."
                    + " The target does not have to exist. If it exists, `mode`, `owner` and `group` apply to the"
                    + " target.")
            Optional<String> src,

            @Doc("Mode, in octal or symbolic as in `u=rwX,go=rX`. By default, an existing path keeps its mode. The"
                    + " mode of a new path follows from the host's umask or the default ACL of its directory, and"
                    + " is usually 0755 for a directory and 0644 for a file.")
            @OctalMode
            Optional<String> mode,

            @Doc(PathSteps.OWNER_DOC) Optional<String> owner,
            @Doc(PathSteps.GROUP_DOC) Optional<String> group,

            @Doc("Whether everything in the directory gets `mode`, `owner` and `group` too. Symbolic links in the"
                    + " directory are not followed. Implies `state: directory`.")
            @Default("false")
            boolean recurse,

            @Doc("Whether `state: link` may replace a file.") @Default("false")
            boolean force) {
        public Parameters {
            PathSteps.validatePath("path", path);
            var attributes = RequestedFileAttributes.parse(mode, owner, group);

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
            if (desired != DesiredState.LINK && src.isPresent()) {
                throw new IllegalArgumentException("`src` can be used only with `state: link`");
            }
            if (desired == DesiredState.ABSENT && !attributes.isEmpty()) {
                throw new IllegalArgumentException("`mode`, `owner` and `group` cannot be used with `state: absent`");
            }
            if (desired == DesiredState.ABSENT && PathSteps.namesDirectory(path)) {
                throw new IllegalArgumentException("the path to remove must end with a name, but is " + path
                        + "; check whether a variable at its end is empty, or remove the trailing slash");
            }
            if (desired == DesiredState.LINK && PathSteps.namesDirectory(path)) {
                throw new IllegalArgumentException("the path of a link must end with a name, but is " + path);
            }
            if (state.isEmpty() && attributes.isEmpty()) {
                throw new IllegalArgumentException(
                        "specify `mode`, `owner` or `group`, or set `state` to `directory`, `link`, `touch` or"
                                + " `absent`");
            }
        }

        RequestedFileAttributes attributes() {
            return RequestedFileAttributes.parse(mode, owner, group);
        }

        boolean hasState(DesiredState expected) {
            return state.equals(Optional.of(expected));
        }

        boolean changesTree() {
            return recurse && !attributes().isEmpty();
        }

        boolean changesLinkTarget() {
            return hasState(DesiredState.LINK) && !attributes().isEmpty();
        }

        /** Returns the path for the action. A trailing slash becomes {@code /.}, which only a directory has. */
        String pathOnHost() {
            boolean requiresDirectory = PathSteps.namesDirectory(path) && !hasState(DesiredState.DIRECTORY);
            return PathSteps.tidy(path) + (requiresDirectory ? "/." : "");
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
    public List<FactRequest> listFactRequests(Parameters parameters) {
        var path = parameters.pathOnHost();
        var requests = new ArrayList<FactRequest>();
        requests.add(new FactRequest.PathRequest(path, false, parameters.src()));
        if (parameters.changesLinkTarget()) {
            requests.add(new FactRequest.PathRequest(path, false));
        }
        if (parameters.changesTree()) {
            requests.add(new FactRequest.QueryRequest(PathComparisons.TreeQuery.forDirectory(path)));
        }
        return PathSteps.listFactRequests(parameters.attributes(), requests);
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        return PathSteps.planWithAttributes(
                context, parameters.attributes(), attributes -> planChange(parameters, attributes, context));
    }

    private static StepPlan planChange(Parameters parameters, RequestedFileAttributes attributes, StepContext context) {
        var plan = new PathPlanBuilder(context);
        plan.add(createAction(parameters, attributes, plan.nextNumber()));
        if (parameters.changesLinkTarget()) {
            var change = new PathAction.SetPathAttributes(
                    plan.nextNumber(), parameters.pathOnHost(), attributes, ExpectedPath.OPTIONAL_TARGET);
            if (plan.state().hasReliableFiles()
                    && change.predict(plan.state()) instanceof PathPrediction.NoChange(var _, var note)) {
                plan.addNote(note);
            }
            plan.add(change);
        }
        if (parameters.changesTree()
                && !PathComparisons.TreeQuery.forDirectory(parameters.pathOnHost())
                        .isUpToDate(context, attributes, attributes)) {
            plan.add(new PathAction.SetTreeAttributes(plan.nextNumber(), parameters.pathOnHost(), attributes));
        }
        var result = plan.build();
        if (parameters.hasState(DesiredState.ABSENT)
                && parameters.path().contains("//")
                && result instanceof PlannedActions planned
                && !planned.actions().isEmpty()) {
            return PlannedActions.builder()
                    .actions(planned.actions())
                    .warnings(List.of(warnAboutEmptyName(parameters, context)))
                    .build();
        }
        return result;
    }

    private static PathAction createAction(Parameters parameters, RequestedFileAttributes attributes, int number) {
        var path = parameters.pathOnHost();

        return switch (parameters.state().orElse(DesiredState.FILE)) {
            case FILE ->
                new PathAction.SetPathAttributes(
                        number,
                        path,
                        attributes,
                        parameters.state().isPresent() ? ExpectedPath.FILE : ExpectedPath.FILE_OR_DIRECTORY);
            case DIRECTORY -> new PathAction.EnsureDirectory(number, path, attributes, /* updatesExisting= */ true);
            case LINK ->
                new PathAction.EnsureLink(
                        number,
                        path,
                        parameters.src().orElseThrow(),
                        parameters.force() ? Optional.of(true) : Optional.empty());
            case TOUCH -> new PathAction.TouchPath(number, path, attributes);
            case ABSENT -> new PathAction.RemovePath(number, path);
        };
    }

    private static Problem warnAboutEmptyName(Parameters parameters, StepContext context) {
        return Problem.onHost(
                        context.host(),
                        "empty-name-in-path",
                        "the path " + parameters.path() + " has two adjacent slashes, so this step removes "
                                + parameters.pathOnHost(),
                        "check whether a variable in the path is empty")
                .asWarning();
    }
}
