package dev.runbook.etcd.operations;

import static dev.runbook.etcd.cluster.facts.FactEdits.editAllHosts;
import static dev.runbook.etcd.cluster.facts.FactEdits.editHost;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.CertificateFacts;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.FactEdits;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.snapshot.SnapshotFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the hints of rejected plans, and that planning succeeds once a hint has been followed. */
class PlanHintsTest {
    private static final ClusterFacts STACKED = SampleFacts.stacked();
    private static final String KEY_PERMISSION_ERROR =
            "/pki/key: head: cannot open '/pki/key' for reading: Permission denied";

    @TempDir
    private Path directory;

    private Planner.PlanningResult planSteps(ClusterFacts facts, String steps) throws IOException {
        return new SamplePlans(directory, facts).planSteps(steps);
    }

    private static Problem findProblem(Planner.PlanningResult result, String code) {
        var found = ((Planner.PlanningResult.RejectedPlan) result)
                .problems().stream()
                        .filter(problem -> problem.code().equals(code))
                        .toList();
        assertThat(found).as(result.toString()).isNotEmpty();
        return found.getFirst();
    }

    @Test
    void advisesRenamingContainerOfSecondStaticPod() throws IOException {
        var facts = editAllHosts(STACKED, host -> {
            var containers = FactEdits.withContainer("etcd", "etcd-events-" + host.host())
                    .apply(host)
                    .containers()
                    .reversed();
            var directory =
                    FactEdits.copy(host.manifests().orElseThrow(), Map.of("otherFiles", List.of("events.yaml")));
            return FactEdits.copy(host, Map.of("containers", containers, "manifests", Optional.of(directory)));
        });

        assertThat(findProblem(planSteps(facts, "- preflight:"), "container-name-conflict")
                        .next())
                .contains("give the container a name other than etcd")
                .doesNotContain("kubectl");
        assertThat(ControlPlaneComponent.findNodeName(facts.of("cp1").containers()))
                .contains("cp1");
        assertThat(ControlPlaneComponent.findContainer(facts.of("cp1"), "etcd")
                        .orElseThrow()
                        .pod())
                .isEqualTo("etcd-cp1");

        var others = facts.of("cp1").containers().stream()
                .filter(it -> !it.pod().equals("etcd-cp1"))
                .toList();
        assertThat(ControlPlaneComponent.findContainer(
                        FactEdits.copy(facts.of("cp1"), Map.of("containers", others)), "etcd"))
                .isEmpty();
    }

    @Test
    void keepsFileNameWhenMovingManifest() throws IOException {
        var plan = SamplePlans.requirePlan(planSteps(
                editAllHosts(STACKED, FactEdits.withRenamedManifest("etcd", "etcd.manifest")), "- stop-etcd:"));
        assertThat(plan.toString()).contains("runbook-20260102-030405-abcd/manifests/etcd.manifest");
    }

    @Test
    void exposesStepOutputToAllHostsExceptThoseSkippedByWhenClause() throws IOException {
        var steps = """
            - {id: saved, snapshot: {to: /backups/etcd.db}, %s}
            - {command: {argv: [ls, "{{ steps.saved.path }}"], read_only: true}, hosts: cp3}
            """;

        SamplePlans.requirePlan(planSteps(STACKED, steps.formatted("hosts: cp2")));
        var skipped = planSteps(STACKED, steps.formatted("when: inventory_hostname == 'cp2'"));
        assertThat(findProblem(skipped, "missing-value").summary())
                .isEqualTo("steps.saved.path has no value on host cp3");
    }

    /** The condition skips the step on every host, so the hint must not suggest run_once. */
    @Test
    void explainsMissingOutputOfStepSkippedOnAllHosts() throws IOException {
        var save = """
            - id: saved
              when: inventory_hostname == "%s"
              allow: [{rule: RB205, reason: may do nothing}]
              snapshot: {to: /backups/etcd.db}
            - command: {argv: [ls, "{{ steps.saved.path }}"], read_only: true}%s\
            """;
        var advice = findProblem(planSteps(STACKED, save.formatted("cp9", "")), "missing-value");
        assertThat(advice.next())
                .isEqualTo("the referenced step was skipped; change its \"hosts\" or \"when\" field, or use"
                        + " the same \"when\" condition for this step");
        SamplePlans.requirePlan(planSteps(STACKED, save.formatted("cp2", "\n  when: inventory_hostname == \"cp2\"")));
        SamplePlans.requirePlan(planSteps(STACKED, save.formatted("cp9", "\n  when: inventory_hostname == \"cp9\"")));
    }

