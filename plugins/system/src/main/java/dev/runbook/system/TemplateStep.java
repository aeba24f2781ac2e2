package dev.runbook.system;

import dev.runbook.api.action.PathAction;
import dev.runbook.api.model.RenderedTemplate;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.model.SelinuxLabel;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FileStepType;
import dev.runbook.api.step.OctalMode;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.RelativeToRunbook;
import dev.runbook.api.step.StepConditions;
import java.util.List;
import java.util.Optional;

/** Writes a file on a host from a template. The runbook loader reads the template and checks its expressions. */
public final class TemplateStep extends FileStepType<TemplateStep.Parameters> {
    public record Parameters(
            @Doc("Jinja template on the controller. A relative path starts in the directory of the runbook. The line"
                    + " endings of a file with Jinja tags are converted to LF.")
            @RelativeToRunbook(template = true)
            RenderedTemplate src,

            @Doc("Absolute destination path on the host. The path may be a directory, in which the file gets the"
                    + " name of the template. A directory that is written with a trailing slash is created if it"
                    + " is missing.")
            String dest,

            @Doc(PathSteps.FILE_MODE_DOC) @OctalMode Optional<String> mode,
            @Doc(PathSteps.OWNER_DOC) Optional<String> owner,
            @Doc(PathSteps.GROUP_DOC) Optional<String> group,
            @Doc(PathSteps.SEUSER_DOC) Optional<String> seuser,
            @Doc(PathSteps.SEROLE_DOC) Optional<String> serole,
            @Doc(PathSteps.SETYPE_DOC) Optional<String> setype,
            @Doc(PathSteps.SELEVEL_DOC) Optional<String> selevel,
            @Doc(PathSteps.VALIDATE_DOC) Optional<String> validate,
            @Doc(PathSteps.BACKUP_DOC) @Default("false") boolean backup,
            @Doc(PathSteps.FORCE_DOC) @Default("true") boolean force,
            @Doc(Encodings.DOC) @Default("utf-8") String outputEncoding)
            implements AttributeParameters {
        public Parameters {
            PathSteps.validatePath("dest", dest);
            var attributes = RequestedFileAttributes.parse(mode, owner, group)
                    .withLabel(new SelinuxLabel(seuser, serole, setype, selevel));
            var _ = Encodings.findCharset(outputEncoding);
            PathSteps.checkValidator(validate);
            PathSteps.requirePrivateModeForSecrets(src.text(), attributes);
        }
    }

    public TemplateStep() {
        super(
                "template",
                Parameters.class,
                "Evaluates the expressions in a file on the controller for each host, and writes the result like the"
                        + " copy step.");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return PathSteps.buildStepConditions(parameters);
    }

    @Override
    protected List<PathAction> listChanges(Parameters parameters) {
        var name = parameters.src().fileName();
        var attributes = parameters.attributes();
        return new Destination(
                        parameters.dest(), attributes, parameters.force(), parameters.validate(), Optional.empty())
                .listChanges(
                        name,
                        new PathAction.Text(
                                Optional.of(name),
                                parameters.src().text(),
                                Encodings.findCharset(parameters.outputEncoding())));
    }
}
