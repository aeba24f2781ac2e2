package dev.runbook.cli.options;

import picocli.CommandLine.Option;

/** Whether databases come to this machine. */
public final class DownloadOptions {
    @Option(
            names = "--no-download",
            description =
                    "For a slow link: hosts fetch a backup from its S3 store, the plan reads its manifest alone and so"
                            + " checks less, and the safety snapshot stays on its host.")
    boolean none;

    public boolean wanted() {
        return !none;
    }
}
