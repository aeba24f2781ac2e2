package dev.runbook.etcd.operations;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;

import dev.runbook.GoldenFiles;
import dev.runbook.Repository;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.text.ProblemFormatter;
import dev.runbook.engine.runtime.facts.FileFacts;
import dev.runbook.engine.runtime.plan.FullPlanText;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the text of complete plans with golden files. Each case consists of facts, which are defined here, and a
 * runbook. The runbook is either a shipped one or runbook.yml in the case's directory under {@code plan/cases}, which
 * also contains expected.txt.
 */
class PlanCasesTest {
    private static final Path CASES = Path.of("src/test/resources/plan/cases").toAbsolutePath();
    private static final Path SHIPPED = Repository.ROOT.resolve("runbooks");

    @TempDir
    private Path tempDirectory;

    record Case(String name, ClusterFacts facts, Optional<String> shipped, String snapshot) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Case> cases() {
        return Stream.of(
                bundledRunbookCase("restore-stacked", SampleFacts.stacked(), "restore.yml"),
                bundledRunbookCase("restore-external", SampleFacts.external(), "restore.yml"),
                bundledRunbookCase("backup-stacked", SampleFacts.stacked(), "backup.yml"),
                bundledRunbookCase("drill-stacked", SampleFacts.stacked(), "drill.yml"),
                bundledRunbookCase("drill-external", withEtcdctl(SampleFacts.external()), "drill.yml"),
                bundledRunbookCase(
                        "drill-on-a-spare-host",
                        FactEdits.editHost(
                                FactEdits.editHost(
                                        FactEdits.editHost(
                                                withEtcdctl(SampleFacts.external()),
                                                "etcd3",
                                                FactEdits.withoutMember()),
                                        "etcd3",
                                        FactEdits.withTool("etcd", "etcd Version: 3.5.16")),
                                "etcd3",
                                FactEdits.withTool("etcdutl", "etcdutl version: 3.5.16")),
                        "drill.yml"),
                bundledRunbookCase(
                        "restore-on-a-mount-point",
                        editAllHosts(SampleFacts.stacked(), FactEdits.editData(FactEdits::asMountPoint)),
                        "restore.yml"),
                bundledRunbookCase(
                        "restore-with-separate-wal",
                        editAllHosts(
                                SampleFacts.external(),
                                FactEdits.withWalDir(SampleFacts.data("/var/lib/etcd-wal", 104))),
                        "restore.yml"),
                bundledRunbookCase(
                        "restore-one-member-of-another-owner",
                        editAllHosts(
                                SampleFacts.stacked(1), FactEdits.editData(_ -> SampleFacts.data("/srv/etcd", 2379))),
                        "restore.yml"),
                bundledRunbookCase("restore-five-members", SampleFacts.stacked(5), "restore.yml"),
                bundledRunbookCase("restore-with-separate-api-server", withApiServerOnlyHost(), "restore.yml"),
                bundledRunbookCase(
                        "restore-of-k3s", editAllHosts(SampleFacts.stacked(), PlanCasesTest::asK3sHost), "restore.yml"),
                bundledRunbookCase(
                        "restore-of-dead-members",
                        FactEdits.editHost(
                                editAllHosts(SampleFacts.stacked(), FactEdits.withUnreachableMember()),
                                "cp3",
                                FactEdits.editData(FactEdits::asMissing)),
                        "restore.yml"),
                bundledRunbookCase(
                        "restore-without-a-dead-host",
                        SampleFacts.stacked().withUnreachableHosts(Set.of("cp3")),
                        "restore.yml"),
                bundledRunbookCase(
                        "restore-without-most-members",
                        editAllHosts(SampleFacts.external(), PlanCasesTest::withAllEtcdServers)
                                .withUnreachableHosts(Set.of("etcd2", "etcd3")),
                        "restore.yml"),
                bundledRunbookCase(
                        "restore-with-ipv6-peers",
                        editAllHosts(SampleFacts.external(), PlanCasesTest::withIpv6AndOtherNames),
                        "restore.yml"),
                new Case(
                        "restore-etcd-3.4",
                        editAllHosts(SampleFacts.external(), PlanCasesTest::withEtcd34),
                        Optional.of("restore.yml"),
                        "etcd-3.4.23-mixed"),
                new Case(
                        "restore-of-an-accepted-alarm",
                        editAllHosts(SampleFacts.external(), PlanCasesTest::withEtcd34),
                        Optional.empty(),
                        "etcd-3.4.23-alarm"),
                customRunbookCase("keep-kubelet", SampleFacts.stacked()),
                customRunbookCase(
                        "pods-start-sequentially",
                        editAllHosts(
                                SampleFacts.stacked(),
                                FactEdits.withFlag("feature-gates", "InitialCorruptCheck=true"))),
                customRunbookCase(
                        "units-start-sequentially",
                        editAllHosts(
                                SampleFacts.external(),
                                FactEdits.withFlag("experimental-initial-corrupt-check", "true"))),
                customRunbookCase(
                        "flags-on-the-command-line",
                        editAllHosts(
                                SampleFacts.external(),
                                withExecStartFlags("--name=x", "--initial-cluster", "x=https://x:2380"))),
                customRunbookCase("flags-in-a-config-file", editAllHosts(SampleFacts.external(), withConfigFile())),
                customRunbookCase("manifest-edits", SampleFacts.stacked()),
                customRunbookCase("small-steps-on-pods", SampleFacts.stacked()),
                customRunbookCase("fetch-and-confirm", SampleFacts.external()),
                customRunbookCase(
                        "api-servers-rolling-restart",
                        editAllHosts(SampleFacts.external(), PlanCasesTest::withAllEtcdServers)),
                customRunbookCase(
                        "limits-for-metrics",
                        FactEdits.editHost(
                                SampleFacts.external(),
                                "etcd2",
                                FactEdits.withFlag("listen-client-http-urls", "http://0.0.0.0:2381"))),
                customRunbookCase("backup-pki-stacked", SampleFacts.stacked()),
                customRunbookCase("backup-pki-external", SampleFacts.external()),
                customRunbookCase(
                        "backup-pki-refused",
                        FactEdits.editHost(SampleFacts.stacked(), "cp2", withoutEncryptionConfig())),
                customRunbookCase(
                        "small-steps-on-units",
                        FactEdits.editHost(
                                SampleFacts.external(),
                                "etcd1",
                                FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16"))));
    }

    private static Case bundledRunbookCase(String name, ClusterFacts facts, String runbook) {
        return new Case(name, facts, Optional.of(runbook), "etcd-3.5.16-mixed");
    }

    private static Case customRunbookCase(String name, ClusterFacts facts) {
        return new Case(name, facts, Optional.empty(), "etcd-3.5.16-mixed");
    }

    /**
     * Returns a change to the host facts that moves the etcd flags into the unit's ExecStart and removes the
     * environment files.
     */
    private static UnaryOperator<HostFacts> withExecStartFlags(String... flags) {
        var unit = new SystemdUnitFacts(
                "etcd.service",
                Map.of(
                        "LoadState", "loaded",
                        "ActiveState", "active",
                        "ExecStart",
                                "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd " + String.join(" ", flags)
                                        + " ; ignore_errors=no ; start_time=[n/a] ; }"),
                true);
        return host -> host.member().isEmpty()
                ? host
                : FactEdits.withSource(
                                new MemberConfigSource.SystemdUnitSource("etcd.service", List.of(), Optional.empty()))
                        .apply(FactEdits.withUnit(unit).apply(host));
    }

    private static UnaryOperator<HostFacts> withoutEncryptionConfig() {
        var need = new StartupRequirement.RequiredPath(
                "kube-apiserver",
                StartupRequirement.RequiredFileType.FILE,
                "/etc/kubernetes/enc.yaml",
                Optional.empty());
        return host -> FactEdits.copy(
                host,
                Map.of(
                        "start",
                        Optional.of(List.of(new StartupPrerequisite(need, Optional.of("the path does not exist"))))));
    }

    private static UnaryOperator<HostFacts> withConfigFile() {
        var file = new FileFacts(
                "/etc/etcd/etcd.yml",
                "# ours\nname: etcd\ninitial-cluster: etcd=https://x:2380   # alone\n",
                new PathAttributes("0640", 0, 104));
        return FactEdits.withSource(
                new MemberConfigSource.SystemdUnitSource("etcd.service", List.of(), Optional.of(file)));
    }

    /** Returns a cluster with three stacked hosts and one control-plane host that runs no member. */
    private static ClusterFacts withApiServerOnlyHost() {
        var hosts = new LinkedHashMap<>(SampleFacts.stacked().hosts());
        hosts.put("cp8", SampleFacts.external().of("cp8"));
        return new ClusterFacts(
                hosts, Map.of("etcd", List.of("cp1", "cp2", "cp3"), "kube_control_plane", List.copyOf(hosts.keySet())));
    }

    /** Returns the facts that are gathered from a K3s host. */
    private static HostFacts asK3sHost(HostFacts host) {
        var problem = Problem.onHost(
                host.host(),
                "unsupported-distribution",
                "this host runs K3s",
                "restore it with `k3s server --cluster-reset --cluster-reset-restore-path=SNAPSHOT`");
        return FactEdits.withoutMember()
                .apply(FactEdits.copy(host, Map.of("manifests", Optional.empty()))
                        .withProblems(List.of(problem)));
    }

    private static HostFacts withAllEtcdServers(HostFacts host) {
        var servers = "- kube-apiserver\n    - --etcd-servers=https://10.0.0.1:2379,https://10.0.0.2:2379,"
                + "https://10.0.0.3:2379\n";
        return FactEdits.replaceInManifests("- kube-apiserver\n", servers).apply(host);
    }

    /** Gives the members IPv6 peer URLs and names that differ from their host names. */
    private static HostFacts withIpv6AndOtherNames(HostFacts host) {
        UnaryOperator<String> ipv6 = url -> url.replaceFirst("10\\.0\\.0\\.(\\d+)", "[fd00::$1]");
        UnaryOperator<HostFacts> live = FactEdits.editLiveStatus(answers -> FactEdits.copy(
                answers,
                Map.of(
                        "members",
                        answers.members().stream()
                                .map(peer -> FactEdits.copy(
                                        peer,
                                        Map.of(
                                                "peerUrls",
                                                peer.peerUrls().stream()
                                                        .map(ipv6)
                                                        .toList())))
                                .toList())));
        return FactEdits.editMember(member -> FactEdits.copy(
                        member,
                        Map.of(
                                "name",
                                "infra-" + member.name(),
                                "peerUrls",
                                member.peerUrls().stream().map(ipv6).toList())))
                .apply(live.apply(host));
    }

    private static HostFacts withEtcd34(HostFacts host) {
        return FactEdits.editLiveStatus(answers -> FactEdits.copy(answers, Map.of("version", "3.4.23")))
                .apply(FactEdits.withTool("etcdctl", "etcdctl version: 3.4.23").apply(host));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void rendersPlanThatMatchesGoldenFile(Case example) throws IOException {
        var plans = new SamplePlans(tempDirectory, example.facts(), example.snapshot());
        var runbook = example.shipped().map(SHIPPED::resolve).orElse(CASES.resolve(example.name() + "/runbook.yml"));
        var value = Files.readString(runbook).contains("inputs.to") ? "to=/backups/etcd.db" : plans.snapshotInput();
        var text = switch (plans.plan(runbook, value)) {
            case Planner.PlanningResult.RejectedPlan(var problems) -> ProblemFormatter.formatProblems(problems, false);
            case Planner.PlanningResult.SuccessfulPlan(var plan) ->
                ProblemFormatter.formatProblems(plan.warnings(), false) + FullPlanText.render(plan) + "\n";
        };
        GoldenFiles.assertMatches(
                "plan/cases/" + example.name() + "/expected.txt", text.replace(tempDirectory.toString(), "FOLDER"));
    }

    private static ClusterFacts withEtcdctl(ClusterFacts facts) {
        return editAllHosts(facts, FactEdits.withTool("etcdctl", "etcdctl version: 3.5.16"));
    }
}
