package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathPrediction;
import dev.runbook.api.action.WriteOptions;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.ShellArgumentSplitter;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the steps that change files have in common. */
final class PathSteps {
    static final String FILE_MODE_DOC =
            "File mode, in octal or symbolic as in `u=rw,go=r`. By default, an existing file keeps its mode, and a new"
                    + " file gets 0666 without the bits of the host's umask, which is usually 0644.";
    static final String OWNER_DOC =
            "Name or ID of the owner, who may be created by an earlier step. By default, an existing path keeps its"
                    + " owner, and a new path belongs to the user who runs the step.";
    static final String GROUP_DOC =
            "Name or ID of the group. By default, an existing path keeps its group. A new path gets the group of the"
                    + " user who runs the step, or of the parent directory if that has the setgid bit.";

    static final String VALIDATE_DOC =
            "Command that must accept the new content before it replaces the file, with `%s` for the path of that"
                    + " content, as in `visudo -cf %s`. It runs without a shell, and only if the content changes.";
    static final String FORCE_DOC = "If false, an existing path is left as it is.";
    static final String BACKUP_DOC =
            "Accepted for compatibility with Ansible. A replaced file is always retained in the run's directory on the"
                    + " host until the run is cleaned up, and never next to the new file.";

    private static final Duration VALIDATION_TIMEOUT = Duration.ofMinutes(2);

    private PathSteps() {}

    /** Returns the requests that {@link #planWithAttributes} needs. */
    static List<FactRequest> listFactRequests(RequestedFileAttributes attributes) {
        return AccountIdQuery.listFor(attributes).stream()
                .<FactRequest>map(FactRequest.QueryRequest::new)
                .toList();
    }

    static List<FactRequest> listFactRequests(RequestedFileAttributes attributes, List<FactRequest> others) {
        return Stream.concat(others.stream(), listFactRequests(attributes).stream())
                .toList();
    }

    /** Plans a step with the IDs and the umask of its host added to the attributes, or fails because of an unknown name. */
    static StepPlan planWithAttributes(
            StepContext context,
            RequestedFileAttributes requested,
            Function<RequestedFileAttributes, StepPlan> planner) {
        var resolved = requested
                .withMode(applyUmask(context, requested.mode()))
                .withIds(
                        AccountIdQuery.forOwner(requested)
                                .flatMap(query -> query.findId(context))
                                .or(requested::owner),
                        AccountIdQuery.forGroup(requested)
                                .flatMap(query -> query.findId(context))
                                .or(requested::group));
        return AccountIdQuery.listFor(requested).stream()
                .flatMap(query -> query.findFailure(context).stream())
                .findFirst()
                .orElseGet(() -> planner.apply(resolved));
    }

    static Optional<String> applyUmask(StepContext context, Optional<String> mode) {
        return mode.map(text -> FileMode.applyUmask(
                text,
                Integer.parseInt(context.identity().umask().orElse(HostQueryResult.NodeIdentity.USUAL_UMASK), 8)));
    }

    /** Throws an IllegalArgumentException if the parameter {@code validate} is invalid. */
    @SuppressWarnings("OrphanedFormatString") // The message is about the placeholder.
    static void checkValidator(Optional<String> validate) {
        var command = validate.orElse("");
        if (command.isEmpty()) {
            return;
        }
        var placeholders = command.replace("%%", "");
        if (!placeholders.contains("%s") || placeholders.replace("%s", "").contains("%")) {
            throw new IllegalArgumentException(
                    "`validate` must contain %s for the file to check, and any other percent sign must be written as"
                            + " %%");
        }
        if (!ShellArgumentSplitter.splitCommandLine(command + " end").getLast().equals("end")) {
            throw new IllegalArgumentException("`validate` has a quotation mark that is not closed");
        }
    }

    static WriteOptions createWriteOptions(StepContext context, boolean force, Optional<String> validate) {
        return new WriteOptions(
                !force,
                validate.filter(command -> !command.isEmpty())
                        .map(command -> new WriteOptions.Validator(
                                ShellArgumentSplitter.splitCommandLine(command),
                                context.timeoutOrDefault(VALIDATION_TIMEOUT))));
    }

    /** Throws an IllegalArgumentException if the value of a parameter is not an absolute path below the root. */
    static void validatePath(String field, String path) {
        var _ = PathResolution.normalizeAbsolutePath(field, path);
    }

    /**
     * Returns a path without repeated slashes, a trailing slash and {@code .}. The name {@code ..} stays, because its
     * meaning depends on the symbolic links before it.
     */
    static String tidy(String path) {
        return PathResolution.splitNames(path).stream()
                .filter(name -> !name.equals("."))
                .collect(Collectors.joining("/", "/", ""));
    }

    /** Returns whether the way a path ends allows only a directory. */
    static boolean namesDirectory(String path) {
        return path.endsWith("/") || path.endsWith("/.") || path.endsWith("/..");
    }

    /** Returns whether no earlier step changes any file of a host, so that the results of queries still hold. */
    static boolean hasInitialFiles(PredictedHostState host) {
        return host.hasReliableFiles() && host.files().changeCount() == 0;
    }

    /** Returns the number for the next {@link PathAction} on a host. */
    static int nextNumber(PredictedHostState host) {
        return host.files().changeCount() + 1;
    }

    /**
     * Returns the plan of a step that is certain to change nothing or to fail. Returns empty if the step needs its
     * action, which includes every step after a command, because only the host then knows the state of the path.
     */
    static Optional<StepPlan> planWithoutAction(StepContext context, PathPrediction prediction) {
        if (!context.predictedHostState().hasReliableFiles()) {
            return Optional.empty();
        }
        return switch (prediction) {
            case PathPrediction.Change _ -> Optional.empty();
            case PathPrediction.NoChange(var _, var note) -> Optional.of(StepPlan.PlannedActions.noOp(note));
            case PathPrediction.Refusal(var code, var summary, var hint) ->
                Optional.of(context.createPlanningFailure(code, summary, hint));
        };
    }
}
