package dev.runbook.cli.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a virtual machine during a playbook or a restore, boots it again, and follows the printed advice. The guest
 * writes nothing back on its own, so only a sync makes a change survive. {@code -Dpoints=REGEX} selects points by name.
 */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PowerCutTest {
    private static final Pattern SELECTED = Pattern.compile(System.getProperty("points", ".*"));
    private static final Pattern ADVICE = Pattern.compile("(?m)runbook (resume|rollback) .*?(?=`|  |$)");
    private static final Pattern UNKNOWN_CHANGES =
            Pattern.compile("(\\S+) has the complete list in `unknown`, and the earlier files in `1/old`");
    private static final String PLAYBOOK = "runbook apply RESOURCES/power-cut.yml -i INVENTORY";
    private static final String RESTORE = "runbook apply restore -i INVENTORY -e snapshot=backup.db";
    private static final String RECOVERY = "runbook apply restore-lost-quorum -i INVENTORY";
    private static final String KILL_MEMBER = "systemctl kill -s KILL etcd.service; systemctl stop etcd.service";
    private static final String DESCRIBE_MEMBER = "list_keys /; cat /etc/default/etcd";
    private static final int TASKS = 9;

    /**
     * A moment of a run.
     *
     * @param trap the arguments of {@code set_trap} in {@code fixture.sh}
     * @param advice the command that the operator prefers if both are offered
     * @param finishedTasks the number of tasks of the playbook that have ended by then
     */
    private record Point(String name, String trap, String advice, int finishedTasks) {
        Point(String name, String trap, String advice) {
            this(name, trap, advice, 0);
        }
    }

    private static final List<Point> PLAYBOOK_POINTS = List.of(
            new Point("before-rename", "/usr/bin/mv before 1 '*/edited'", "resume", 0),
            new Point("after-rename", "/usr/bin/mv after 1 '*/edited'", "rollback", 0),
            new Point("between-renames", "/usr/bin/mv after 1 '*cut/second'", "rollback", 1),
            new Point("after-group", "/usr/bin/mv after 1 '*cut/third'", "resume", 1),
            new Point("removal", "/usr/bin/mv after 1 '*./removed*'", "rollback", 4),
            new Point("between-directories", "/usr/bin/mkdir before 1 '*./child'", "resume", 5),
            new Point("tree", "/usr/bin/mv after 1 '*./tree'", "rollback", 6),
            new Point("owner", "/usr/bin/chown after 1 '*/fd/7'", "resume", 7),
            new Point("account", "/usr/sbin/useradd after 1 '*app'", "resume", 8));

    private static final List<Point> RESTORE_POINTS = List.of(
            new Point("upload", "/usr/bin/mv after 1 '*snapshot.db'", "resume"),
            new Point("moved", "/usr/bin/mv after 1 '*new.part/member/snap/db'", "resume"),
            new Point("truncated", "/usr/bin/truncate after 1 '*new.part/member/snap/db'", "resume"),
            new Point("restored", "/usr/bin/mv after 1 '*new.part?./new'", "resume"),
            new Point("stopped", "/usr/bin/systemctl after 1 'stop*etcd*'", "rollback"),
            new Point("configuration", "/usr/bin/mv after 1 '*./etcd'", "rollback"),
            new Point("before-renames", "/usr/bin/mv before 1 '*./member'", "resume"),
            new Point("between-renames", "/usr/bin/mv before 2 '*./member'", "rollback"),
            new Point("after-renames", "/usr/bin/mv after 2 '*./member'", "resume"),
            new Point("started", "/usr/bin/systemctl after 1 'start*etcd*'", "rollback"),
            new Point("committed", "/usr/bin/mv before 1 '*/lock*/released'", "resume"));

    private Path directory;
    private VirtualHost host;
    private boolean hasLastPointFailed;
    private boolean hasBackup;

    @BeforeAll
    void startHost(@TempDir Path directory) throws IOException {
        this.directory = directory;
        host = new VirtualHost(directory.resolve("first"));
    }

    @AfterAll
    void stopHost() throws IOException {
        host.close();
    }

    @TestFactory
    List<DynamicTest> losesNothingInPowerCut() {
        var tests = new ArrayList<DynamicTest>();
        for (var point : PLAYBOOK_POINTS) {
            tests.add(createTest("playbook-" + point.name(), () -> cutPlaybook(point)));
        }
        tests.add(createTest("playbook-success", this::cutAfterPlaybook));
        tests.add(createTest("playbook-without-sync", this::losesChangeWithoutItsSync));
        for (var point : RESTORE_POINTS) {
            tests.add(createTest("restore-" + point.name(), () -> cutRestore(point)));
        }
        tests.add(createTest("restore-success", this::cutAfterRestore));
        tests.add(createTest("salvage-between-renames", this::cutRecovery));
        tests.add(createTest("salvage-success", this::cutAfterRecovery));
        tests.removeIf(test -> !SELECTED.matcher(test.getDisplayName()).matches());
        assertThat(tests).as("the points that match %s", SELECTED).isNotEmpty();
        return tests;
    }

    /** The points share a host, which saves a boot for each. A failed point may leave a lock, so its host is replaced. */
    private DynamicTest createTest(String name, Executable point) {
        return DynamicTest.dynamicTest(name, () -> {
            if (hasLastPointFailed) {
                host.close();
                host = new VirtualHost(directory.resolve(name));
                hasBackup = false;
            }
            hasLastPointFailed = true;
            point.execute();
            hasLastPointFailed = false;
        });
    }

    private void cutPlaybook(Point point) throws IOException, InterruptedException {
        host.run("prepare_playbook; set_trap " + point.trap());

        runIntoTrap(PLAYBOOK);

        var states = describePlaybook();
        assertThat(states).doesNotContain("damaged");
        assertThat(states.subList(0, point.finishedTasks())).allMatch("new"::equals);
        boolean isComplete = followAdvice(point.advice());
        assertThat(describePlaybook()).containsOnly(isComplete ? "new" : "old");
    }

    private void cutAfterPlaybook() throws IOException {
        host.run("prepare_playbook");

        var applied = host.shell().run(PLAYBOOK);
        cutPowerAndBoot();

        assertThat(describePlaybook()).containsOnly("new");
        assertNothingLeftBehind();
        assertThat(host.run("cat /var/lib/runbook/runs/" + applied.runId() + "/series"))
                .as("the record that the run has finished")
                .isNotEmpty();
        host.shell().run("runbook revert " + applied.runId() + " -i INVENTORY");
        cutPowerAndBoot();
        assertThat(describePlaybook()).containsOnly("old");
        assertNothingLeftBehind();
    }

    /**
     * Shows that the host really loses what is not synced, so that the other points can fail. The task changes an owner,
     * which takes one sync of the file's descriptor. On ext4, the later syncs of a write would also commit its rename.
     */
    private void losesChangeWithoutItsSync() throws IOException {
        host.shell().writeFile("one.yml", """
            - hosts: all
              gather_facts: false
              tasks:
                - file: {path: /srv/cut/owned, owner: daemon}
            """);
        assertThat(readOwnerAfterCut("true")).isEqualTo("daemon");
        assertThat(readOwnerAfterCut(
                        "replace_program /usr/bin/sync '[ \"$*\" = /proc/self/fd/7 ] || exec $real \"$@\"'"))
                .isEqualTo("root");
    }

    private String readOwnerAfterCut(String preparation) throws IOException {
        host.run("prepare_playbook; " + preparation);
        host.shell().run("runbook apply one.yml -i INVENTORY");
        assertThat(host.run("stat -c %U /srv/cut/owned")).isEqualTo("daemon");
        cutPowerAndBoot();
        return host.run("stat -c %U /srv/cut/owned");
    }

    private List<String> describePlaybook() throws IOException {
        var states = host.run("describe_playbook").lines().toList();
        assertThat(states).hasSize(TASKS);
        return states;
    }

    private void cutRestore(Point point) throws IOException, InterruptedException {
        var key = "/before-" + point.name();
        prepareRestore();
        var before = host.run("put " + key + "; " + DESCRIBE_MEMBER + "; set_trap " + point.trap());
        assertThat(before).contains(key, "/saved");

        runIntoTrap(RESTORE);

        assertThat(host.run("cat /etc/default/etcd")).contains("ETCD_NAME=", "ETCD_ELECTION_TIMEOUT=");
        if (followAdvice(point.advice())) {
            assertRestored("/saved", key);
        } else {
            assertThat(host.run(DESCRIBE_MEMBER)).isEqualTo(before);
        }
    }

    private void cutAfterRestore() throws IOException {
        prepareRestore();
        host.run("put /before-success");

        host.shell().run(RESTORE);
        host.run("put /after");
        cutPowerAndBoot();

        assertRestored("/after /saved", "/before-success");
        assertNothingLeftBehind();
    }

    private void cutRecovery() throws IOException, InterruptedException {
        var before = host.run("start_etcd; put /before-salvage; " + DESCRIBE_MEMBER + "; " + KILL_MEMBER);
        host.run("set_trap /usr/bin/mv before 2 '*./member'");

        runIntoTrap(RECOVERY);

        assertThat(followAdvice("rollback")).isFalse();
        assertThat(host.run(DESCRIBE_MEMBER)).isEqualTo(before).contains("/before-salvage");
    }

    /** The controller has no copy of this data, and the member's log does not mark the last write as committed. */
    private void cutAfterRecovery() throws IOException {
        host.run("start_etcd; put /last/write; " + KILL_MEMBER);
        assertThat(host.shell().run(RECOVERY).stdout()).contains("exists only on virtual");

        cutPowerAndBoot();

        assertThat(host.run("list_keys /last")).isEqualTo("/last/write");
        assertNothingLeftBehind();
    }

    /** Provides a backup with the key {@code /saved}, and a configuration that the restore has to change. */
    private void prepareRestore() throws IOException {
        if (hasBackup) {
            host.run("configure_etcd; systemctl start etcd.service");
            return;
        }
        host.run("start_etcd; put /saved");
        host.shell().run("runbook apply backup -i INVENTORY -e to=backup.db");
        hasBackup = true;
    }

    private void assertRestored(String keys, String replacedKey) throws IOException {
        assertThat(host.run("list_keys /")).isEqualTo(keys);
        assertThat(host.run("cat /etc/default/etcd")).containsPattern("ETCD_INITIAL_CLUSTER_STATE=.?existing");
        assertThat(host.run("grep -rlaF " + replacedKey + " /var/lib/etcd"))
                .as("the files with the write that the restore has replaced")
                .contains("/old/member/");
    }

    /** The controller is killed too, because it would otherwise change the host before the test has looked at it. */
    private void runIntoTrap(String commandLine) throws IOException, InterruptedException {
        var controller = host.shell().start(commandLine);
        var deadline = Instant.now().plus(CliRunner.TIMEOUT);
        while (!host.readConsole().contains("CUT-THE-POWER")) {
            assertThat(controller.isAlive() && Instant.now().isBefore(deadline))
                    .as("the run reaches the trap:%n%s", controller.stdout())
                    .isTrue();
            Thread.sleep(Duration.ofMillis(200));
        }
        // A stopped controller cannot react to the cut, and the host sees no end of the connection before it.
        controller.signal("STOP");
        host.cutPower();
        controller.signal("KILL").awaitExitCode(CliRunner.TIMEOUT);
        host.powerOn();
    }

    private void cutPowerAndBoot() throws IOException {
        host.cutPower();
        host.powerOn();
    }

    /** Ends the run as the output suggests. Returns true if the run is complete, and false after a rollback. */
    private boolean followAdvice(String preferred) throws IOException {
        var command = chooseAdvice(host.shell().execute("runbook runs --from-node virtual -i INVENTORY"), preferred);
        var result = host.shell().execute(command);
        System.out.println("$ " + command + "\n" + result);
        var unknownChanges = UNKNOWN_CHANGES.matcher(result.toString());
        if (unknownChanges.find()) {
            host.run("correct_by_hand " + unknownChanges.group(1));
            command = chooseAdvice(result, preferred);
            result = host.shell().execute(command);
        }
        assertThat(result.exitCode())
                .as("the exit code of %s%n%s", command, result)
                .isIn(ExitCode.DONE.number(), ExitCode.ROLLED_BACK.number());
        // The result must last too. A resume after a reboot mostly rolls back in the same way, so it saves this boot.
        if (preferred.equals("rollback")) {
            cutPowerAndBoot();
        }
        assertNothingLeftBehind();
        return command.startsWith("runbook resume") && result.exitCode() == ExitCode.DONE.number();
    }

    private void assertNothingLeftBehind() throws IOException {
        assertThat(host.run("list_leftovers")).isEmpty();
    }

    private static String chooseAdvice(CliResult result, String preferred) {
        var commands = new ArrayList<String>();
        for (var match : ADVICE.matcher(result.toString()).results().toList()) {
            commands.add(match.group(1).equals(preferred) ? 0 : commands.size(), match.group());
        }
        assertThat(commands).as("the advice in%n%s", result).isNotEmpty();
        return commands.getFirst();
    }
}
