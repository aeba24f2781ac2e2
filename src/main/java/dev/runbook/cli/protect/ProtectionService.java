package dev.runbook.cli.protect;

import com.google.common.base.Joiner;
import com.google.common.collect.Sets;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.backups.ShippingLoop;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.history.protection.Duty;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.ProtectionStatus;
import dev.runbook.etcd.history.protection.ServiceLayout;
import dev.runbook.etcd.history.protection.Setting;
import dev.runbook.etcd.history.protection.StoreSummary;
import dev.runbook.etcd.history.protection.VerdictFormatter;
import dev.runbook.etcd.history.select.ServiceFindings.Kind;
import dev.runbook.etcd.history.shipping.BackupNeed;
import dev.runbook.etcd.history.shipping.DataLossException;
import dev.runbook.etcd.history.shipping.InventoryCluster;
import dev.runbook.etcd.history.shipping.LogShipper;
import dev.runbook.etcd.history.store.MetadataCache;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The shipper with the other routine duties. Each round starts the work that is due, and waits for none of it. */
final class ProtectionService implements ShippingLoop.Round, AutoCloseable {
    private static final Duration VERDICT_INTERVAL = Duration.ofMinutes(1);

    /** Reports a revoked key within five minutes, and stays below the five denials in ten minutes at which fail2ban blocks an address. */
    private static final Duration LOGIN_INTERVAL = Duration.ofSeconds(160);

    private record Attempt(Instant start, int failures) {}

    private final Terminal terminal;
    private final BackupStoreConnector stores;
    private final ProtectionSettings settings;
    private final String store;
    private final ServiceCommands commands;
    private final Path runtimeDirectory;
    private final Workers workers;
    private final MemberFollower members;
    private final MetadataCache metadata = new MetadataCache();
    private final Map<Duty, Attempt> lastAttempts = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Thread> cancellableDrill = new AtomicReference<>();
    private volatile Instant lastVerdictTime = Instant.EPOCH;
    private final Instant started;
    private Instant lastLoginTime = Instant.EPOCH;
    private volatile Instant lastReadyTime = Instant.EPOCH;
    private volatile boolean isShipping;
    private volatile boolean hasCheckedLogins;
    private volatile boolean isStoreOfOtherKeys;
    private boolean hasCheckedKeys;
    private String lastVerdict = "";

    ProtectionService(Terminal terminal, BackupStoreConnector stores, List<Path> inventories) throws IOException {
        this.terminal = terminal;
        this.stores = stores;
        started = now();
        settings = stores.keys().declared();
        store = settings.findStore().orElseThrow();
        var directory =
                new StateDirectory(terminal.environment()).resolveServiceDirectory(BackupName.parseClusterName(store));
        DurableFile.createPrivateDirectories(directory);
        members = new MemberFollower(terminal, stores.connections(), settings, inventories, directory);
        commands = new ServiceCommands(stores.connections(), members::listInventories, directory);
        runtimeDirectory =
                terminal.environment().findPathVariable("RUNTIME_DIRECTORY").orElse(directory);
        workers = new Workers(terminal::printNote, runtimeDirectory);
        // This gives `protect` the time to ask for the first drill, and keeps a service that crashes from drilling.
        lastAttempts.put(Duty.DRILL, new Attempt(now(), 0));
        // The next drill may be a day away, and the temporary cluster of a killed one has every Secret.
        workers.start(Task.DRILL, this::removeDrills);
    }

    List<Path> listInventories() {
        return members.listInventories();
    }

    /** A host that is gone can never be cleaned, so a failure must not prevent later drills. */
    private void removeDrills() {
        var _ = workers.attempt(Task.DRILL_REMOVAL, commands::rollBackUnfinishedRuns);
    }

    private Instant now() {
        return terminal.environment().clock().instant();
    }

