package dev.runbook.steps.marknode;

import dev.runbook.facts.NewHost;
import dev.runbook.facts.NewSite;
import dev.runbook.model.KubeadmFiles;
import dev.runbook.model.Probe;
import dev.runbook.model.Problem;
import dev.runbook.model.action.Action;
import dev.runbook.model.action.Await;
import dev.runbook.model.action.Direction;
import dev.runbook.model.action.RunProgram;
import dev.runbook.step.Effect;
import dev.runbook.step.Effects;
import dev.runbook.step.NamedStepType;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.step.WrittenParameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What kubeadm does for a host of a control plane once the API answers. */
public final class MarkNode extends NamedStepType<MarkNode.Parameters> {
    private static final String RENEWED = "/var/lib/kubelet/pki/kubelet-client-current.pem";

    /** No fields. */
    public record Parameters() {}

    public MarkNode() {
        super(
                "mark-node",
                Parameters.class,
                "Has kubeadm give the Node of a host from make-control-plane its label, and its taint where the old"
                        + " one has it, and point its kubelet.conf at the certificate that the kubelet renews.");
    }

    @Override
    public Effects effects(WrittenParameter parameters) {
        return Effects.of(Effects.Nature.IRREVERSIBLE).needing(Effects.Need.of(Effect.COMMITTED));
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var host = context.site().host(context.host()).filter(NewHost::registers);
        if (host.isEmpty()) {
            return StepPlan.Planned.nothing("no new node registers here");
        }
        var deadline = context.timeoutOr(Duration.ofMinutes(5));
        var actions = new ArrayList<Action>();
        actions.add(kubeadm(context, deadline, "mark-control-plane"));
        if (host.get().rotates()) {
            actions.add(new Await(new Probe.PathPresent(RENEWED), deadline, Direction.FORWARD));
            actions.add(kubeadm(context, deadline, "kubelet-finalize", "all"));
        }
        var warnings = host.get().certificates().minor() >= 34
                ? List.<Problem>of()
                : List.of(NewSite.left(
                        "before 1.34 `kubeadm upgrade` reads the runtime's socket from the Node",
                        "for each new one: `kubectl annotate node NAME"
                                + " kubeadm.alpha.kubernetes.io/cri-socket=SOCKET`"));
        return new StepPlan.Planned(actions, Map.of(), List.of(), List.of(), warnings, false);
    }

    private static Action kubeadm(StepContext context, Duration deadline, String... phase) {
        var argv = new ArrayList<>(List.of("kubeadm", "init", "phase"));
        argv.addAll(List.of(phase));
        argv.addAll(List.of("--config", context.run().folderIn(KubeadmFiles.FOLDER) + "/kubeadm.yaml"));
        return new RunProgram(argv, Optional.empty(), deadline, new RunProgram.ProgramEffect.Irreversible());
    }
}
