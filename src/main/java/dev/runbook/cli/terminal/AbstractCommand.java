package dev.runbook.cli.terminal;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.OutputOptions;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** A command that prints text or JSON. Its options are parsed before {@link #execute} is called. */
public abstract class AbstractCommand implements Callable<Integer> {
    @Mixin
    public final OutputOptions output = new OutputOptions();

    protected final CommandEnvironment environment;
    private @Nullable Terminal sharedTerminal;

    protected AbstractCommand(CommandEnvironment environment) {
        this.environment = environment;
    }

    /** Does the work of the command. {@code Main} turns an exception into a message and an exit status. */
    protected abstract ExitCode execute(Terminal terminal) throws Exception;

    /** Returns the terminal for the parsed options. */
    protected final Terminal terminal() {
        if (sharedTerminal == null) {
            sharedTerminal = Terminal.of(environment, output);
        }
        return sharedTerminal;
    }

    @Override
    public final Integer call() throws Exception {
        return execute(terminal()).number();
    }
}