    @Override
    public boolean run(LogShipper shipper, InventoryCluster cluster) throws IOException {
        var failure = ship(shipper);
        isShipping = failure.isEmpty();
        if (workers.record(Task.SHIPPING, failure)) {
            lastVerdictTime = Instant.EPOCH;
        }
        if (workers.record(Task.AUDIT, shipper.findAuditFailure())) {
            lastVerdictTime = Instant.EPOCH;
        }
        // A verdict that hangs ends the readiness too.
        if (isShipping && !hasPassed(lastReadyTime, VERDICT_INTERVAL.multipliedBy(3))) {
            var ready = Files.write(runtimeDirectory.resolve(ServiceLayout.READY), new byte[0]);
            Files.setLastModifiedTime(ready, FileTime.from(now()));
        } else {
            Files.deleteIfExists(runtimeDirectory.resolve(ServiceLayout.READY));
        }
        if (hasPassed(lastLoginTime, LOGIN_INTERVAL)) {
            lastLoginTime = now();
            workers.start(Task.LOGIN_CHECK, () -> checkLogins(cluster));
        }
        if (hasPassed(lastVerdictTime, VERDICT_INTERVAL) && !workers.isRunning(Task.VERDICT)) {
            lastVerdictTime = now();
            workers.start(Task.VERDICT, () -> judge(shipper, cluster));
            workers.start(Task.MEMBERS, () -> checkMembers(cluster));
        }
        if (Files.exists(runtimeDirectory.resolve(ServiceLayout.DRILL_REQUEST))) {
            workers.start(Task.DRILL, () -> answerDrillRequest(cluster));
        }
        if (cancellableDrill.get() != null) {
            workers.start(
                    Task.RUN_WATCH,
                    () -> cluster.findActiveRun()
                            .map(_ -> cancellableDrill.getAndSet(null))
                            .ifPresent(Thread::interrupt));
        }
        return isShipping;
    }

    /** Unlike {@code backups ship}, the service outlasts these faults, so it continues once the operator has dealt with them. */
    private Optional<String> ship(LogShipper shipper) {
        String failure;
        try {
            // The first verdict comes only after a round, which would already have written to the store.
            if (!hasCheckedKeys) {
                isStoreOfOtherKeys = readStatus().belongsToOtherKeys();
                hasCheckedKeys = true;
            }
            if (isStoreOfOtherKeys) {
                throw new BackupException(
                        "the backups in the store are encrypted to other keys, or signed with another key",
                        "use their keys, or choose another directory. To change the keys, first take a backup with the new ones");
            }
            return shipper.runRound() ? Optional.empty() : Optional.of(shipper.lastFailure());
        } catch (DataLossException e) {
            failure =
                    e.report().describe() + "; " + String.join("; ", e.report().listChoices());
        } catch (BackupException e) {
            failure = e.getMessage() + "; " + e.hint();
        } catch (BackupStoreException e) {
            failure = e.getMessage() + "; " + e.hint();
        } catch (IOException e) {
            failure = String.valueOf(e.getMessage());
        }
        if (workers.record(Task.SHIPPING, Optional.of(failure))) {
            terminal.printNote("warning: nothing is being shipped: " + failure);
        }
        return Optional.of(failure);
    }

    private boolean hasPassed(Instant since, Duration time) {
        return Duration.between(since, now()).abs().compareTo(time) >= 0;
    }

    private void checkMembers(InventoryCluster cluster) throws IOException, UsageException {
        var problems = members.follow(cluster);
        if (!problems.isEmpty()) {
            throw new IOException(String.join("; ", problems) + ". Unless a host is only down, "
                    + VerdictFormatter.adviseProtection(store));
        }
    }

    private void checkLogins(InventoryCluster cluster) {
        boolean hadFailed = workers.hasFailed(Task.LOGIN);
        var failure = workers.attempt(Task.LOGIN, () -> {
            var refusals = cluster.findRefusedLogins(members::isUsed);
            if (!refusals.isEmpty()) {
                throw new IOException(
                        Joiner.on("; ").withKeyValueSeparator(": ").join(refusals));
            }
        });
        boolean isNews = !hasCheckedLogins || failure.isPresent() != hadFailed;
        hasCheckedLogins = true;
        if (isNews) {
            lastVerdictTime = Instant.EPOCH;
        }
    }

