package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.interpreter.model.Play;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.interpreter.model.TaskModules;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.HostReads;
import dev.runbook.engine.interpreter.stage.Stages;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.util.Map;

/**
 * Where the variables of every task in one run or forecast come from.
 *
 * @param extraVariables the variables of {@code -e}
 * @param isEscalated whether the connections use sudo only because a task has asked for it
 * @param reader for what {@code reads} neither batches nor keeps, such as a prompt
 */
public record VariableSources(
        RunbookLoadResult.LoadedRunbook loaded,
        RunIdentity run,
        Map<String, Object> extraVariables,
        boolean isEscalated,
        TaskModules modules,
        DynamicInventory inventory,
        TypedSteps typedSteps,
        PlaybookFiles files,
        HostReader reader,
        HostReads reads,
        RandomSeeds seeds,
        Stages stages,
        PrivacyTracker privacy) {
    /** Creates a scope in which {@code locals}, such as the item of a loop, override everything else. */
    public TaskScope createScope(Play play, PlayMembers members, Task task, HostData host, Map<String, Object> locals) {
        return new TaskScope(this, play, members, task, host, locals);
    }

    /** Returns the variables that are known before any host is selected, for static imports. */
    public TaskScope createStaticScope(Play play, PlayMembers members, Task task) {
        var noHost = new HostData(InventoryHost.IMPLICIT_LOCALHOST);
        noHost.setPlayVariables(play.fileVariables());
        return createScope(
                play,
                members,
                task,
                noHost,
                Map.of("inventory_hostname", JinjaValue.Undefined.ofVariable("inventory_hostname")));
    }
}
