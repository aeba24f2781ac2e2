package dev.runbook.steps.enabledowngrade;

import dev.runbook.model.Probe;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.MaintenanceAction;
import dev.runbook.step.Doc;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.EtcdVersion;
import dev.runbook.steps.shared.rolling.NextRelease;
import dev.runbook.steps.shared.rolling.ServingMember;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Begins etcd's own downgrade. */
public final class EnableDowngrade extends NamedStepType<EnableDowngrade.Parameters> {
    /** Fields of the step. */
    public record Parameters(
            @Doc("The release, as in the step stage-etcd before.")
            String version) {
        public Parameters {
            NextRelease.of(version, Optional.empty(), Optional.empty());
        }
    }

    public EnableDowngrade() {
        super(
                "enable-downgrade",
                Parameters.class,
                "Lowers the cluster's version by one MINOR, so that members of that release start on the present data."
                        + " Needs etcd 3.6 or later.");
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var wanted = EtcdVersion.find(parameters.version()).orElseThrow();
        if (context.cluster()
                .answers()
                .flatMap(answer -> EtcdVersion.find(answer.version()).stream())
                .anyMatch(wanted::sameMinor)) {
            return StepPlan.Planned.nothing("the cluster's version is " + wanted.ofCluster() + " already");
        }
        return ServingMember.planOnce(
                context,
                serving -> serving.withEtcdctl(own -> {
                    var asBefore = new Probe.MemberRuns(
                            serving.member().access(),
                            serving.answer().version(),
                            Optional.of(serving.version().ofCluster()));
                    var all = serving.cluster().through(serving.member(), own.etcdctl());
                    return StepPlan.Planned.of(List.of(
                            new Await(asBefore, Duration.ofMinutes(2), Direction.BACKWARD),
                            new MaintenanceAction.EnableDowngrade(all, wanted.ofCluster())));
                }));
    }
}
