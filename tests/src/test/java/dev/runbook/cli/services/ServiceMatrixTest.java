package dev.runbook.cli.services;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.SystemdUnitAction.DesiredState;
import dev.runbook.cli.services.SystemdHost.Ending;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applies every state of the {@code service} step to many kinds of units on real systemd, and then fails the run. The
 * result of the step must equal the result of Ansible's {@code systemd_service} on an identical unit, and the rollback
 * must restore the state from before the run.
 */
@Tag("fleet")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
class ServiceMatrixTest {
    /** The deliberate differences, which docs/reference/services.md explains. */
    private static final String DIFFERENCES = """
        condition, reloaded: Ansible inactive, runbook fails
        condition, restarted: Ansible inactive, runbook fails
        condition, started: Ansible inactive, runbook fails
        crash-loop, restarted: Ansible running, runbook fails
        crash-loop, started: Ansible running, runbook fails
        exits, reloaded: Ansible inactive, runbook fails
        exits, restarted: Ansible inactive, runbook fails
        exits, started: Ansible inactive, runbook fails
        failed, reloaded: before the run failed, after the rollback inactive
        failed, restarted: before the run failed, after the rollback inactive
        failed, started: before the run failed, after the rollback inactive
        invalid, stopped: Ansible fails, runbook inactive
        start-limit, reloaded: Ansible fails, runbook running
        start-limit, reloaded: before the run failed, after the rollback inactive
        start-limit, restarted: Ansible fails, runbook running
        start-limit, restarted: before the run failed, after the rollback inactive
        start-limit, started: Ansible fails, runbook running
        start-limit, started: before the run failed, after the rollback inactive
        """;

    private static final String SLEEP = "ExecStart=/bin/sleep infinity\nExecReload=/bin/true\n";
    private static final String START = "systemctl start $unit";

    /** Each kind defines a service file, and shell commands that prepare the unit {@code $unit}. */
    private static final List<Kind> KINDS = List.of(
            new Kind("simple-stopped", SLEEP, ""),
            new Kind("simple-running", SLEEP, START),
            new Kind("dotted8.2", SLEEP, START),
            new Kind("no-reload", "ExecStart=/bin/sleep infinity", START),
            new Kind(
                    "notify",
                    "Type=notify\nNotifyAccess=all\nExecReload=/bin/true\n"
                            + "ExecStart=/bin/sh -c 'systemd-notify --ready; exec sleep infinity'",
                    START),
            new Kind("forking", "Type=forking\nExecStart=/bin/sh -c 'sleep infinity &'", ""),
            new Kind("oneshot", "Type=oneshot\nExecStart=/bin/true", ""),
            new Kind("oneshot-fails", "Type=oneshot\nExecStart=/bin/false", ""),
            new Kind("remain-stopped", "Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true", ""),
            new Kind("remain-running", "Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true", START),
            new Kind("failed", SLEEP, START + "; systemctl kill -s KILL $unit"),
            new Kind("masked", SLEEP, "ln -sf /dev/null $unit.service"),
            new Kind("missing", SLEEP, "rm $unit.service"),
            new Kind("invalid", "Type=simple", ""),
            new Kind("template@one", SLEEP, "mv $unit.service ${unit%one}.service; " + START),
            new Kind(
                    "socket-activated",
                    SLEEP,
                    "printf '[Socket]\\nListenStream=/run/%s\\n' $unit >$unit.socket; systemctl start $unit.socket"),
            new Kind(
                    "daily.timer",
                    SLEEP,
                    "mv $unit.service ${unit%.timer}.service; printf '[Timer]\\nOnActiveSec=1d\\n' >$unit; " + START),
            new Kind("crash-loop", "ExecStart=/bin/sh -c 'sleep 1; exit 1'\nRestart=always\nRestartSec=2", START),
            new Kind("exits", "ExecStart=/bin/sleep 1", ""),
            new Kind(
                    "start-limit",
                    SLEEP + "[Unit]\nStartLimitIntervalSec=1d\nStartLimitBurst=1",
                    START + "; systemctl restart $unit || :"),
            new Kind("other-machine", SLEEP + "[Unit]\nConditionVirtualization=!container", ""),
            new Kind("condition", SLEEP + "[Unit]\nConditionPathExists=/nonexistent", ""));

    private record Kind(String name, String service, String preparation) {}

    private record Case(Kind kind, String state) {
        String unit(String tool) {
            return "matrix-" + tool + "-" + state + "-" + kind.name();
        }
    }

    @TempDir
    private Path directory;

    @Test
    void agreesWithAnsibleAndRestoresEveryUnit() throws Exception {
        var fleet = ControlPlanes.external(DebianSuite.TRIXIE).fleet();
        var differences = new ArrayList<String>();
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            var parts = new ArrayList<Future<List<String>>>();
            for (int index = 0; index < fleet.nodes().size(); index++) {
                int part = index;
                parts.add(executor.submit(() -> compareOnHost(fleet, part)));
            }
            for (var part : parts) {
                differences.addAll(part.get());
            }
        }

