package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.Effect;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.jinja.Values;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The keywords {@code async} and {@code poll}. A task that Ansible polls is an ordinary task with a time limit. A command
 * with {@code poll: 0} starts in the background and has no undo. A reboot becomes a step, because the run must observe its end.
 */
record AsyncTask(TaskScope scope) {
    private static final String SLEEP = "(sleep \\d{1,2}s? *(&&|;) *)?";

    /** A reboot at a time such as {@code +60} or {@code 2:00} would come after the step has timed out. */
    private static final String NOT_SCHEDULED = "(?! +['\"]?\\+?\\d[\\d:])";

    private static final String REBOOT = "(sudo )?((/usr)?/s?bin/)?(reboot( now)?|systemctl reboot|shutdown -r"
            + NOT_SCHEDULED + "( [\\w +.,!:'\"-]*)?)";

    /** A line that only reboots, as playbooks did before Ansible had a module for that. */
    private static final Pattern REBOOT_LINE = Pattern.compile("\\(? *" + SLEEP + REBOOT + "[ &)]*");

    /** Any other line with one of these words may take the host down in the middle of a later step. */
    private static final Pattern SHUTDOWN =
            Pattern.compile("\\b(reboot|shutdown|poweroff|halt|kexec|(tel)?init [06])\\b");

    /**
     * Runs a command in the background for at most $0 seconds. As in Ansible, its whole process group is then killed.
     * The inner shell only serves to put the ID of the command among the arguments of timeout, where a rollback finds it.
     */
    private static final String BACKGROUND = "exec setsid -f timeout -s KILL \"$0\" sh -c 'exec \"$@\"' \"$"
            + Effect.StartsBackgroundCommand.ID_VARIABLE + "\" \"$@\" >/dev/null 2>&1";

    /** Returns the time limit in seconds of a task that Ansible would wait for. */
    Optional<Integer> findTimeLimit() {
        return isDetached() ? Optional.empty() : findSeconds();
    }

    boolean isDetached() {
        return findSeconds().isPresent()
                && TaskEvaluator.findNumber(scope, "poll").equals(Optional.of(0));
    }

    private Optional<Integer> findSeconds() {
        return TaskEvaluator.findNumber(scope, "async").filter(seconds -> seconds > 0);
    }

    /** Returns the words that start the command of a detached task in the background. */
    List<String> createLauncher() {
        return List.of("sh", "-c", BACKGROUND, findSeconds().orElseThrow().toString());
    }

    /** Returns the {@code reboot} step that replaces the task, if any. Refuses a task that cannot be detached. */
    Optional<Outcome> findOutcome() {
        var module = scope.task.getModule();
        if (module.equals("script") && findSeconds().isPresent()) {
            throw ArgumentErrors.fail("This action (script) does not support async.");
        }
        if (!isDetached()) {
            return Optional.empty();
        }
        if (module.matches("command|shell")
                && scope.expansion.typedSteps.find(scope.task).isEmpty()) {
            var arguments =
                    scope.evaluateArguments().alias("cmd", FreeForm.TEXT).ignore("warn");
            if (!SHUTDOWN.matcher(arguments.values().toString()).find()) {
                return Optional.empty();
            }
            if (isReboot(arguments) && !scope.hasReadPrivateValue()) {
                arguments.put(
                        "argv", List.of("sh", "-c", arguments.takeText("cmd").strip()));
                var reboot = new StepModules(scope, arguments).find("reboot");
                if (reboot.isPresent()) {
                    return reboot;
                }
            }
        }
        throw Refusals.unsupported(
                        "`async` with `poll: 0` on this task",
                        "remove `poll` to wait for the task, or use the module `reboot` or a systemd unit")
                .at(scope.task.findInherited("poll").orElseThrow().position());
    }

    private boolean isReboot(ModuleArguments arguments) {
        if (!arguments.values().keySet().equals(Set.of("cmd"))) {
            return false;
        }
        var line = Values.toText(arguments.values().getOrDefault("cmd", "")).strip();
        // The command module has no shell, so it would pass an operator to `sleep` as an argument.
        return scope.task.getModule().equals("shell")
                ? REBOOT_LINE.matcher(line).matches()
                : line.matches(REBOOT);
    }
}
