package dev.runbook.cli.services;

import static dev.runbook.cli.services.SystemdHost.FAIL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.services.SystemdHost.Ending;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClosableTerminal;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the {@code service} step and the order of its rollback on real systemd. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
@SuppressWarnings("NullAway.Init") // set before every test
class ServiceStepTest {
    /** A service that copies its configuration to /run/app.live when it starts or reloads, and rejects "invalid". */
    private static final String APP = """
        [Service]
        Environment=RELEASE=old
        ExecStartPre=/bin/sh -c '! grep -q invalid /etc/app.conf && echo $(cat /etc/app.conf) $RELEASE >/run/app.live'
        ExecReload=/bin/sh -c '! grep -q invalid /etc/app.conf && echo $(cat /etc/app.conf) $RELEASE >/run/app.live'
        ExecStart=/bin/sleep infinity
        """;

    private static final String NEW_CONFIGURATION = "- copy: {dest: /etc/app.conf, content: new}\n";
    private static final String END_OF_STAGE = "- {command: echo, register: r, changed_when: r.rc != 0}\n";
    private static final String NEW_DROP_IN = """
        - file: {path: /etc/systemd/system/app.service.d, state: directory}
        - copy: {dest: /etc/systemd/system/app.service.d/new.conf, content: "[Service]\\nEnvironment=RELEASE=new\\n"}
        """;
    private static final String NEW_UNIT = "- copy: {dest: /etc/systemd/system/app-new.service, content: \"[Service]\\n"
            + "ExecStart=/bin/sleep 7654\\n"
            + "\"}\n";

    /** Every run on a member gathers the facts of a control plane, so most tests use a host without etcd. */
    private static TestCluster server;

    private static Path serverInventory;

    private SystemdHost host;