    /** Omits a finding whose state this process does not know yet, because a restart cures nothing. */
    private Map<Kind, Boolean> listFindings(ProtectionStatus status, LogShipper shipper, InventoryCluster cluster) {
        var states = new EnumMap<Kind, Boolean>(Kind.class);
        if (!status.allowsDuties(isShipping, now())) {
            return states;
        }
        var summary = status.verdict().store();
        boolean isRefused = workers.hasFailed(Task.LOGIN);
        if (isRefused || hasCheckedLogins) {
            states.put(Kind.LOGIN, isRefused);
        }
        if (shipper.hasAudited()) {
            states.put(Kind.AUDIT, shipper.findAuditFailure().isPresent());
        }
        boolean needsBackup =
                findBackupNeed(summary, cluster.findLastFacts().findCurrent()).isPresent();
        if (!needsBackup || shipper.hasFailingBackups()) {
            states.put(Kind.BACKUP, needsBackup);
        }
        boolean needsVerification = Duty.VERIFICATION.isDue(summary, settings, now());
        if (!needsVerification || workers.hasFailed(Task.VERIFICATION)) {
            states.put(Kind.VERIFICATION, needsVerification);
        }
        return states;
    }

    private Optional<BackupNeed> findBackupNeed(StoreSummary summary, CurrentCluster answer) {
        return Duty.findBackupNeed(summary, answer.current(), settings, started, now());
    }

    private ProtectionStatus readStatus() throws IOException {
        try (var source = stores.openSource(store, now())) {
            return ProtectionStatus.read(source, metadata, settings);
        }
    }

    private void judge(LogShipper shipper, InventoryCluster cluster) throws IOException {
        var failure = new AtomicReference<>(Optional.<String>empty());
        ProtectionStatus status;
        try (var source = stores.openSource(store, now())) {
            status = ProtectionStatus.recordAndRead(
                    source,
                    metadata,
                    settings,
                    found -> listFindings(found, shipper, cluster),
                    e -> failure.set(Optional.of(String.valueOf(e.getMessage()))));
        }
        isStoreOfOtherKeys = status.belongsToOtherKeys();
        var _ = workers.record(Task.RECORDING, failure.get());
        var verdict = new VerdictFormatter(status.verdict(), store).describe();
        if (!verdict.equals(lastVerdict)) {
            lastVerdict = verdict;
            terminal.printNote(status.points().cluster().name() + ": " + verdict);
        }
        var metrics = settings.find(Setting.METRICS).map(Path::of).orElse(runtimeDirectory.resolve("metrics.prom"));
        workers.start(
                Task.METRICS,
                () -> AtomicFile.writePublic(metrics, ProtectionStatus.renderMetrics(List.of(status), now())));
        var heartbeat =
                settings.find(Setting.HEARTBEAT).or(() -> terminal.environment().findVariable(Heartbeat.VARIABLE));
        if (isShipping
                && !workers.hasFailed(Task.RECORDING)
                && status.verdict().risk().isEmpty()
                && heartbeat.isPresent()) {
            workers.start(
                    Task.HEARTBEAT,
                    () -> Heartbeat.send(heartbeat.get(), terminal.environment().variables()));
        }
        if (status.allowsDuties(isShipping, now())) {
            startDueWork(status.verdict().store(), shipper, cluster);
        }
    }

    private void startDueWork(StoreSummary summary, LogShipper shipper, InventoryCluster cluster) {
        var now = now();
        var need = findBackupNeed(summary, cluster.findLastFacts().findCurrent());
        if (need.isPresent()) {
            start(Duty.BACKUP, () -> backUp(need.get(), shipper, cluster));
        } else if (isShipping) {
            // The shipper may have taken the backup at which this duty has failed.
            var _ = workers.record(Task.BACKUP, Optional.empty());
        }
        if (!Sets.difference(summary.findings(), Set.of(Kind.VERIFICATION)).isEmpty()) {
            lastReadyTime = Instant.EPOCH;
        } else if (isShipping && (need.isEmpty() || lastReadyTime.isAfter(Instant.EPOCH))) {
            lastReadyTime = now;
        }
        if (summary.gap().isPresent()) {
            shipper.requestCheck();
        }
        if (Duty.VERIFICATION.isDue(summary, settings, now)) {
            start(Duty.VERIFICATION, () -> commands.runOnStore("verify", List.of()));
        }
        // This asks every host, and a frozen one must not delay the next verdict.
        workers.start(Task.RUN_CHECK, () -> startExclusiveWork(summary, cluster, now));
    }

