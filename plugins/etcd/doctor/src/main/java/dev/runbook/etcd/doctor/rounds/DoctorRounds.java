package dev.runbook.etcd.doctor.rounds;

import static dev.runbook.etcd.cluster.health.HealthHistory.SAMPLE_INTERVAL;

import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.health.EarlySamples;
import dev.runbook.etcd.cluster.health.HealthHistory;
import dev.runbook.etcd.cluster.health.MemberHealth;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.doctor.diagnosis.Diagnoser;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.doctor.evidence.LatestBackup;
import dev.runbook.etcd.doctor.rounds.DoctorSession.Observations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Examines and diagnoses a cluster, once or repeatedly, and measures its latencies meanwhile. */
public final class DoctorRounds {
    private final Settings settings;
    private final EarlySamples earlySamples;
    private @Nullable EarlyResult early;

    /**
     * The settings of all rounds.
     *
     * @param intervals the number of intervals between the samples of the latencies, or 0 to measure nothing
     * @param watch whether to repeat the diagnosis until the thread is interrupted
     */
    public record Settings(long intervals, Duration expiryWarning, List<LatestBackup> backups, boolean watch) {}

    /** The result of one round. The history also has the measurements of the earlier rounds. */
    public record Round(Observations observations, Diagnosis diagnosis, HealthHistory history) {}

    /** Receives each round as soon as it has a diagnosis. */
    public interface Listener {
        void onRound(Round round) throws UsageException;
    }

    /** The evidence that a closed session has gathered during the discovery. */
    private record EarlyResult(DoctorSession session, Observations observations) {}

    public DoctorRounds(Settings settings, EarlySamples earlySamples) {
        this.settings = settings;
        this.earlySamples = earlySamples;
    }

    /**
     * Examines the hosts while a discovery still waits for the pending hosts. The first round uses that evidence if its
     * hosts are the same.
     */
    public void examineEarly(DoctorSession session, Set<String> pending) throws InterruptedException {
        session.connect(List.of());
        // Latencies are measured only if every host responds.
        var history = new HealthHistory(0, session.collector().clock());
        early = session.observeDuringAttempts(() -> gatherEvidence(session, Optional.empty(), history, 0), pending)
                .map(observations -> new EarlyResult(session, observations))
                .orElse(null);
    }

    /** Performs the rounds and returns the last one. A watch ends only with an exception. */
    public Round run(DoctorSession session, Listener listener) throws UsageException, InterruptedException {
        var history =
                new HealthHistory(settings.intervals(), session.collector().clock());
        var observations = early != null && early.session().hasSameHostsAs(session)
                ? early.observations()
                : observe(session, Optional.empty(), history);
        while (true) {
            var round = new Round(observations, session.diagnose(observations, settings.expiryWarning()), history);
            listener.onRound(round);
            if (!settings.watch()) {
                return round;
            }

            Thread.sleep(SAMPLE_INTERVAL);
            session.forgetFailures();
            var evidence = observations.latest();
            boolean isLarge = evidence.facts().largestDatabaseBytes() > BestEffortConsistencyProbe.MAX_HASHED_BYTES;
            observations = observe(session, isLarge ? Optional.of(evidence.members()) : Optional.empty(), history);
        }
    }

    private Observations observe(DoctorSession session, Optional<MemberComparison> hashed, HealthHistory history)
            throws InterruptedException {
        return session.observe(List.of(), () -> gatherEvidence(session, hashed, history, settings.intervals()));
    }

    /** Gathers the evidence, and measures the latencies meanwhile. Each round of a watch adds one sample. */
    private Evidence gatherEvidence(
            DoctorSession session, Optional<MemberComparison> hashed, HealthHistory history, long intervals)
            throws InterruptedException {
        var collector = session.collector();
        boolean watch = settings.watch();
        var cancelled = new CountDownLatch(1);
        Function<ClusterFacts, List<MemberHealth>> measure =
                facts -> history.measure(collector.nodes(), facts, watch ? 0 : intervals, cancelled);
        var running = new ArrayList<Supplier<List<MemberHealth>>>();
        try {
            var first = session.collectEvidence(List.of(), facts -> {
                if (intervals > 0 && !watch) {
                    var start = earlySamples.combine(facts, collector.addresses());
                    running.add(NodeSet.startAsync(() -> start.isPresent()
                            ? history.continueMeasurement(start.get(), collector.nodes(), facts, intervals, cancelled)
                            : measure.apply(facts)));
                }
            });
            var evidence =
                    collector.compareCopies(watch ? first : session.awaitSettled(first), settings.backups(), hashed);
            if (intervals == 0 || !evidence.canMeasureLatency() || session.needsConfirmation(evidence)) {
                return evidence;
            }
            // A measurement is repeated if the cluster has changed since, or if the load of the other checks may have
            // slowed a member down.
            return running.stream()
                    .map(Supplier::get)
                    .map(evidence::withMeasurements)
                    .findFirst()
                    .filter(measured -> measured.time().equals(first.time()) && !Diagnoser.hasSlowMember(measured))
                    .orElseGet(() -> evidence.withMeasurements(measure.apply(evidence.facts())));
        } finally {
            cancelled.countDown();
            for (var measurement : running) {
                // The history must not change while the report is written.
                var _ = measurement.get();
            }
        }
    }
}
