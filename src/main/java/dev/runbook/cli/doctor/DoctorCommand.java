package dev.runbook.cli.doctor;

import static dev.runbook.etcd.cluster.health.HealthHistory.SAMPLE_INTERVAL;

import dev.runbook.cli.discovery.DiscoveredInventories;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.OptionValues;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportFile;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.catalog.UnknownLatestException;
import dev.runbook.etcd.cluster.client.MemberComparison;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.health.EarlySamples;
import dev.runbook.etcd.cluster.health.HealthHistory;
import dev.runbook.etcd.cluster.health.MemberHealth;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.probes.BestEffortConsistencyProbe;
import dev.runbook.etcd.doctor.diagnosis.Diagnoser;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.doctor.evidence.LatestBackup;
import dev.runbook.etcd.doctor.reports.DiagnosisJsonMapper;
import dev.runbook.etcd.doctor.reports.DiagnosisMetrics;
import dev.runbook.etcd.doctor.reports.HealthReportPage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        description =
                "Finds out what is wrong with a cluster, and prints the command that fixes it. Exits with status 6 if"
                        + " it finds a problem. Makes no changes.")
public final class DoctorCommand implements Callable<Integer>, DiscoveredInventories.EarlyStart {
    private static final Duration MAX_DURATION = Duration.ofMinutes(10);

