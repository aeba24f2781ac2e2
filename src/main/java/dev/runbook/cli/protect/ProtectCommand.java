package dev.runbook.cli.protect;

import dev.runbook.cli.backups.ShippingLoop;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.ConfirmOptions;
import dev.runbook.cli.options.DeclaredSettings;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.history.protection.ProtectionSettings;
import dev.runbook.etcd.history.protection.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "protect",
        description = {
            "Installs a service on this machine that takes encrypted backups, ships the log, prunes the store and runs"
                    + " drills. Run it as root on a machine outside the cluster. Repeat it to apply changed settings.",
            "Succeeds once the service has taken a backup, shipped the log and passed a drill. Exits with status 3 if"
                    + " the service runs, but the cluster is not protected."
        })
public final class ProtectCommand extends AbstractBackupReadingCommand {
    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Option(
            names = "--to",
            paramLabel = "STORE",
            description =
                    "The URL or directory for this cluster's backups, such as s3://BUCKET/prod. Default: the store of the inventory or the recovery file.")
    @Nullable
    String store;

    @Option(
            names = {"-e", "--extra-vars"},
            paramLabel = "NAME=VALUE",
            description = "Change a setting, such as keep_daily=14. Can be repeated.")
    List<String> assignments = new ArrayList<>();

    @Option(
            names = "--foreground",
            description =
                    "Install nothing, and be the service, as in a container. The inventory must declare the store and the keys.")
    boolean isService;

    @Mixin
    ConfirmOptions confirmation = new ConfirmOptions();

    @Spec
    CommandSpec spec = CommandSpec.create();

    public ProtectCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException, InterruptedException {
        var inventories = inventory.requireInventories();
        if (isService) {
            return serve(terminal, inventories);
        }
        var settings =
                new DeclaredSettings(environment, spec).findInInventories().orElse(ProtectionSettings.DEFAULTS);
        for (var assignment : assignments) {
            if (assignment.startsWith(Setting.HEARTBEAT.key() + "=")
                    && !assignment.equals(Setting.HEARTBEAT.key() + "=")) {
                throw new UsageException(
                        "other users can read a command line; pass the heartbeat URL in " + Heartbeat.VARIABLE);
            }
            settings = settings.withAssignment(assignment);
        }
        var url = Optional.ofNullable(store).or(settings::findStore).or(keys.declared()::findStore);
        if (url.isEmpty()) {
            throw new UsageException(
                    "no store specified; pass --to s3://BUCKET/CLUSTER, or --identity with the recovery file");
        }
        return new Installer(terminal, stores, inventories, confirmation.assumeYes)
                .install(settings.withAssignment(Setting.STORE.key() + "=" + url.get()));
    }

    private ExitCode serve(Terminal terminal, List<Path> inventories) throws IOException, UsageException {
        var settings = keys.declared();
        if (store != null
                || !assignments.isEmpty()
                || !keys.toArguments().isEmpty()
                || Stream.of(Setting.STORE, Setting.ENCRYPT_TO)
                        .anyMatch(setting -> settings.find(setting).isEmpty())) {
            throw new UsageException(
                    "--foreground takes all settings and keys from the inventory; declare at least `store` and `encrypt_to` in all.vars."
                            + ProtectionSettings.VARIABLE + ", and omit the other options");
        }
        try (var service = new ProtectionService(terminal, stores, inventories)) {
            return new ShippingLoop(
                            terminal,
                            connections,
                            service::listInventories,
                            settings.findStore().orElseThrow(),
                            settings)
                    .run(service);
        }
    }
}
