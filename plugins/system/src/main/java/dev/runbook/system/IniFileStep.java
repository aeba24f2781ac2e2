package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SelinuxLabel;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FileStepType;
import dev.runbook.api.step.OctalMode;
import java.util.List;
import java.util.Optional;

/** Sets or removes an option or a section in an INI file. */
public final class IniFileStep extends FileStepType<IniFileStep.Parameters> {
    public record Parameters(
            @Doc(PathSteps.EDITED_PATH_DOC) String path,

            @Doc("Name of the section. By default, the step edits the lines before the first section.") @Default("''")
            String section,

            @Doc("Name of the option. Without it, the step adds or removes the section.") @Default("''")
            String option,

            @Doc("The value. May contain secrets.") Optional<SecretText> value,
            @Doc("Several values, which each get a line.") List<String> values,

            @Doc("Whether the file must have the option or section.") @Default("present")
            Presence state,

            @Doc("Whether the step also replaces or removes the other values of the option.") @Default("true")
            boolean exclusive,

            @Doc("Whether to omit the spaces around `=`.") @Default("false")
            boolean noExtraSpaces,

            @Doc("Whether to keep a line that differs only in its spaces.") @Default("false")
            boolean ignoreSpaces,

            @Doc("Whether an option may consist of only its name.") @Default("false")
            boolean allowNoValue,

            @Doc("Whether a comment that has the option is replaced too.") @Default("true")
            boolean modifyInactiveOption,

            @Doc(PathSteps.CREATE_DOC) @Default("true") boolean create,
            @Doc(PathSteps.FILE_MODE_DOC) @OctalMode Optional<String> mode,
            @Doc(PathSteps.OWNER_DOC) Optional<String> owner,
            @Doc(PathSteps.GROUP_DOC) Optional<String> group,
            @Doc(PathSteps.SEUSER_DOC) Optional<String> seuser,
            @Doc(PathSteps.SEROLE_DOC) Optional<String> serole,
            @Doc(PathSteps.SETYPE_DOC) Optional<String> setype,
            @Doc(PathSteps.SELEVEL_DOC) Optional<String> selevel)
            implements AttributeParameters {
        public Parameters {
            PathSteps.validatePath("path", path);
            PathSteps.requireSingleLine("section", section);
            PathSteps.requireSingleLine("option", option);
            var _ = RequestedFileAttributes.parse(mode, owner, group)
                    .withLabel(new SelinuxLabel(seuser, serole, setype, selevel));
            PathSteps.requireSingleLine(
                    "value", (value.map(SecretText::toString).orElse("") + String.join("", values)).replace('\t', ' '));
            if (value.isPresent() && !values.isEmpty()) {
                throw new IllegalArgumentException("specify at most one of `value` and `values`");
            }
            if (state == Presence.PRESENT && value.isEmpty() && values.isEmpty() && !allowNoValue) {
                throw new IllegalArgumentException(
                        "a value is required, except with `state: absent` or `allow_no_value: true`");
            }
        }
    }

    public IniFileStep() {
        super(
                "ini-file",
                Parameters.class,
                "Sets or removes an option or a section in an INI file. A rollback restores the file.");
    }

    @Override
    protected List<PathAction> listChanges(Parameters parameters) {
        boolean isPresent = parameters.state() == Presence.PRESENT;
        var edit = new IniEdit(
                parameters.section(),
                parameters.option(),
                parameters
                        .value()
                        .map(List::of)
                        .orElseGet(() ->
                                parameters.values().stream().map(SecretText::of).toList()),
                isPresent,
                parameters.exclusive(),
                parameters.noExtraSpaces() ? "=" : " = ",
                parameters.ignoreSpaces(),
                parameters.allowNoValue(),
                parameters.modifyInactiveOption());
        var ifMissing = isPresent ? PathAction.IfMissing.CREATE : PathAction.IfMissing.SKIP;
        return List.of(
                PathAction.edit(parameters.path(), edit, parameters.create() ? ifMissing : PathAction.IfMissing.FAIL)
                        .withAttributes(parameters.attributes()));
    }
}
