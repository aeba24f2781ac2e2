package dev.runbook.prove;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.EtcdTool;
import dev.runbook.model.action.MembershipAction.Through;
import dev.runbook.node.Batch;
import dev.runbook.node.Claim;
import dev.runbook.node.NodeSet;
import dev.runbook.node.etcd.MemberListContract;
import dev.runbook.node.sim.SimBlueprint;
import dev.runbook.node.sim.SimFleet;
import dev.runbook.node.sim.SimHost;
import dev.runbook.node.sim.files.JoiningMember;
import dev.runbook.node.sim.files.LostQuorum;
import dev.runbook.plan.SampleFacts;
import dev.runbook.plan.SamplePlans;
import dev.runbook.survey.ClusterSurvey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runbooks that change members while the others serve keep the invariants in every scenario. */
@Tag("slow")
class MemberRunbooksTest {
    @TempDir
    private Path folder;

    @Test
    void rejoinAfterLostData() throws Exception {
        holds(JoiningMember.LOST.on("etcd3", external()), "rejoin.yml", "member=etcd3");
        holds(JoiningMember.LOST.on("cp3", stacked()), "rejoin.yml", "member=cp3");
    }

    /** Its old data belongs to a member that is removed from the list then, and is moved below a running etcd. */
    @Test
    void aMemberThatStartsBeforeItIsHeldIsFound() throws Exception {
        var start = "  - name: Start it\n    hosts: ${{ inputs.member }}\n    start-etcd:\n\n";
        var add = "  # A learner has no vote";
        var text = Files.readString(Path.of("../../runbooks/rejoin.yml"));
        var early = text.replace(start, "").replace(add, start + add);
        assertThat(early).hasSameSizeAs(text).isNotEqualTo(text);
        var plans = new SamplePlans(folder, JoiningMember.LOST.on("etcd3", external()));

        var plan =
                SamplePlans.planned(plans.plan(Files.writeString(folder.resolve("early.yml"), early), "member=etcd3"));

        assertThat(new Prover(2).prove(plan, _ -> {}).failed())
                .flatMap(Verdict::trace)
                .anyMatch(line -> line.startsWith("VIOLATION: "));
    }

    @Test
    void addMember() throws Exception {
        holds(JoiningMember.NEW.on("etcd3", external()), "add-member.yml", "member=etcd3");
    }

    @Test
    void replaceMember() throws Exception {
        holds(JoiningMember.REPLACEMENT.on("etcd3", external()), "replace-member.yml", "member=etcd3", "gone=gone");
    }

    @Test
    void removeMember() throws Exception {
        holds(external(), "remove-member.yml", "member=etcd3");
        holds(stacked(), "remove-member.yml", "member=cp3");
    }

    @Test
    void downgradeByAMinor() throws Exception {
        holds(stacked("3.7.1"), "downgrade-etcd.yml", "version=3.6.14");
    }

    @Test
    void salvageOfTheDatabaseAlone() throws Exception {
        holds(LostQuorum.of(stacked()), "salvage.yml", "to=" + folder.resolve("salvaged.db"), "database_only=true");
    }

    @Test
    void simulatedMemberListsChangeAsRealOnesDo() throws Exception {
        var node = SimFleet.of(SampleFacts.external()).node("etcd1");
        node.claim(new Claim("r1", 1, "me@here", Instant.EPOCH));
        var live = SampleFacts.external().answers().findFirst().orElseThrow();
        var through = new Through(
                new EtcdTool.OnHost("etcdctl", "/usr/bin/etcdctl"),
                List.of(new EtcdAccess("127.0.0.1", 2379, Optional.empty())));
        var number = new long[] {1};
        MemberListContract.check(
                action -> node.perform(new Batch("r1", 1, number[0]++, List.of(action)), (_, _) -> {})
                        .results()
                        .getFirst(),
                through,
                live.leaderId().orElseThrow());
    }

    private void holds(ClusterFacts facts, String runbook, String... inputs) throws Exception {
        var plan = SamplePlans.planned(new SamplePlans(folder, facts).shipped(runbook, inputs));
        var proof = new Prover(2).prove(plan, _ -> {});
        assertThat(proof.causes().keySet()).flatMap(Verdict::trace).isEmpty();
        assertThat(proof.scenarios()).isGreaterThanOrEqualTo(1_000);
    }

    private static ClusterFacts external() {
        return surveyed(
                List.of(
                        new SimHost("etcd1", "192.0.2.21", true, false),
                        new SimHost("etcd2", "192.0.2.22", true, false),
                        new SimHost("etcd3", "192.0.2.23", true, false),
                        new SimHost("cp8", "192.0.2.18", false, true),
                        new SimHost("cp9", "192.0.2.19", false, true)),
                Map.of("etcd", List.of("etcd1", "etcd2", "etcd3"), "kube_control_plane", List.of("cp8", "cp9")),
                SimBlueprint.USUAL_VERSION);
    }

    private static ClusterFacts stacked() {
        return stacked(SimBlueprint.USUAL_VERSION);
    }

    private static ClusterFacts stacked(String version) {
        var names = List.of("cp1", "cp2", "cp3");
        return surveyed(
                names.stream()
                        .map(name -> new SimHost(name, "192.0.2.1" + name.charAt(2), true, true))
                        .toList(),
                Map.of("etcd", names, "kube_control_plane", names),
                version);
    }

    /** As a survey finds a healthy cluster, with all files. */
    private static ClusterFacts surveyed(List<SimHost> hosts, Map<String, List<String>> groups, String version) {
        var nodes = new SimBlueprint(hosts, version).build(SampleFacts.NOW);
        var time = nodes.cluster().time();
        return switch (ClusterSurvey.survey(new NodeSet(nodes.asNodes()), groups, time)) {
            case ClusterSurvey.Result.Surveyed(var facts) -> facts;
            case ClusterSurvey.Result.Unreachable(var problems, var _) -> throw new AssertionError(problems.toString());
        };
    }
}
