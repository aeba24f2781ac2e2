package dev.runbook.cli.hints;

import dev.runbook.api.model.CommandText;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.CrashPoint;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Three etcd hosts and a controller that tests interrupt, lose and reset. Reads the hosts without the program under test. */
final class IncidentSite implements AutoCloseable {
    enum Job {
        RESTORE,
        /** A playbook that keeps its lock in the home directory of the login user. */
        PLAYBOOK,
        /** A playbook with {@code become}, for an inventory without it. */
        PLAYBOOK_WITH_BECOME,
        /** Like {@link #PLAYBOOK_WITH_BECOME}, on one host at a time. */
        SERIAL_PLAYBOOK
    }

    static final List<String> HOSTS = List.of("etcd1", "etcd2", "etcd3");

    private static final String KILL_ETCD = "systemctl kill -s KILL etcd; systemctl stop etcd; systemctl reset-failed";
    private static final String USER_RUNS = "~ops/.local/state/runbook-hosts";

    private final Path directory;
    private final TestCluster cluster = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, HOSTS.size());
    private final CliRunner cli;
    private final Map<Job, List<CrashPoint>> crashPoints = new EnumMap<>(Job.class);
    private final Set<String> lost = new TreeSet<>();
    private Job job = Job.RESTORE;

    IncidentSite(Path directory) throws IOException {
        this.directory = directory;
        cli = new CliRunner(directory.resolve("state"));
        var inventory = new StringBuilder();
        for (var node : cluster.nodes()) {
            inventory.append("%s ansible_host=%s ansible_user=ops ansible_ssh_private_key_file=%s%n"
                    .formatted(node.name(), node.address(), cluster.directory().resolve("id_ed25519")));
        }
        Files.writeString(directory.resolve("hosts.ini"), inventory);
        runOn(HOSTS, "{ cat /etc/default/etcd; echo ETCD_ELECTION_TIMEOUT=500; } >/root/etcd");
        cluster.putKey("/registry/configmaps/default/saved", "{}");
        run("runbook apply backup -e to=" + directory.resolve("backup.db") + formatConnectionOptions())
                .expect(ExitCode.DONE);
    }

    /** Resets the hosts and the controller, and returns the points at which the job can be killed. */
    List<CrashPoint> prepare(Job next) throws IOException {
        job = next;
        Files.writeString(directory.resolve("site.yml"), """
                - hosts: all
                  become: %s
                  %s
                  tasks:
                    - copy: {dest: /srv/app/config, content: new}
                    - file: {path: /srv/app/releases, state: directory}
                    - command: touch /srv/app/migrated
                    - lineinfile: {path: /srv/app/config, line: last}
                """.formatted(
                        job != Job.PLAYBOOK, job == Job.SERIAL_PLAYBOOK ? "serial: 1" : "gather_facts: false"));
        if (!crashPoints.containsKey(job)) {
            reset();
            var records = CrashPoint.parseAll(
                    run(formatJob() + " --json").expect(ExitCode.DONE).stdout());
            // The first record precedes the locks.
            crashPoints.put(job, CrashPoint.selectFirstAndLastPerKindAndStep(records.subList(1, records.size())));
        }
        reset();
        return Objects.requireNonNull(crashPoints.get(job));
    }

    private void reset() throws IOException {
        bringHostsBack();
        loseControllerState();
        runOn(
                HOSTS,
                "rm -rf /var/lib/runbook/* /srv/app " + USER_RUNS
                        + "; mkdir /srv/app; echo old >/srv/app/config; chown -R ops: /srv/app");
        if (job == Job.RESTORE) {
            // A restore creates the drop-in directory. If it stayed, later restores would write fewer records.
            runOn(
                    HOSTS,
                    KILL_ETCD
                            + "; rm -rf /var/lib/etcd/* /etc/runbook-* /etc/systemd/system/etcd.service.d; cp /root/etcd /etc/default/etcd; systemctl daemon-reload");
            runOn(HOSTS, "systemctl start etcd");
            cluster.putKey("/registry/configmaps/default/later", "{}");
        } else {
            // A playbook needs no etcd, and the members that an earlier case has separated would reconnect constantly.
            runOn(HOSTS, KILL_ETCD);
        }
    }

    Path inventory() {
        return job == Job.RESTORE ? cluster.inventory() : directory.resolve("hosts.ini");
    }

    String formatConnectionOptions() {
        return " -i " + inventory() + " --known-hosts " + cluster.directory().resolve("known_hosts");
    }

    String formatJob() {
        return "runbook apply "
                + (job == Job.RESTORE
                        ? "restore -e snapshot=" + directory.resolve("backup.db")
                        : directory.resolve("site.yml"))
                + formatConnectionOptions();
    }

    /** Kills the controller of the job, and returns the ID of the run. */
    String killJobAt(CrashPoint point) {
        return cli.runAndKillAfter(point.number(), toArguments(formatJob() + " --json"))
                .runId();
    }

    CliResult run(String commandLine) throws IOException {
        return cli.run(toArguments(commandLine));
    }

    private static List<String> toArguments(String commandLine) {
        var words = CommandText.splitCommandLine(OperatorShell.addConfirmation(commandLine));
        return words.subList(1, words.size());
    }

    void loseControllerState() throws IOException {
        if (Files.exists(directory.resolve("state/runs"))) {
            Files.move(
                    directory.resolve("state/runs"),
                    Files.createTempDirectory(directory, "lost").resolve("runs"));
        }
    }

    /** Ends the sessions and the services of the hosts, which is cheaper than stopping their containers. */
    void loseHosts(List<String> hosts) {
        lost.addAll(hosts);
        runOn(
                hosts,
                "systemctl stop ssh.socket ssh; kill -9 $(grep -ls 'rb_[n]once' /proc/[0-9]*/cmdline | cut -d/ -f3); "
                        + (job == Job.RESTORE ? KILL_ETCD : "true"));
    }

    /** Starts the services that the lost hosts would start at boot. */
    void bringHostsBack() {
        runOn(
                listLostHosts(),
                "systemctl reset-failed; systemctl start ssh"
                        + (job == Job.RESTORE ? " && systemctl start --no-block etcd" : ""));
        lost.clear();
    }

    List<String> listLostHosts() {
        return List.copyOf(lost);
    }

    List<String> listReachableHosts() {
        return HOSTS.stream().filter(host -> !lost.contains(host)).toList();
    }

    List<String> listLockedReachableHosts() {
        return listReachableHosts().stream()
                .filter(host -> cluster.node(host)
                        .exec("for lock in /var/lib/runbook/lock " + USER_RUNS
                                + "/*/lock; do [ ! -e $lock ] || echo locked; done")
                        .requireSuccess("look for locks")
                        .contains("locked"))
                .toList();
    }

    /** Returns the files of the playbook, the etcd process and its data directory, for each host. */
    List<String> describeHosts(List<String> hosts) {
        return runOn(
                hosts,
                job == Job.RESTORE
                        ? "systemctl show -p MainPID etcd; stat -c %i /var/lib/etcd/default/member"
                        : "ls /srv/app; cat /srv/app/config");
    }

    TestCluster cluster() {
        return cluster;
    }

    List<String> runOn(List<String> hosts, String script) {
        return ParallelTasks.mapInParallel(
                hosts,
                host -> cluster.node(host).exec(Duration.ofMinutes(3), script).requireSuccess(script));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
