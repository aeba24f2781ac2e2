package dev.runbook.cli.schedule;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.BackupEncryptionOptions;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.schedule.InClusterBackupCronJob;
import dev.runbook.etcd.backup.schedule.InvalidScheduleException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "in-cluster",
        description =
                "Prints a CronJob that runs `runbook backups create` on a control plane node to back up etcd without"
                        + " SSH. Does not install anything. The defaults match kubeadm.")
final class InClusterScheduleCommand extends AbstractCommand {
    @Parameters(
            paramLabel = "STORE",
            description = "The S3 store for this cluster's backups, such as s3://BUCKET/prod.")
    String store = "";

    @Option(
            names = "--image",
            required = true,
            paramLabel = "IMAGE",
            description = "A container image that has runbook on its PATH.")
    String image = "";

    @Option(
            names = "--endpoint",
            split = ",",
            paramLabel = "URL",
            description = "The etcd client URLs, as reachable from a control plane node. Default: the local member,"
                    + " https://127.0.0.1:2379.")
    List<String> endpoints = new ArrayList<>();

    @Option(
            names = "--cacert",
            defaultValue = "/etc/kubernetes/pki/etcd/ca.crt",
            paramLabel = "FILE",
            description = "The path of the etcd CA certificate on the control plane node (default: ${DEFAULT-VALUE}).")
    String caCertificate = "";

    @Option(
            names = "--cert",
            defaultValue = "/etc/kubernetes/pki/apiserver-etcd-client.crt",
            paramLabel = "FILE",
            description =
                    "The path of the etcd client certificate on the control plane node (default: ${DEFAULT-VALUE}).")
    String certificate = "";

    @Option(
            names = "--key",
            defaultValue = "/etc/kubernetes/pki/apiserver-etcd-client.key",
            paramLabel = "FILE",
            description = "The path of the client private key on the control plane node (default: ${DEFAULT-VALUE}).")
    String key = "";

    @Mixin
    BackupEncryptionOptions encryption = new BackupEncryptionOptions();

    @Mixin
    final ScheduleOptions schedule = new ScheduleOptions(environment);

    InClusterScheduleCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws UsageException, BackupCryptoException {
        var recipients = encryption.recipients();
        AgeRecipients.of(recipients);
        var files = new LinkedHashMap<String, String>();
        files.put("--cacert", caCertificate);
        files.put("--cert", certificate);
        files.put("--key", key);
        try {
            BackupName.validateStoreUrl(store);
            var cronJob = new InClusterBackupCronJob(
                    schedule.resolveName(
                            ScheduledCommandLine.buildScheduleName("backup-" + BackupName.parseClusterName(store))),
                    image,
                    store,
                    endpoints.isEmpty() ? List.of("https://127.0.0.1:2379") : endpoints,
                    files,
                    recipients,
                    encryption.signingKey().map(new ScheduledCommandLine(environment)::toAbsolutePath),
                    schedule.times(),
                    schedule.zone(),
                    schedule.runTimeout());
            schedule.writeFiles(terminal, cronJob.render());
        } catch (InvalidScheduleException | IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        return ExitCode.DONE;
    }
}
