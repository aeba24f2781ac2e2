package dev.runbook.cli.terminal;

import picocli.CommandLine.IVersionProvider;

/**
 * Provides the CLI version for {@code --version} and for reports. The launcher passes the version as a system property,
 * because it comes from the Git tag or the pom.
 */
public final class ProgramVersion implements IVersionProvider {
    public static String number() {
        return System.getProperty("runbook.version", "0.0.0");
    }

    /** Returns the line that {@code --version} prints. */
    public static String formatVersionLine() {
        return "runbook " + number() + " (commit " + System.getProperty("runbook.commit", "unknown") + ", Java "
                + Runtime.version() + ")";
    }

    @Override
    public String[] getVersion() {
        return new String[] {formatVersionLine()};
    }
}
