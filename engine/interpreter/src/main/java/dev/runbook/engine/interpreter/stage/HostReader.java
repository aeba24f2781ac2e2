package dev.runbook.engine.interpreter.stage;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Everything that the interpreter reads, other than its sources and the results of steps. With the same answers, the
 * interpreter makes the same calls in the same order, so a resumed run can replay them. An exception ends the
 * interpreter and reaches the caller of the interpreter.
 */
public interface HostReader {
    /** The key of a read of the controller's clock. */
    String CLOCK = "clock";
    /** The key with which each random seed is drawn. */
    String RANDOM_SEED = "random seed";
    /** The prefix of the key of an environment variable of the controller. */
    String ENVIRONMENT = "env ";

    /** The exit status and the standard output of a script on the controller. */
    record ScriptOutput(int status, String stdout) {
        /** Omits the output, which may be a secret. */
        @Override
        public String toString() {
            return "ScriptOutput[status=" + status + "]";
        }
    }

    /**
     * A command that changes nothing.
     *
     * @param followsFailure whether the read repeats the check of {@code creates} or {@code removes} after its command has failed
     */
    record Read(InventoryHost host, RunCommandAction command, boolean followsFailure) {}

    /** Reports that the following reads belong to the task at a location, whose steps begin at the given index. */
    default void beginTask(String location, int firstStep) {}

    /** Reports a file of tasks or variables that is about to be read, or a path at which a search has found nothing. */
    default void noteSource(Path path) {}

    /** Returns whether a command must run without its check of {@code creates} or {@code removes}, because the command has begun before a correction. */
    default boolean takePassedCheck(Read check) {
        return false;
    }

    /** Gathers the current facts of Ansible's {@code setup} module. Returns them without their prefix, by host. */
    Map<String, Map<String, Object>> gatherFacts(List<InventoryHost> hosts);

    /**
     * Runs independent reads on all their hosts at once, and returns the results in the same order. A result is empty if
     * the host is simulated or the command does not succeed.
     */
    List<Optional<CommandResult>> read(List<Read> reads);

    /** Returns the names of the hosts of a runbook's serial block, in the order in which the plugins want them changed. */
    default List<String> orderHosts(
            Catalog catalog, RunbookLoadResult.LoadedRunbook loaded, List<InventoryHost> hosts) {
        return hosts.stream().map(InventoryHost::name).toList();
    }

    /**
     * Announces the read of a task that follows a change. Returns whether to make that read at once regardless, which is
     * right only for an evaluation that is never executed.
     */
    default boolean repeatsLaterRead(String location) {
        return false;
    }

    /** Notes that the first stage rests on a read whose output changes on a healthy host. */
    default void noteUnstableRead() {}

    /** Makes the run check its decisions before it starts, unless a read-only command still has the given standard output. */
    default void requireSameOutput(InventoryHost host, RunCommandAction command, String stdout) {}

    /** Returns whether the user permits a forecast to run the tasks that have {@code check_mode: false}. */
    boolean allowsCommands();

    /**
     * Reads from the controller, for example a file or an environment variable.
     *
     * @param key describes the read
     * @param source performs the read. A replay does not call it.
     */
    default List<String> readOnController(String key, Supplier<List<String>> source) {
        return source.get();
    }

    /** Reports that the earlier tasks have finished, and that a {@code pause} task is about to wait. */
    default void announcePause() {}

    /** Waits between two attempts or items of a task. A replay does not wait. */
    default void pause(Duration duration) throws InterruptedException {
        Thread.sleep(duration);
    }

    /**
     * Runs a shell script on the controller as the current user, for a run that has started. A replay does not run it.
     *
     * @return empty if the hosts are simulated
     */
    default Optional<ScriptOutput> runOnController(String script, Path directory) {
        return Optional.empty();
    }

    /**
     * Asks the operator of a run that has started for a line of text. A replay does not ask.
     *
     * @return an empty string if nobody can answer, or empty if the operator has interrupted the run
     */
    default Optional<String> ask(String prompt, boolean echoes) {
        return Optional.of("");
    }
}