    /** The step would normally run on cp1, but its "when" condition excludes that host. */
    @Test
    void runsSingleHostStepOnHostThatMatchesCondition() throws IOException {
        var plan = SamplePlans.requirePlan(
                planSteps(STACKED, "- when: inventory_hostname == \"cp3\"\n  snapshot: {to: /backups/etcd.db}"));
        assertThat(plan.steps().getFirst().actionsOn("cp3")).hasSize(1);
        assertThat(plan.steps().getFirst().actionsOn("cp1")).isEmpty();
    }

    @Test
    void suggestsPrivilegeEscalationWhenUserCannotReadKeys() throws IOException {
        UnaryOperator<HostFacts> unreadableKey =
                host -> FactEdits.withUnreachableMember(KEY_PERMISSION_ERROR, MemberUnreachableReason.TLS)
                        .apply(FactEdits.withUser("sre", 1000).apply(host));
        var facts = editAllHosts(STACKED, unreadableKey);
        var become = "set `ansible_become: true` for this host, or log in as root";
        assertThat(findProblem(planSteps(facts, "- verify: {members: quorum}"), "no-member-reachable")
                        .next())
                .isEqualTo(become);
        assertThat(findProblem(planSteps(facts, "- snapshot:"), "no-member-reachable")
                        .next())
                .isEqualTo(become);
        assertThat(findProblem(planSteps(facts, "- verify:"), "member-query-failed")
                        .next())
                .isEqualTo(become);
        var root = editAllHosts(
                STACKED, FactEdits.withUnreachableMember(KEY_PERMISSION_ERROR, MemberUnreachableReason.TLS));
        assertThat(findProblem(planSteps(root, "- verify:"), "member-query-failed")
                        .next())
                .contains("certificates");
    }

    /** Only the root role may query etcd's member list, alarms and HashKV, so read permission is not enough. */
    @Test
    void suggestsGrantingRootRoleWhenAccessIsDenied() throws IOException {
        var path = STACKED.of("cp1")
                .member()
                .orElseThrow()
                .access()
                .tls()
                .orElseThrow()
                .identity()
                .orElseThrow();
        var facts = editAllHosts(
                editAllHosts(STACKED, FactEdits.withFlag("client-cert-auth", "true")),
                host -> FactEdits.withUnreachableMember(
                                "etcd denies access: etcdserver: permission denied", MemberUnreachableReason.DENIED)
                        .apply(FactEdits.withCertificate(new CertificateFacts(
                                        path.certificate(),
                                        "CN=ops,O=x",
                                        Instant.parse("2030-01-01T00:00:00Z"),
                                        Optional.empty()))
                                .apply(host)));
        var refused = planSteps(facts, "- preflight:");
        assertThat(findProblem(refused, "auth-enabled").next())
                .contains("root role to the user named in the certificate CN (ops)", "user grant-role CN root");
        assertThat(findProblem(refused, "member-query-failed").next()).contains("user grant-role CN root");
    }

    @Test
    void suggestsDisablingAuthenticationWhenCertificatesIdentifyNoUser() throws IOException {
        var facts = editAllHosts(
                editAllHosts(STACKED, FactEdits.withFlag("client-cert-auth", "false")),
                FactEdits.withUnreachableMember(
                        "etcd denies access: etcdserver: user name is empty", MemberUnreachableReason.DENIED));
        var refused = planSteps(facts, "- preflight:");
        for (var code : List.of("auth-enabled", "member-query-failed")) {
            assertThat(findProblem(refused, code).next())
                    .contains("auth disable")
                    .doesNotContain("grant-role");
        }
    }

