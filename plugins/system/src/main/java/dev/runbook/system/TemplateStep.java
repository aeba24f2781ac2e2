package dev.runbook.system;

import dev.runbook.api.model.RenderedTemplate;
import dev.runbook.api.model.RequestedFileAttributes;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.OctalMode;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.RelativeToRunbook;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.util.List;
import java.util.Optional;

/** Writes a file on a host from a template. The runbook loader reads the template and checks its expressions. */
public final class TemplateStep extends AbstractStepType<TemplateStep.Parameters> {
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
            @Doc(PathSteps.VALIDATE_DOC) Optional<String> validate,
            @Doc(PathSteps.BACKUP_DOC) @Default("false") boolean backup,
            @Doc(PathSteps.FORCE_DOC) @Default("true") boolean force) {
        public Parameters {
            PathSteps.validatePath("dest", dest);
            var attributes = RequestedFileAttributes.parse(mode, owner, group);
            PathSteps.checkValidator(validate);
            FileWritePlanner.requirePrivateModeForSecrets(src.text(), attributes);
        }

        RequestedFileAttributes attributes() {
            return RequestedFileAttributes.parse(mode, owner, group);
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
        return FileWritePlanner.buildStepConditions(parameters);
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters) {
        return PathSteps.listFactRequests(
                parameters.attributes(),
                FileWritePlanner.listFactRequests(
                        parameters.dest(),
                        Optional.of(parameters.src().fileName()),
                        Optional.of(parameters.src().text())));
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        return PathSteps.planWithAttributes(
                context,
                parameters.attributes(),
                attributes -> new FileWritePlanner(
                                context,
                                parameters.dest(),
                                attributes,
                                PathSteps.createWriteOptions(context, parameters.force(), parameters.validate()),
                                Optional.empty())
                        .planTextWrite(
                                Optional.of(parameters.src().fileName()),
                                parameters.src().text()));
    }
}
