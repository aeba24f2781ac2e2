package dev.runbook.etcd.operations.restore;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static dev.runbook.etcd.cluster.facts.FactEdits.editHost;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.PathFacts;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.CertificateFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.facts.StartupPrerequisite;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests each problem that blocks a restore in isolation, on one host of an otherwise healthy cluster. */
class PlanRejectionTest {
    private static final ClusterFacts STACKED = SampleFacts.stacked();
    private static final ClusterFacts EXTERNAL = SampleFacts.external();

    @TempDir
    private Path directory;

    /** A test case, consisting of cluster facts that contain one problem and the expected problem code. */
    record ProblemCase(String code, ClusterFacts facts) {
        @Override
        public String toString() {
            return code;
        }
    }

    static Stream<ProblemCase> hosts() {
        return Stream.of(
                new ProblemCase("not-root", editHost(STACKED, "cp2", FactEdits.withUser("sre", 1000))),
                new ProblemCase("no-tool", editHost(STACKED, "cp2", FactEdits.withoutTool("flock"))),
                new ProblemCase(
                        "clock-skew", editHost(STACKED, "cp2", FactEdits.withClockSkew(Duration.ofSeconds(-11)))),
                new ProblemCase(
                        "certificate-expired",
                        editHost(
                                STACKED,
                                "cp2",
                                FactEdits.withCertificate(
                                        new CertificateFacts("/ca.crt", "CN=ca", SampleFacts.NOW, Optional.empty())))),
                new ProblemCase(
                        "fixed-path",
                        editHost(STACKED, "cp2", withImmutablePath("/etc/kubernetes/manifests/etcd.yaml"))),
                new ProblemCase("fixed-path", editHost(EXTERNAL, "etcd2", withImmutablePath("/etc/default"))),
                new ProblemCase("fixed-path", editHost(EXTERNAL, "etcd2", withImmutablePath("/var/lib/etcd"))),
                new ProblemCase("stray-manifest", editHost(STACKED, "cp2", FactEdits.withProblem("stray-manifest"))),
                new ProblemCase(
                        "container-name-conflict",
                        editHost(STACKED, "cp2", FactEdits.withContainer("etcd", "hosted-etcd-0"))),
                new ProblemCase(
                        "kubelet-down", editHost(STACKED, "cp2", FactEdits.withUnit(failedUnit("kubelet.service")))),
                new ProblemCase("no-member", editHost(STACKED, "cp2", FactEdits.withoutMember())),
                new ProblemCase(
                        "alarm", editHost(STACKED, "cp2", withLiveStatus(Map.of("alarms", List.of("NOSPACE a2"))))),
                new ProblemCase("force-new-cluster", editHost(STACKED, "cp2", withFlag("force-new-cluster", "true"))),
                new ProblemCase("force-new-cluster", editHost(EXTERNAL, "etcd2", withFlag("force-new-cluster", "1"))),
                new ProblemCase("quota-too-small", editHost(STACKED, "cp2", withFlag("quota-backend-bytes", "20000"))),
                new ProblemCase(
                        "binary-version-mismatch",
                        editHost(STACKED, "cp2", FactEdits.withImage("registry.k8s.io/etcd:3.4.13-0"))),
                new ProblemCase(
                        "cannot-restart",
                        editHost(
                                STACKED,
                                "cp2",
                                withMissingPrerequisite(new StartupRequirement.RequiredPath(
                                        "etcd",
                                        StartupRequirement.RequiredFileType.FILE,
                                        "/etc/kubernetes/pki/etcd/server.key",
                                        Optional.empty())))),
                new ProblemCase(
                        "cannot-restart",
                        editHost(
                                STACKED,
                                "cp2",
                                withMissingPrerequisite(new StartupRequirement.RequiredImage(
                                        "kube-apiserver", "kube-apiserver:v1", false)))),
                new ProblemCase(
                        "cannot-restart",
                        editHost(
                                STACKED,
                                "cp2",
                                withMissingPrerequisite(new StartupRequirement.RequiredTlsFile(
                                        "etcd", "/peer.crt", Optional.empty())))),
                new ProblemCase(
                        "auth-enabled",
                        editHost(
                                STACKED,
                                "cp2",
                                FactEdits.editMember(member -> FactEdits.copy(
                                        member,
                                        Map.of(
                                                "live",
                                                new MemberStatusResult.UnreachableMemberStatus(
                                                        "etcdserver: user name is empty",
                                                        MemberUnreachableReason.OTHER)))))),
                new ProblemCase(
                        "learner",
                        editHost(STACKED, "cp2", withLiveStatus(Map.of("members", peers("10.0.0.3", true))))),
                new ProblemCase(
                        "member-not-in-inventory",
                        editHost(STACKED, "cp2", withLiveStatus(Map.of("members", peers("10.0.0.4", false))))),
                new ProblemCase(
                        "member-not-in-list",
                        editHost(
                                STACKED,
                                "cp2",
                                withLiveStatus(Map.of(
                                        "members", peers("10.0.0.3", false).subList(2, 3))))),
                new ProblemCase(
                        "api-server-not-in-inventory",
                        editHost(STACKED, "cp2", withLiveStatus(Map.of("apiServers", List.of("10.0.0.4"))))),
                new ProblemCase(
                        "no-space",
                        editHost(
                                STACKED,
                                "cp2",
                                FactEdits.editData(data -> FactEdits.copy(data, Map.of("freeBytes", 1L << 20))))),
                new ProblemCase("no-restore-tool", editHost(STACKED, "cp2", FactEdits.withoutTool("ctr"))),
                new ProblemCase(
                        "snapshot-version-mismatch",
                        editHost(STACKED, "cp2", withLiveStatus(Map.of("version", "3.7.1")))),
                new ProblemCase(
                        "repointed",
                        editHost(
                                EXTERNAL,
                                "etcd2",
                                FactEdits.withWalDir(FactEdits.asMountPoint(SampleFacts.data("/wal", 104))))),
                new ProblemCase(
                        "bad-initial-cluster",
                        editAllHosts(
                                STACKED,
                                FactEdits.editMember(member ->
                                        FactEdits.copy(member, Map.of("peerUrls", List.of("https://10.0.0.1:2380")))))),
                new ProblemCase(
                        "duplicate-name",
                        editAllHosts(
                                STACKED,
                                FactEdits.editMember(member -> FactEdits.copy(member, Map.of("name", "etcd"))))));
    }

