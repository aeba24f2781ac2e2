package dev.runbook.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows old values through compactions and a purged log on a real member. Each controller has its own state and cache. */
@Tag("fleet")
class OldValuesTest {
    /** Writes as an API server does, so that the test needs none. The Lease sets the time in the log. */
    private static final String FUNCTIONS = """
        set -eu; cd /etc/etcd/pki
        ctl() {
            etcdctl --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key \\
                --endpoints https://127.0.0.1:2379 --command-timeout 2m "$@"
        }
        field() { ctl get "$2" -w fields | sed -n "s/^.$1. : //p"; }
        swap() { printf 'mod("%s") = "%d"\\n\\n%s\\n\\n\\n' "$2" "$(field ModRevision "$2" | grep . || echo 0)" "$*" | ctl txn | grep SUCCESS; }
        map() { swap put "/registry/configmaps/$1/$1" '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"'$1'"},"data":{"'$2'":"x"}}'; }
        tick() { ctl put /registry/leases/kube-system/kube-scheduler '{"spec":{"renewTime":"2100-01-01T'$1':00:00Z"}}'; }
        compact() { ctl compact --physical "$(field Revision none)"; }
        archive() { sh /etc/runbook-etcd-archive/archive.sh /etc/runbook-etcd-archive/settings; }
        """;

    @TempDir
    private Path directory;

    private TestCluster fleet;

    @BeforeEach
    void startFleet() {
        fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 1);
    }

    @AfterEach
    void stopFleet() {
        fleet.close();
    }

    @Test
    void findsOldValuesInEverySourceAndCountsThoseThatAreLost() throws IOException {

        runOnMember("""
        ctl put /registry/namespaces/kube-system '{"metadata":{"uid":"1"}}'
        tick 01; for name in early cached friday; do map $name old; done; ctl put /range/a 1; ctl put /range/b 1
        ctl snapshot save /run/backup.db
        """);
        var prompt = createController("prompt");
        var late = createController("late");
        var backup = directory.resolve("backup.db");
        Files.write(backup, Base64.getMimeDecoder().decode(runOnMember("base64 /run/backup.db")));
        prompt.shell()
                .run(OperatorShell.findCommand(prompt.runCli("history"), "runbook apply continuous-backup")
                        + " -e min_free_percent=0");

        runOnMember(
                "systemctl stop runbook-etcd-archive.timer; tick 02; map early newer; tick 03; map friday new; tick 04");
        prompt.runCli("history");
        purgeLogAndHideArchive();

        // The first command secures the values even though it refuses.
        runOnMember("tick 05; map early new; tick 06; ctl del --prefix /range/; tick 07");
        prompt.runCli("history undo 999999", ExitCode.BAD_INPUT);
        var database = prompt.shell()
                .run("stat -c '%i %y' state/cache/history/*-database")
                .stdout();
        runOnMember("map cached new; tick 08; compact; map last new");
        assertThat(prompt.runCli("history").stdout())
                .containsPattern("cached: .*data.old")
                .contains("last/last created");
        assertThat(prompt.shell()
                        .run("stat -c '%i %y' state/cache/history/*-database")
                        .stdout())
                .isEqualTo(database);
        assertThat(prompt.shell()
                        .run("find state/cache/history state/old-values -perm /077")
                        .stdout())
                .isEmpty();

        assertThat(prompt.shell()
                        .run(
                                "touch -d '61 minutes ago' state/cache/history/*; runbook runs >&2; ls state/cache/history")
                        .stdout())
                .isEmpty();
        var kept = prompt.runCli("history");
        assertEveryValueIsKnown(kept);
        var purged = prompt.runCli("history --until 2100-01-01T03:30:00Z");
        assertThat(purged.stdout()).containsPattern("> .*friday: .*data.old");
        assertThat(purged.stderr()).contains("only those that an earlier command kept");
        prompt.shell().follow(kept, "runbook runs clean");
        assertThat(prompt.shell()
                        .run("find state/cache/history state/old-values -type f")
                        .stdout())
                .isEmpty();

        assertThat(late.runCli("history").stdout()).contains("cached/cached changed (1 of 1 old values lost)");
        // The backup has an earlier version of "early" than the change replaced.
        assertThat(late.runCli("history --from " + backup).stdout())
                .containsPattern("cached: .*data.old")
                .contains("early/early changed (1 of 1 old values lost)");

        late.shell()
                .run(
                        "for file in state/cache/history/*.wal; do printf damage | dd of=$file bs=1 seek=500 conv=notrunc; done");
        runOnMember("mv /var/lib/hidden /var/lib/runbook-etcd-archive; archive");
        var archived = late.runCli("history");
        assertThat(archived.stdout())
                .containsPattern("cached: .*data.old")
                .contains("early/early changed (old values not yet read from the archive)");
        assertThat(late.runCli("history early").stdout()).containsPattern("early: .*data.newer");
        var friday = late.runCli("history --until 2100-01-01T03:30:00Z");
        assertThat(friday.stdout()).containsPattern("> .*friday: .*data.old").doesNotContain("cached/cached");
        assertThat(late.runCli("history --until 2001-01-01T00:00:00Z", ExitCode.BAD_INPUT)
                        .stderr())
                .contains("is not in the history");
    }

    private static void assertEveryValueIsKnown(CliResult history) {
        assertThat(history.stdout())
                .containsPattern("cached: .*data.old")
                .containsPattern("early: .*data.newer")
                .contains("/range/a and 1 other key deleted")
                .doesNotContain("lost");
    }

    /** Removes the first segment, which etcd itself would purge only after 320 MB. A running member does not read it. */
    private void purgeLogAndHideArchive() {
        runOnMember("""
        head -c 1400000 /dev/zero | tr '\\0' x >/run/filler
        for _ in $(seq 46); do ctl put /registry/events/filler/filler </run/filler; done
        tick 04
        compact; ctl defrag; archive
        rm /var/lib/etcd/default/member/wal/0000000000000000-*.wal
        mv /var/lib/runbook-etcd-archive /var/lib/hidden
        """);
    }

    private record Controller(OperatorShell shell, CliRunner program, List<String> hosts) {
        CliResult runCli(String command) {
            return runCli(command, ExitCode.DONE);
        }

        CliResult runCli(String command, ExitCode expected) {
            var arguments = new ArrayList<>(List.of(command.split(" ")));
            arguments.addAll(hosts);
            return program.run(arguments).expect(expected);
        }
    }

    private Controller createController(String name) throws IOException {
        var shell = new OperatorShell(directory.resolve(name));
        var state = directory.resolve(name).resolve("state");
        shell.export("RUNBOOK_CACHE", state.resolve("cache"));
        return new Controller(
                shell, new CliRunner(state), ControlPlane.external(fleet).connectionArguments(LoginAccount.ROOT));
    }

    private String runOnMember(String script) {
        return fleet.nodes().getFirst().exec(FUNCTIONS + script).requireSuccess(script);
    }
}
