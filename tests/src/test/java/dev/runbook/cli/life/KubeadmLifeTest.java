package dev.runbook.cli.life;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.members.SiteMigrationFixture;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.Completes;
import dev.runbook.cli.testing.CompletionCheck;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Takes one kubeadm cluster through the runbooks that cannot run under systemd, while a client writes. After each
 * runbook, every member must have the acknowledged writes. Each stage needs the stages before it.
 *
 * <p>The first stage destroys the original site, which is therefore a small cluster of its own and not the shared one.
 */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // set by the first stage
class KubeadmLifeTest implements CompletionCheck.Subject {
    private Path directory;
    private SiteMigrationFixture sites;
    private List<TestClusterNode> hosts;
    private WriteLedger oldLedger;
    private Set<Long> restoredWrites;
    private WriteLedger ledger;

    /** The hosts of the control plane after the last runbook that has passed its check. */
    private List<TestClusterNode> members = List.of();

    @BeforeAll
    void startSites(@TempDir Path temporary) throws Exception {
        directory = temporary;
        sites = new SiteMigrationFixture(directory, 4);
        hosts = sites.newSite().nodes();
    }

    @AfterAll
    void removeSites() throws IOException {
        sites.close();
    }

    @Override
    public CliRunner program() {
        return new CliRunner(directory.resolve("state"));
    }

    @Test
    @Order(1)
    @Completes({"backup-offsite", "restore-elsewhere"})
    void restoresLostSiteOnOneNewHost() throws IOException {
        var oldSite = sites.oldSite();
        oldLedger = WriteLedger.startOnApiServers(oldSite.nodes());
        sites.backUp();

        var host = hosts.getFirst();
        var one = List.of(host);
        var backup = "backup=" + sites.backupUrl();
        host.exec("mv /usr/bin/kubeadm /root").requireSuccess("hide kubeadm");
        assertThat(attempt("restore-elsewhere", one, backup)
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("[old-site-reachable]", "kubeadm is not installed")
                .doesNotContain("earlier-host-files");
        host.exec("mv /root/kubeadm /usr/bin").requireSuccess("install kubeadm");

        // The newest backup has no host files, like one that a CronJob has taken.
        long kept = oldLedger.awaitWrite();
        sites.backUpOnlySnapshot();
        long firstLost = oldLedger.awaitWrite();
        oldLedger.assertMatches(oldSite, oldSite.nodes());
        var acknowledged = oldLedger.readAcknowledged();
        sites.destroyOldSite();

        var report = attempt("restore-elsewhere", one, backup).expect(ExitCode.DONE);

        restoredWrites = oldLedger.readStored(sites.newSite(), host);
        assertThat(restoredWrites).containsAll(acknowledged.headSet(kept, true)).allMatch(number -> number < firstLost);
        assertThat(report.toString()).contains("earlier-host-files");
        SiteMigrationFixture.assertListsRemainingTasks(report);
        sites.assertRestored(one);
        assertThat(attempt("restore-elsewhere", one, backup)
                        .expect(ExitCode.PREFLIGHT)
                        .stderr())
                .contains("[host-not-new]");
        ledger = WriteLedger.startOnApiServers(hosts.subList(0, 3));
        checkCluster(one);
    }

    @Test
    @Order(2)
    @Completes("add-member")
    void addsSecondHost() throws IOException {
        requireMembers(hosts.subList(0, 1));

        attempt("add-member", hosts.subList(0, 2), "member=new2").expect(ExitCode.DONE);

        sites.assertRestored(hosts.subList(0, 2));
        checkCluster(hosts.subList(0, 2));
    }

    @Test
    @Order(3)
    @Completes("move-control-plane")
    void movesFirstHostToNewHost() throws IOException {
        requireMembers(hosts.subList(0, 2));
        hosts.forEach(host -> SiteMigrationFixture.resolveEndpoint(host, hosts.get(1)));

        attempt("move-control-plane", hosts.subList(0, 3), "old_host=new1", "member=new3")
                .expect(ExitCode.DONE);

        checkCluster(hosts.subList(1, 3));
    }

    @Test
    @Order(4)
    void joinsWorkerWithOutputOfAnotherHostAndHidesToken() throws IOException {
        requireMembers(hosts.subList(1, 3));
        var inventory = List.of(hosts.get(1), hosts.get(3));
        var controlPlane = inventory.getFirst();

        var result = sites.apply(CliRunner.home().resolve("tests/src/test/resources/life/join-worker.yml"), inventory)
                .expect(ExitCode.DONE);

        assertThat(controlPlane
                        .exec("kubectl --kubeconfig /etc/kubernetes/admin.conf get node new4 --no-headers")
                        .requireSuccess("read the Node"))
                .contains(" Ready ");
        var secret = controlPlane
                .exec("kubeadm token list | grep join-worker | cut -c 8-23")
                .requireSuccess("read the token")
                .strip();
        assertThat(secret).matches("[a-z0-9]{16}");
        assertThat(result.toString()).doesNotContain(secret);
        var search = "grep -rlF " + secret + " %s || test $? = 1";
        assertThat(new ClusterShell(directory, Map.of()).run(search.formatted("state")))
                .isEmpty();
        for (var host : inventory) {
            assertThat(host.exec(search.formatted("/var/lib/runbook")).requireSuccess("search the run's files"))
                    .isEmpty();
        }
    }

    private CliResult attempt(String runbook, List<TestClusterNode> inventory, String... values) throws IOException {
        var result = sites.apply(CliRunner.shippedRunbook(runbook + ".yml"), inventory, values);
        System.out.println(runbook + ".yml: exit status " + result.exitCode() + " after "
                + result.elapsed().toSeconds() + " s");
        return result;
    }

    private void requireMembers(List<TestClusterNode> expected) {
        assertThat(members).as("the members that the previous stage has left").isEqualTo(expected);
    }

    private void checkCluster(List<TestClusterNode> expected) throws IOException {
        var fleet = sites.newSite();
        ledger.assertMatches(fleet, expected);
        for (var host : expected) {
            assertThat(oldLedger.readStored(fleet, host))
                    .as("the restored writes on %s", host)
                    .isEqualTo(restoredWrites);
        }
        assertThat(fleet.runEtcdctl(expected.getFirst(), "member", "list")
                        .requireSuccess("list the members")
                        .lines())
                .allMatch(line -> line.contains(", started, ") && line.endsWith(", false"))
                .map(line -> line.split(", ", -1)[2])
                .containsExactlyInAnyOrderElementsOf(
                        expected.stream().map(TestClusterNode::name).toList());
        sites.assertNoPrivateKeyLeaked();
        members = expected;
    }
}
