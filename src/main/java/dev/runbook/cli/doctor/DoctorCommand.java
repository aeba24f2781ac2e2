package dev.runbook.cli.doctor;

import static dev.runbook.etcd.cluster.health.HealthHistory.SAMPLE_INTERVAL;

import dev.runbook.cli.discovery.DiscoveredInventories;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.OptionValues;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportFile;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.SudoLogException;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.cluster.facts.MemberFacts;
import dev.runbook.etcd.cluster.health.EarlySamples;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import dev.runbook.etcd.doctor.diagnosis.HostSummary;
import dev.runbook.etcd.doctor.evidence.Evidence;
import dev.runbook.etcd.doctor.evidence.LatestBackup;
import dev.runbook.etcd.doctor.reports.DiagnosisJsonMapper;
import dev.runbook.etcd.doctor.reports.DiagnosisMetrics;
import dev.runbook.etcd.doctor.reports.HealthReportPage;
import dev.runbook.etcd.doctor.rounds.DoctorRounds;
import dev.runbook.etcd.doctor.rounds.DoctorSession;
import dev.runbook.etcd.history.protection.ProtectionStatus;
import dev.runbook.etcd.history.protection.VerdictFormatter;
import dev.runbook.etcd.history.select.UnknownLatestException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
public final class DoctorCommand extends AbstractBackupReadingCommand implements DiscoveredInventories.EarlyStart {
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

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "allow=sudo-io-log",
            description = "Run all checks although sudo's I/O log then receives keys and Secrets.")
    List<String> accepted = new ArrayList<>();

    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    private final EarlySamples earlySamples;
    private @Nullable DoctorRounds rounds;

    /** The error from reading the store in {@code --backups}. The command reports this error after the diagnosis. */
    private @Nullable IOException storeFailure;

    public DoctorCommand(CommandEnvironment environment) {
        super(environment);
        earlySamples = new EarlySamples(environment.clock());
    }

    /** Checks the options and finds the backups on first use. */
    private DoctorRounds prepare() throws UsageException, IOException {
        if (rounds != null) {
            return rounds;
        }
        if (!accepted.stream().allMatch(("allow=" + SudoLogException.CODE)::equals)) {
            throw new UsageException("doctor has no inputs; the only value of -e is allow=" + SudoLogException.CODE);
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
        var settings = new DoctorRounds.Settings(intervals, expiryWarning, findLatestBackups(terminal()), watch);
        rounds = new DoctorRounds(settings, earlySamples);
        return rounds;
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
        var prepared = prepare();
        var opened = openSession(terminal(), List.of(preliminary));
        if (opened.isPresent()) {
            try (var session = opened.get()) {
                prepared.examineEarly(session, pending);
            }
        }
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws UsageException, IOException, InterruptedException {
        var prepared = prepare();
        var opened = openSession(terminal, inventory.requireInventories());
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }

        try (var session = opened.get()) {
            var last = prepared.run(session, round -> printDiagnosis(terminal, round));
            if (storeFailure != null) {
                throw storeFailure;
            }
            if (last.diagnosis().hosts().stream().noneMatch(host -> host.ssh().equals(HostSummary.OK))) {
                return ExitCode.PREFLIGHT;
            }
            return last.diagnosis().causes().isEmpty() ? ExitCode.DONE : ExitCode.CHANGES;
        }
    }

    private Optional<DoctorSession> openSession(Terminal terminal, List<Path> inventories)
            throws UsageException, IOException {
        return DoctorSessionFactory.open(terminal, inventories, connections, !watch, () -> readOtherRecords(terminal));
    }

    private List<LatestBackup> findLatestBackups(Terminal terminal) throws IOException {
        if (backups == null) {
            return List.of();
        }
        try {
            return LatestBackup.find(parseLocation(backups), stores, keys.toArguments(), terminal::printNote);
        } catch (IOException e) {
            storeFailure = e instanceof UnknownLatestException ? null : e;
            // A watch would never reach its end, where the failure is reported.
            if (watch && storeFailure != null) {
                throw e;
            }
            // The store may have failed with the cluster. If `latest` is unknown, the diagnosis helps to choose a side.
            terminal.printNote("warning: no backup is compared with the cluster, because " + e.getMessage());
            return List.of();
        }
    }

    /** A cluster without a backup may be healthy, so this line changes neither the diagnosis nor the exit status. */
    private String describeProtection() {
        if (backups == null) {
            return "unknown, because no store was named. Pass --backups, or see `runbook protect --help`.";
        }
        var url = parseLocation(backups).store();
        try {
            var status = ProtectionStatus.read(
                    stores, url, keys.declared(), environment.clock().instant());
            return new VerdictFormatter(status.verdict(), url).describe() + ".";
        } catch (IOException _) {
            return "unknown, because the store cannot be read.";
        }
    }

    private List<Lineage> readOtherRecords(Terminal terminal) {
        return backups == null
                ? stores.readJournalLineages()
                : stores.readSides(parseLocation(backups).store(), terminal::printNote)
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

    private void printDiagnosis(Terminal terminal, DoctorRounds.Round round) throws UsageException {
        var evidence = round.observations().latest();
        var diagnosis = round.diagnosis();
        if (terminal.isJsonEnabled()) {
            DiagnosisJsonMapper.toJsonLines(evidence, diagnosis).forEach(terminal::emitJson);
        } else {
            boolean redraws = watch && terminal.supportsLiveProgress();
            var formatter = new DiagnosisFormatter(redraws ? OutputStyle.PLAIN : terminal.style());
            var lines = new ArrayList<>(formatter.render(diagnosis));
            if (!watch) {
                lines.addAll(List.of("", "Protection: " + describeProtection()));
            } else {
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
        // Keep the previous files. They may report that the cluster has lost writes, which only a backup can show.
        if (storeFailure != null) {
            for (var file : Stream.of(html, metrics).filter(Objects::nonNull).toList()) {
                terminal.printNote(file + " was not written, because the backups could not be read.");
            }
            return;
        }
        if (html != null) {
            AtomicFile.writePublic(
                    html,
                    HealthReportPage.render(
                            diagnosis,
                            evidence.measurements(),
                            round.history().intervals(),
                            round.history().start(),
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
