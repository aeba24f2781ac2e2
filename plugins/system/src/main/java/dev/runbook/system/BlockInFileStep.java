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

/** Sets or removes the lines between two markers in a file on a host. */
public final class BlockInFileStep extends FileStepType<BlockInFileStep.Parameters> {
    private static final String MARK = "{mark}";

    public record Parameters(
            @Doc(PathSteps.EDITED_PATH_DOC) String path,

            @Doc("The lines between the markers. May contain secrets. An empty or missing value removes the block.")
            Optional<SecretText> block,

            @Doc("`absent` removes the block and its markers.") @Default("present")
            Presence state,

            @Doc("The line before and after the block. The default finds the blocks that Ansible has written.")
            @Default("'# {mark} ANSIBLE MANAGED BLOCK'")
            String marker,

            @Doc("The text for `{mark}` before the block.") @Default("BEGIN")
            String markerBegin,

            @Doc("The text for `{mark}` after the block.") @Default("END")
            String markerEnd,

            @Doc("Whether a blank line separates the block from the text before it.") @Default("false")
            boolean prependNewline,

            @Doc("Whether a blank line separates the block from the text after it.") @Default("false")
            boolean appendNewline,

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
            var text = SecretText.of("");
            if (block.isPresent() && state == Presence.PRESENT) {
                text = block.get();
                PathSteps.requirePrivateModeForSecrets(text, attributes);
            }
            new BlockEdit(
                            text,
                            marker.replace(MARK, markerBegin),
                            marker.replace(MARK, markerEnd),
                            insertafter,
                            insertbefore,
                            prependNewline,
                            appendNewline)
                    .validate();
        }

        PathAction toChange() {
            boolean isPresent = state == Presence.PRESENT;
            var edit = new BlockEdit(
                    isPresent && block.isPresent() ? block.get() : SecretText.of(""),
                    marker.replace(MARK, markerBegin),
                    marker.replace(MARK, markerEnd),
                    insertafter,
                    insertbefore,
                    isPresent && prependNewline,
                    isPresent && appendNewline);
            var ifMissing = !create ? IfMissing.FAIL : isPresent ? IfMissing.CREATE : IfMissing.SKIP;
            return PathAction.edit(path, EncodedEdit.of(edit, encoding), ifMissing)
                    .withAttributes(attributes())
                    .validatedBy(validate);
        }
    }

    public BlockInFileStep() {
        super(
                "blockinfile",
                Parameters.class,
                "Sets or removes the lines between two marker lines in a file, which an earlier step may have created"
                        + " or changed. A rollback restores the file. See [File steps](file-steps.md) for the details.");
    }

    @Override
    protected List<PathAction> listChanges(Parameters parameters) {
        return List.of(parameters.toChange());
    }
}
