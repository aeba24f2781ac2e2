package dev.runbook.cli.backups;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

@Command(
        name = "backups",
        description = {
            "Creates, reads, copies, verifies and prunes backups in a store. A store is s3://BUCKET/PREFIX,"
                    + " sftp://USER@HOST/DIR, or an absolute directory path.",
            "BACKUP is the URL of a store followed by a backup name. If you specify a cluster's directory instead, its"
                    + " newest complete backup is used. You can append /latest or /latest-verified to the directory."
        },
        subcommands = {
            BackupCreateCommand.class,
            ShipCommand.class,
            BackupCopyCommand.class,
            StatusCommand.class,
            ListCommand.class,
            BackupFetchCommand.class,
            BackupVerifyCommand.class,
            BackupAcceptCommand.class,
            BackupPruneCommand.class
        })
public final class BackupsCommand implements Runnable {
    @Spec
    CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "no command specified; try `runbook backups list STORE`");
    }
}