    private static java.util.function.UnaryOperator<dev.runbook.etcd.cluster.facts.HostFacts> withLiveStatus(
            Map<String, ?> changes) {
        return FactEdits.editLiveStatus(answers -> FactEdits.copy(answers, changes));
    }

    private static java.util.function.UnaryOperator<dev.runbook.etcd.cluster.facts.HostFacts> withMissingPrerequisite(
            StartupRequirement need) {
        return host -> FactEdits.copy(
                host,
                Map.of(
                        "start",
                        Optional.of(List.of(new StartupPrerequisite(need, Optional.of("the path does not exist"))))));
    }

    private static java.util.function.UnaryOperator<dev.runbook.etcd.cluster.facts.HostFacts> withFlag(
            String name, String value) {
        return FactEdits.editMember(member -> {
            var flags = new HashMap<>(member.flags());
            flags.put(name, value);
            return FactEdits.copy(member, Map.of("flags", flags));
        });
    }

    private static UnaryOperator<HostFacts> withImmutablePath(String path) {
        var immutable = new PathFacts(path, path, Optional.of(HostQueryResult.ReadOnlyPathReason.IMMUTABLE));
        return host -> FactEdits.copy(host, Map.of("paths", Optional.of(List.of(immutable))));
    }

    private static List<MemberStatusResult.ClusterMember> peers(String third, boolean learner) {
        return Stream.of("10.0.0.1", "10.0.0.2", third)
                .map(address -> new MemberStatusResult.ClusterMember(
                        "x", "x", List.of("https://" + address + ":2380"), learner))
                .toList();
    }

    private static SystemdUnitFacts failedUnit(String unit) {
        return new SystemdUnitFacts(unit, Map.of("LoadState", "loaded", "ActiveState", "failed"), false);
    }

