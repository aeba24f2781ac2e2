package dev.runbook.steps.shared.rolling;

import dev.runbook.facts.MemberFacts;
import dev.runbook.facts.MemberSource;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.ServiceAction;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ControlPlaneComponent;
import dev.runbook.steps.shared.OriginalMember;
import dev.runbook.steps.shared.PodRestart;
import dev.runbook.steps.shared.StartAgain;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The restart of one member around a change, while the others serve. A rollback restarts it as it was, on the same data. The cluster's
 * version rises within seconds once the last member runs a new MINOR, and the old one does not start after that: so a rollback asks first.
 */
public final class MemberRestart {
    /** etcd's own: a leader hands over, and the rest takes milliseconds. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    private final ServingMember serving;
    private final StepContext context;
    private final MemberFacts member;
    private final Duration deadline;

    public MemberRestart(ServingMember serving) {
        this.serving = serving;
        this.context = serving.context();
        this.member = serving.member();
        this.deadline = context.membersTimeoutOr(Duration.ofMinutes(3));
    }

    public StepPlan around(MemberChange change) {
        var pod = new PodRestart(context, List.of(ControlPlaneComponent.ETCD), GRACE, deadline);
        if (member.source() instanceof MemberSource.StaticPod && !pod.applies(new Actions(context.state()))) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "kubelet-stopped",
                    "its kubelet or its member's container does not run",
                    "start the kubelet: systemctl start kubelet"));
        }
        return change.plan((actions, edit) -> {
            before(actions);
            switch (member.source()) {
                case MemberSource.StaticPod _ -> pod.around(actions, edit);
                case MemberSource.Unit unit -> {
                    // Not a restart: systemctl would wait for it, and a large member takes longer than that.
                    actions.add(new ServiceAction.StopUnit(unit.unit()));
                    edit.add();
                    actions.add(new ServiceAction.StartUnit(unit.unit()));
                    actions.add(new Await(new Probe.UnitActive(unit.unit()), deadline, Direction.FORWARD));
                }
            }
            actions.add(runs(
                    change.release()
                            .map(next -> next.version().toString())
                            .orElse(serving.answer().version()),
                    Direction.FORWARD));
            serving.awaitAll(actions, deadline);
            serving.tryWrite(ServingMember.SLOWEST_WRITE).ifPresent(actions::add);
        });
    }

    /** Nothing stops before all members serve; and what a rollback waits for, and asks. */
    private void before(Actions actions) {
        StartAgain.check(context, actions, List.of(ControlPlaneComponent.ETCD, "kubelet"));
        serving.awaitAll(actions, deadline);
        serving.handOver().filter(_ -> context.facts().leads()).ifPresent(actions::add);
        actions.add(runs(serving.answer().version(), Direction.BACKWARD));
        OriginalMember.await(context, member).ifPresent(actions::add);
        var others = context.cluster().members().stream()
                .filter(other -> !other.equals(member))
                .map(MemberFacts::fromOthers)
                .toList();
        actions.add(new Await(
                new Probe.CanRollBack(member.access(), others, serving.version().ofCluster()),
                deadline,
                Direction.BACKWARD));
    }

    private Await runs(String version, Direction direction) {
        return new Await(new Probe.MemberRuns(member.access(), version, Optional.empty()), deadline, direction);
    }
}
