package dev.runbook.engine.interpreter.run;

import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleSyntax;
import dev.runbook.api.module.ModuleTrait;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.interpreter.stage.ActionStep;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.HostStep;
import dev.runbook.engine.interpreter.stage.StepWriter;
import dev.runbook.engine.language.RunbookPlay;
import dev.runbook.engine.language.StepSafeguards;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition.HostTask;
import dev.runbook.engine.language.inventory.InventoryHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Writes the steps of one item. */
record ItemWriter(ItemRun item) {
    static boolean isLocal(InventoryHost host) {
        return host.connection() instanceof HostConnectionConfig.LocalConnection;
    }

    HostStep writeStep(ModuleCall.Step call, Optional<Duration> timeout) {
        var effects = call.isPrediction() ? StepWriter.Effects.NONE : describeEffects(call.destination());
        return write(createKind(call.type(), timeout), call.parameters(), effects, describeDoubt());
    }

    HostStep writeCommand(ModuleCall.Command command, boolean needsOutput) {
        var action = command.action();
        if (needsOutput) {
            var name = "result-task-" + item.sources.stages().writer().nextNumber();
            action = action.withOptions(action.options().orElseThrow().withResultName(name));
        }
        var effects = command.purpose() == ModuleCall.Purpose.READ
                ? StepWriter.Effects.NONE
                : describeEffects(Optional.empty());
        var parameters = new ActionStep.Parameters(List.of(action));
        return write(createKind(ActionStep.COMMAND, Optional.empty()), parameters, effects, describeDoubt());
    }

    void writeMessage(String shown) {
        writeMessage(shown, StepWriter.Effects.NONE);
    }

    /** Announces a wait, during which the operator may change anything. */
    void writePause(String shown) {
        writeMessage(shown, new StepWriter.Effects(true, Optional.of(PlaybookFiles.ANYWHERE)));
    }

    private void writeMessage(String shown, StepWriter.Effects effects) {
        var action = new ControllerEvaluatedAction.PrintMessage(shown);
        write(
                new StepWriter.Kind(ActionStep.MESSAGE),
                new ActionStep.Parameters(List.of(action)),
                effects,
                describeDoubt());
    }

    /** Writes a step without actions, which only a forecast shows. */
    HostStep writeNote(String note, StepWriter.Effects effects) {
        var kind = new StepWriter.Kind(effects.affectsReads() ? ActionStep.UNKNOWN : ActionStep.CHECK);
        return write(kind, new ActionStep.Parameters(List.of()), effects, Optional.of(note));
    }

    /** Returns what the actions of a step cannot tell a plan about the limit of a rollback. */
    private Set<StepExecutionRole> describeUndo(StepWriter.Kind kind, Record parameters) {
        var task = item.task;
        boolean mayReportChange = task.find("changed_when").isPresent()
                && task.findConstantCondition("changed_when").orElse(true);
        boolean isOpen = item.doubt().isPresent()
                || (mayReportChange
                        && task.findConstantCondition("changed_when").isEmpty());
        if (kind.type().equals(ActionStep.UNKNOWN)) {
            return guessUndo(isOpen, mayReportChange);
        }
        if (!(parameters instanceof ActionStep.Parameters(var actions))) {
            return isOpen && item.has(ModuleTrait.RUNS_PROGRAM) && !isWritten("undo|read_only")
                    ? Set.of(Forecast.MAY_LACK_UNDO)
                    : Set.of();
        }
        boolean mayLackUndo = actions.stream()
                .anyMatch(action -> action.canPreventRollback()
                        ? isOpen
                        : mayReportChange && item.has(ModuleTrait.SENDS_REQUEST) && !action.isObservation());
        return mayLackUndo ? Set.of(Forecast.MAY_LACK_UNDO) : Set.of();
    }

    /** Decides from the task as it is written, because its arguments are unknown. */
    private Set<StepExecutionRole> guessUndo(boolean isOpen, boolean mayReportChange) {
        var task = item.task;
        if (item.has(ModuleTrait.RUNS_PROGRAM)) {
            if (task.findOwnVariable("runbook_undo").isPresent()
                    || (item.findTypedStep().isPresent() && isWritten("undo|read_only"))) {
                return Set.of();
            }
            if (!task.findConstantCondition("changed_when").orElse(true)) {
                return Set.of(Forecast.DECLARED_UNCHANGED);
            }
            boolean maySkip = !item.condition.trigger().isCertain()
                    || isWritten("creates|removes")
                    || item.createScope().mayHaveFlag("check_mode", true);
            return Set.of(isOpen || maySkip ? Forecast.MAY_LACK_UNDO : Forecast.LACKS_UNDO);
        }
        var names = task.getCall().value() instanceof YamlValue.Mapping arguments
                        && task.find("args").isEmpty()
                ? Set.copyOf(arguments.keys())
                : Set.of(ModuleSyntax.FREE_FORM);
        boolean mayLackUndo = task.includes("tasks|role")
                || isWritten("irreversible")
                || (mayReportChange && item.has(ModuleTrait.SENDS_REQUEST))
                || item.sources
                        .modules()
                        .find(task)
                        .filter(module -> module.mayLackUndo(names))
                        .isPresent();
        return mayLackUndo ? Set.of(Forecast.MAY_LACK_UNDO) : Set.of();
    }

