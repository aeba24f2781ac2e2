package dev.runbook.cli.options;

import picocli.CommandLine.Option;

/** The options that control the output format. */
public final class OutputOptions {

    @Option(names = "--json", description = "Print JSON Lines instead of text.")
    boolean json;

    @Option(
            names = "--no-color",
            description = "Disable colored output, even on a terminal. Setting NO_COLOR has the same effect.")
    public boolean noColour;

    @Option(names = "--debug", description = "Print the diagnostic log to stderr.")
    boolean debug;

    public OutputOptions json(boolean requested) {
        json |= requested;
        return this;
    }

    public boolean json() {
        return json;
    }
}
