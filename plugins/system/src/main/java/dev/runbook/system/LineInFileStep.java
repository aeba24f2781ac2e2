package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PathAction.IfMissing;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SelinuxLabel;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FileStepType;
import dev.runbook.api.step.OctalMode;
import java.util.List;
import java.util.Optional;

/** Sets or removes a line in a file on a host. */
public final class LineInFileStep extends FileStepType<LineInFileStep.Parameters> {

    public record Parameters(
            @Doc(PathSteps.EDITED_PATH_DOC) String path,

            @Doc("The line. May contain secrets. It replaces the last matching line, or is added if no line matches.")
            Optional<SecretText> line,

            @Doc("`absent` removes all matching lines. Without `regexp` and `search_string`, it removes the lines"
                    + " that equal `line`.")
            @Default("present")
            Presence state,

            @Doc("Python regular expression that selects lines.")
            Optional<String> regexp,

            @Doc("Literal text that selects lines. Mutually exclusive with `regexp`.")
            Optional<String> searchString,

            @Doc("Whether `line` refers to the groups of `regexp`, as in `\\1`. If no line matches, nothing is added.")
            @Default("false")
            boolean backrefs,

            @Doc("Whether the first match counts instead of the last.") @Default("false")
            boolean firstmatch,

            @Doc(PathSteps.INSERT_AFTER_DOC) Optional<String> insertafter,
            @Doc(PathSteps.INSERT_BEFORE_DOC) Optional<String> insertbefore,

            @Doc(PathSteps.CREATE_DOC) @Default("false") boolean create,

            @Doc(PathSteps.FILE_MODE_DOC) @OctalMode Optional<String> mode,
            @Doc(PathSteps.OWNER_DOC) Optional<String> owner,
            @Doc(PathSteps.GROUP_DOC) Optional<String> group,
            @Doc(PathSteps.SEUSER_DOC) Optional<String> seuser,
            @Doc(PathSteps.SEROLE_DOC) Optional<String> serole,
            @Doc(PathSteps.SETYPE_DOC) Optional<String> setype,
            @Doc(PathSteps.SELEVEL_DOC) Optional<String> selevel,
            @Doc(PathSteps.VALIDATE_DOC) Optional<String> validate,
            @Doc(PathSteps.BACKUP_DOC) @Default("false") boolean backup,
            @Doc(Encodings.DOC) @Default("utf-8") String encoding)
            implements AttributeParameters {
        public Parameters {
            var _ = Encodings.findCharset(encoding);
            PathSteps.checkEditParameters(path, insertafter, insertbefore, validate);
            var attributes = RequestedFileAttributes.parse(mode, owner, group)
                    .withLabel(new SelinuxLabel(seuser, serole, setype, selevel));
            if (regexp.isPresent() && searchString.isPresent()) {
                throw new IllegalArgumentException("specify at most one of `regexp` and `search_string`");
            }
            if (regexp.equals(Optional.of("")) || searchString.equals(Optional.of(""))) {
                throw new IllegalArgumentException(
                        "an empty `regexp` or `search_string` would match every line; check whether a variable is"
                                + " empty, or use regexp: '^'");
            }
            if (state == Presence.PRESENT) {
                PathSteps.requirePrivateModeForSecrets(
                        line.orElseThrow(
                                () -> new IllegalArgumentException("`line` is required, except with `state: absent`")),
                        attributes);
            } else if (line.isEmpty() && regexp.isEmpty() && searchString.isEmpty()) {
                throw new IllegalArgumentException("`state: absent` requires `line`, `regexp` or `search_string`");
            }
            new LineEdit(
                            state == Presence.PRESENT,
                            line.orElse(SecretText.of("")),
                            regexp,
                            searchString,
                            insertafter,
                            insertbefore,
                            backrefs,
                            firstmatch)
                    .validate();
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
    protected List<PathAction> listChanges(Parameters parameters) {
        boolean isPresent = parameters.state() == Presence.PRESENT;
        var edit = new LineEdit(
                isPresent,
                parameters.line().orElse(SecretText.of("")),
                parameters.regexp(),
                parameters.searchString(),
                parameters.insertafter(),
                parameters.insertbefore(),
                parameters.backrefs(),
                parameters.firstmatch());
        var ifMissing = !isPresent || (parameters.create() && parameters.backrefs())
                ? IfMissing.SKIP
                : parameters.create() ? IfMissing.CREATE : IfMissing.FAIL;
        return List.of(PathAction.edit(parameters.path(), EncodedEdit.of(edit, parameters.encoding()), ifMissing)
                .withAttributes(parameters.attributes())
                .validatedBy(parameters.validate()));
    }
}
