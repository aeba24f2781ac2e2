package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.Probe;
import dev.runbook.api.model.CommandText;
import dev.runbook.engine.formats.text.CommandWrappers;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the units that the tasks of a run have stopped on a host, and have not started again. */
final class StoppedUnitFinder {
    /** The step of the service modules. The steps of other plugins look after the services that they stop. */
    private static final String SERVICE_STEP = "service";

    /** Matches the commands of a script that can neither move data nor lead to another host. */
    private static final Pattern CONTROL_COMMAND =
            Pattern.compile("(?:sudo )?(?:\\S*/)?(?:systemctl|service|set|true|sleep)(?: .*)?|#.*|");

    private static final Pattern STOP_COMMAND = Pattern.compile("(?:sudo )?(?:\\S*/)?(?:systemctl (?:-+q\\w* )?"
            + "(?:stop|disable --now|mask --now)((?: +\\w[\\w:.@-]*)+)|service (\\w\\S*) stop)");

    private static final Pattern START_COMMAND = Pattern.compile(
            "\\bsystemctl (?:-\\S+ )*(?:start|restart|reload-or-restart|enable --now) ([^;&|\\n]+)|\\bservice (\\S+) (?:re)?start\\b");

    private static final Pattern UNIT_TYPE =
            Pattern.compile("\\.(service|socket|target|timer|path|mount|automount|swap|device|slice|scope)$");

    /** @param requested the unit that the step has named. It differs from {@code name} for a dependent of that unit. */
    record Unit(String host, String name, String requested, String stepName) {}

    private final String host;
    private final Map<String, Unit> units = new LinkedHashMap<>();

    private StoppedUnitFinder(String host) {
        this.host = host;
    }

    /** @param steps the steps that stay in effect when the run continues */
    static List<Unit> find(RunState state, Map<Integer, StepState> steps, Set<String> hosts) {
        var planned = state.plan().orElseThrow().steps();
        var finders = new TreeMap<String, StoppedUnitFinder>();
        new TreeMap<>(steps).forEach((number, step) -> {
            for (var host : step.actions().keySet()) {
                // A resume continues within the block, so the tasks there do not expect the work of `always`.
                if (hosts.contains(host) && !step.isCleanup() && !state.skipsHandler(planned.get(number), host)) {
                    finders.computeIfAbsent(host, StoppedUnitFinder::new).track(step);
                }
            }
        });
        return finders.values().stream()
                .flatMap(finder -> finder.units.values().stream())
                .toList();
    }

    /** Returns whether a step is a task that starts the unit, and so does not need it to be stopped. */
    static boolean isStartedBy(Unit unit, RunPlan.Step step) {
        var finder = new StoppedUnitFinder(unit.host());
        finder.units.put(unit.name(), unit);
        step.actions().getOrDefault(unit.host(), List.of()).forEach(finder::trackStarts);
        return step.type().equals(SERVICE_STEP) && finder.units.isEmpty();
    }

    private void track(StepState step) {
        var actions = step.actionsOn(host);
        for (int index = 0; index < actions.size(); index++) {
            var action = actions.get(index);
            var status = step.status(host, index);
            if (action.direction().appliesToNormalRun()) {
                // A start that has failed counts too, because the tasks that needed the stop are over.
                if (status.hasBegun() || status == ActionStatus.ALREADY_DONE) {
                    trackStarts(action);
                }
                trackStops(step, action, status);
                trackCommands(step, action, status);
            }
        }
    }

    private void trackStarts(Action action) {
        for (var effect : action.effects()) {
            switch (effect) {
                case Effect.StartsService(var name) -> release(name);
                case Effect.RestartsService(var name) -> release(name);
                case Effect.WaitsFor(Probe.SystemdUnitActiveProbe(var name)) -> release(name);
                case Effect.RebootsHost _ -> units.clear();
                case Effect _ -> {}
            }
        }
    }

    /**
     * Follows a script. After its first other command, a stop may be conditional. A start there counts only if the script
     * has succeeded, because a resume repeats the commands before it.
     */
    private void trackCommands(StepState step, Action action, ActionStatus status) {
        // Removes the shell, quotes and redirections.
        var script = String.join(" ", removeMarkEnds(action.command()))
                .replaceAll("^\\S+ -c |['\"]| \\d?>+&? *[^\\s;&|]+", "");
        boolean isLeading = true;
        for (var command : script.strip().split("\\s*[;&|\\n]+\\s*", -1)) {
            isLeading &= CONTROL_COMMAND.matcher(command).matches();
            var start = START_COMMAND.matcher(command);
            if ((status.hasSucceeded() || (isLeading && status.hasBegun())) && start.find()) {
                parseUnits(start).forEach(this::release);
            }
            var stop = STOP_COMMAND.matcher(command);
            if (isLeading
                    && status == ActionStatus.DONE
                    && action.hasEffect(Effect.RunsAuthorCommand.class)
                    && stop.matches()) {
                parseUnits(stop).forEach(name -> add(name, name, step));
            }
        }
    }

    private static List<String> removeMarkEnds(List<String> argv) {
        return !argv.isEmpty() && argv.subList(0, argv.size() - 1).equals(CommandWrappers.MARK_ENDS)
                ? CommandText.splitCommandLine(argv.getLast())
                : argv;
    }

    /** systemd may start the dependents of a unit with it, and the service of a socket, a timer or a path at any time. */
    private void release(String name) {
        var started = List.of(name, name.replaceFirst("\\.(socket|timer|path)$", ".service"));
        units.values().removeIf(unit -> started.contains(unit.name()) || started.contains(unit.requested()));
    }

    private void trackStops(StepState step, Action action, ActionStatus status) {

        if (!step.type().equals(SERVICE_STEP)) {
            return;
        }
        var effects = action.effects();
        var stopped = action.streamEffects(Effect.StopsService.class)
                .map(Effect.StopsService::unit)
                .toList();
        // The named unit comes first. An action that also starts a unit has only stopped the conflicting units.
        if ((status == ActionStatus.DONE || status == ActionStatus.ALREADY_DONE) && stopped.size() == effects.size()) {
            stopped.forEach(name -> add(name, stopped.getFirst(), step));
        }
        // A task only checks a unit that is stopped already. Hosts do not record that check, so a takeover lacks its
        // result.
        for (var effect : effects) {
            if (effect instanceof Effect.WaitsFor(Probe.SystemdUnitInactiveProbe(var name))
                    && status != ActionStatus.FAILED) {
                add(name, name, step);
            }
        }
    }

    private void add(String name, String requested, StepState step) {
        // A unit that a task has named must stay stopped even if the unit that it depends on starts.
        if (name.equals(requested) || !units.containsKey(name)) {
            units.put(name, new Unit(host, name, requested, step.name()));
        }
    }

    private static List<String> parseUnits(MatchResult command) {
        var names = new ArrayList<String>();
        for (var word : command.group(command.group(1) == null ? 2 : 1).strip().split("\\s+", -1)) {
            names.add(UNIT_TYPE.matcher(word).find() ? word : word + ".service");
        }
        return names;
    }
}
