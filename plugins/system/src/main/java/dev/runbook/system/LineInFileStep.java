package dev.runbook.system;

import dev.runbook.api.action.LineEdit;
import dev.runbook.api.action.PathAction.EditFile.IfMissing;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.OctalMode;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.List;
import java.util.Optional;

/** Sets or removes a line in a file on a host. */
public final class LineInFileStep extends AbstractStepType<LineInFileStep.Parameters> {
    public enum State {
        PRESENT,
        ABSENT
    }

    public record Parameters(
            @Doc(FileEditPlanner.PATH_DOC) String path,

            @Doc("The line. May contain secrets. It replaces the last matching line, or is added if no line matches.")
            Optional<SecretText> line,

            @Doc("`absent` removes all matching lines. Without `regexp` and `search_string`, it removes the lines"
                    + " that equal `line`.")
            @Default("present")
            State state,

            @Doc("Python regular expression that selects lines.")
            Optional<String> regexp,

            @Doc("Literal text that selects lines. Mutually exclusive with `regexp`.")
            Optional<String> searchString,

            @Doc("Whether `line` refers to the groups of `regexp`, as in `\\1`. If no line matches, nothing is added.")
            @Default("false")
            boolean backrefs,

            @Doc("Whether the first match counts instead of the last.") @Default("false")
            boolean firstmatch,

            @Doc(FileEditPlanner.INSERT_AFTER_DOC) Optional<String> insertafter,
            @Doc(FileEditPlanner.INSERT_BEFORE_DOC) Optional<String> insertbefore,

            @Doc(FileEditPlanner.CREATE_DOC) @Default("false")
            boolean create,

            @Doc(PathSteps.FILE_MODE_DOC) @OctalMode Optional<String> mode,
            @Doc(PathSteps.OWNER_DOC) Optional<String> owner,
            @Doc(PathSteps.GROUP_DOC) Optional<String> group,
            @Doc(PathSteps.VALIDATE_DOC) Optional<String> validate,
            @Doc(PathSteps.BACKUP_DOC) @Default("false") boolean backup) {
        public Parameters {
            FileEditPlanner.checkParameters(path, insertafter, insertbefore, validate);
            var attributes = RequestedFileAttributes.parse(mode, owner, group);
            if (regexp.isPresent() && searchString.isPresent()) {
                throw new IllegalArgumentException("specify at most one of `regexp` and `search_string`");
            }
            if (regexp.equals(Optional.of("")) || searchString.equals(Optional.of(""))) {
                throw new IllegalArgumentException(
                        "an empty `regexp` or `search_string` would match every line; check whether a variable is"
                                + " empty, or use regexp: '^'");
            }
            if (state == State.PRESENT) {
                FileWritePlanner.requirePrivateModeForSecrets(
                        line.orElseThrow(
                                () -> new IllegalArgumentException("`line` is required, except with `state: absent`")),
                        attributes);
            } else if (line.isEmpty() && regexp.isEmpty() && searchString.isEmpty()) {
                throw new IllegalArgumentException("`state: absent` requires `line`, `regexp` or `search_string`");
            }
            new LineEdit(
                            state == State.PRESENT,
                            line.orElse(SecretText.of("")),
                            regexp,
                            searchString,
                            insertafter,
                            insertbefore,
                            backrefs,
                            firstmatch)
                    .validate();
        }

        FileEditPlanner createPlanner() {
            var ifMissing = state == State.ABSENT || (create && backrefs)
                    ? IfMissing.SKIP
                    : create ? IfMissing.CREATE : IfMissing.FAIL;
            return new FileEditPlanner(
                    path,
                    new LineEdit(
                            state == State.PRESENT,
                            line.orElse(SecretText.of("")),
                            regexp,
                            searchString,
                            insertafter,
                            insertbefore,
                            backrefs,
                            firstmatch),
                    ifMissing,
                    RequestedFileAttributes.parse(mode, owner, group),
                    validate);
        }
    }

    public LineInFileStep() {
        super(
                "lineinfile",
                Parameters.class,
                "Sets or removes a line in a file, which an earlier step may have created or changed. A rollback"
                        + " restores the file. See [File steps](file-steps.md) for the details.");
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters) {
        return parameters.createPlanner().listFactRequests();
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        return parameters.createPlanner().plan(context);
    }
}
