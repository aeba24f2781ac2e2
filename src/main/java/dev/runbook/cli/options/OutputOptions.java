package dev.runbook.cli.options;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that control the output format. */
public final class OutputOptions {
    @Spec(Spec.Target.MIXEE)
    CommandSpec command = CommandSpec.create();

    @Option(names = "--json", description = "Print JSON Lines instead of text.")
    boolean json;

    @Option(
            names = "--no-color",
            description = "Disable colored output, even on a terminal. Setting NO_COLOR has the same effect.")
    public boolean noColour;

    @Option(names = "--debug", description = "Show the stack trace of an internal error.")
    boolean debug;

    public OutputOptions json(boolean requested) {
        json |= requested;
        return this;
    }

    public boolean json() {
        return json;
    }

    /** Returns the command's inventories for use in hints: as the user typed them, or as they were saved after discovery. */
    public List<String> inventoryArguments() {
        var option = command.findOption("--inventory");
        return option == null
                ? List.of()
                : option.<List<Path>>getValue().stream().map(Path::toString).toList();
    }

    /** Returns the arguments with which a suggested command connects to the hosts in the same way as this command. */
    public List<String> connectionArguments() {
        return Optional.ofNullable(command.commandLine())
                .flatMap(line -> Mixins.find(line.getCommandSpec(), ConnectionOptions.class))
                .map(ConnectionOptions::toArguments)
                .orElse(List.of());
    }
}
