package dev.runbook.cli.backups;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code runbook backups} command. */
@Command(
        name = "backups",
        mixinStandardHelpOptions = true,
        description = {
            "Makes, reads, copies, verifies and prunes backups in a store: s3://BUCKET/FOLDER,"
                    + " sftp://USER@HOST/FOLDER, or the absolute path of a folder.",
            "BACKUP is a store with the backup's name, or a cluster's folder for its newest complete backup; /latest"
                    + " and /latest-verified can follow it."
        },
        subcommands = {
            CreateCommand.class,
            CopyCommand.class,
            StatusCommand.class,
            ListCommand.class,
            ShowCommand.class,
            FetchCommand.class,
            VerifyCommand.class,
            CheckCommand.class,
            PruneCommand.class,
            HistoryCommand.class
        })
public final class BackupsCommand implements Runnable {
    @Spec
    CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "no command given; try: runbook backups status STORE");
    }
}
