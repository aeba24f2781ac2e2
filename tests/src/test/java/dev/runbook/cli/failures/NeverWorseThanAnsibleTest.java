package dev.runbook.cli.failures;

import dev.runbook.AnsibleAnswers;
import dev.runbook.cli.failures.FailingRun.Failure;
import dev.runbook.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;

/**
 * Makes generated playbooks fail on three hosts, and resumes the runs that can go on. {@link DesignRules} says how the
 * hosts must end, from Ansible's runs of the same playbook with and without the fault.
 */
@Tag("slow")
class NeverWorseThanAnsibleTest {
    @RegisterExtension
    private final AnsibleAnswers answers = new AnsibleAnswers(
            List.of(),
            Stream.of("host.sh", "task", "load", "ansible/ansible.cfg")
                    .map(BootedHosts.RESOURCES::resolve)
                    .toList());

    @TempDir
    private Path directory;

    private Path image;
    private @Nullable AnsibleServer server;

    /** A source of Ansible's runs. */
    @FunctionalInterface
    private interface Oracle {
        AnsibleRun run(Playbook playbook, Fault fault) throws Exception;
    }

    @BeforeEach
    void buildImage() throws IOException, InterruptedException {
        image = BootedHosts.buildImage(directory);
    }

    @AfterEach
    void stopAnsible() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    /**
     * The seeds cover rollbacks after {@code always} (3), to a checkpoint (4) and of a package (6), and stops in a
     * restart (10), in a block (16), in a loop with {@code serial} (44) and in a package (439). Two of them run again with edits of the failed task and the hosts during the stop.
     */
    @TestFactory
    @Tag("ansible")
    Stream<DynamicTest> rollsBackOrStopsAndResumes() {
        return Stream.concat(
                createTests(
                        LongStream.of(3, 4, 6, 10, 16, 44, 439), seed -> checkCase(seed, false, this::replayAnsible)),
                createTests(LongStream.of(16, 44), seed -> checkCase(seed, true, this::replayAnsible)));
    }

    /** The property {@code cases} sets the number of playbooks, and {@code seed} the seed of the first. A playbook with an even seed is edited during its stop. */
    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> rollsBackOrStopsAndResumesManyPlaybooks() {
        long first = Long.getLong("seed", 1);
        var seeds = LongStream.range(first, first + Integer.getInteger("cases", 500));
        return createTests(seeds, seed -> checkCase(seed, seed % 2 == 0, this::runAnsible));
    }

    @Test
    @Tag("ansible")
    void endsTheSameAfterKillAtSomeEvents() throws Exception {
        checkKills(54, 1, 20, this::replayAnsible);
    }

    /** The property {@code killed} lists the seeds of the playbooks. */
    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> endsTheSameAfterKillAtEveryEvent() {
        var seeds = Pattern.compile(",").splitAsStream(System.getProperty("killed", "16,26,30,54"));
        return createTests(
                seeds.filter(seed -> !seed.isEmpty()).mapToLong(Long::parseLong),
                seed -> checkKills(
                        seed, Integer.getInteger("first", 1), Integer.getInteger("stride", 1), this::runAnsible));
    }

    private static Stream<DynamicTest> createTests(LongStream seeds, ThrowingConsumer<Long> check) {
        return seeds.mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> check.accept(seed)));
    }

    private void checkCase(long seed, boolean edits, Oracle oracle) throws Exception {
        var playbook = PlaybookWithFaultsGenerator.generate(seed);
        var failure = findFailure(playbook, oracle);
        try (var run = new FailingRun(directory, image, failure)) {
            boolean isEdited = edits && failure.rules().mustStop();
            var reference = isEdited ? run.addLastPlay() : playbook;
            int status = run.apply();
            if (status != ExitCode.ROLLED_BACK.number()) {
                run.removeFault();
                if (isEdited) {
                    run.editPlaybookAndHosts();
                }
                run.resume(oracle.run(reference, Fault.NONE));
            }
            System.out.printf("seed %d: status %d after %s%n", seed, status, failure.fault());
        }
    }

    /** Kills the failing run and its resume once each, at later and later events, until both have ended. */
    private void checkKills(long seed, int firstEvent, int stride, Oracle oracle) throws Exception {
        var playbook = PlaybookWithFaultsGenerator.generate(seed);
        var failure = findFailure(playbook, oracle);
        var reference = oracle.run(playbook, Fault.NONE);
        boolean isComplete = false;
        for (int event = firstEvent; !isComplete; event += stride) {
            try (var run = new FailingRun(directory, image, failure)) {
                // The second event stores the plan. Before that, there is nothing to resume.
                isComplete = run.applyWithKill(event + 1);
                if (failure.rules().mustStop()) {
                    run.removeFault();
                    isComplete &= run.resumeWithKill(event, reference);
                }
            }
            System.out.printf("seed %d: recovered from kills after event %d%n", seed, event);
        }
    }

    /** Returns the first fault that has an effect. The last task of a playbook runs on every host. */
    private static Failure findFailure(Playbook playbook, Oracle oracle) throws Exception {
        for (var fault : playbook.faults()) {
            var run = oracle.run(playbook, fault);
            var rules = DesignRules.forFailure(playbook, run);
            if (rules.isPresent()) {
                return new Failure(fault, run, rules.get());
            }
        }
        throw new AssertionError("no fault makes this playbook fail:\n" + playbook.text());
    }

    private AnsibleRun replayAnsible(Playbook playbook, Fault fault) throws Exception {
        return answers.ask(
                "seed %d: %s on %s%n%s".formatted(playbook.seed(), fault.name(), fault.hosts(), playbook.text()),
                new TypeReference<AnsibleRun>() {},
                () -> runAnsible(playbook, fault));
    }

    private AnsibleRun runAnsible(Playbook playbook, Fault fault) throws IOException {
        if (server == null) {
            server = new AnsibleServer(directory, image);
        }
        return server.run(playbook, fault);
    }
}
