package dev.runbook.system;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.model.Problem;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The step of Ansible's package modules. Unlike the typed step, it restarts the services that an upgraded package restarts. */
public final class PackageTaskStep extends SystemChangeStep<PackageTaskStep.Parameters> {
    /** The typed step, which has the same parameters. */
    public static final PackageStep PACKAGES = new PackageStep();

    /**
     * The parameters of a task.
     *
     * @param maxListAge the age above which this task or an earlier task updates the lists. The plan then uses a temporary copy.
     * @param environment the variables for the package manager, each as one line {@code NAME=VALUE} without a secret
     */
    public record Parameters(
            PackageStep.Parameters packages, Optional<Duration> maxListAge, List<String> environment) {}

    public PackageTaskStep() {
        super(PACKAGES.name(), Parameters.class, "Runs a task of a package module.");
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        return parameters.packages().isEmpty()
                ? StepPlan.PlannedActions.noOp("no change is needed")
                : super.plan(parameters, context);
    }

    @Override
    boolean changesOnlyFiles(Parameters parameters) {
        return parameters.packages().isEmpty();
    }

    @Override
    SystemChange toChange(Parameters parameters, String host, Facts facts) {
        return PACKAGES.toChange(parameters.packages(), host, facts)
                .withFlag("task", true)
                .withEnvironment(parameters.environment())
                .withFlag("restart_services", parameters.packages().startServices())
                .withOptional("max_list_age", parameters.maxListAge().map(Duration::toSeconds));
    }

    @Override
    boolean isAffectedBy(Parameters parameters, String path) {
        return PACKAGES.isAffectedBy(parameters.packages(), path);
    }

    @Override
    Optional<String> describeUnknownRestarts(Parameters parameters) {
        var packages = parameters.packages();
        boolean mayUpgrade = packages.state() == PackageStep.State.LATEST
                || packages.upgrade().isPresent()
                || (packages.state() == PackageStep.State.PRESENT
                        && packages.packages().stream().anyMatch(name -> name.matches("/.*|.*=.*")));
        return mayUpgrade && packages.startServices()
                ? Optional.of("any service that an upgraded package restarts")
                : Optional.empty();
    }

    @Override
    Problem explainWarning(String host, String text) {
        var sentences = text.split("\\. ", 2);
        return Problem.onHost(
                host, ModuleReference.Difference.CODE, sentences[0], sentences.length == 1 ? "" : sentences[1]);
    }
}
