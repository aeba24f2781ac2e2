package dev.runbook.steps.addmember;

import dev.runbook.etcd.config.ConfigProblem;
import dev.runbook.facts.LiveMember.Peer;
import dev.runbook.facts.MemberFacts;
import dev.runbook.model.EtcdTool;
import dev.runbook.model.Problem;
import dev.runbook.model.action.MembershipAction;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;
import dev.runbook.steps.shared.Actions;
import dev.runbook.steps.shared.ConfigEdit;
import dev.runbook.steps.shared.DataLayout;
import dev.runbook.steps.shared.Etcdctl;
import dev.runbook.steps.shared.NoMember;
import dev.runbook.steps.shared.ServingCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The plan of an addition on its host. */
final class AddPlanning {
    private final AddMember.Parameters parameters;
    private final StepContext context;

    AddPlanning(AddMember.Parameters parameters, StepContext context) {
        this.parameters = parameters;
        this.context = context;
    }

    StepPlan plan() {
        var member = context.facts().member();
        if (member.isEmpty()) {
            return new StepPlan.Refused(NoMember.on(
                    context,
                    "no etcd member is configured here, so none can join",
                    "install etcd with its configuration and certificates first; a new kubeadm host gets them from"
                            + " `runbook apply add-member`; where an earlier run removed the"
                            + " member, move etcd.yaml back from /etc/kubernetes/runbook-RUN/manifests"));
        }
        return switch (ServingCluster.without(context, context.host())) {
            case ServingCluster.Found.Refused(Problem problem) -> StepPlan.Refused.because(problem);
            case ServingCluster.Found.Serves(ServingCluster cluster) -> {
                var problems = JoinChecks.check(parameters, context, member.get(), cluster);
                var etcdctl = Etcdctl.find(context.facts(), member.get());
                if (etcdctl.isEmpty()) {
                    problems.add(Problem.on(
                            context.host(),
                            "no-etcdctl",
                            "no etcdctl on the host and no ctr to run the image's, so the member list cannot be"
                                    + " changed",
                            "install etcdctl there (Debian: etcd-client)"));
                }
                yield problems.isEmpty()
                        ? planned(member.get(), cluster, etcdctl.orElseThrow())
                        : new StepPlan.Refused(problems);
            }
        };
    }

    /** Renames and flags first, which a rollback undoes; the member list last. */
    private StepPlan planned(MemberFacts member, ServingCluster cluster, EtcdTool.Plain etcdctl) {
        var leaving = leaving(parameters, member, cluster);
        var initial = cluster.initialCluster(leaving)
                .with(member.name(), member.peerUrls())
                .toString();
        var actions = new Actions(context.state());
        var edit = new ConfigEdit(context, actions);
        try {
            DataLayout.of(member, context.run()).empty(actions);
            edit.member(member.source(), Map.of("initial-cluster", initial, "initial-cluster-state", "existing"));
        } catch (ConfigProblem | IllegalArgumentException e) {
            return StepPlan.Refused.because(Problem.on(
                    context.host(),
                    "cannot-join",
                    "the member cannot be given an empty data folder and the flags to join: " + e.getMessage(),
                    "set --initial-cluster=" + initial + " and --initial-cluster-state=existing by hand, and plan"
                            + " again"));
        }
        var through = cluster.through(member, etcdctl);
        leaving.forEach(
                gone -> actions.add(new MembershipAction.RemoveMember(through, gone.id(), ServingCluster.name(gone))));
        actions.add(new MembershipAction.AddLearner(through, member.name(), member.peerUrls()));
        return new StepPlan.Planned(
                actions.list(),
                Map.of("initial_cluster", initial),
                notes(member, cluster, leaving),
                edit.diffs(),
                List.of(),
                false);
    }

    /** The host's own entry from before, and the member that it replaces. */
    static List<Peer> leaving(AddMember.Parameters parameters, MemberFacts member, ServingCluster cluster) {
        return Stream.concat(
                        cluster.entryOf(member).stream(),
                        parameters.replaces().stream().flatMap(gone -> cluster.named(gone).stream()))
                .distinct()
                .toList();
    }

    private List<String> notes(MemberFacts member, ServingCluster cluster, List<Peer> leaving) {
        var notes = new ArrayList<String>();
        notes.add(cluster.describe());
        leaving.forEach(gone -> notes.add("member " + gone.id() + " (" + ServingCluster.name(gone)
                + ") is away and is removed; a rollback does not add it again, because the cluster tolerates as many"
                + " failures without it"));
        notes.add(member.name() + " joins with a new ID, which etcd derives from the time");
        var during = cluster.quorumWithout(leaving::contains);
        notes.add("before: " + cluster.quorum() + "; while " + member.name() + " is a learner: " + during + "; after: "
                + during.joined());
        return notes;
    }
}
