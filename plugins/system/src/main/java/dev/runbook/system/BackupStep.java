package dev.runbook.system;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Execution;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.action.ShellScript;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.PathState;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/**
 * Adds Ansible's {@code backup: true} to a step that writes files. A backup has the name that Ansible gives it, and is next
 * to its file, except in a directory of static pods, where the kubelet could run the backup in place of the manifest.
 *
 * @param directory the directory for all backups, if they do not belong next to their files
 * @param <P> the parameters of the step
 */
public record BackupStep<P extends Record>(StepType<P> type, Optional<String> directory)
        implements StepType.Decorator<P> {
    /** The output with the path that the backup gets if the step replaces the file. */
    public static final String OUTPUT = "backup_file";

    private static final ShellScript SCRIPT = ShellScript.of(BackupStep.class, "backups.sh");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd@HH:mm:ss~").withZone(ZoneOffset.UTC);

    @Override
    public List<FactRequest> listOwnFactRequests() {
        return List.of(new FactRequest.QueryRequest(new StaticPodQuery()));
    }

    @Override
    public StepPlan.PlannedActions amend(StepPlan.PlannedActions planned, StepContext context) {
        var actions = new ArrayList<Action>();
        var outputs = new HashMap<>(planned.outputs());
        var warnings = new ArrayList<>(planned.warnings());
        var state = context.predictedHostState();
        var podDirectories =
                context.findResult(new StaticPodQuery()).orElse(null) instanceof HostQueryResult.TextResult(var text)
                        ? text.lines().toList()
                        : List.<String>of();
        for (var action : planned.actions()) {
            actions.add(action);
            if (!(action instanceof PathAction write) || !writesContent(write)) {
                continue;
            }
            var name = write.findFileName().orElse("");
            var file = write.path()
                    + (!name.isEmpty() && state.findPathState(write.path()).orElse(null) instanceof PathState.Directory
                            ? "/" + name
                            : "");
            if (state.hasReliableFiles() && state.findPathState(file).orElse(null) instanceof PathState.AbsentPath) {
                continue;
            }
            var parent = toParent(file);
            var target = directory.orElse(parent);
            if (podDirectories.contains(target)) {
                target = toParent(parent);
                warnings.add(Problem.onHost(
                                context.host(),
                                ModuleReference.Difference.CODE,
                                "the backups of files in " + parent + " go to " + target
                                        + ", because the kubelet could run a backup in place of the manifest",
                                "a task that restores such a backup must use `backup_file` of the result, or search "
                                        + target)
                        .asWarning());
            }
            // The number takes the place of Ansible's process ID.
            var suffix = "." + (context.run().planned().toEpochMilli() % 1000 * 1000 + context.stepIndex()) + "."
                    + TIME.format(context.run().planned());
            var backup = target + file.substring(parent.length()) + suffix;
            actions.add(new WriteBackup(write.path(), name, suffix, directory, backup));
            outputs.put(OUTPUT, backup);
        }
        return StepPlan.PlannedActions.builder()
                .actions(actions)
                .outputs(outputs)
                .notes(planned.notes())
                .diffs(planned.diffs())
                .warnings(warnings)
                .build();
    }

    private static boolean writesContent(PathAction action) {
        var goal = action.goal();
        return goal instanceof PathAction.Text
                || goal instanceof PathAction.Upload
                || goal instanceof PathAction.Copy
                || goal instanceof PathAction.Edit;
    }

    private static String toParent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    /** Prints the directories from which a kubelet reads static pods. */
    record StaticPodQuery() implements PluginQuery {
        @Override
        public ShellCall call() {
            return SCRIPT.call("system_list_static_pod_directories");
        }

        @Override
        public HostQueryResult simulate(SimulatedHost host) {
            return new HostQueryResult.TextResult("/etc/kubernetes/manifests");
        }
    }

    /**
     * Copies the original that the previous write has retained, if that write has replaced a file.
     *
     * @param name the name of the file if {@code path} is a directory
     * @param expectedPath the path of the backup according to the plan
     */
    @StoredName("system.write-backup")
    record WriteBackup(String path, String name, String suffix, Optional<String> directory, String expectedPath)
            implements PluginAction {
        @Override
        public String describe() {
            return "back up the replaced file as " + expectedPath;
        }

        @Override
        public boolean isAuxiliary() {
            return true;
        }

        @Override
        public boolean countsAsChange() {
            return false;
        }

        @Override
        public boolean mayChangeUnknownPaths() {
            return false;
        }

        @Override
        public Duration deadline() {
            return PathAction.SLOW_DEADLINE;
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.CreatesFile(expectedPath));
        }

        @Override
        public RollbackStrategy rollbackStrategy() {
            return RollbackStrategy.ofActions(new FileAction.RestorePath(expectedPath));
        }

        @Override
        public Execution execution(ActionId id) {
            return SCRIPT.call("system_write_backup", id.record(), path, name, suffix, directory.orElse(""));
        }

        @Override
        public ActionResult simulate(SimulatedHost host) {
            return new ActionResult.UnchangedResult(Duration.ZERO);
        }
    }
}