    private void startExclusiveWork(StoreSummary summary, InventoryCluster cluster, Instant now) {
        // Pruning could delete the backup that a drill or an operator's restore is reading.
        if (workers.isRunning(Task.DRILL) || cluster.findActiveRun().isPresent()) {
            return;
        }
        if (Duty.PRUNING.isDue(summary, settings, now)) {
            start(Duty.PRUNING, () -> commands.runOnStore("prune", List.of("--yes")));
        }
        if (!workers.isRunning(Task.PRUNING) && Duty.DRILL.isDue(summary, settings, now)) {
            start(Duty.DRILL, () -> drill(cluster, List.of()));
        }
    }

    private void start(Duty duty, Workers.Work work) {
        var last = lastAttempts.getOrDefault(duty, new Attempt(Instant.EPOCH, 0));
        if (hasPassed(last.start(), duty.pauseAfter(last.failures())) && !workers.isRunning(Task.of(duty))) {
            var start = now();
            lastAttempts.put(duty, new Attempt(start, last.failures() + 1));
            workers.start(Task.of(duty), () -> {
                try {
                    work.run();
                    lastAttempts.put(duty, new Attempt(start, 0));
                } finally {
                    lastVerdictTime = Instant.EPOCH;
                }
            });
        }
    }

    private void backUp(BackupNeed need, LogShipper shipper, InventoryCluster cluster) throws IOException {
        // The backup must have the files of a new member.
        var _ = workers.attempt(Task.MEMBERS, () -> checkMembers(cluster));
        shipper.takeBackup(need, answer -> findBackupNeed(readStatus().verdict().store(), answer));
        var _ = workers.record(Task.VERIFICATION, Optional.empty());
        lastAttempts.remove(Duty.VERIFICATION);
    }

    private void answerDrillRequest(InventoryCluster cluster) throws IOException, UsageException {
        var request = runtimeDirectory.resolve(ServiceLayout.DRILL_REQUEST);
        var options = Files.size(request) == 0 ? List.<String>of() : List.of("--identity", request.toString());
        var failure = workers.attempt(Task.DRILL, () -> drill(cluster, options));
        lastAttempts.put(Duty.DRILL, new Attempt(now(), failure.isPresent() ? 1 : 0));
        AtomicFile.writePrivate(runtimeDirectory.resolve(ServiceLayout.DRILL_RESULT), failure.orElse(""));
        Files.deleteIfExists(request);
        lastVerdictTime = Instant.EPOCH;
        if (failure.isPresent()) {
            throw new IOException(failure.get());
        }
    }

    private void drill(InventoryCluster cluster, List<String> keyOptions) throws IOException {
        removeDrills();
        var answer = cluster.examine().answer();
        var side = answer.current().filter(_ -> answer.sides().size() == 1);
        if (side.filter(found -> found.listMissingMembers().isEmpty()
                        && found.listServingHosts().equals(found.hosts()))
                .isEmpty()) {
            throw new IOException("it was skipped, because not every member serves the cluster; run "
                    + SuggestedCommand.of("doctor").withInventory().inBackticks());
        }
        var options = new ArrayList<>(List.of("--drill", "-e", "members=1"));
        options.addAll(keyOptions);
        if (settings.find(Setting.ALLOW).isPresent()) {
            options.addAll(List.of("-e", "allow=" + String.join(",", settings.list(Setting.ALLOW))));
        }
        terminal.printNote("Starting a drill.");
        cancellableDrill.set(Thread.currentThread());
        try {
            commands.runOnStore("verify", options);
            terminal.printNote("The drill has passed.");
        } catch (InterruptedIOException _) {
            lastAttempts.remove(Duty.DRILL);
            throw new IOException("it has given way to a run on the hosts, and is repeated after that run");
        } finally {
            cancellableDrill.set(null);
            Thread.interrupted();
            removeDrills();
        }
    }

    @Override
    public void close() {
        workers.close();
    }
}
