package dev.runbook.cli.options;

import picocli.CommandLine.Option;

/** The option that controls whether databases are downloaded to the controller. */
public final class DownloadOptions {
    @Option(
            names = "--no-download",
            description =
                    "For a slow link: hosts fetch a backup from its S3 store, the plan reads its manifest alone and so"
                            + " checks less, and the safety snapshot stays on its host.")
    boolean noDownload;

    public boolean isDownloadEnabled() {
        return !noDownload;
    }
}