    @BeforeAll
    static void startHost(@TempDir Path directory) throws IOException {
        server = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 1);
        serverInventory = ControlPlanes.removeEtcd(server, LoginAccount.ROOT, directory);
    }

    @AfterAll
    static void returnHost() {
        server.close();
    }

    @BeforeEach
    void startApplication(@TempDir Path directory) {
        startApplicationOn(new SystemdHost(server, server.nodes().getFirst(), directory, serverInventory));
    }

    private void startApplicationOn(SystemdHost target) {
        host = target;
        host.installUnit("app.service", APP);
        host.exec("echo old >/etc/app.conf; systemctl start app");
    }

    @AfterEach
    void removeUnits() {
        host.exec("""
            systemctl stop 'app*'
            rm -rf /etc/systemd/system/app* /etc/systemd/system/*.wants/app* /etc/app.* /run/app.*
            systemctl daemon-reload
            systemctl reset-failed 'app*'
            """);
    }

    /** Runs on a member, because the protection of etcd must not prevent changes to the other units of its host. */
    @Test
    void stopsAfterCommandWithoutUndoAndRevertsFileThatBrokeRestart() throws Exception {
        removeUnits();
        startApplicationOn(selectFirstMember(ControlPlanes.external(DebianSuite.TRIXIE)));

        var result = host.apply("""
                - copy: {dest: /etc/app.conf, content: invalid}
                - command: {argv: ['true'], irreversible: true}
                - service: {name: app, state: restarted}
                """);

        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.STOPPED);
        assertThat(result.details()).contains("the run has stopped app");
        var reverted = result.revert().call();
        assertThat(reverted.ending()).as(reverted.details()).isEqualTo(Ending.SUCCEEDED);
        assertThat(host.readState("app")).isEqualTo("active");
    }

    @Test
    void givesServiceTheFilesOfAnEarlierStageBack() throws Exception {
        var reloaded =
                host.applyPlaybook(NEW_CONFIGURATION + END_OF_STAGE + "- service: {name: app, state: reloaded}\n");
        assertThat(host.exec("cat /run/app.live")).as(reloaded.details()).isEqualTo("new old");
        var reverted = reloaded.revert().call();
        assertThat(host.exec("cat /run/app.live")).as(reverted.details()).isEqualTo("old old");

        // `always` runs before the rollback, so only the restart with the restored files writes the file again.
        var failed = host.applyPlaybook(NEW_DROP_IN + """
    - copy: {dest: /etc/app.conf, content: invalid}
    - block: [{service: {name: app, state: restarted}}]
      always: [{command: rm /run/app.live}]
    """);
        assertThat(failed.ending()).as(failed.details()).isEqualTo(Ending.ROLLED_BACK);
        assertThat(host.exec("cat /run/app.live")).isEqualTo("old old");
    }

    @Test
    void doesNotRestartUnitThatTheUndoOfAnEarlierStageHasStoppedOrRemoved() throws Exception {
        var start = "- {command: systemctl start app, vars: {runbook_undo: systemctl stop app}}\n";
        var restart = END_OF_STAGE + "- service: {name: app, state: restarted}\n";
        host.exec("systemctl stop app");
        var failed = host.applyPlaybook(
                NEW_CONFIGURATION + start + restart + "- {command: /bin/false, changed_when: false}\n");
        assertThat(failed.ending()).as(failed.details()).isEqualTo(Ending.ROLLED_BACK);
        assertThat(host.readState("app")).isEqualTo("inactive");

        var reverted = host.applyPlaybook(NEW_UNIT + (start + restart).replace("app", "app-new"))
                .revert()
                .call();
        assertThat(reverted.ending()).as(reverted.details()).isEqualTo(Ending.SUCCEEDED);
        assertThat(host.readState("app-new")).isEqualTo("inactive");
    }

    /** The undo commands do nothing, so only the list of units from before each command tells the earlier state. */
    @Test
    void returnsUnitToItsStateBeforeCommandOfAnEarlierStage() throws Exception {
        var steps = "- {command: systemctl %s app, vars: {runbook_undo: 'true'}}\n" + END_OF_STAGE
                + "- service: {name: app, state: restarted}\n- {command: /bin/false, changed_when: false}\n";

        var stopped = host.applyPlaybook(steps.formatted("stop"));
        assertThat(host.readState("app")).as(stopped.details()).isEqualTo("active");

        host.exec("systemctl stop app");
        var started = host.applyPlaybook(steps.formatted("start"));
        assertThat(host.readState("app")).as(started.details()).isEqualTo("inactive");
    }

    @Test
    void refusesToResumeWhileStoppedUnitRuns() throws Exception {
        var playbook = writePlaybook("""
                - {service: {name: "{{ item }}", state: stopped}, loop: [app]}
                - command: test -e /run/app.fixed
                - command: mv /etc/app.conf /etc/app.moved
                """);
        var run = runCli("apply", playbook, "-y").expect(ExitCode.STUCK).runId();
        host.exec("touch /run/app.fixed; systemctl start app");

        var refused = runCli("resume", run, "-y").expect(ExitCode.PREFLIGHT);

        assertThat(refused.stdout())
                .contains("expect app.service to be stopped", "`systemctl stop app.service`", "allow=unit-running");
        host.exec("test -e /etc/app.conf");

        runCli("resume", run, "-y", "-e", "allow=unit-running").expect(ExitCode.DONE);
        host.exec("test -e /etc/app.moved");
    }

    /** The failed script never got to its start, and a resume repeats the move. */
    @Test
    void followsStopsAndStartsWithinScripts() throws Exception {
        host.installUnit("app-idle.service", "[Service]\nExecStart=/bin/sleep infinity");
        var playbook = writePlaybook("""
                - shell: systemctl stop "app" 2>/dev/null || true; service app-idle stop
                - shell: test -e /run/app.fixed && mv /etc/app.conf /etc/app.moved && systemctl start app
                """);
        var run = runCli("apply", playbook, "-y").expect(ExitCode.STUCK).runId();
        host.exec("touch /run/app.fixed; systemctl start app app-idle");

        assertThat(runCli("resume", run, "-y").expect(ExitCode.PREFLIGHT).stdout())
                .contains("expect app.service", "expect app-idle.service");
        host.exec("test -e /etc/app.conf");
    }

    @Test
    void continuesIfUnitStartsDuringPauseBeforeItsOwnStart() throws Exception {
        var playbook = writePlaybook("""
                - service: {name: app, state: stopped}
                - pause: {seconds: 4}
                - service: {name: app, state: started}
                """);
        host.exec("systemd-run --unit=app-colleague sh -c"
                + " 'while systemctl -q is-active app; do sleep 0.1; done; sleep 3; systemctl start app'");

        runCli("apply", playbook, "-y").expect(ExitCode.DONE);
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(
            strings = {
                "- {service: {name: app, state: stopped}, vars: {runbook_checkpoint: true}}\n- {command: test -e /run/app.fixed, changed_when: false}",
                "- block: [{service: {name: app, state: stopped}}, {command: test -e /run/app.fixed}]\n  always: [{service: {name: app, state: started}}]",
                "- {command: 'true', notify: Stop}\n- meta: flush_handlers\n- command: test -e /run/app.fixed\nhandlers: [{name: Stop, systemd: {name: app, state: stopped}}]",
                "- service: {name: app.target, state: stopped}\n- command: test -e /run/app.fixed",
                "- shell: systemctl stop app\n- command: test -e /run/app.fixed"
            })
    void resumesOnlyAfterUnitIsStoppedAgain(String tasks) throws Exception {
        host.installUnit("app.target", "[Unit]\nWants=app.service");
        host.installUnit("app.service", APP + "[Unit]\nPartOf=app.target");
        host.exec("systemctl daemon-reload; systemctl start app.target");
        var run = runCli("apply", writePlaybook(tasks), "-y").runId();
        host.exec("touch /run/app.fixed; systemctl start app");

        assertThat(runCli("resume", run, "-y").expect(ExitCode.PREFLIGHT).stdout())
                .contains("expect app.service to be stopped");

        host.exec("systemctl stop app");
        runCli("resume", run, "-y").expect(ExitCode.DONE);
    }

    /** The first unit is stopped before the run, and the playbook starts the last unit again with a command. */
    @Test
    void checksOnlyUnitsThatTheRunHasLeftStoppedAfterTakeover() throws Exception {
        for (var name : List.of("app-idle", "app-command")) {
            host.installUnit(name + ".service", "[Service]\nExecStart=/bin/sleep infinity");
        }
        var playbook = writePlaybook("""
                - service: {name: app-idle, state: stopped}
                - command: systemctl stop app-command
                - service: {name: app, state: stopped}
                - shell: systemctl daemon-reload && systemctl start app
                - command: test -e /run/app.fixed
                """);
        var run = runCli("apply", playbook, "-y").expect(ExitCode.STUCK).runId();
        host.exec("touch /run/app.fixed; systemctl start app-idle app-command");

        var other = new CliRunner(host.directory().resolve("other"));
        var refused = other.runTrustingStoredPlan(buildArguments(
                "resume",
                run,
                "-y",
                "--from-node",
                host.node().name(),
                "--assume-not-done=5:" + host.node().name()));

        assertThat(refused.expect(ExitCode.PREFLIGHT).stdout())
                .contains("expect app-idle.service", "expect app-command.service")
                .doesNotContain("expect app.service");
        host.exec("systemctl stop app-idle app-command");
        other.run(buildArguments("resume", run, "-y")).expect(ExitCode.DONE);
    }

    /** Without {@code register}, the task is a confirmation within a stage. With it, the interpreter waits. */
    @ParameterizedTest
    @ValueSource(strings = {"", ", register: answer"})
    void interruptsRunIfStoppedUnitStartsDuringPause(String keywords) throws Exception {
        var playbook = writePlaybook("""
                - service: {name: app, state: stopped}
                - {pause: {prompt: "{{ 'Move' }} it?"}%s}
                - command: mv /etc/app.conf /etc/app.moved
                """.formatted(keywords));
        try (var terminal = new ClosableTerminal(
                createCli(), host.directory(), buildArguments("apply", playbook), "; echo status=$?.")) {
            terminal.awaitText("[yes/no]");
            terminal.type("yes\n");
            terminal.await(
                    "the prompt appears",
                    () -> terminal.readScreen().matches("(?s).*\\[yes/no].*(?<!input: )Move it\\?.*"));
            host.exec("systemctl start app");
            terminal.type("yes\n");
            terminal.await("the command ends", () -> terminal.readScreen().matches("(?s).*status=\\d.*"));

            assertThat(terminal.readScreen()).contains("expect app.service to be stopped", "status=4.");
            host.exec("test -e /etc/app.conf");
        } finally {
            host.exec("rm -rf /var/lib/runbook/lock");
        }
    }

    @Test
    void passesTheStepContract() throws Exception {
        host.createContract(
                        "- service: {name: app, state: stopped}",
                        "systemctl reset-failed; systemctl start app",
                        "systemctl is-active app || :")
                .verify();
    }

    @Test
    void acceptsUnitThatIsMeantForOtherMachines() throws Exception {
        host.installUnit("app-other.service", APP + "[Unit]\nConditionVirtualization=!container");

        assertThat(host.apply("- service: {name: app-other, state: started}\n").ending())
                .isEqualTo(Ending.SUCCEEDED);
    }

    /** The opposite command would lose the link that was made by hand, and would disable the other unit. */
    @Test
    void enablesAndDisablesWithExactUndo() throws Exception {
        host.installUnit(
                "app.service", APP + "[Install]\nWantedBy=app.target\nAlias=app-alias.service\nAlso=app-other.service");
        host.installUnit("app-other.service", APP + "[Install]\nWantedBy=multi-user.target");
        host.exec("systemctl enable app-other");
        var listLinks = "find /etc/systemd/system -printf '%p %m %l\\n' | sort";
        for (boolean enabled : List.of(true, false)) {
            var step = "- service: {name: app, enabled: " + enabled + "}\n";
            var before = host.exec(listLinks);

            rollBack(step);
            assertThat(host.exec(listLinks)).isEqualTo(before);

            assertThat(host.apply(step).ending()).isEqualTo(Ending.SUCCEEDED);
            assertThat(host.exec("systemctl is-enabled app || :")).isEqualTo(enabled ? "enabled" : "disabled");
            assertThat(host.apply(step).plannedActions()).isZero();
            host.exec("systemctl add-wants multi-user.target app.service");
        }
    }

    @Test
    void convergedUnitsHaveNoPendingChanges() throws Exception {
        host.installUnit("app.service", APP + "[Install]\nWantedBy=app.target");
        host.installUnit("app-idle.service", APP + "[Install]\nWantedBy=app.target");
        host.installUnit("app-failed.service", "[Service]\nType=oneshot\nExecStart=/bin/false");
        host.exec("systemctl enable app; systemctl start app-failed || :; systemctl mask app-masked");
        var steps = """
            - service: {name: app-idle, state: stopped, enabled: false}
            - service: {name: app-failed, state: stopped}
            - service: {name: app-masked, state: stopped, enabled: false}
            - service: {name: app, state: started, enabled: true, daemon_reload: true}
            """;

        var converged = host.apply(steps);
        assertThat(converged.ending()).as(converged.details()).isEqualTo(Ending.SUCCEEDED);
        assertThat(converged.hasChanges()).isFalse();

        host.exec("systemctl start app-idle");
        assertThat(host.apply(steps).hasChanges()).isTrue();
    }

    @Test
    void rollbackReloadsUnitFilesAfterItRestoresThem() throws Exception {
        rollBack(NEW_DROP_IN + "- service: {daemon_reload: true}\n");

        assertThat(host.exec("systemctl show --value --property=Environment app"))
                .isEqualTo("RELEASE=old");
    }

    @Test
    @Tag("thorough")
    void handlerRestartsOnlyAfterChange() throws Exception {
        var steps = """
            - service: {name: app, state: started}
            - {copy: {dest: /etc/app.conf, content: new}, notify: restart}
            - meta: flush_handlers
            """;
        var handlers = "handlers: [{name: restart, service: {name: app, state: restarted}}]";
        var readInvocation = "systemctl show --property=InvocationID app";
        var first = host.exec(readInvocation);

        assertThat(host.apply(steps.replace("new", "\"old\\n\"") + SystemdHost.FAIL + handlers)
                        .ending())
                .isEqualTo(Ending.ROLLED_BACK);
        assertThat(host.exec(readInvocation)).isEqualTo(first);

        assertThat(host.apply(steps + SystemdHost.FAIL + handlers).ending()).isEqualTo(Ending.ROLLED_BACK);
        assertThat(host.exec(readInvocation)).isNotEqualTo(first);
        assertThat(host.exec("cat /run/app.live")).isEqualTo("old old");
    }

    /** See ansible/ansible#24450. */
    @Test
    void failsWhenUnitFailsJustAfterItsStart() throws Exception {
        host.installUnit("app-crash.service", "[Service]\nExecStart=/bin/sh -c 'echo no licence; sleep 1; exit 3'");

        var result = host.apply("- service: {name: app-crash, state: started}\n");

        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.ROLLED_BACK);
        assertThat(result.details()).contains("exited with status 3", "no licence");
        assertThat(host.readState("app-crash")).isEqualTo("inactive");
    }

    /** See ansible/ansible#75208. */
    @Test
    void startsOneshotUnit() throws Exception {
        host.installUnit("app-job.service", "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo ran >>/run/app.job'");

        var result = host.apply("- {service: {name: app-job, state: started}, timeout: 20s}\n");

        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.SUCCEEDED);
        assertThat(host.exec("cat /run/app.job")).isEqualTo("ran");
    }

    @Test
    void rollbackStopsServiceThatTheStartedTimerTriggered() throws Exception {
        host.installUnit("app-tick.service", "[Service]\nExecStart=/bin/sleep infinity");
        host.installUnit("app-tick.timer", "[Timer]\nOnActiveSec=0\nAccuracySec=1ms");

        rollBack("""
            - service: {name: app-tick.timer, state: started}
            - command: {argv: [sh, -c, "until systemctl is-active app-tick; do sleep 0.1; done"], read_only: true}
            """);

        assertThat(host.readState("app-tick")).isEqualTo("inactive");
    }

    @Test
    void rollbackStopsUnitThatTheRunInstalled() throws Exception {
        rollBack(NEW_UNIT + "- service: {name: app-new, state: restarted}\n");

        assertNewUnitIsGone();
    }

    @Test
    @Tag("thorough")
    void rollbackStopsUnitThatTheRunInstalledAndReloaded() throws Exception {
        rollBack(NEW_UNIT + """
            - command: {argv: [systemctl, daemon-reload], undo: [systemctl, daemon-reload]}
            - service: {name: app-new, state: started}
            - service: {name: app-new, state: restarted}
            - command: {argv: [systemctl, restart, app-new], undo: [systemctl, restart, app-new]}
            """);

        assertNewUnitIsGone();
    }

    private void assertNewUnitIsGone() {
        assertThat(host.exec("systemctl show --property=LoadState,ActiveState app-new; pgrep -f 'slee[p] 7654' || :"))
                .isEqualTo("LoadState=not-found\nActiveState=inactive");
    }

    @Test
    void rollbackRestartsUnitWithoutTheNewDropIn() throws Exception {
        assertOldConfigurationIsLiveAfterRollback(NEW_DROP_IN + """
            - service: {name: app, state: restarted}
            - command: {argv: [grep, -x, old new, /run/app.live], read_only: true}
            """);
    }

    /** See saltstack/salt#34927. */
    @Test
    @Tag("thorough")
    void restartsWithNewUnitFileThatOverridesThePackage() throws Exception {
        host.exec("mv /etc/systemd/system/app.service /usr/lib/systemd/system; systemctl daemon-reload");
        try {
            assertOldConfigurationIsLiveAfterRollback("""
                - command:
                    argv: [sh, -c, "sed s/=old/=new/ /usr/lib/systemd/system/app.service >/etc/systemd/system/app.service"]
                    undo: [rm, /etc/systemd/system/app.service]
                - service: {name: app, state: restarted}
                - command: {argv: [grep, -x, old new, /run/app.live], read_only: true}
                """);
        } finally {
            host.exec("rm /usr/lib/systemd/system/app.service");
        }
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(strings = {"restarted", "stopped"})
    void socketOfRunningServiceListensAfterRollback(String state) throws Exception {
        host.installUnit("app.socket", "[Socket]\nListenStream=/run/app.sock");
        host.exec("systemctl stop app; systemctl start app.socket app");

        var result = host.apply("- service: {name: app.socket, state: " + state + "}\n" + FAIL);

        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.ROLLED_BACK);
        assertThat(result.details()).contains(state.equals("stopped") ? "`false`" : "while app.service is running");
        assertThat(List.of("app.socket", "app")).map(host::readState).containsOnly("active");
    }

    @Test
    void rollbackRunsReloadCommandAfterRestoringFile() throws Exception {
        assertOldConfigurationIsLiveAfterRollback(
                NEW_CONFIGURATION + "- command: {argv: [systemctl, reload, app], undo: [systemctl, reload, app]}\n");
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(
            strings = {
                "- service: {name: app, state: reloaded}\n",
                "- service: {name: app, state: stopped}\n",
                "- service: {name: app, state: stopped}\n- service: {name: app, state: started}\n",
                "- service: {name: ssh, state: started}\n- service: {name: app.service, state: restarted}\n",
                "- command: {argv: [systemctl, reload, app], undo: [systemctl, restart, app], restarts: [app]}\n",
                NEW_DROP_IN + "- command: {argv: [systemctl, daemon-reload], undo: [systemctl, daemon-reload]}\n"
                        + "- command: {argv: [systemctl, restart, app], undo: [systemctl, restart, app]}\n",
                "- command: {argv: [sed, -i.old, s/=old/=new/, /etc/systemd/system/app.service],"
                        + " undo: [mv, /etc/systemd/system/app.service.old, /etc/systemd/system/app.service]}\n"
                        + "- service: {name: app, state: restarted}\n"
            })
    void rollbackActivatesOldConfiguration(String steps) throws Exception {
        assertOldConfigurationIsLiveAfterRollback(NEW_CONFIGURATION + steps);
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(
            strings = {
                "service: {name: app, state: restarted}",
                "service: {name: app, state: reloaded}",
                "command: {argv: [systemctl, reload, app], undo: [systemctl, reload, app]}",
                "command: {argv: [systemctl, restart, app], undo: [systemctl, restart, app]}"
            })
    void rollbackRecoversFromInvalidConfiguration(String step) throws Exception {
        var result = host.apply("- copy: {dest: /etc/app.conf, content: invalid}\n- " + step + "\n");

        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.ROLLED_BACK);
        assertOldConfigurationIsLive();
    }

    @Test
    @Tag("thorough")
    void rollbackRestoresRemovedFileBeforeRestart() throws Exception {
        assertOldConfigurationIsLiveAfterRollback("""
            - file: {path: /etc/app.conf, state: absent}
            - service: {name: app, state: restarted}
            """);
    }

    @Test
    @Tag("thorough")
    void undoCommandFindsItsServiceRunningAndItsScriptPresent() throws Exception {
        var result = host.apply("""
            - copy: {dest: /etc/app.sh, content: 'systemctl is-active app && echo $1 >>/run/app.calls'}
            - command: {argv: [sh, /etc/app.sh, drain], undo: [sh, /etc/app.sh, resume]}
            - copy: {dest: /etc/app.conf, content: invalid}
            - service: {name: app, state: restarted}
            """);

        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.ROLLED_BACK);
        assertThat(host.exec("cat /run/app.calls")).isEqualTo("drain\nresume");
        assertOldConfigurationIsLive();
    }

    @Test
    @Tag("thorough")
    void rollbackDoesNotRestartUnitThatACommandStarted() throws Exception {
        host.exec("systemctl stop app");

        rollBack("""
            - command: {argv: [systemctl, start, app], undo: [systemctl, stop, app]}
            - service: {name: app, state: restarted}
            """);

        assertThat(host.readState("app")).isEqualTo("inactive");
    }

    @Test
    @Tag("thorough")
    void rollbackRestoresUnitsThatSystemdStartedOrStoppedWithTheUnit() throws Exception {
        var sleeps = "\n[Service]\nExecStart=/bin/sleep infinity";
        host.installUnit("app-client.service", "[Unit]\nRequires=app.service" + sleeps);
        host.installUnit("app-rival.service", "[Unit]\nConflicts=app.service\nWants=app-helper.service" + sleeps);
        host.installUnit("app-helper.service", sleeps);
        host.exec("systemctl start app-client");

        for (var step : List.of("{name: app, state: stopped}", "{name: app-rival, state: started}")) {
            rollBack("- service: " + step + "\n");

            assertThat(List.of("app", "app-client", "app-rival", "app-helper"))
                    .map(host::readState)
                    .containsExactly("active", "active", "inactive", "inactive");
        }
    }

    @Test
    @Tag("thorough")
    void rollbackStartsOnlyThoseUnitsOfTargetThatWereRunning() throws Exception {
        var member = "[Unit]\nPartOf=app.target\n[Service]\nExecStart=/bin/sleep infinity";
        host.installUnit("app-on.service", member);
        host.installUnit("app-off.service", member);
        host.installUnit("app.target", "[Unit]\nWants=app-on.service app-off.service");
        host.exec("systemctl start app.target; systemctl stop app-off");

        rollBack("- service: {name: app.target, state: stopped}\n");

        assertThat(List.of("app.target", "app-on", "app-off"))
                .map(host::readState)
                .containsExactly("active", "active", "inactive");
    }

    @Test
    @Tag("thorough")
    void restartsWithNewTargetOfLinkedUnitFile() throws Exception {
        host.exec("""
            mkdir /etc/app.new /etc/app.old
            sed s/=old/=new/ /etc/systemd/system/app.service >/etc/app.new/app.service
            mv /etc/systemd/system/app.service /etc/app.old
            touch -d yesterday /etc/app.new/app.service
            ln -s /etc/app.old/app.service /etc/systemd/system; systemctl daemon-reload
            """);

        assertOldConfigurationIsLiveAfterRollback("""
            - file: {path: /etc/systemd/system/app.service, state: link, src: /etc/app.new/app.service}
            - service: {name: app, state: restarted}
            - command: {argv: [grep, -x, old new, /run/app.live], read_only: true}
            """);
    }

    @Test
    @Tag("thorough")
    void rollbackRestoresFilesOnMountsThatWereStoppedOrStarted() throws Exception {
        host.installUnit("app.mount", "[Mount]\nWhat=/etc/app.disk\nWhere=/app\nType=none\nOptions=bind");
        host.installUnit(
                "app-user.service", "[Unit]\nRequiresMountsFor=/app\n[Service]\nExecStart=/bin/sleep infinity");
        host.exec("mkdir -p /app /etc/app.disk; echo old >/etc/app.disk/f; systemctl daemon-reload");
        var write = "- copy: {dest: /app/f, content: new}\n- copy: {dest: /app/g, content: new}\n";

        rollBack(write + "- service: {name: app-user, state: started}\n");
        assertThat(host.readState("app.mount")).isEqualTo("inactive");
        assertThat(host.exec("ls -A /app")).isEmpty();

        host.exec("systemctl start app.mount");
        rollBack(write + "- service: {name: app.mount, state: stopped}\n");
        assertThat(host.exec("ls -A /app; cat /app/f")).isEqualTo("f\nold");
    }

    @Test
    @Tag("thorough")
    void stopsOnlyUnitsThatRollbackCanStartAgain() throws Exception {
        var mask = "ln -s /dev/null /etc/systemd/system/app.service";
        host.exec("systemd-run --unit=app-transient sleep infinity");
        assertOldConfigurationIsLiveAfterRollback("""
            - file: {path: /etc/systemd/system/app.service, state: absent}
            - file: {path: /etc/systemd/system/app.service, state: link, src: /dev/null}
            - command: {argv: [systemctl, daemon-reload], undo: [systemctl, daemon-reload]}
            - service: {name: app, state: stopped}
            """);
        host.exec("rm /etc/systemd/system/app.service; " + mask + "; systemctl daemon-reload");

        for (var unit : List.of("app", "app-transient")) {
            var result = host.apply("- service: {name: " + unit + ", state: stopped}\n" + FAIL);

            assertThat(result.ending()).as(result.details()).isEqualTo(Ending.ROLLED_BACK);
            assertThat(result.details()).contains("a rollback could not start it again");
            assertThat(host.readState(unit)).isEqualTo("active");
        }
    }

    /** See NixOS/nixpkgs#49415. */
    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(
            strings = {
                "- service: {name: app, state: stopped}\n" + NEW_CONFIGURATION
                        + "- service: {name: app-client, state: restarted}\n",
                NEW_CONFIGURATION + "- service: {name: app-rival, state: started}\n"
            })
    void rollbackRestartsServiceThatSystemdStartedWithNewConfiguration(String steps) throws Exception {
        var sleeps = "\n[Service]\nExecStart=/bin/sleep infinity";
        host.installUnit("app-client.service", "[Unit]\nWants=app.service" + sleeps);
        host.installUnit("app-rival.service", "[Unit]\nConflicts=app.service" + sleeps);
        host.exec("systemctl start app-client");

        assertOldConfigurationIsLiveAfterRollback(steps);
    }

    @Test
    @Tag("thorough")
    void rollbackStopsDependencyThatRestartHasStarted() throws Exception {
        host.installUnit("app-client.service", "[Unit]\nWants=app.service\n[Service]\nExecStart=/bin/sleep infinity");
        host.exec("systemctl start app-client; systemctl stop app");

        rollBack(NEW_CONFIGURATION + "- service: {name: app-client, state: restarted}\n");

        assertThat(List.of("app-client", "app")).map(host::readState).containsExactly("active", "inactive");
    }

    /** Debian installs etcd2.service as an alias of etcd.service. */
    @Test
    void refusesToStopEveryMemberThroughAnAlias() throws Exception {
        var member = selectFirstMember(ControlPlanes.external(DebianSuite.TRIXIE));
        var result = member.apply("etcd", "- service: {name: etcd2, state: stopped}\n" + FAIL);

        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.REFUSED);
        assertThat(result.details()).contains("quorum requires 2");
    }

    @Test
    @Tag("thorough")
    void simulationRefusesTheAliasToo(@TempDir Path directory) throws Exception {
        var cluster = ControlPlanes.external(DebianSuite.TRIXIE);
        var cli = new CliRunner(directory.resolve("state"));
        var facts = directory.resolve("facts.json").toString();
        var arguments = new ArrayList<>(List.of("facts", "-o", facts));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        cli.run(arguments).expect(ExitCode.DONE);
        var runbook = Files.writeString(
                directory.resolve("stop.yml"), "hosts: etcd\nsteps:\n- service: {name: etcd2, state: stopped}\n");

        var inventory = cluster.fleet().inventory().toString();
        var result = cli.run("plan", runbook.toString(), "-i", inventory, "--simulate", "--facts", facts);

        assertThat(result.expect(ExitCode.PREFLIGHT).toString()).contains("quorum requires 2");
    }

    @ParameterizedTest
    @Tag("thorough")
    @ValueSource(strings = {"Requires", "BindsTo", "PartOf"})
    void checksAvailabilityOfMemberThatDependsOnTheUnit(String relation) throws Exception {
        var cluster = ControlPlanes.external(DebianSuite.TRIXIE);
        var member = selectFirstMember(cluster);
        var dropIn = "/etc/systemd/system/etcd.service.d/app.conf";
        var invocation = "systemctl show --property=InvocationID etcd";
        cluster.mapNodes(node -> node.exec("""
            cd /etc/systemd/system
            printf '[Unit]\\nPartOf=app.target\\n[Service]\\nExecStart=/bin/sleep infinity\\n' >app-disk.service
            printf '[Unit]\\nWants=app-disk.service\\n' >app.target
            systemctl start app.target
            mkdir -p etcd.service.d
            printf '[Unit]\\n%s=app-disk.service\\n' >%s
            systemctl daemon-reload
            """.formatted(relation, dropIn)).requireSuccess("add the dependency"));
        try {
            var before = member.exec(invocation);

            var stop = member.apply("etcd", "- service: {name: app.target, state: stopped}\n" + FAIL);
            var restart = member.apply("etcd", "- service: {name: app.target, state: restarted}\n" + FAIL);

            assertThat(stop.ending()).as(stop.details()).isEqualTo(Ending.REFUSED);
            assertThat(stop.details()).contains("quorum requires 2");
            assertThat(restart.ending()).as(restart.details()).isEqualTo(Ending.ROLLED_BACK);
            assertThat(restart.details()).as("one step for each member").contains("step=3, stepName=command");
            assertThat(member.exec(invocation)).isNotEqualTo(before);
        } finally {
            cluster.mapNodes(node -> node.exec("""
                cd /etc/systemd/system
                rm %s; rmdir etcd.service.d; systemctl daemon-reload
                systemctl stop app.target; rm app.target app-disk.service; systemctl daemon-reload
                systemctl start --no-block etcd
                """.formatted(dropIn)).requireSuccess("remove the dependency"));
            cluster.awaitHealthy();
        }
    }

    @Test
    @Tag("thorough")
    void hostRefusesToInterruptMemberThroughUnitThatThePlanCouldNotSee() throws Exception {
        var member = selectFirstMember(ControlPlanes.external(DebianSuite.TRIXIE));
        var before = member.exec("systemctl show --property=InvocationID etcd");

        var result = member.apply("""
            - copy:
                dest: /etc/systemd/system/app-new.service
                content: "[Unit]\\nConflicts=etcd2.service\\n[Service]\\nExecStart=/bin/sleep 7654\\n"
            - service: {name: app-new, state: started}
            """ + FAIL);

        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.ROLLED_BACK);
        assertThat(result.details()).contains("would interrupt etcd.service");
        assertThat(member.exec("systemctl show --property=InvocationID etcd")).isEqualTo(before);
    }

    private String writePlaybook(String tasks) throws IOException {
        return Files.writeString(
                        host.directory().resolve("site.yml"),
                        "- hosts: " + host.node().name() + "\n  gather_facts: false\n  tasks:\n" + tasks.indent(2))
                .toString();
    }

    private CliRunner createCli() {
        return new CliRunner(host.directory().resolve("state"));
    }

    private CliResult runCli(String... arguments) {
        return createCli().run(buildArguments(arguments));
    }

    private static List<String> buildArguments(String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of(
                "--inventory=" + serverInventory,
                "--known-hosts=" + server.directory().resolve("known_hosts")));
        return all;
    }

    private SystemdHost selectFirstMember(ControlPlane cluster) {
        return new SystemdHost(cluster.fleet(), cluster.fleet().nodes().getFirst(), host.directory());
    }

    private void assertOldConfigurationIsLiveAfterRollback(String steps) throws Exception {
        rollBack(steps);
        assertOldConfigurationIsLive();
    }

    private void assertOldConfigurationIsLive() {
        assertThat(host.exec("cat /run/app.live")).isEqualTo("old old");
        assertThat(host.exec("systemctl show --property=ActiveState,NeedDaemonReload,Environment app")
                        .lines())
                .containsExactlyInAnyOrder("ActiveState=active", "NeedDaemonReload=no", "Environment=RELEASE=old");
    }

    private void rollBack(String steps) throws Exception {
        var result = host.apply(steps + FAIL);
        assertThat(result.ending()).as(result.details()).isEqualTo(Ending.ROLLED_BACK);
        assertThat(result.details()).contains("`false`");
    }
}
