package dev.runbook.cli.backups;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractConnectingCommand;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.options.BackupEncryptionOptions;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.catalog.DownloadProgressReporter;
import dev.runbook.etcd.backup.writer.BackupEndpointSelector;
import dev.runbook.etcd.backup.writer.DefaultBackupWriter;
import dev.runbook.etcd.backup.writer.EtcdEndpointSnapshotSource;
import dev.runbook.etcd.backup.writer.NoSuitableMemberException;
import dev.runbook.etcd.cluster.client.JetcdMemberDialer;
import dev.runbook.etcd.cluster.client.MemberDialer;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.facts.MemberUnreachableReason;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "create",
        description =
                "Backs up an etcd snapshot without SSH, from a pod or on a control plane host. The snapshot is taken"
                        + " from one reachable member, preferably a follower. Use `runbook schedule in-cluster` to"
                        + " generate a CronJob for this command.")
final class BackupCreateCommand extends AbstractConnectingCommand {
    @Parameters(
            paramLabel = "STORE",
            description =
                    "The URL or directory for this cluster's backups, such as s3://BUCKET/prod. The last path segment"
                            + " is the cluster name.")
    String url = "";

    // The names of the connection options match those of etcdctl.
    @Option(
            names = {"--endpoint", "--endpoints"},
            required = true,
            split = ",",
            paramLabel = "URL",
            description = "The client URL of an etcd member, such as https://10.0.0.11:2379. Specify all members if"
                    + " possible.")
    List<String> endpoints = new ArrayList<>();

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "The CA certificate for verifying etcd. On a kubeadm control plane, use"
                    + " /etc/kubernetes/pki/etcd/ca.crt.")
    @Nullable
    Path caCertificate;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "The client certificate, such as /etc/kubernetes/pki/apiserver-etcd-client.crt.")
    @Nullable
    Path certificate;

    @Option(names = "--key", paramLabel = "FILE", description = "The private key for the client certificate.")
    @Nullable
    Path key;

    @Mixin
    BackupEncryptionOptions encryption = new BackupEncryptionOptions();

    @Option(
            names = "--timeout",
            paramLabel = "MINUTES",
            description = "The transfer timeout. Default: 10 minutes, plus 1 minute per 60 MB of database size.")
    @Nullable
    Integer minutes;

    BackupCreateCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException, NoSuitableMemberException {
        try {
            BackupName.validateStoreUrl(url);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        var recipients = encryption.recipients();
        var connector = new BackupStoreConnector(new BackupKeyOptions(), connections);
        var writer = connector.createWriter();
        var members = createMemberSelector();
        var selected = members.selectMembersForBackup(
                parseEndpoints(), connector.readSides(url, note -> terminal.printNote("runbook: " + note)));
        var name = BackupName.generateForNewBackup(url, environment.clock().instant());
        boolean hasLoss = false;
        for (int index = 0; index < selected.size(); index++) {
            var target = new BackupTarget(
                    url.replaceFirst("/+$", ""),
                    name.forSide(index).baseName(),
                    BackupTarget.SNAPSHOT,
                    recipients,
                    encryption.signingKey());
            var loss = LossReport.of(target.store(), backUp(terminal, writer, target, members, selected.get(index)));
            loss.ifPresent(found -> found.formatLines("runbook: ").forEach(terminal::printNote));
            hasLoss |= loss.isPresent() && selected.get(index).side().standing() == BackupSide.Standing.CURRENT;
        }
        var sides = selected.stream()
                .map(BackupEndpointSelector.SelectedMember::side)
                .toList();
        var answer = sides.getFirst().decide();
        var failure = BackupSide.explainMissingCurrent(sides);
        if (answer.sides().size() > 1) {
            terminal.printNote(
                    "runbook: " + failure.orElse("warning: the cluster has split: " + answer.describe() + ".") + " Run "
                            + SuggestedCommand.of("doctor").withInventory().inBackticks() + ".");
        }
        return failure.isPresent() || hasLoss ? ExitCode.STUCK : ExitCode.DONE;
    }

    private BackupManifest backUp(
            Terminal terminal,
            DefaultBackupWriter writer,
            BackupTarget target,
            BackupEndpointSelector members,
            BackupEndpointSelector.SelectedMember chosen)
            throws IOException, NoSuitableMemberException {
        chosen.warnings().forEach(reason -> terminal.printNote("runbook: " + reason));
        DefaultBackupWriter.checkTargetIsWritable(writer.stores(), target);
        var progress = new DownloadProgressReporter(terminal::printNote);
        var source = new EtcdEndpointSnapshotSource(
                members,
                chosen,
                minutes == null ? MemberDialer.computeSnapshotTimeout(chosen.size()) : Duration.ofMinutes(minutes),
                (bytes, total) -> progress.onProgress("snapshot of " + chosen.name(), bytes, total));
        var manifest = writeBackup(writer, target, source);
        DefaultBackupWriter.findWarning(manifest).ifPresent(warning -> terminal.printNote("runbook: " + warning));
        terminal.printResult(
                BackupFormatter.toJsonLine(manifest, target.signingKey().isPresent()),
                target.withStem(manifest.backup()).location() + ": snapshot of " + chosen.name() + ", "
                        + DefaultBackupWriter.formatSummary(manifest));
        return manifest;
    }

    private static BackupManifest writeBackup(
            DefaultBackupWriter writer, BackupTarget target, EtcdEndpointSnapshotSource source)
            throws IOException, NoSuitableMemberException {
        try {
            return writer.writeSnapshot(target, source);
        } catch (MemberUnreachableException | NodeUnreachableException e) {
            throw new NoSuitableMemberException(
                    "failed to create backup " + target + ": " + e.getMessage(),
                    e instanceof MemberUnreachableException failure
                                    && failure.reason() == MemberUnreachableReason.DENIED
                            ? BackupEndpointSelector.AUTH_HINT
                            : "run the command again; the partial backup is incomplete and will never be used");
        }
    }

    private List<EtcdConnectionConfig> parseEndpoints() throws UsageException {
        var members = new ArrayList<EtcdConnectionConfig>();
        for (var url : endpoints) {
            var member = EtcdConnectionConfig.fromUrl(
                            url, Optional.of(new TlsFiles(Optional.empty(), Optional.empty())))
                    .orElseThrow(() -> new UsageException(
                            "--endpoint " + url + " is not a valid member URL; use https://HOST:2379, without a path"));
            if (member.tls().isPresent() && caCertificate == null) {
                throw new UsageException(
                        "--endpoint " + url + " requires --cacert FILE to specify the etcd CA certificate");
            }
            members.add(member);
        }
        return members;
    }

    private BackupEndpointSelector createMemberSelector() throws UsageException {
        if ((certificate == null) != (key == null)) {
            throw new UsageException(
                    "--cert and --key must be specified together; omit both if etcd does not require a client"
                            + " certificate");
        }
        Optional<MemberDialer.ClientIdentity> identity = certificate == null || key == null
                ? Optional.empty()
                : Optional.of(new MemberDialer.ClientIdentity(
                        readOptionFile("--cert", certificate), new SensitiveString(readOptionFile("--key", key))));
        return new BackupEndpointSelector(
                new JetcdMemberDialer(),
                caCertificate == null
                        ? Optional.empty()
                        : Optional.of(new MemberDialer.TlsCredentials(
                                Optional.of(readOptionFile("--cacert", caCertificate)), identity)));
    }

    private static String readOptionFile(String option, Path file) throws UsageException {
        return TextFile.read(file, option + " " + file, UsageException::new);
    }
}