    @ParameterizedTest
    @MethodSource("hosts")
    void reportsExpectedProblemCodeForEachFaultyCluster(ProblemCase problemCase) throws IOException {
        var plans = new SamplePlans(directory, problemCase.facts());
        assertThat(problemCodes(plans.planBundled("restore.yml", plans.snapshotInput())))
                .contains(problemCase.code());
    }

    @Test
    void reportsAllAlarmsOfAHostInOneWarning() throws IOException {
        var facts = editHost(STACKED, "cp2", withLiveStatus(Map.of("alarms", List.of("NOSPACE a2", "NOSPACE a1"))));
        var plans = new SamplePlans(directory, facts);

        var plan = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));

        assertThat(plan.warnings())
                .filteredOn(warning -> warning.code().equals("alarm"))
                .extracting(warning -> warning.summary())
                .containsExactly("alarms NOSPACE a1, NOSPACE a2 are active");
    }

    @Test
    void rejectsFaultyKmsPluginOnlyWhileAnApiServerIsServing() throws IOException {
        var plugin = new StartupRequirement.RequiredKmsPlugin("vault", "v2", "/run/kms", Duration.ofSeconds(3));
        var serving = editAllHosts(STACKED, withMissingPrerequisite(plugin));
        var plans = new SamplePlans(directory, serving);
        assertThat(problemCodes(plans.planBundled("restore.yml", plans.snapshotInput())))
                .containsOnly("cannot-restart");

        UnaryOperator<HostFacts> stopApiServer = host -> FactEdits.copy(
                host,
                Map.of(
                        "containers",
                        host.containers().stream()
                                .filter(it -> !it.name().equals("kube-apiserver"))
                                .toList()));
        for (var outage : List.of(stopApiServer, FactEdits.withUnreachableMember())) {
            var down = new SamplePlans(directory, editAllHosts(serving, outage));
            assertThat(SamplePlans.requirePlan(down.planBundled("restore.yml", down.snapshotInput()))
                            .warnings())
                    .filteredOn(warning -> warning.code().equals("cannot-restart"))
                    .hasSize(3);
        }
    }

    @Test
    void acceptsHealthyCluster() throws IOException {
        for (var facts : List.of(STACKED, EXTERNAL)) {
            var plans = new SamplePlans(directory, facts);
            assertThat(problemCodes(plans.planBundled("restore.yml", plans.snapshotInput())))
                    .isEmpty();
        }
    }

    @Test
    void reportsIncompatibleSnapshot() throws IOException {
        assertThat(codesForRestore(Map.of("alarms", List.of("NOSPACE a1")))).containsOnly("snapshot-has-alarms");
        assertThat(codesForRestore(Map.of("peerUrls", List.of("https://10.9.9.9:2380"))))
                .containsOnly("snapshot-member-mismatch");
        assertThat(codesForRestore(Map.of("trailer", false))).containsOnly("no-hash");
        assertThat(codesForRestore(Map.of("clusterVersion", Optional.of("3.6.0"))))
                .containsOnly("snapshot-version-mismatch");
        assertThat(codesForRestore(Map.of("storageVersion", Optional.of("3.6.0"))))
                .containsOnly("snapshot-version-mismatch");
        assertThat(codesForRestore(Map.of("clusterVersion", Optional.of("3.3.0"))))
                .containsOnly("snapshot-version-mismatch");
        assertThat(codesForRestore(Map.of("clusterVersion", Optional.of("3.0.0"))))
                .isEmpty();
        assertThat(codesForRestore(Map.of("clusterVersion", Optional.of("3.4.0"))))
                .containsOnly("snapshot-version-older");
        assertThat(codesForSnapshotLeftovers(Optional.of("3.4.0"), false, List.of(), List.of()))
                .containsOnly("snapshot-has-downgrade");
        assertThat(codesForSnapshotLeftovers(Optional.empty(), true, List.of(), List.of()))
                .containsOnly("snapshot-has-auth");
        assertThat(codesForSnapshotLeftovers(Optional.empty(), false, List.of("http://a:2380"), List.of()))
                .isEmpty();
        assertThat(codesForSnapshotLeftovers(Optional.empty(), false, List.of(), List.of("http://a:2380")))
                .containsOnly("snapshot-has-removed-members");
        var plans = new SamplePlans(directory, STACKED);
        assertThat(problemCodes(plans.planBundled("restore.yml", "snapshot=/nowhere.db")))
                .containsOnly("bad-snapshot");
    }

    private List<String> codesForSnapshotLeftovers(
            Optional<String> downgrade, boolean auth, List<String> learners, List<String> zombies) throws IOException {
        return codesForRestore(
                Map.of("leftovers", new SnapshotFacts.AuthAndMembershipState(downgrade, auth, learners, zombies)));
    }

    /** etcd compares the space in use with its quota, which defaults to 2 GiB. A negative value disables the quota. */
    @Test
    void comparesSnapshotSizeWithQuotaOfEveryMember() throws IOException {
        assertThat(quotaProblemSeverities("", 2L << 30)).containsExactly("ERROR", "ERROR", "ERROR");
        assertThat(quotaProblemSeverities("0", 1_900_000_000L)).containsExactly("WARNING", "WARNING", "WARNING");
        assertThat(quotaProblemSeverities("0", 1_700_000_000L)).isEmpty();
        assertThat(quotaProblemSeverities("-1", 1L << 40)).isEmpty();
        assertThat(quotaProblemSeverities("8_589_934_592", 6L << 30)).isEmpty();
        assertThat(quotaProblemSeverities("8589934592", 8L << 30)).containsExactly("ERROR", "ERROR", "ERROR");
        assertThat(quotaProblemSeverities("0x100000", 500_000)).isEmpty();
    }

    @Test
    void rejectsSnapshotThatNearlyFillsQuota() throws IOException {
        assertThat(quotaProblemSeverities("25165824", 18_700_000)).containsExactly("ERROR", "ERROR", "ERROR");
        assertThat(quotaProblemSeverities("50331648", 18_700_000)).isEmpty();
        assertThat(quotaProblemSeverities("0", 2_100_000_000L)).containsExactly("ERROR", "ERROR", "ERROR");
    }

    private List<String> quotaProblemSeverities(String flag, long used) throws IOException {
        var facts = flag.isEmpty() ? STACKED : editAllHosts(STACKED, withFlag("quota-backend-bytes", flag));
        var plans = new SamplePlans(directory, facts)
                .withSnapshot(found -> FactEdits.copy(found, Map.of("usedBytes", used)));
        var result = plans.planBundled("restore.yml", plans.snapshotInput());
        var problems = result instanceof Planner.PlanningResult.SuccessfulPlan(var plan)
                ? plan.warnings()
                : ((Planner.PlanningResult.RejectedPlan) result).problems();
        assertThat(problems).allSatisfy(problem -> assertThat(problem.code()).isEqualTo("quota-too-small"));
        return problems.stream().map(problem -> problem.severity().name()).toList();
    }

    private List<String> codesForRestore(Map<String, ?> changes) throws IOException {
        var plans = new SamplePlans(directory, STACKED).withSnapshot(found -> FactEdits.copy(found, changes));
        return problemCodes(plans.planBundled("restore.yml", plans.snapshotInput()));
    }

    /** Without quorum, a surviving member responds but has no leader. This is the main use case for a restore. */
    @Test
    void allowsRestoreWhenOnlyReachableMemberHasNoLeader() throws IOException {
        var facts = editHost(
                editAllHosts(STACKED, FactEdits.withUnreachableMember()),
                "cp2",
                FactEdits.editMember(member -> FactEdits.copy(
                        member,
                        Map.of(
                                "live",
                                new MemberStatusResult.ReachableMemberStatus(
                                        "a2",
                                        "c1",
                                        Optional.empty(),
                                        "3.5.16",
                                        500,
                                        List.of(),
                                        List.of(),
                                        List.of(),
                                        Optional.empty())))));
        var plans = new SamplePlans(directory, facts);
        assertThat(problemCodes(plans.planBundled("restore.yml", plans.snapshotInput())))
                .isEmpty();
    }

    @Test
    void reportsStepsWithUnmetPreconditions() throws IOException {
        var plans = new SamplePlans(directory, STACKED);
        assertThat(problemCodes(plans.planSteps("- switch-data:"))).containsOnly("nothing-prepared");
        assertThat(problemCodes(plans.planSteps("- start-etcd:"))).containsOnly("not-stopped");
        assertThat(problemCodes(new SamplePlans(directory, editAllHosts(STACKED, FactEdits.withUnreachableMember()))
                        .planSteps("- snapshot:")))
                .containsOnly("no-member-reachable");
        assertThat(problemCodes(plans.planSteps("- patch-manifest: {host_paths: {no-such-volume: /x}}")))
                .containsOnly("cannot-edit");
        assertThat(problemCodes(plans.planSteps("- copy: {src: no-such-file, dest: /etc/x}")))
                .containsOnly("no-such-file");
        assertThat(problemCodes(new SamplePlans(directory, EXTERNAL).planSteps("- stop-etcd:")))
                .containsOnly("no-member");
        assertThat(problemCodes(new SamplePlans(directory, EXTERNAL).planSteps("- snapshot: {via: node}")))
                .containsOnly("no-etcdctl");
    }

    /** The snapshot must not fill the disk, because the journal is stored on the same disk. */
    @Test
    void reportsInsufficientSpaceForSnapshotOnController() throws IOException {
        var facts = editAllHosts(
                STACKED, FactEdits.editData(data -> FactEdits.copy(data, Map.of("databaseBytes", Long.MAX_VALUE))));
        var refused = new SamplePlans(directory, facts).planSteps("- snapshot:");
        assertThat(problemCodes(refused)).containsExactly("no-space");
        assertThat(new SamplePlans(directory, facts).planSteps("- snapshot: {allow: [no-space]}"))
                .isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);
    }

    @Test
    void reportsMemberThatNoStepTargets() throws IOException {
        var groups = Map.of("etcd", List.of("cp1", "cp2", "cp3", "cp4"), "kube_control_plane", List.of("cp1"));
        var facts = new ClusterFacts(
                editAllHosts(STACKED, FactEdits.withUnreachableMember()).hosts(), groups);
        assertThat(problemCodes(new SamplePlans(directory, facts).planSteps("- preflight:\n  hosts: cp1")))
                .containsOnly("member-excluded");
    }

    /** Two problems with the same code on the same host are reported separately. */
    @Test
    void reportsEveryProblemOnSameHost() throws IOException {
        var facts =
                editHost(editHost(STACKED, "cp2", FactEdits.withoutTool("flock")), "cp2", FactEdits.withoutTool("dd"));
        var plans = new SamplePlans(directory, facts);
        assertThat(problemCodes(plans.planBundled("restore.yml", plans.snapshotInput())))
                .containsExactly("no-tool", "no-tool");
    }

    @Test
    void reportsProblemAsWarningWhenItsCodeIsAllowed() throws IOException {
        var facts = editHost(STACKED, "cp2", FactEdits.withoutTool("flock"));
        var plan =
                SamplePlans.requirePlan(new SamplePlans(directory, facts).planSteps("- preflight: {allow: [no-tool]}"));
        assertThat(plan.warnings()).extracting(Problem::code).containsExactly("no-tool");
        assertThat(plan.hasChanges()).isFalse();
    }

    private static List<String> problemCodes(Planner.PlanningResult result) {
        return switch (result) {
            case Planner.PlanningResult.SuccessfulPlan(var plan) ->
                plan.warnings().stream().map(Problem::code).toList();
            case Planner.PlanningResult.RejectedPlan(var problems) ->
                problems.stream().map(Problem::code).toList();
        };
    }

    @Test
    void plansMoreThanOneThousandSteps() throws IOException {
        var step = "- command: {argv: [\"true\"], read_only: true}\n";
        assertThat(new SamplePlans(directory, STACKED).planSteps(step.repeat(1200)))
                .isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class);
    }
}
