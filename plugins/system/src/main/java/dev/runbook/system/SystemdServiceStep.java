package dev.runbook.system;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.SystemdUnitAction.DesiredState;
import dev.runbook.api.action.UnitImpact;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.facts.InspectedUnit;
import dev.runbook.api.model.PredictedHostState;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Default;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Starts, stops, restarts, reloads, enables or disables a systemd unit. */
public final class SystemdServiceStep extends AbstractStepType<SystemdServiceStep.Parameters> {
    /** The characters of a unit name (see systemd.unit(5)). systemctl would expand a name with wildcards. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9:_.@\\\\-]+");

    private static final Pattern SUFFIX =
            Pattern.compile("\\.(service|socket|target|timer|path|mount|automount|swap|device|slice|scope)$");

    public record Parameters(
            @Doc("Name or alias of the systemd unit, such as haproxy.service. If the name does not end in a unit type,"
                    + " .service is appended.")
            Optional<String> name,

            @Doc("Desired state of the unit: started, stopped, restarted or reloaded. A unit that is not running is"
                    + " started instead of being restarted or reloaded.")
            Optional<DesiredState> state,

            @Doc("Whether the unit starts at boot. A rollback restores the links that systemd changed.")
            Optional<Boolean> enabled,

            @Doc("Whether the unit is masked, so that nothing can start it.")
            Optional<Boolean> masked,

            @Doc("Whether to run `systemctl daemon-reexec` first.") @Default("false")
            boolean daemonReexec,

            @Doc("Whether to run `systemctl daemon-reload` first. A start, restart or reload does that by itself if"
                    + " the files of the unit have changed.")
            @Default("false")
            boolean daemonReload) {
        public Parameters {
            daemonReload |= daemonReexec;
            boolean actsOnUnit = state.isPresent() || enabled.isPresent() || masked.isPresent();
            if (!actsOnUnit && !daemonReload) {
                throw new IllegalArgumentException(
                        "set at least one of `state`, `enabled`, `masked` and `daemon_reload`");
            }
            if (actsOnUnit && name.isEmpty()) {
                throw new IllegalArgumentException("`state`, `enabled` and `masked` need the `name` of a unit");
            }
            name.ifPresent(Parameters::validateName);
        }

        static void validateName(String name) {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("\"" + name + "\" is not the name of a systemd unit; name one unit,"
                        + " without wildcards, and use `loop` for several units");
            }
            if (SUFFIX.matcher(name).replaceFirst("").endsWith("@")) {
                throw new IllegalArgumentException(
                        "\"" + name + "\" is a template; write the name of an instance after the @");
            }
        }

        /** Returns the name of the unit, including its suffix. */
        public Optional<String> unit() {
            return name.map(SystemdServiceStep::toUnitName);
        }
    }

    public SystemdServiceStep() {
        super(
                "service",
                Parameters.class,
                "Starts, stops, restarts, reloads, enables or disables a systemd unit. The step fails unless a started"
                        + " unit keeps running for three seconds, or is a oneshot unit that succeeded. A rollback returns"
                        + " the unit to its previous state, with its previous files. etcd, the API server and the units"
                        + " that they depend on are restarted on one host at a time.");
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters) {
        return parameters.unit().<FactRequest>map(FactRequest.UnitRequest::new).stream()
                .toList();
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        var name = parameters.unit().orElse("");

        var inspected = context.facts().findUnit(context.host(), name);
        // If the unit files may differ from what systemd reported, the host decides.
        boolean isCurrent = !parameters.daemonReload() && !mayHaveChangedFiles(context);
        var unit = inspected.map(InspectedUnit::id).orElse(name);
        boolean isMasked = inspected
                .filter(found -> found.property("LoadState").equals("masked"))
                .isPresent();
        // Unmasking reveals another unit, and a mask can be set before its unit is installed.
        boolean unmasks = isMasked && !parameters.masked().orElse(true);
        boolean needsUnit =
                parameters.state().isPresent() || parameters.enabled().isPresent();
        Optional<InspectedUnit> known = isCurrent && needsUnit && !unmasks ? inspected : Optional.empty();
        var checkedState = parameters
                .state()
                .orElse(parameters.enabled().orElse(false) ? DesiredState.STARTED : DesiredState.STOPPED);
        var refusal = known.flatMap(found -> rejectImpossibleState(found, checkedState, context));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        var plan = parameters
                .state()
                .map(state -> planState(unit, inspected, state, context))
                .orElse(StepPlan.PlannedActions.of(List.of()));
        var actions = new ArrayList<>(plan.actions());
        // Disabling comes last, because it removes a unit file that is a link.
        parameters
                .enabled()
                .filter(enabled ->
                        inspected.filter(found -> hasEnablement(found, enabled)).isEmpty()
                                || unmasks
                                || !isBeforeFirstChange(context))
                .ifPresent(enabled ->
                        actions.add(enabled ? 0 : actions.size(), new UnitEnablementAction.SetEnabled(unit, enabled)));
        // Masking comes last, so that a rollback unmasks the unit before it starts the unit.
        parameters
                .masked()
                .filter(masked -> masked != isMasked || inspected.isEmpty() || !isBeforeFirstChange(context))
                .ifPresent(masked ->
                        actions.add(masked ? actions.size() : 0, new UnitEnablementAction.SetMasked(unit, masked)));
        if (parameters.daemonReexec()) {
            actions.addFirst(new RunCommandAction(
                    List.of("systemctl", "daemon-reexec"),
                    Optional.empty(),
                    Duration.ofMinutes(2),
                    new RunCommandAction.CommandSideEffect.ReversibleSideEffect(RunCommandAction.NO_UNDO_COMMAND)));
        }
        if (parameters.daemonReload()) {
            actions.addFirst(new SystemdUnitAction.ReloadUnits(ActionExecutionPhase.FORWARD));
        }
        return plan.withActions(actions);
    }

    private static StepPlan.PlannedActions planState(
            String unit, Optional<InspectedUnit> inspected, DesiredState state, StepContext context) {

        boolean isInState = isKnownToBeInState(unit, state, context);
        if (isInState && state == DesiredState.STARTED) {
            return StepPlan.PlannedActions.noOp(unit + " is already in the desired state");
        }
        if (isInState
                || (inspected.filter(found -> isSteadilyInState(found, state)).isPresent()
                        && isBeforeFirstChange(context))) {
            // The unit may start or stop between the plan and the run. The check also tells a resume that the later
            // steps expect a stopped unit.
            return StepPlan.PlannedActions.of(List.of(new WaitForProbeAction(
                    state == DesiredState.STARTED
                            ? new Probe.SystemdUnitActiveProbe(unit)
                            : new Probe.SystemdUnitInactiveProbe(unit),
                    context.timeoutOrDefault(Duration.ofSeconds(10)),
                    ActionExecutionPhase.FORWARD)));
        }
        var impact = predictImpact(unit, inspected, state, context);
        var timeout = context.timeoutOrDefault(Duration.ofMinutes(2));
        var action = new SystemdUnitAction.SetUnitState(unit, state, impact, timeout, isManaged(unit, impact, context));
        var notes = state != DesiredState.STOPPED
                        && inspected.filter(InspectedUnit::isJob).isPresent()
                ? List.of(unit + " is a oneshot unit, so a rollback cannot undo what it does")
                : List.<String>of();
        return StepPlan.PlannedActions.of(List.of(action), notes);
    }

    /** Returns whether a plugin has facts about one of the units that the step affects. */
    private static boolean isManaged(String unit, UnitImpact impact, StepContext context) {
        var managed = new HashSet<>(context.facts().listCriticalUnits(context.host()));
        managed.addAll(context.facts().listKnownUnits(context.host()).keySet());
        return managed.contains(unit)
                || !Collections.disjoint(managed, impact.stops())
                || !Collections.disjoint(managed, impact.restarts());
    }

    static String toUnitName(String name) {
        return SUFFIX.matcher(name).find() ? name : name + ".service";
    }

    /** Refuses what systemd would refuse. */
    private static Optional<StepPlan> rejectImpossibleState(
            InspectedUnit unit, DesiredState state, StepContext context) {

        var loadState = unit.property("LoadState");
        if (loadState.equals("not-found") && !(unit.isActive() && state == DesiredState.STOPPED)) {
            return Optional.of(context.createPlanningFailure(
                    "no-such-unit",
                    "systemd has no unit " + unit.name(),
                    "correct the name, or install the unit in an earlier step. `systemctl list-unit-files` lists the"
                            + " units of a host"));
        }
        if (loadState.equals("masked") && state != DesiredState.STOPPED && !unit.isActive()) {
            return Optional.of(context.createPlanningFailure(
                    "unit-masked",
                    unit.name() + " is masked, so systemd does not start it",
                    "find out why the unit was masked. To allow the start, run `"
                            + OutputPolicy.current().exempt("systemctl unmask " + unit.name()) + "` on the host"));
        }
        if (state == DesiredState.RELOADED
                && unit.property("CanReload").equals("no")
                && context.predictedHostState().units().getOrDefault(unit.id(), unit.isActive())
                && !unit.isJob()) {
            return Optional.of(context.createPlanningFailure(
                    "unit-cannot-reload", unit.name() + " does not support reloading", "use `state: restarted`"));
        }
        return Optional.empty();
    }

    /** A unit that systemd has restarted may be in a crash loop, which only the host can tell. */
    private static boolean isSteadilyInState(InspectedUnit unit, DesiredState state) {
        var active = unit.property("ActiveState");
        return switch (state) {
            case STARTED ->
                active.equals("active") && unit.property("NRestarts").equals("0");
            case STOPPED -> active.equals("inactive") || active.equals("failed");
            case RESTARTED, RELOADED -> false;
        };
    }

    private static boolean hasEnablement(InspectedUnit unit, boolean enabled) {
        var state = unit.property("UnitFileState");
        return List.of("static", "generated").contains(state)
                || (enabled ? List.of("enabled") : List.of("disabled", "masked")).contains(state);
    }

    /** Considers all hosts, because a service can exit when a server on another host restarts. */
    private static boolean isBeforeFirstChange(StepContext context) {
        return context.states().values().stream().allMatch(PredictedHostState::hasInitialFiles);
    }

    private static boolean mayHaveChangedFiles(StepContext context) {
        var initial = context.facts().createInitialState(context.host());
        var predicted = context.predictedHostState();
        return predicted.hasUntrackedChanges() || !predicted.paths().equals(initial.paths());
    }

    /**
     * Returns whether the step has nothing to do. Only the units in the host's facts qualify, because only their state
     * is checked again before the run starts. A unit that is still starting may yet fail.
     */
    private static boolean isKnownToBeInState(String unit, DesiredState state, StepContext context) {
        var known = context.facts().listKnownUnits(context.host()).get(unit);
        var predicted = context.predictedHostState();
        if (known == null || predicted.hasUntrackedChanges()) {
            return false;
        }
        return switch (state) {
            case STARTED ->
                predicted.isUnitRunning(unit)
                        && !"activating".equals(known.properties().get("ActiveState"));
            case STOPPED -> !predicted.isUnitRunning(unit);
            case RESTARTED, RELOADED -> false;
        };
    }

    private static UnitImpact predictImpact(
            String unit, Optional<InspectedUnit> inspected, DesiredState state, StepContext context) {
        Predicate<String> isRunning =
                other -> context.predictedHostState().units().getOrDefault(other, true);
        var dependents = inspected.stream()
                .flatMap(found -> found.dependents().stream())
                .filter(isRunning)
                .toList();
        var conflicts = inspected.stream()
                .flatMap(found -> found.conflicts().stream())
                .filter(isRunning)
                .toList();
        var stops = state == DesiredState.STOPPED ? dependents : conflicts;
        var restarts = state == DesiredState.RESTARTED ? dependents : List.<String>of();
        var mustKeepRunning = context.facts().listCriticalUnits(context.host()).stream()
                .filter(other -> !other.equals(unit) && !stops.contains(other) && !restarts.contains(other))
                .toList();
        return new UnitImpact(stops, restarts, mustKeepRunning);
    }
}
