package dev.runbook.cli.backups;

import com.google.common.base.Stopwatch;
import dev.runbook.api.model.Problem;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.DeclaredSettings;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.Setting;
import dev.runbook.etcd.history.shipping.InventoryCluster;
import dev.runbook.etcd.history.shipping.LogShipper;
import dev.runbook.etcd.history.shipping.ShippingTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Ships the log of a cluster until the thread is interrupted. {@code backups ship} and the service of {@code protect} are this loop.
 *
 * @param inventories is called for each backup, because the service follows the members
 */
public record ShippingLoop(
        Terminal terminal,
        ConnectionOptions connections,
        Supplier<List<Path>> inventories,
        String url,
        ProtectionSettings settings) {
    /** The longest pause after failures. Each attempt examines the hosts and lists the store. */
    private static final Duration MAX_RETRY_PAUSE = Duration.ofSeconds(20);

    private static final long MAX_HEAP_GROWTH = 128 << 20;

    /** Runs one round, and may start other work, which must not delay the next round. */
    @FunctionalInterface
    public interface Round {
        /** Returns whether the log was shipped. An exception ends the loop. */
        boolean run(LogShipper shipper, InventoryCluster cluster) throws IOException;
    }

    public ExitCode run(Round round) throws IOException, UsageException {
        var environment = connections.environment();
        var recipients = settings.list(Setting.ENCRYPT_TO);
        AgeRecipients.of(recipients);
        var key = settings.find(Setting.SIGN_WITH);
        var signer = key.isPresent()
                ? Optional.of(SshSigner.read(Path.of(key.get()), Optional.empty()))
                : Optional.<SshSigner>empty();
        var selected = ClusterSession.selectHosts(
                terminal, inventories.get(), connections, List.of("etcd", "kube_control_plane"));
        if (selected.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        var connector = new CliHostConnector(connections.withoutReconnecting());
        if (connector.isSimulated(selected.get().hosts())) {
            throw new UsageException("simulated hosts have no log to ship; pass the inventory of a real cluster");
        }
        var engine = new Engine(new StateDirectory(environment).openRunStore(), connector, environment.clock());
        InventoryCluster.BackupPlanner planner = () -> {
            environment.hosts().forgetClosed();
            return planBackup(engine, connector.attachCredentials(buildBackupRequest()));
        };
        var background = Executors.newCachedThreadPool(
                Thread.ofPlatform().daemon().name("shipping").factory());
        try (var store = new BackupStoreConnector(new BackupKeyOptions(), connections).openStore(url)) {
            var target = new ShippingTarget(store, recipients, signer);
            try (var cluster = new InventoryCluster(
                            openHosts(connector, selected.get()),
                            planner,
                            settings.list(Setting.INCLUDE),
                            target,
                            environment.clock());
                    var shipper =
                            new LogShipper(cluster, target, environment.clock(), background, terminal::printNote)) {
                var pause = Duration.ZERO;
                long liveBytes = 0;
                while (true) {
                    liveBytes = collectGarbage(liveBytes);
                    var watch = Stopwatch.createStarted();
                    if (round.run(shipper, cluster)) {
                        pause = Duration.ZERO;
                        Thread.sleep(LogShipper.ROUND_INTERVAL.minus(watch.elapsed()));
                    } else {
                        Thread.sleep(pause);
                        pause = Duration.ofSeconds(Math.clamp(2 * pause.toSeconds(), 1, MAX_RETRY_PAUSE.toSeconds()));
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED;
        } finally {
            background.shutdownNow();
        }
    }

    /**
     * The serial collector grows the old generation to a quarter of the machine's memory before it collects it.
     *
     * @param liveBytes the result of the previous call
     */
    private static long collectGarbage(long liveBytes) {
        var runtime = Runtime.getRuntime();
        if (runtime.totalMemory() - runtime.freeMemory() < liveBytes + MAX_HEAP_GROWTH) {
            return liveBytes;
        }
        System.gc();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    public static InventoryCluster.Hosts openHosts(CliHostConnector connector, ClusterSession.SelectedHosts selected)
            throws UsageException {
        return new InventoryCluster.Hosts(
                connector.open(selected.hosts()), connector.open(selected.hosts()), selected.groups());
    }

    /** The host files contain private keys, so they are saved only with encryption. */
    private RunbookLoadRequest buildBackupRequest() {
        var environment = connections.environment();
        var runbook = new ShippedFileLocator(environment).resolveRunbook("backup-offsite");
        boolean isEncrypted = settings.find(Setting.ENCRYPT_TO).isPresent();
        return RunbookTargetOptions.buildRequest(
                environment,
                isEncrypted ? runbook : runbook.resolveSibling("parts/back-up-unencrypted.yml"),
                inventories.get(),
                // Without encryption or a signature, the step would take a plain path for the name of a snapshot file.
                DeclaredSettings.listBackupInputs(
                        url.contains("://") ? url : "file://" + url,
                        isEncrypted
                                ? settings
                                : settings.with(Setting.INCLUDE, List.of()).with(Setting.STORED_ELSEWHERE, List.of())));
    }

    private static PlanResult.PreparedPlan planBackup(Engine engine, RunbookLoadRequest request) throws IOException {
        var errors = new ArrayList<String>();
        try {
            var planned = engine.plan(
                    request,
                    problems -> problems.stream()
                            .filter(Problem::isError)
                            .forEach(problem -> errors.add(problem.summary() + "; " + problem.next())));
            if (planned instanceof PlanResult.PreparedPlan prepared) {
                return prepared;
            }
        } catch (UsageException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        throw new IOException("the backup was refused: " + String.join("; ", errors));
    }
}
