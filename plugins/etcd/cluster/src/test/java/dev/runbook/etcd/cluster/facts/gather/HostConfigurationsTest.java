package dev.runbook.etcd.cluster.facts.gather;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.Sweep;
import dev.runbook.api.model.Problem;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.simulation.MemberStartOutcome;
import dev.runbook.etcd.core.config.EnvironmentFile;
import dev.runbook.etcd.core.config.MemberConfigException;
import dev.runbook.etcd.core.config.StaticPodManifest;
import dev.runbook.etcd.core.config.SystemdUnit;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.identity.PeerUrl;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fuzz test for host configurations. Gathering facts must return a configuration or a problem, and an edit must return
 * text or a problem. Neither may throw an unchecked exception. Use {@code -Dconfigurations=1000000} to set the number
 * of attempts and {@code -Dconfigurations.seed} to change the seed.
 */
@Tag("slow")
@Tag("sweep")
class HostConfigurationsTest {
    private static final int ATTEMPTS = Integer.getInteger("configurations", 2_000 / Sweep.STRIDE);
    private static final long SEED = Long.getLong("configurations.seed", 20_261_127L);
    /** The fuzz test edits only one in this many configurations, because editing takes ten times as long as parsing. */
    private static final int EDIT_INTERVAL = 8;

    private static final Map<String, String> EDITS =
            Map.of("initial-cluster-state", "existing", "data-dir", "/srv/new", "initial-cluster-token", "a b'\"$%");

    private final Map<String, Integer> kinds = new ConcurrentHashMap<>();

    @Test
    void handlesRandomlyEditedHostConfigurationWithoutThrowing() throws Exception {
        int threads = Runtime.getRuntime().availableProcessors();
        try (var pool = Executors.newFixedThreadPool(threads)) {
            var running = new ArrayList<Future<?>>();
            for (int thread = 0; thread < threads; thread++) {
                int first = thread;
                running.add(pool.submit(() -> {
                    for (int number = first; number < ATTEMPTS; number += threads) {
                        // Neighbouring seeds choose the same kind of host, so a sample spans the whole range.
                        checkSeed(SEED + (long) number * Sweep.STRIDE);
                    }
                }));
            }
            for (var future : running) {
                future.get();
            }
        }
        System.out.println("host configurations, by kind of answer:");
        new TreeMap<>(kinds).forEach((kind, count) -> System.out.printf("%9d  %s%n", count, kind));
        assertThat(kinds.values().stream().mapToInt(Integer::intValue).sum()).isEqualTo(ATTEMPTS);
        assertThat(kinds.keySet().stream().filter(kind -> kind.startsWith("a configuration")))
                .hasSize(2);
    }

    @Test
    void doesNotThrowOnInputsFromEarlierFuzzFailures() {
        // These fuzzer seeds once produced inputs that caused failures: half a surrogate pair at the end of the text, a
        // hostPath without a path, and a surrogate pair at the end of the parser's buffer.
        checkSeed(20_548_621L);
        checkSeed(21_134_807L);
        checkSeed(21_250_965L);
        assertThat(kinds).hasSize(2);
    }

    private void checkSeed(long seed) {
        var host = new RandomHostGenerator(new Random(seed)).nextHost();
        try {
            var facts = host.collectFacts();
            if (seed % EDIT_INTERVAL == 0) {
                facts.member().ifPresent(member -> edit(facts, member));
            }
            kinds.merge(classifyOutcome(facts), 1, Integer::sum);
        } catch (RuntimeException | StackOverflowError thrown) {
            throw new AssertionError("seed " + seed + " made it throw: " + host, thrown);
        }
    }

    private static String classifyOutcome(HostFacts facts) {
        return facts.member()
                .map(member -> switch (member.source()) {
                    case MemberConfigSource.StaticPodSource _ -> "a configuration of a static pod";
                    case MemberConfigSource.SystemdUnitSource _ -> "a configuration of a unit";
                })
                .orElseGet(() -> facts.problems().isEmpty()
                        ? "no member"
                        : facts.problems().stream()
                                .map(HostConfigurationsTest::classifyProblem)
                                .distinct()
                                .sorted()
                                .collect(Collectors.joining(", ")));
    }

    /** Returns a problem's category: its code and the lowercase words of its summary up to the first colon. */
    private static String classifyProblem(Problem problem) {
        var text = problem.summary().replace("cannot read the etcd member configuration: ", "");
        var words = text.replaceAll("runs \\S+", "runs …")
                .replaceAll("^line \\d+(, column \\d+)?: ", "")
                .split(":", 2)[0]
                .split("\\s+");
        var common = Stream.of(words)
                .map(word -> word.matches("[a-z]+,?") ? word : "…")
                .limit(6)
                .collect(Collectors.joining(" "));
        return problem.code() + ": " + common.replaceAll("…( …)+", "…").replaceAll(" …$", "");
    }

    /** Applies the operations that steps and simulated nodes perform on a configuration. */
    private static void edit(HostFacts facts, MemberFacts member) {
        new InitialCluster(new TreeMap<>(Map.of(
                member.name(), member.peerUrls().stream().map(PeerUrl::new).toList())));
        try {
            switch (member.source()) {
                case MemberConfigSource.StaticPodSource(var manifest) -> {
                    MemberStartOutcome.fromStaticPodManifest(manifest.text(), "node");
                    var edited = StaticPodManifest.parse(manifest.text());
                    for (var flag : EDITS.entrySet()) {
                        edited = edited.withFlag(flag.getKey(), flag.getValue());
                    }
                    MemberStartOutcome.fromStaticPodManifest(edited.text(), "node");
                    edited.withoutFlag("initial-cluster-state").withDataDir("/var/lib/other");
                }
                case MemberConfigSource.SystemdUnitSource unit -> {
                    var properties =
                            Optional.ofNullable(facts.units().get(unit.unit())).orElseThrow();
                    MemberStartOutcome.fromSystemdUnit(
                            properties.properties(), _ -> Optional.empty(), _ -> Optional.empty());
                    var service = SystemdUnit.parseSystemctlShowOutput(properties.formatProperties());
                    for (var file : unit.environmentFiles()) {
                        EnvironmentFile.parse(file.text()).withVariable("ETCD_DATA_DIR", "/srv/new");
                    }
                    for (var flag : EDITS.entrySet()) {
                        service = service.withDropIn(
                                service.renderDropIn(flag.getKey(), flag.getValue(), service.environment(Map.of())));
                    }
                }
            }
        } catch (MemberConfigException refused) {
            // The editor may reject a mutated configuration. Only unchecked exceptions fail the test.
        }
    }
}