    @Option(
            names = "--backups",
            paramLabel = "STORE",
            description =
                    "The URL or directory of the cluster's backups. If a restore is needed, the printed command names"
                            + " the latest backup.")
    @Nullable
    String backups;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description =
                    "How long to measure disk and network latency, from 2s to 10m (default: 6s). With 0s, latency is"
                            + " not measured.")
    String duration = "6s";

    @Option(
            names = "--within",
            paramLabel = "DURATION",
            description = "Report certificates that expire within this duration (default: 30d).")
    String within = DoctorSession.DEFAULT_EXPIRY_WARNING.toDays() + "d";

    @Option(names = "--certificates", description = "Also list every certificate and its expiry date.")
    boolean listsCertificates;

    @Option(names = "--watch", description = "Repeat the diagnosis and show the latencies until you press Ctrl-C.")
    boolean watch;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Also write an HTML page with the diagnosis and graphs of the measured period.")
    @Nullable
    Path html;

    @Option(
            names = "--metrics",
            paramLabel = "FILE",
            description = "Also write metrics for the Prometheus node exporter textfile collector to this file.")
    @Nullable
    Path metrics;

    @Mixin
    final InventoryOptions inventory;

    @Mixin
    BackupKeyOptions keys = new BackupKeyOptions();

    @Mixin
    final ConnectionOptions connections;

    @Mixin
    OutputOptions output = new OutputOptions();

    private final CommandEnvironment environment;
    private final EarlySamples earlySamples;
    private @Nullable Settings settings;
    private @Nullable EarlyResult early;

    /** The checked options. {@code intervals} is the number of intervals between the samples of the latencies. */
    private record Settings(Terminal terminal, long intervals, Duration expiryWarning, List<LatestBackup> backups) {}

    /** The evidence that a closed session has gathered during the discovery. */
    private record EarlyResult(DoctorSession session, DoctorSession.Observations observations) {}

    public DoctorCommand(CommandEnvironment environment) {
        this.environment = environment;
        earlySamples = new EarlySamples(environment.clock());
        inventory = new InventoryOptions(environment);
        connections = new ConnectionOptions(environment);
    }

    /** Checks the options and finds the backups on first use. */
    private Settings readSettings() throws UsageException, IOException {
        if (settings != null) {
            return settings;
        }

        long intervals = Durations.parse(duration)
                .filter(time ->
                        time.isZero() || (time.compareTo(SAMPLE_INTERVAL) >= 0 && time.compareTo(MAX_DURATION) <= 0))
                .orElseThrow(() -> new UsageException(
                        "--duration " + duration + " is invalid; specify 0s or a duration from 2s to 10m, such as 30s"))
                .dividedBy(SAMPLE_INTERVAL);
        var expiryWarning = OptionValues.parseDuration("--within", within, "30d");
        for (var file : Stream.of(html, metrics).filter(Objects::nonNull).toList()) {
            ReportFile.requireWritable(file);
        }
        var terminal = Terminal.of(environment, output);
        settings = new Settings(terminal, intervals, expiryWarning, findLatestBackups(terminal));
        return settings;
    }

    @Override
    public void visit(Node node, MemberFacts member) {
        if (!watch && Durations.parse(duration).filter(Duration::isPositive).isPresent()) {
            earlySamples.sample(node, member);
        }
    }

    @Override
    public void startEarly(Path preliminary, Set<String> pending)
            throws UsageException, IOException, InterruptedException {
        var checked = readSettings();
        var opened = DoctorSession.open(
                checked.terminal(),
                List.of(preliminary),
                connections,
                !watch,
                () -> readOtherRecords(checked.terminal()));
        if (opened.isEmpty()) {
            return;
        }

        try (var session = opened.get()) {
            session.connect(List.of());
            // Latencies are measured only if every host responds.
            var history = new HealthHistory(0, session.clock());
            early = session.observeDuringAttempts(
                            () -> gatherEvidence(session, checked.backups(), Optional.empty(), history, 0), pending)
                    .map(observations -> new EarlyResult(session, observations))
                    .orElse(null);
        }
    }

    @Override
    public Integer call() throws UsageException, IOException, InterruptedException {
        var checked = readSettings();
        var opened = DoctorSession.open(
                checked.terminal(),
                inventory.requireInventories(),
                connections,
                !watch,
                () -> readOtherRecords(checked.terminal()));
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT.number();
        }

        try (var session = opened.get()) {
            var history = new HealthHistory(checked.intervals(), session.clock());
            var observations = early != null && early.session().hasSameHostsAs(session)
                    ? early.observations()
                    : observe(session, checked, Optional.empty(), history);
            while (true) {
                var evidence = observations.latest();
                var diagnosis = session.diagnose(observations, checked.expiryWarning());
                printDiagnosis(checked.terminal(), evidence, diagnosis, history);
                if (!watch) {
                    return determineExitCode(evidence, diagnosis).number();
                }

                Thread.sleep(SAMPLE_INTERVAL);
                environment.hosts().pool().forgetFailures();
                boolean isLarge = evidence.facts().largestDatabaseBytes() > BestEffortConsistencyProbe.MAX_HASHED_BYTES;
                observations = observe(
                        session, checked, isLarge ? Optional.of(evidence.members()) : Optional.empty(), history);
            }
        }
    }

    private DoctorSession.Observations observe(
            DoctorSession session, Settings checked, Optional<MemberComparison> hashed, HealthHistory history)
            throws InterruptedException {
        session.connect(List.of());
        return session.observe(() -> gatherEvidence(session, checked.backups(), hashed, history, checked.intervals()));
    }

    /** Gathers the evidence, and measures the latencies meanwhile. Each round of {@code --watch} adds one sample. */
    private Evidence gatherEvidence(
            DoctorSession session,
            List<LatestBackup> latest,
            Optional<MemberComparison> hashed,
            HealthHistory history,
            long intervals)
            throws InterruptedException {
        var cancelled = new CountDownLatch(1);
        Function<ClusterFacts, List<MemberHealth>> measure =
                facts -> history.measure(session.nodes(), facts, watch ? 0 : intervals, cancelled);
        var running = new ArrayList<Supplier<List<MemberHealth>>>();
        try {
            var first = session.collectEvidence(List.of(), facts -> {
                if (intervals > 0 && !watch) {
                    var start = earlySamples.combine(facts, session.collector().addresses());
                    running.add(NodeSet.startAsync(() -> start.isPresent()
                            ? history.continueMeasurement(start.get(), session.nodes(), facts, intervals, cancelled)
                            : measure.apply(facts)));
                }
            });
            var evidence =
                    session.collector().compareCopies(watch ? first : session.awaitSettled(first), latest, hashed);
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

    private static ExitCode determineExitCode(Evidence evidence, Diagnosis diagnosis) {
        if (evidence.hosts().isEmpty()) {
            return ExitCode.PREFLIGHT;
        }
        return diagnosis.causes().isEmpty() ? ExitCode.DONE : ExitCode.CHANGES;
    }

    private List<LatestBackup> findLatestBackups(Terminal terminal) throws IOException, UsageException {
        if (backups == null) {
            return List.of();
        }
        try {
            return LatestBackup.find(
                    parseLocation(backups),
                    new BackupStoreConnector(keys, connections),
                    keys.toArguments(),
                    terminal::printNote);
        } catch (UnknownLatestException e) {
            // The operator needs the diagnosis to choose a side.
            terminal.printNote("warning: no backup is compared with the cluster, because " + e.getMessage());
            return List.of();
        }
    }

    private List<Lineage> readOtherRecords(Terminal terminal) {
        var access = new BackupStoreConnector(keys, connections);
        return backups == null
                ? access.readJournalLineages()
                : access.readSides(parseLocation(backups).store(), terminal::printNote)
                        .listLineages();
    }

    private BackupLocation parseLocation(String text) {
        return BackupLocation.parse(
                text.contains("://")
                        ? text
                        : environment
                                .directory()
                                .resolve(text)
                                .toAbsolutePath()
                                .normalize()
                                .toString());
    }

    private void printDiagnosis(Terminal terminal, Evidence evidence, Diagnosis diagnosis, HealthHistory history)
            throws UsageException {
        if (terminal.isJsonEnabled()) {
            DiagnosisJsonMapper.toJsonLines(evidence, diagnosis).forEach(terminal::emitJson);
        } else {
            boolean redraws = watch && terminal.supportsLiveProgress();
            var formatter = new DiagnosisFormatter(redraws ? OutputStyle.PLAIN : terminal.style());
            var lines = new ArrayList<>(formatter.render(diagnosis));
            if (watch) {
                lines.addAll(formatter.renderMeasurements(evidence.measurements()));
                lines.add("");
            }
            if (listsCertificates) {
                lines.addAll(formatter.renderCertificates(evidence.listCertificates(), evidence.time()));
            }
            if (redraws) {
                HostTable.showLines(terminal, lines);
            } else {
                terminal.printLines(lines);
            }
        }
        if (html != null) {
            AtomicFile.writePublic(
                    html,
                    HealthReportPage.render(
                            diagnosis,
                            evidence.measurements(),
                            history.intervals(),
                            history.start(),
                            environment.clock().instant()));
        }
        if (metrics != null) {
            writeMetrics(terminal, metrics, evidence, diagnosis);
        }
    }

    private static void writeMetrics(Terminal terminal, Path file, Evidence evidence, Diagnosis diagnosis)
            throws UsageException {
        if (evidence.connectionFailures().isEmpty()) {
            AtomicFile.writePublic(file, DiagnosisMetrics.render(evidence, diagnosis));
        } else {
            terminal.printNote(
                    file + " was not written, because metrics without an unreachable host would resolve its alerts.");
        }
    }
}
