package dev.runbook.cli.hints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.hints.IncidentSite.Job;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CrashPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills a restore or a playbook, loses hosts or the state of the controller, and then runs only the commands that the output suggests. {@code -Dseed} and {@code -Dcases} select the generated cases.
 */
@Tag("fleet")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class HintsLeadOutTest {
    private IncidentSite site;

    @BeforeAll
    void startHosts(@TempDir Path directory) throws IOException {
        site = new IncidentSite(directory);
    }

    @AfterAll
    void removeHosts() {
        site.close();
    }

    static LongStream listSeeds() {
        long first = Long.getLong("seed", 1);
        return LongStream.range(first, first + Long.getLong("cases", 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("listSeeds")
    void unlocksReachableHosts(long seed) throws IOException {
        // Consecutive seeds would start with almost the same number.
        var random = new Random(new SplittableRandom(seed).nextLong());
        var jobs = List.of(Job.values());
        var job = jobs.get(Math.floorMod(seed, jobs.size()));
        var point = pick(site.prepare(job), random);
        var hosts = new ArrayList<>(IncidentSite.HOSTS);
        Collections.shuffle(hosts, random);
        var lost = hosts.subList(0, random.nextInt(hosts.size()));
        boolean losesState = lost.isEmpty() || random.nextBoolean();
        System.out.printf(
                "-Dseed=%d: %s killed at %s; lost hosts: %s; lost state: %s%n", seed, job, point, lost, losesState);

        var run = site.killJobAt(point);
        if (point.step() > 0) {
            assertThat(site.listLockedReachableHosts())
                    .as("locked hosts after a kill in a step")
                    .isNotEmpty();
        }
        site.loseHosts(lost);
        if (losesState) {
            site.loseControllerState();
        }
        var operator = new HintFollower(site, random);
        boolean hasApplied = operator.unlockHosts(pick(listFirstCommands(job, run), random));

        if (random.nextBoolean()) {
            site.loseControllerState();
        }
        bringHostsBack(job, operator, hasApplied);
    }

    /** Returns what a person may try without any hint. */
    private List<String> listFirstCommands(Job job, String run) {
        var options = site.formatConnectionOptions();
        var lost = site.listLostHosts();
        return List.of(
                site.formatJob() + (lost.isEmpty() ? "" : " --unreachable " + String.join(",", lost)),
                "runbook resume " + run + options,
                "runbook rollback " + run + options,
                "runbook runs --from-node " + site.listReachableHosts().getFirst() + options,
                (job == Job.RESTORE ? "runbook doctor" : "runbook unlock") + options);
    }

    /** The hints must also unlock the returning hosts, without harm to a job that was applied without them. */
    private void bringHostsBack(Job job, HintFollower operator, boolean hasApplied) throws IOException {
        var survivors = site.listReachableHosts();
        var returning = site.listLostHosts();
        var before = hasApplied ? site.describeHosts(survivors) : List.<String>of();
        site.bringHostsBack();
        var locked = site.listLockedReachableHosts();
        if (!locked.isEmpty()) {
            operator.unlockHosts("runbook runs --from-node " + locked.getFirst() + site.formatConnectionOptions());
        }
        if (hasApplied) {
            assertThat(site.describeHosts(survivors))
                    .as("the survivors after%n%s", operator)
                    .isEqualTo(before);
        }
        if (job == Job.RESTORE && (!hasApplied || returning.isEmpty())) {
            site.cluster().awaitHealthy(Duration.ofMinutes(2));
        }
    }

    @Test
    void restoresOnlySurvivorAndStopsMembersThatReturn() throws IOException {
        int verification = 9;
        var run = site.killJobAt(findStartOfStep(site.prepare(Job.RESTORE), verification));
        var lost = List.of("etcd2", "etcd3");
        site.loseHosts(lost);
        site.loseControllerState();
        var operator = new HintFollower(site, new Random(1));

        assertThat(operator.unlockHosts(
                        "runbook rollback " + run + " --from-node etcd1" + site.formatConnectionOptions()))
                .as("%s", operator)
                .isTrue();
        site.cluster().putKey("after", "yes");
        site.loseControllerState();
        bringHostsBack(Job.RESTORE, operator, true);

        assertThat(site.cluster().getValue("after")).contains("yes");
        assertThat(site.runOn(lost, "systemctl show --value -p MainPID etcd"))
                .extracting(String::strip)
                .containsOnly("0");
    }

    @Test
    void findsRunWithBecomeFromAnotherController() throws IOException {
        var run = site.killJobAt(findStartOfStep(site.prepare(Job.PLAYBOOK_WITH_BECOME), 2));
        var options = site.formatConnectionOptions();
        site.loseHosts(List.of("etcd2", "etcd3"));
        site.loseControllerState();

        site.runOn(List.of("etcd1"), "chmod u-s /usr/bin/sudo");
        try {
            for (var command :
                    List.of("unlock etcd1", "runs --from-node etcd1", "resume " + run + " --from-node etcd1")) {
                assertThat(site.run("runbook " + command + options)
                                .expect(ExitCode.PREFLIGHT)
                                .toString())
                        .contains("sudo failed")
                        .doesNotContain("No host is locked", "No runs", "has no plan");
            }
        } finally {
            site.runOn(List.of("etcd1"), "chmod u+s /usr/bin/sudo");
        }

        assertThat(site.run("runbook unlock etcd1 --force" + options)
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("locked by run " + run);
        site.bringHostsBack();
        site.run("runbook resume " + run + " --from-node etcd1" + options).expect(ExitCode.DONE);
        site.loseControllerState();
        // The playbook has a command without an undo.
        assertThat(site.run("runbook revert " + run + " --from-node etcd1" + options)
                        .expect(ExitCode.STUCK)
                        .stdout())
                .contains("Partly reverted.");
        site.run("runbook runs clean " + run + options).expect(ExitCode.DONE);

        site.runOn(IncidentSite.HOSTS, "grep -qx old /srv/app/config && test ! -e /var/lib/runbook/runs/" + run);
        assertThat(site.listLockedReachableHosts()).isEmpty();
    }

    private static CrashPoint findStartOfStep(List<CrashPoint> points, int step) {
        return points.stream().filter(point -> point.step() == step).findFirst().orElseThrow();
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