    @Test
    void acceptsAuthEnabledSnapshotOnlyIfCertificatesIdentifyUser() throws IOException {
        SamplePlans.requirePlan(
                restoreAcceptingAuthentication(editAllHosts(STACKED, FactEdits.withFlag("client-cert-auth", "true"))));
        var refused =
                restoreAcceptingAuthentication(editAllHosts(STACKED, FactEdits.withFlag("client-cert-auth", "false")));
        assertThat(findProblem(refused, "snapshot-has-auth").isError()).isTrue();
    }

    private Planner.PlanningResult restoreAcceptingAuthentication(ClusterFacts facts) throws IOException {
        var leftovers = new SnapshotFacts.AuthAndMembershipState(Optional.empty(), true, List.of(), List.of());
        var plans = new SamplePlans(directory, facts)
                .withSnapshot(found -> FactEdits.copy(found, Map.of("leftovers", leftovers)));
        return plans.planBundled("restore.yml", plans.snapshotInput(), "allow=snapshot-has-auth");
    }

    /**
     * The host is already in the inventory, and its etcd member is in the member list that the other members report.
     */
    @Test
    void suggestsFixingHostWhenMemberConfigurationIsUnknown() throws IOException {
        var facts = editHost(
                STACKED,
                "cp2",
                host -> FactEdits.copy(
                        host,
                        Map.of(
                                "member",
                                Optional.empty(),
                                "problems",
                                List.of(Problem.onHost("cp2", "relative-data-dir", "relative", "absolute")))));
        assertThat(findProblem(planSteps(facts, "- preflight:"), "member-not-in-inventory")
                        .next())
                .startsWith("first fix the unreadable member configuration on cp2");
    }

    private static ClusterFacts externalFactsWithDropIn(String command, String dropIn) {
        return editAllHosts(SampleFacts.external(), host -> {
            if (host.member().isEmpty()) {
                return host;
            }
            var properties = new LinkedHashMap<>(
                    Objects.requireNonNull(host.units().get("etcd.service")).properties());
            properties.put(
                    "ExecStart",
                    "{ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd" + command
                            + " ; ignore_errors=no ; start_time=[n/a] ; }");
            properties.put("DropInPaths", "/etc/systemd/system/etcd.service.d/" + dropIn);
            return FactEdits.withUnit(new SystemdUnitFacts("etcd.service", properties, true))
                    .apply(host);
        });
    }

    @Test
    void suggestsRenamingDropInThatWouldOverrideChange() throws IOException {
        var edit = "- {hosts: etcd, patch-manifest: {flags: {heartbeat-interval: \"200\"}}}";
        var flag = " --heartbeat-interval=150";
        assertThat(findProblem(planSteps(externalFactsWithDropIn(flag, "zzzz.conf"), edit), "cannot-edit")
                        .next())
                .contains("starts with a digit", "systemctl daemon-reload");
        SamplePlans.requirePlan(planSteps(externalFactsWithDropIn(flag, "50-zzzz.conf"), edit));
        // No systemd drop-in is needed for a setting that is written to the unit's environment file.
        SamplePlans.requirePlan(planSteps(externalFactsWithDropIn("", "zzzz.conf"), edit));
    }

    @Test
    void warnsThatSnapshotsLackV2Keys() throws IOException {
        var plans = new SamplePlans(
                directory, FactEdits.editAllHosts(SampleFacts.external(), FactEdits.withFlag("enable-v2", "true")));
        for (var planned : List.of(
                plans.planBundled("restore.yml", plans.snapshotInput()),
                plans.planBundled("backup.yml", "to=" + directory.resolve("new.db")))) {
            assertThat(SamplePlans.requirePlan(planned).warnings())
                    .map(Problem::code)
                    .containsOnlyOnce("v2-keys-not-in-snapshot");
        }
    }

    @Test
    void releasesOnlyTheLeaderLeasesUnderTheEtcdPrefix() throws IOException {
        var prefix = FactEdits.replaceInManifests("- kube-apiserver", "- kube-apiserver\n    - --etcd-prefix=/prod");
        var plans = new SamplePlans(directory, FactEdits.editAllHosts(SampleFacts.stacked(), prefix));
        assertThat(SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()))
                        .steps()
                        .toString())
                .contains("/prod/leases/kube-system/kube-scheduler", "prefix=Optional[/prod/]")
                .doesNotContain("/registry/leases/");
    }
}
