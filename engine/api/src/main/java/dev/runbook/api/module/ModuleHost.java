package dev.runbook.api.module;

import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.CommandResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The host that executes a task, and the user as whom the task runs there. */
public interface ModuleHost {
    /** An account, with the ID of its primary group and its home directory. */
    record Account(String group, String home) {}

    /** Creates a command for {@link #read} that runs a POSIX shell script. The first word is {@code $0}. */
    static RunCommandAction createScript(String script, String... words) {
        var argv = new ArrayList<>(List.of("sh", "-c", script));
        argv.addAll(List.of(words));
        return RunCommandAction.createReadOnly(
                argv, Optional.empty(), Duration.ofMinutes(2), "read the state of the host");
    }

    /** Returns whether the host is the controller. */
    boolean isLocal();

    /** Returns the user of the task, unless that is the user of the connection. */
    Optional<String> findOtherUser();

    /** Returns the words that run a command as the user of the task. */
    default List<String> asTaskUser(List<String> argv) {
        var words = new ArrayList<String>();
        findOtherUser().ifPresent(user -> words.addAll(List.of("/sbin/runuser", "-u", user, "--")));
        words.addAll(argv);
        return List.copyOf(words);
    }

    /**
     * Creates the command of {@link ModuleCall#read}, which runs as the user of the task for at most ten minutes.
     *
     * @param description what the plan shows, such as {@code list the packages}
     */
    default RunCommandAction createRead(String description, Optional<String> directory, List<String> argv) {
        return RunCommandAction.createReadOnly(asTaskUser(argv), directory, Duration.ofMinutes(10), description);
    }

    /** Replaces environment variables and a leading tilde. A variable that is not set stays as it is. */
    String expandPath(String path);

    /** Expands a path and makes it absolute, as Ansible does for an argument of the type {@code path}. */
    String resolvePath(String path);

    /** Returns facts of any age, without their prefix, for the properties of a host that a run does not change. */
    Map<String, Object> getStableFacts();

    /** Returns an account as the earlier tasks leave it. The task fails if the account does not exist. */
    Account getAccount(String user);

    /** Returns false in a forecast after the first stage, where the host is not in the state that the task will find. */
    boolean isUpToDate();

    /**
     * Runs a command that changes nothing, without waiting for earlier tasks. Returns empty if the host is simulated or the
     * command fails. To send the reads of all hosts and items together, the engine may end the calling method with an
     * exception and call it again, so that method must be repeatable and must not catch {@link RuntimeException}.
     */
    Optional<CommandResult> read(RunCommandAction command);

    /**
     * Returns the standard output of a command that changes nothing, after the earlier tasks have run. The run refuses
     * to start if a change of that output changes a decision. A forecast and a simulated host return the empty string.
     *
     * @param subject completes "needs", such as {@code the type of the path in `src`}
     */
    String inspect(String subject, RunCommandAction command);
}
