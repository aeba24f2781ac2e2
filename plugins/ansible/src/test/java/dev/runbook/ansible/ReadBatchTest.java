package dev.runbook.ansible;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.controller.testing.LocalShellsTestBase;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.transport.ssh.SshConnectionPool;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the reads of several hosts and items on real shells. */
class ReadBatchTest extends LocalShellsTestBase {
    /** The limit for {@link #countRoundTrips}. Each further round trip delays every run by the latency of its link. */
    private static final int MAX_ROUND_TRIPS = 26;

    private static String play(String tasks) {
        return "- {hosts: all, gather_facts: false, tasks: [" + tasks + "]}";
    }

    /** Counts the scripts of a plan and its run, which repeats the reads before it starts. */
    private int countScripts(String before, int items) throws Exception {
        var result = apply(
                play(
                        before + "{find: {paths: DIR, patterns: '{{ inventory_hostname }}-{{ item }}'},"
                                + " loop: '{{ range(" + items + ") | list }}', register: found},"
                                + "{debug: {msg: \"found {{ found.results | selectattr('matched') | map(attribute='item') | join }}\"}}"));

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        return scripts.getAndSet(0);
    }

    /** After a pending change, the reads are steps. */
    @ParameterizedTest
    @ValueSource(strings = {"", "{command: 'true', changed_when: false},"})
    void sendsNoMoreScriptsForMoreItemsAndGivesEachItsOwnAnswer(String before) throws Exception {
        Files.createFile(directory.resolve("a-3"));
        Files.createFile(directory.resolve("b-17"));

        assertThat(countScripts(before, 20)).isPositive().isEqualTo(countScripts(before, 1));
        assertThat(messages).contains("a: found 3", "b: found 17");
    }

    /**
     * Counts the consecutive round trips of a plan and its run. A script is held back until every host has one, so the run
     * fails if the controller ever waits for one host before it asks another.
     */
    private int countRoundTrips(int hosts) throws Exception {
        Files.writeString(
                directory.resolve("inventory.yml"),
                "all: {hosts: {'host[1:" + hosts + "]': {}}, vars: {ansible_connection: local}}");
        connections.clear();
        pool = Optional.of(SshConnectionPool.create());
        var roundTrips = new AtomicInteger();
        var allHosts = new CyclicBarrier(hosts, roundTrips::incrementAndGet);
        beforeScript = () -> {
            try {
                allHosts.await(1, TimeUnit.MINUTES);
            } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
                // The broken barrier lets the run finish, and then fails the test.
            }
        };

        // The output of seq is too long to arrive with the exit status.
        var result = apply(play("{getent: {database: passwd, key: root}},"
                + "{command: seq 10000, register: numbers, changed_when: false},"
                + "{file: {path: 'DIR/{{ inventory_hostname }}-" + hosts + "', state: directory}},"
                + "{debug: {msg: '{{ getent_passwd.root[1] }} {{ numbers.stdout_lines | length }}'}},"
                + "{file: {path: 'DIR/missing-{{ inventory_hostname }}', state: absent}}"));

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).contains("host" + hosts + ": 0 10000");
        assertThat(allHosts.isBroken()).as("a host had to wait for another").isFalse();
        assertThat(connections)
                .as("the run uses the connections of the first reads")
                .hasSize(hosts);
        pool.orElseThrow().close();
        return roundTrips.get();
    }

    @Test
    void needsSameNumberOfConsecutiveRoundTripsFor3And24Hosts() throws Exception {
        assertThat(countRoundTrips(3)).isBetween(1, MAX_ROUND_TRIPS).isEqualTo(countRoundTrips(24));
    }

    /** The planner finds the failure, unless a command has made the state of the host unknown. */
    @ParameterizedTest
    @ValueSource(strings = {"", "{command: 'true'},"})
    void continuesLoopOfJudgedStepsAfterFailedItem(String before) throws Exception {
        var file = Files.createFile(directory.resolve("present"));

        var result = apply(
                play(
                        before
                                + "{file: {path: 'DIR/{{ item }}', state: file, mode: '0600'}, loop: [missing, present], register: set,"
                                + " ignore_errors: true, run_once: true},"
                                + "{debug: {msg: \"{% for each in set.results %}{{ each.failed }}/{{ each.changed }} {% endfor %}end\"}}"));

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(messages).contains("a: True/False False/True end");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void judgesItemOnControllerBeforeNextItemChangesFile() throws Exception {
        var result = apply(play("{shell: 'echo {{ item }} >DIR/last', loop: [one, two], run_once: true,"
                + " failed_when: \"lookup('file', 'DIR/last') != item\"}"));

        assertThat(result.outcome()).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("last")).hasContent("two");
    }

    @Test
    void resumesAfterSharedReadsAndSharedStage() throws Exception {
        Files.writeString(directory.resolve("a-1"), "");
        var result = apply(
                play(
                        "{shell: 'echo {{ item }} >>DIR/$TEST_HOST.log; exit {{ item }}', loop: [0, 1, 0], register: ran,"
                                + " ignore_errors: true},"
                                + "{slurp: {src: 'DIR/a-{{ item }}'}, loop: [0, 1], register: read, ignore_errors: true},"
                                + "{command: 'test -e DIR/fixed', changed_when: false, register: test, failed_when: test.rc != 0},"
                                + "{debug: {msg: \"{{ (ran.results + read.results) | map(attribute='failed') | join(' ') }}\"}}"));
        assertThat(result.outcome()).isNotInstanceOf(RunOutcome.SuccessOutcome.class);
        Files.createFile(directory.resolve("fixed"));
        Files.createFile(directory.resolve("a-0"));

        assertThat(resume(result.run())).isInstanceOf(RunOutcome.SuccessOutcome.class);
        assertThat(directory.resolve("b.log")).hasContent("0\n1\n0");
        assertThat(messages).contains("b: False True False True False");
    }
}
