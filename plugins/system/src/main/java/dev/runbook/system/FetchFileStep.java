package dev.runbook.system;

import dev.runbook.api.action.TransferAction;
import dev.runbook.api.model.PathResolution;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Copies a file from each host to the machine that runs runbook. */
public final class FetchFileStep extends AbstractStepType<FetchFileStep.Parameters> {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

    public record Parameters(
            @Doc("Absolute path of the file on the host.") String src,

            @Doc("Destination directory on the controller. The file is written to HOST/SRC inside this directory, as"
                    + " with the Ansible fetch module.")
            Path dest) {
        public Parameters {
            if (!src.startsWith("/") || src.endsWith("/")) {
                throw new IllegalArgumentException("`src` must be the absolute path of a file, not " + src);
            }
            if (List.of(src.split("/")).contains("..")) {
                throw new IllegalArgumentException("src must not contain '..': " + src);
            }
        }
    }

    public FetchFileStep() {
        super(
                "fetch",
                Parameters.class,
                "Copies a file from each host to the controller and verifies its SHA-256 checksum. The copy is readable"
                        + " only by its owner. An existing file with different content is never overwritten. A rollback"
                        + " retains the copy.",
                StepExecutionRole.READ_ONLY,
                StepExecutionRole.MUST_RUN);
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(
                new StepOutputDeclaration("path", ValueType.STRING, "Path of the fetched file on the controller."));
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters) {
        return List.of(new FactRequest.PathRequest(PathResolution.tidy(parameters.src()), false));
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var problem = PathResolution.findReasonWhyNotFile(context.predictedHostState(), parameters.src());
        if (problem.isPresent()) {
            return context.createPlanningFailure(
                    "no-such-path",
                    "cannot fetch " + parameters.src() + ", because " + problem.get(),
                    "set `src` to the path of a file on the host");
        }
        if (context.files().read(parameters.dest()).isPresent()) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(
                    "dest-is-file",
                    parameters.dest() + " is a file, but the `dest` parameter of the `fetch` step must be a directory",
                    "set `dest` to a directory"));
        }
        var target = parameters
                .dest()
                .resolve(context.host())
                .resolve(parameters.src().substring(1))
                .normalize();
        return StepPlan.PlannedActions.builder()
                .actions(List.of(new TransferAction.FetchFile(
                        parameters.src(), target, context.timeoutOrDefault(DEFAULT_TIMEOUT))))
                .outputs(Map.of("path", target.toString()))
                .build();
    }

    @Override
    public Map<String, Consumer<ModuleArguments>> ansibleModules() {
        return Map.of(
                "fetch",
                arguments -> arguments.ignoreIf("flat", "false", "no").ignoreIf("fail_on_missing", "true", "yes"));
    }
}