    /** Returns whether the task has one of the arguments, as a key or as {@code NAME=VALUE}. */
    private boolean isWritten(String names) {
        return Pattern.compile("\\b(" + names + ")=")
                .matcher(String.valueOf(item.task.own().toJavaValue()))
                .find();
    }

    private StepWriter.Kind createKind(StepType<?> type, Optional<Duration> timeout) {
        var delegate = item.evaluation.orElseThrow().delegate().map(InventoryHost::name);
        return new StepWriter.Kind(type, delegate, new ItemJudge(item).mustSeeResult(), timeout);
    }

    private StepWriter.Effects describeEffects(Optional<String> destination) {
        var typed = item.findTypedStep().map(RunbookPlay.Single::step);
        if (typed.isPresent() && item.has(ModuleTrait.ONLY_REPORTS)) {
            return StepWriter.Effects.NONE;
        }
        // A step such as snapshot writes on the controller.
        boolean mayDownload = item.has(ModuleTrait.WRITES_ON_CONTROLLER)
                || typed.filter(StepSafeguards::mustSucceed).isPresent();
        // During a pause, the operator may change any file of the controller.
        boolean pauses = item.has(ModuleTrait.NEEDS_NO_HOST)
                || typed.filter(step -> step.call().type().name().equals("confirm"))
                        .isPresent();
        boolean isOnController = isLocal(item.getTarget()) || mayDownload || pauses;
        var path = destination
                .filter(text -> text.matches("/\\p{Print}*"))
                .map(Path::of)
                .orElse(PlaybookFiles.ANYWHERE)
                .normalize();
        boolean mayWrite = destination.isPresent()
                || (item.findCall().orElse(null) instanceof ModuleCall.Command command
                        && command.purpose() == ModuleCall.Purpose.PROGRAM);
        return new StepWriter.Effects(
                true,
                Optional.of(path).filter(_ -> isOnController),
                Optional.of(path).filter(_ -> mayWrite && mayBeController(item.getTarget())),
                path.equals(PlaybookFiles.ANYWHERE) || path.equals(Path.of("/etc/passwd")));
    }

    /** Returns whether a host is reached over SSH at an address of this machine. A forwarded port looks the same. */
    private static boolean mayBeController(InventoryHost host) {
        return host.connection() instanceof HostConnectionConfig.SshConnection ssh
                && ssh.jumps().isEmpty()
                && OwnAddresses.includes(ssh.address());
    }

    private Optional<String> describeDoubt() {
        return item.doubt().map(subject -> "known during the run: whether this step runs depends on " + subject);
    }

    private HostStep write(
            StepWriter.Kind kind, Record parameters, StepWriter.Effects effects, Optional<String> uncertainty) {
        var concealment = item.secrecy.concealment();
        var name = item.describe().format();
        var part = new HostStep(item.owner.state.name(), "\"" + name + "\" (" + item.task.formatLocation() + ")");
        item.result.steps.add(part);
        var triggers = new ArrayList<HostTask.Cause>();
        for (var cause : item.condition.trigger().resolve().steps()) {
            triggers.add(new HostTask.Cause(cause.key().step(), cause.host(), cause.task()));
        }
        boolean needsResult = item.findTypedStep().isPresent() && (item.owner.register.isPresent() || kind.isJudged());
        var hostTask = new HostTask(
                List.copyOf(triggers), uncertainty, concealment, needsResult, item.condition.listPlanned());
        var shown = item.attempts > 1 ? name + " (attempt " + item.attempts + ")" : name;
        var destination = item.findCall().orElse(null) instanceof ModuleCall.Step call
                        && call.type().equals(kind.type())
                        && effects.affectsReads()
                ? call.destination()
                : Optional.<String>empty();
        part.setContent(new HostStep.Content(
                shown,
                List.of(parameters, kind.delegate()),
                destination,
                !effects.affectsReads(),
                item.sources.stages().dueHandlers().listNotifiers(item.task, part.host())));
        item.sources
                .stages()
                .writer()
                .add(new StepWriter.Entry(
                        part,
                        kind,
                        shown,
                        item.task.getCall().key(),
                        parameters,
                        hostTask,
                        effects,
                        describeUndo(kind, parameters)));
        return part;
    }
}
