package dev.runbook.cli.failures;

import dev.runbook.cli.failures.AnsibleRun.Outcome;
import dev.runbook.cli.failures.AnsibleRun.TaskRun;
import dev.runbook.cli.failures.Playbook.Kind;
import dev.runbook.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/**
 * Applies the documented rules for a failure to Ansible's run of the same playbook. It uses no code of the engine.
 *
 * <p>A run either leaves every host as it was at the last checkpoint, or as Ansible leaves it. A resumed run ends like
 * a run without a failure. These are the only exceptions:
 *
 * <ol>
 *   <li>The engine keeps its journals and its retained copies on the hosts ({@link #belongsToEngine}).
 *   <li>After a rollback, the work of the {@code always} sections that followed the failure stays, unless the rollback
 *       restores the same path ({@link #predictRollback}).
 *   <li>A rollback cannot give a service the memory that it had. If it restarts or reloads a service, the service
 *       loads the configuration file of the checkpoint ({@link #predictRollback}).
 *   <li>After a resume, those {@code always} sections run again at their normal position ({@link
 *       #listCleanupCommands}).
 * </ol>
 *
 * @param kept the tasks up to the last checkpoint
 * @param sinceCheckpoint the later tasks, the last of which has failed
 * @param cleanup the tasks of {@code always} sections that have followed the failure
 */
record DesignRules(Playbook playbook, List<TaskRun> kept, List<TaskRun> sinceCheckpoint, List<TaskRun> cleanup) {
    private static final String LOADED = ":/srv/loaded/";

    /** Returns the rules for a run, or empty if the playbook has handled every failure. */
    static Optional<DesignRules> forFailure(Playbook playbook, AnsibleRun run) {
        var tasks = run.tasks();
        int checkpoint = 0;
        for (int end = 1; end <= tasks.size(); end++) {
            var last = tasks.get(end - 1);
            var task = playbook.task(last.name());
            if (checkpoint > 0 && last.name().equals(tasks.getFirst().name())) {
                // The next batch begins, and the previous one ends with a checkpoint because it contains one.
                checkpoint = end - 1;
            }
            if (!task.isFailureHandled() && last.outcomes().values().stream().anyMatch(Outcome::isFailed)) {
                return Optional.of(new DesignRules(
                        playbook,
                        tasks.subList(0, checkpoint),
                        tasks.subList(checkpoint, end),
                        tasks.subList(end, tasks.size())));
            }
            if (task.isCheckpoint()) {
                checkpoint = end;
            }
        }
        return Optional.empty();
    }

    static boolean belongsToEngine(String path) {
        return path.equals("/var/lib/runbook") || path.contains("/.runbook-");
    }

    String failedTask() {
        return sinceCheckpoint.getLast().name();
    }

    boolean mustStop() {
        return findPreventingCommand().isPresent();
    }

    /** A rollback to an author's checkpoint pauses if the run can be retried from there. */
    List<ExitCode> listAllowedStatuses() {
        if (mustStop()) {
            return List.of(ExitCode.STUCK);
        }
        return kept.isEmpty() ? List.of(ExitCode.ROLLED_BACK) : List.of(ExitCode.ROLLED_BACK, ExitCode.INTERRUPTED);
    }

    /** Returns the first command that prevents the rollback, or empty if the run must roll back. */
    Optional<String> findPreventingCommand() {
        for (var task : sinceCheckpoint) {
            for (var outcome : task.outcomes().values()) {
                if (preventsRollback(playbook.task(task.name()).kind(), outcome)) {
                    return Optional.of(task.name());
                }
            }
        }
        return Optional.empty();
    }

    private static boolean preventsRollback(Kind kind, Outcome outcome) {
        return switch (kind) {
            case MODULE, COMMAND_WITH_UNDO, READING_COMMAND -> false;
            // Only a literal false still counts after a failure.
            case REPORTING_COMMAND -> outcome != Outcome.OK;
            // Ansible reports a change unless `creates` has skipped the command, or the command could not be started.
            case COMMAND -> outcome.isChanged();
        };
    }

    SortedMap<String, String> predictRollback(SortedMap<String, String> initial) {
        var restored = new HashSet<String>();
        sinceCheckpoint.forEach(task -> restored.addAll(task.changes().keySet()));

        var files = AnsibleRun.applyChanges(initial, kept);
        for (var task : cleanup) {
            task.changes().forEach((path, value) -> {
                if (!restored.contains(path)) {
                    files.put(path, value);
                }
            });
        }
        files.values().removeIf(AnsibleRun.ABSENT::equals);
        for (var path : restored) {
            if (path.contains(LOADED) && files.containsKey(path)) {
                files.put(path, Objects.requireNonNull(files.get(path.replace(LOADED, ":/etc/") + ".conf")));
            }
        }
        return files;
    }

    SortedMap<String, String> predictStop(SortedMap<String, String> initial) {
        return AnsibleRun.applyChanges(initial, listAllTasks());
    }

    /** Returns the commands of {@link #cleanup}, as in {@link BootedHosts#readCommands}. */
    List<String> listCleanupCommands() {
        var commands = new ArrayList<String>();
        for (var task : cleanup) {
            if (playbook.task(task.name()).kind() != Kind.MODULE) {
                task.outcomes().keySet().forEach(host -> commands.add(host + ":" + task.name()));
            }
        }
        return commands;
    }

    /** Returns the handlers that have been notified on some host, and have not succeeded there since. */
    Set<String> listDueHandlers() {
        record Notification(String host, String handler) {}

        var due = new HashSet<Notification>();
        for (var task : listAllTasks()) {
            var handler = playbook.task(task.name()).notifiedHandler();
            task.outcomes().forEach((host, outcome) -> {
                if (outcome == Outcome.CHANGED && handler.isPresent()) {
                    due.add(new Notification(host, handler.get()));
                } else if (!outcome.isFailed()) {
                    due.remove(new Notification(host, task.name()));
                }
            });
        }
        return new TreeSet<>(due.stream().map(Notification::handler).toList());
    }

    /** Returns the services that the run has stopped on some host, and has not started there since. */
    Set<String> listStoppedServices(SortedMap<String, String> initial) {
        var files = predictStop(initial);
        var services = new TreeSet<String>();
        for (var task : listAllTasks()) {
            for (var path : task.changes().keySet()) {
                if (path.contains(LOADED) && !files.containsKey(path)) {
                    services.add(path.substring(path.lastIndexOf('/') + 1));
                }
            }
        }
        return services;
    }

    private List<TaskRun> listAllTasks() {
        var tasks = new ArrayList<>(kept);
        tasks.addAll(sinceCheckpoint);
        tasks.addAll(cleanup);
        return tasks;
    }
}
