package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.action.TextEdit;
import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FileStepType;
import dev.runbook.api.step.OctalMode;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;

/** Replaces every match of a regular expression in a file on a host. */
public final class ReplaceStep extends FileStepType<ReplaceStep.Parameters> {
    public record Parameters(
            @Doc(PathSteps.EDITED_PATH_DOC) String path,

            @Doc("Python regular expression, in which `^` and `$` match at every line.")
            String regexp,

            @Doc("The replacement, which can refer to groups as in `\\1`.") @Default("''")
            String replace,

            @Doc("Regular expression after whose first match the replacements begin.")
            Optional<String> after,

            @Doc("Regular expression before which the replacements end.")
            Optional<String> before,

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
            PathSteps.checkEditParameters(path, Optional.empty(), Optional.empty(), validate);
            if (regexp.isEmpty()) {
                throw new IllegalArgumentException("`regexp` is empty, so it would match between all characters");
            }
            after = after.filter(text -> !text.isEmpty());
            before = before.filter(text -> !text.isEmpty());
            var _ = PythonPattern.forText(regexp, "m").expand(replace, _ -> "");
        }
    }

    /** The edit of Ansible's module {@code replace}. Whether it converges depends on the pattern, as in Ansible. */
    @StoredName("edit.replace")
    public record Edit(String regexp, String replacement, Optional<String> after, Optional<String> before)
            implements TextEdit {
        @Override
        public String describe() {
            return "replace `" + regexp.replace("\n", "\\n") + "` with `"
                    + SecretMasker.maskSecrets(replacement).replace("\n", "\\n") + "`";
        }

        @Override
        public String apply(String content, String revealed) {
            var range = PythonPattern.forText(
                    after.orElse("^") + "(?P<section>.*" + (after.isPresent() && before.isPresent() ? "?)" : ")")
                            + before.orElse(""),
                    "s");
            var pattern = PythonPattern.forText(regexp, "m");
            return range.search(content)
                    .map(found -> {
                        int group = range.findGroup("section");
                        var section = pattern.guard(() -> pattern.toJava()
                                .matcher(EvaluationGuard.addCheckpoints(found.group(group)))
                                .replaceAll(
                                        match -> Matcher.quoteReplacement(pattern.expand(replacement, match::group))));
                        return content.substring(0, found.start(group)) + section + content.substring(found.end(group));
                    })
                    .orElse(content);
        }
    }

    public ReplaceStep() {
        super(
                "replace",
                Parameters.class,
                "Replaces every match of a regular expression in a text file. A rollback restores the file.");
    }

    @Override
    protected List<PathAction> listChanges(Parameters parameters) {
        var edit = new Edit(parameters.regexp(), parameters.replace(), parameters.after(), parameters.before());
        return List.of(PathAction.edit(parameters.path(), EncodedEdit.of(edit, parameters.encoding()))
                .withAttributes(parameters.attributes())
                .validatedBy(parameters.validate()));
    }
}
