package dev.runbook.cli.backups;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractConnectingCommand;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.BackupEncryptionOptions;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.InventoryOptions;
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
import dev.runbook.engine.transport.shell.wire.Stopwatch;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.history.shipping.DataLossException;
import dev.runbook.etcd.history.shipping.InventoryCluster;
import dev.runbook.etcd.history.shipping.LogShipper;
import dev.runbook.etcd.history.shipping.ShippingTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "ship",
        description = {
            "Copies new entries of the cluster's log to a store every five seconds, until it is stopped. A restore with"
                    + " `until` then needs only the store. Run it on a machine outside the cluster.",
            "Puts nothing on the hosts, and takes no lock. Takes a backup at the start, after a gap or a restore, and"
                    + " when a CA or an encryption key changes. Exits with status 3 if the cluster has lost data or was replaced."
        })
final class ShipCommand extends AbstractConnectingCommand {
    /** The longest pause after failures. Each attempt examines the hosts and lists the store. */
    private static final Duration MAX_RETRY_PAUSE = Duration.ofSeconds(20);

    @Parameters(
            paramLabel = "STORE",
            description = "The URL or directory of this cluster's backups, such as s3://BUCKET/prod.")
    String url = "";

    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Mixin
    BackupEncryptionOptions encryption = new BackupEncryptionOptions();

    ShipCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        try {
            BackupName.validateStoreUrl(url);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        var recipients = encryption.recipients();
        AgeRecipients.of(recipients);
        var key = encryption.signingKey();
        var signer = key.isPresent()
                ? Optional.of(SshSigner.read(key.get(), Optional.empty()))
                : Optional.<SshSigner>empty();
        var selected = ClusterSession.selectHosts(
                terminal, inventory.requireInventories(), connections, List.of("etcd", "kube_control_plane"));
        if (selected.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        var connector = new CliHostConnector(connections.withoutReconnecting());
        if (connector.isSimulated(selected.get().hosts())) {
            throw new UsageException("simulated hosts have no log to ship; pass the inventory of a real cluster");
        }
        var engine = new Engine(new StateDirectory(environment).openRunStore(), connector, environment.clock());
        var request = connector.attachCredentials(buildBackupRequest(recipients));
        var background = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name("shipping").factory());
        try (var store = new BackupStoreConnector(new BackupKeyOptions(), connections).openStore(url);
                var fleet = connector.open(selected.get().hosts());
                var shipper = new LogShipper(
                        new InventoryCluster(
                                fleet,
                                selected.get().groups(),
                                () -> planBackup(engine, request),
                                new ShippingTarget(store, recipients, signer),
                                environment.clock()),
                        new ShippingTarget(store, recipients, signer),
                        environment.clock(),
                        background,
                        terminal::printNote)) {
            var pause = Duration.ZERO;
            while (true) {
                var watch = Stopwatch.createStarted();
                if (shipper.runRound()) {
                    pause = Duration.ZERO;
                    Thread.sleep(LogShipper.ROUND_INTERVAL.minus(watch.elapsed()));
                } else {
                    Thread.sleep(pause);
                    pause = Duration.ofSeconds(Math.clamp(2 * pause.toSeconds(), 1, MAX_RETRY_PAUSE.toSeconds()));
                }
            }
        } catch (DataLossException e) {
            e.report().formatLines("runbook: ").forEach(terminal::printNote);
            terminal.printNote("Shipping has stopped. Start this command again after your decision.");
            return ExitCode.STUCK;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED;
        } finally {
            background.shutdownNow();
        }
    }

    /** The host files contain private keys, so they are saved only with encryption. */
    private RunbookLoadRequest buildBackupRequest(List<String> recipients) throws UsageException {
        var runbook = new ShippedFileLocator(environment).resolveRunbook("backup-offsite");
        // Without encryption or a signature, the step would take a plain path for the name of a snapshot file.
        var values = new ArrayList<>(List.of("to=" + (url.contains("://") ? url : "file://" + url)));
        if (!recipients.isEmpty()) {
            values.add("encrypt_to=" + String.join(",", recipients));
        }
        encryption.signingKey().ifPresent(file -> values.add("sign_with=" + file));
        return RunbookTargetOptions.buildRequest(
                environment,
                recipients.isEmpty() ? runbook.resolveSibling("parts/back-up-unencrypted.yml") : runbook,
                inventory.inventories(),
                values);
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