        assertThat(differences.stream().sorted().map(line -> line + "\n").collect(joining()))
                .isEqualTo(DIFFERENCES);
    }

    private List<String> compareOnHost(TestCluster fleet, int part) throws Exception {
        var host = new SystemdHost(fleet, fleet.nodes().get(part), Files.createTempDirectory(directory, "host"));
        var cases = KINDS.stream()
                .filter(kind -> KINDS.indexOf(kind) % fleet.nodes().size() == part)
                .flatMap(kind -> Arrays.stream(DesiredState.values())
                        .map(state -> new Case(kind, state.name().toLowerCase(Locale.ROOT))))
                .toList();
        try {
            cases.forEach(each -> List.of("ansible", "runbook").forEach(tool -> prepare(host, each, tool)));
            host.exec("systemctl daemon-reload");
            runAnsible(host, cases);
            var differences = new ArrayList<String>();
            for (var each : cases) {
                differences.addAll(compare(host, each));
            }
            return differences;
        } finally {
            host.exec("""
                systemctl stop 'matrix-*'
                rm -f /etc/systemd/system/matrix-* /run/matrix-*
                systemctl daemon-reload
                systemctl reset-failed 'matrix-*'
                """);
        }
    }

    private static void prepare(SystemdHost host, Case each, String tool) {
        host.exec("""
            unit=%s
            cd /etc/systemd/system
            cat >$unit.service <<'END'
            [Service]
            %s
            END
            %s
            """.formatted(
                        each.unit(tool), each.kind().service(), each.kind().preparation()));
    }

    /** Runs Ansible's module on the controller, because the hosts have no Python. Its systemctl acts on the host. */
    private static void runAnsible(SystemdHost host, List<Case> cases) throws IOException, InterruptedException {
        var systemctl = Files.writeString(
                host.directory().resolve("systemctl"),
                "#!/bin/sh\nexec docker exec " + host.node().containerId() + " systemctl \"$@\"\n");
        Files.setPosixFilePermissions(systemctl, PosixFilePermissions.fromString("rwx------"));
        var playbook = Files.writeString(host.directory().resolve("playbook.yml"), """
            - hosts: localhost
              gather_facts: false
              tasks:
                - systemd_service: {name: '{{ item.0 }}', state: '{{ item.1 }}'}
                  environment: {PATH: '{{ playbook_dir }}:{{ lookup("env", "PATH") }}'}
                  loop: [%s]
                  register: steps
                  ignore_errors: true
                - copy:
                    dest: '{{ playbook_dir }}/failed'
                    content: '{{ steps.results | selectattr("failed") | map(attribute="item.0") | join(" ") }}'
            """.formatted(cases.stream()
                .map(each -> "['" + each.unit("ansible") + "', " + each.state() + "]")
                .collect(joining(", "))));
        var log = host.directory().resolve("ansible.log");
        int status = new ProcessBuilder("ansible-playbook", playbook.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start()
                .waitFor();
        assertThat(status).as(Files.readString(log)).isZero();
    }

    /** Returns a line for each difference from Ansible's result and from the state before the run. */
    private static List<String> compare(SystemdHost host, Case each) throws Exception {
        var failed =
                List.of(Files.readString(host.directory().resolve("failed")).split(" ", -1));
        var ansible = failed.contains(each.unit("ansible")) ? "fails" : host.exec(printState(each.unit("ansible")));
        var unit = each.unit("runbook");
        var before = host.exec(printState(unit));

        var result = host.apply("""
            - service: {name: '%s', state: %s}
            - command: {argv: [sh, -c, "%s >/run/matrix-state"], read_only: true}
            """.formatted(unit, each.state(), printState(unit)) + SystemdHost.FAIL);

        assertThat(result.ending()).as(unit + result).isIn(Ending.ROLLED_BACK, Ending.REFUSED);
        var runbook = result.details().contains("`false`") ? host.exec("cat /run/matrix-state") : "fails";
        var after = host.exec(printState(unit));
        var name = each.kind().name() + ", " + each.state() + ": ";
        var differences = new ArrayList<String>();
        if (!runbook.equals(ansible)) {
            differences.add(name + "Ansible " + ansible + ", runbook " + runbook);
        }
        if (!after.equals(before)) {
            differences.add(name + "before the run " + before + ", after the rollback " + after);
        }
        return differences;
    }

    /** Prints the state of a unit. A unit in a crash loop alternates between active and activating. */
    private static String printState(String unit) {
        return "systemctl is-active '" + unit + "' | sed 's/^activ.*/running/'";
    }
}
