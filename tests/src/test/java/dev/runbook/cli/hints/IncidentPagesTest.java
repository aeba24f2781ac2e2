package dev.runbook.cli.hints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the commands of the incident pages as they are written there, with only the names of the hosts replaced. The
 * commands that need Kubernetes are run by AccidentsTest, NewSiteStackedTest and BurnedSiteStackedTest.
 */
@Tag("fleet")
@Tag("thorough")
@SuppressWarnings("NullAway.Init") // set before every test
class IncidentPagesTest {
    private static final String RESTORE = "runbook apply restore root@cp1 -e snapshot=backup.db";

    private TestCluster cluster;
    private OperatorShell shell;

    @BeforeEach
    void backUpAndWrite(@TempDir Path directory) throws IOException {
        cluster = TestCluster.startWithExternalEtcd(DebianSuite.TRIXIE, 3);
        shell = new OperatorShell(directory);
        cluster.putKey("order", "saved");
        run("runbook apply backup root@cp1 -e to=backup.db", ExitCode.DONE);
        cluster.putKey("order", "later");
    }

    @AfterEach
    void removeHosts() {
        cluster.close();
    }

    @Test
    void restoresClusterAndGoesBack() throws IOException {
        var page = "restore-a-cluster";
        var run = type(page, RESTORE, ExitCode.DONE).runId();
        assertThat(cluster.getValue("order")).contains("saved");

        shell.define("RUN", run);
        assertThat(type(page, "runbook runs", ExitCode.DONE).stdout()).contains(run);
        assertThat(type("recover-a-failed-run", "runbook runs show RUN", ExitCode.DONE)
                        .stdout())
                .contains("Start every member");
        type(page, "runbook revert RUN", ExitCode.DONE);
        assertThat(cluster.getValue("order")).contains("later");

        type(page, "runbook runs clean RUN", ExitCode.DONE);
        assertThat(type("diagnose-a-cluster", "runbook doctor root@cp1", ExitCode.DONE)
                        .stdout())
                .contains("Healthy");
    }

    @Test
    void restoresWhileHostIsDown() throws IOException {
        cluster.node("etcd3").kill();

        assertThat(read("restore-a-cluster")).contains(RESTORE, "`--unreachable cp3`");
        run(RESTORE + " --unreachable cp3", ExitCode.DONE);

        assertThat(cluster.getValue("order")).contains("saved");
    }

    @Test
    void rejoinsOldHostsAfterLostQuorum() throws IOException {
        splitCluster();

        type("when-old-hosts-return", "runbook apply rejoin -i INVENTORY -e member=cp2,cp3", ExitCode.DONE);

        assertThat(readOrder("etcd3")).isEqualTo("on the recovered side");
    }

    @Test
    void keepsOldClusterAfterLostQuorum() throws IOException {
        splitCluster();

        type("when-old-hosts-return", "runbook apply rejoin -i INVENTORY -e member=cp1 -e survivor=cp2", ExitCode.DONE);

        assertThat(readOrder("etcd1")).isEqualTo("later");
    }

    private void splitCluster() throws IOException {
        var page = "recover-from-lost-quorum";
        cluster.node("etcd2").kill();
        cluster.node("etcd3").kill();
        var diagnosis = type(page, "runbook doctor root@cp1", ExitCode.CHANGES);
        var suggested = OperatorShell.findCommand(diagnosis, "runbook apply restore-lost-quorum");
        shell.define("INVENTORY", suggested.replaceFirst(".* -i (\\S+).*", "$1"));
        type(page, "runbook apply restore-lost-quorum -i INVENTORY --unreachable cp2,cp3", ExitCode.DONE);
        assertThat(readOrder("etcd1")).isEqualTo("later");
        cluster.putKey("order", "on the recovered side");

        cluster.node("etcd2").start();
        cluster.node("etcd3").start();
        cluster.node("etcd2")
                .exec(Duration.ofMinutes(2), "systemctl start etcd")
                .requireSuccess("wait for the quorum of the old members");
        assertThat(type("when-old-hosts-return", "runbook doctor root@cp1", ExitCode.CHANGES)
                        .stdout())
                .contains("runbook apply rejoin");
    }

    private String readOrder(String host) {
        return cluster.runEtcdctl(cluster.node(host), "get", "order", "--print-value-only")
                .requireSuccess("read the order")
                .strip();
    }

    private CliResult type(String page, String command, ExitCode expected) throws IOException {
        assertThat(read(page)).containsAnyOf("\n" + command + "\n", "`" + command + "`");
        return run(command, expected);
    }

    /** Adds the SSH options to a command that names a host. For the others, the saved inventory must hold them. */
    private CliResult run(String command, ExitCode expected) {
        var host = "root@%s --known-hosts %2$s/known_hosts --private-key %2$s/id_ed25519"
                .formatted(cluster.node("etcd1").address(), cluster.directory());
        return shell.run(command.replaceAll("\\bcp(?=\\d)", "etcd").replace("root@etcd1", host), expected);
    }

    private static String read(String page) throws IOException {
        return Files.readString(CliRunner.home().resolve("docs/how-to/" + page + ".md"));
    }
}
