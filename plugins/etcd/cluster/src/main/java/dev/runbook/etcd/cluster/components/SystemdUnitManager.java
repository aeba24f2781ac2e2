package dev.runbook.etcd.cluster.components;

import static dev.runbook.api.action.ActionExecutionPhase.BACKWARD;
import static dev.runbook.api.action.ActionExecutionPhase.FORWARD;

import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.facts.SystemdUnitFacts;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.planning.ActionListBuilder;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.RunDirectories;
import dev.runbook.etcd.core.config.MemberConfigException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stops, starts and restarts a systemd unit.
 *
 * <p>A marker file prevents a stopped unit from starting, even across reboots, through a drop-in whose condition
 * requires that file to be absent. The unit file is not changed, so an enabled unit stays enabled.
 *
 * <p>A new drop-in requires a systemd reload, which takes from half a second to several seconds on a busy host. The
 * marker file requires no reload, so installing the drop-in in advance keeps the reload out of the downtime.
 */
public final class SystemdUnitManager {
    private static final String DROP_IN_NAME = "runbook-hold.conf";

    /**
     * The database size in bytes above which etcd may exceed systemd's default start timeout of 90 s on a slow disk.
     * etcd reads the database twice at startup.
     */
    private static final long SLOW_START_THRESHOLD_BYTES = 400_000_000;

    private static final Comparator<String> BY_NAME = Comparator.comparing(RunDirectories::getFileName);

    private final ControlPlaneContext context;
    private final SystemdUnitFacts unit;
    private final Duration deadline;
    private final Optional<Duration> grace;
    private final String explanation;

    public SystemdUnitManager(ControlPlaneContext context, String unit, Duration deadline) {
        this(context, unit, deadline, Optional.empty());
    }

    /**
     * Creates a manager whose drop-in also sets the time after which systemd kills the stopping unit.
     *
     * @param grace the time between SIGTERM and SIGKILL, or empty to keep the setting of the unit
     */
    public SystemdUnitManager(ControlPlaneContext context, String unit, Duration deadline, Optional<Duration> grace) {
        this(context, unit, deadline, grace, ServiceHold.explain(context, unit));
    }

    /** Creates a manager whose files give a person who finds the unit stopped another explanation than an unfinished run. */
    public SystemdUnitManager(
            ControlPlaneContext context, String unit, Duration deadline, Optional<Duration> grace, String explanation) {
        this.explanation = explanation;
        this.context = context;
        this.unit = Optional.ofNullable(context.facts().units().get(unit)).orElseThrow();
        this.deadline = deadline;
        this.grace = grace;
    }

    /**
     * Chooses a systemd drop-in name that sorts last. A later drop-in could reset the conditions and let the stopped
     * unit start.
     */
    private String chooseDropInPath() {
        try {
            return chooseDropInPath(unit, "90-", DROP_IN_NAME);
        } catch (MemberConfigException overridden) {
            // No candidate file name sorts after the existing systemd drop-in, so use the default name. The existing
            // drop-in is unlikely to reset the unit's start conditions, and a later check verifies that the unit stays
            // stopped.
            return unit.dropInDirectory() + "/90-" + DROP_IN_NAME;
        }
    }

    private boolean isSlowStartExpected() {
        return context.largestDatabaseBytes() > SLOW_START_THRESHOLD_BYTES;
    }

    /**
     * Returns an unused backup path for the systemd drop-in. A new path is needed because a run may install the drop-in
     * more than once.
     */
    private String chooseBackupPath(ActionListBuilder actions, String reason) {
        var stem = context.run().resolveRunDirectoryIn("/etc") + "/" + unit.unit();
        while (actions.predictedHostState().exists(stem + ".removed.conf")) {
            stem += ".again";
        }
        return stem + "." + reason + ".conf";
    }

    /** Returns the path of the marker file that prevents the systemd unit from starting. */
    private String getMarkerPathThatPreventsUnitStart() {
        return context.run().resolveRunDirectoryIn("/etc") + "/" + unit.unit() + ".held";
    }

    /**
     * Installs the systemd drop-in that can block the unit from starting, unless an earlier step did. Its timeouts
     * apply at once, but it blocks a start only while its marker file exists.
     */
    public void installStartConditionDropIn(ActionListBuilder actions) {
        if (actions.predictedHostState().exists(chooseDropInPath())) {
            return;
        }
        actions.ensureDirectory(context.run().resolveRunDirectoryIn("/etc"));
        if (!unit.dropInFolderExists()) {
            actions.ensureDirectory(unit.dropInDirectory(), RunDirectories.PUBLIC);
        }
        actions.add(new SystemdUnitAction.ReloadUnits(BACKWARD));
        moveEarlierDropInsAside(actions);
        actions.createFile(chooseDropInPath(), formatDropIn(), new PathAttributes("0644", 0, 0));
        actions.add(new SystemdUnitAction.ReloadUnits(FORWARD));
    }

    /** Returns whether an earlier run has left the unit stopped on purpose, as after the removal of a member. */
    public static boolean isHeldByEarlierRun(HostFacts host, String unit) {
        var facts = host.units().get(unit);
        return facts != null && !facts.isActive() && listDropIns(facts).anyMatch(path -> path.endsWith(DROP_IN_NAME));
    }

    /** Returns the commands with which a person starts a unit that an earlier run has left stopped. */
    public static List<List<String>> listReleaseCommands(HostFacts host, String unit) {
        var remove = new ArrayList<>(List.of("rm"));
        remove.addAll(listDropIns(Objects.requireNonNull(host.units().get(unit)))
                .filter(path -> path.endsWith(DROP_IN_NAME))
                .toList());
        return List.of(
                remove, List.of("systemctl", "daemon-reload"), List.of("systemctl", "start", "--no-block", unit));
    }

    /** Lets a unit start again if an earlier run has left it stopped. */
    public static void releaseEarlierHold(ControlPlaneContext context, ActionListBuilder actions, String unit) {
        if (!isHeldByEarlierRun(context.facts(), unit)) {
            return;
        }
        var manager = new SystemdUnitManager(context, unit, Duration.ZERO);
        if (!manager.listEarlierDropIns(actions).isEmpty()) {
            actions.ensureDirectory(context.run().resolveRunDirectoryIn("/etc"));
            actions.add(new SystemdUnitAction.ReloadUnits(BACKWARD));
            manager.moveEarlierDropInsAside(actions);
            actions.add(new SystemdUnitAction.ReloadUnits(FORWARD));
        }
    }

    private List<String> listEarlierDropIns(ActionListBuilder actions) {
        return listDropIns(unit)
                .filter(path -> path.endsWith(DROP_IN_NAME))
                .filter(path -> actions.predictedHostState().findPathState(path).isEmpty())
                .toList();
    }

    private void moveEarlierDropInsAside(ActionListBuilder actions) {
        for (var earlier : listEarlierDropIns(actions)) {
            actions.add(new FileAction.MovePath(
                    earlier, chooseBackupPath(actions, RunDirectories.getFileName(earlier) + ".earlier")));
        }
    }

    private String formatDropIn() {
        var comment = new StringBuilder("# This unit cannot start while the file below exists.\n");
        explanation.lines().forEach(line -> comment.append("# ").append(line).append('\n'));
        return comment + """
            [Unit]
            ConditionPathExists=!%s
            %s\
            """.formatted(getMarkerPathThatPreventsUnitStart(), formatTimeouts());
    }

    private String formatTimeouts() {
        var settings = new StringBuilder();
        if (isSlowStartExpected()) {
            settings.append("TimeoutStartSec=infinity\n");
        }
        if (grace.isPresent()) {
            settings.append("TimeoutStopSec=").append(grace.get().toSeconds()).append("\nSendSIGKILL=yes\n");
        }
        return settings.isEmpty() ? "" : "[Service]\n" + settings;
    }

    /** Describes the state in which {@link #stop} leaves the unit. */
    public ServiceHold.HeldUnit describeHold() {
        return new ServiceHold.HeldUnit(
                unit.unit(), getMarkerPathThatPreventsUnitStart(), explanation, chooseDropInPath(), formatDropIn());
    }

    /**
     * Stops the systemd unit and creates a marker file that prevents it from starting. A rollback removes the file and
     * starts the unit.
     */
    public void stop(ActionListBuilder actions) {
        installStartConditionDropIn(actions);
        if (actions.predictedHostState().isUnitRunning(unit.unit())) {
            // The systemd unit of an etcd member without quorum stays in the "activating" state, so a rollback cannot
            // wait for it to become active.
            if ("active".equals(unit.properties().get("ActiveState"))) {
                actions.waitForProbeDuringRollback(new Probe.SystemdUnitActiveProbe(unit.unit()), deadline);
            }
            actions.add(new SystemdUnitAction.StopUnit(unit.unit()));
        }
        actions.createFile(getMarkerPathThatPreventsUnitStart(), explanation, new PathAttributes("0644", 0, 0));
        actions.addWaitForProbe(new Probe.SystemdUnitInactiveProbe(unit.unit()), deadline);
    }

    /** Returns whether an earlier step of this run prevents the unit from starting. */
    public boolean isBlockedFromStarting(ActionListBuilder actions) {
        return actions.predictedHostState().exists(getMarkerPathThatPreventsUnitStart());
    }

    /**
     * Removes the marker file that blocks the systemd unit, starts the unit, and removes the drop-in. A rollback
     * restores the marker file, stops the unit, and waits until it is inactive.
     */
    public void start(ActionListBuilder actions) {
        actions.waitForProbeDuringRollback(new Probe.SystemdUnitInactiveProbe(unit.unit()), deadline);
        // Once the marker file is removed, the systemd unit starts automatically after a reboot. A rollback must
        // therefore stop the unit even if this run did not start it.
        actions.add(new SystemdUnitAction.StopUnit(unit.unit(), BACKWARD));
        actions.add(new MoveHoldFile(getMarkerPathThatPreventsUnitStart(), chooseBackupPath(actions, "released")));
        actions.add(new SystemdUnitAction.StartUnit(unit.unit()));
        if (isSlowStartExpected()) {
            // Wait until the systemd unit is active before removing the drop-in that disables the start timeout.
            // Otherwise, systemd would enforce the original timeout, which it measures from the time that the unit
            // started.
            actions.addWaitForProbe(new Probe.SystemdUnitActiveProbe(unit.unit()), deadline);
        }
        removeDropIn(actions);
    }

    /**
     * Stops the unit, applies the change, and waits for the unit to start. For a member with a large database, a
     * drop-in disables the start timeout during the restart and its rollback. Otherwise systemd would kill the member
     * at the start timeout, and every retry would read the data from the beginning.
     */
    public void restart(ActionListBuilder actions, StaticPodRestart.ConfigChange<MemberConfigException> change)
            throws MemberConfigException {
        if (isSlowStartExpected()) {
            installStartConditionDropIn(actions);
            actions.waitForProbeDuringRollback(new Probe.SystemdUnitActiveProbe(unit.unit()), deadline);
        }
        restartFailedUnit(actions, change);
    }

    /**
     * Restarts a failed systemd unit with a configuration change that fixes it. A rollback does not wait for the unit
     * to become active.
     */
    public void restartFailedUnit(
            ActionListBuilder actions, StaticPodRestart.ConfigChange<MemberConfigException> change)
            throws MemberConfigException {
        if (isSlowStartExpected()) {
            installStartConditionDropIn(actions);
        }
        // Use stop and start instead of restart, because systemctl waits for a restart to finish and a member with a
        // large database takes too long.
        actions.add(new SystemdUnitAction.StopUnit(unit.unit()));
        change.add();
        actions.add(new SystemdUnitAction.StartUnit(unit.unit()));
        actions.addWaitForProbe(new Probe.SystemdUnitActiveProbe(unit.unit()), deadline);
        if (isSlowStartExpected()) {
            removeDropIn(actions);
        }
    }

    private void removeDropIn(ActionListBuilder actions) {
        actions.add(new SystemdUnitAction.ReloadUnits(BACKWARD));
        actions.add(new MoveHoldFile(chooseDropInPath(), chooseBackupPath(actions, "removed")));
        actions.add(new SystemdUnitAction.ReloadUnits(FORWARD));
    }

    /**
     * Chooses the path of a new drop-in that takes precedence over all other drop-ins of a unit. systemd reads the
     * drop-ins from all directories in file name order, and the last value of a setting wins (see man systemd.unit).
     *
     * @param preferredPrefix the preferred name prefix, such as {@code 80-}, which is used if the resulting name sorts
     *     last
     * @param name the rest of the file name
     * @throws MemberConfigException if another drop-in would override the new drop-in with every candidate prefix
     */
    static String chooseDropInPath(SystemdUnitFacts unit, String preferredPrefix, String name)
            throws MemberConfigException {
        var last = listDropIns(unit)
                .filter(path -> path.endsWith(".conf") && !path.endsWith(name))
                .max(BY_NAME);
        for (var prefix : List.of(preferredPrefix, "zz-", "zzz-")) {
            var path = unit.dropInDirectory() + "/" + prefix + name;
            if (last.isEmpty() || BY_NAME.compare(path, last.get()) > 0) {
                return path;
            }
        }
        throw new MemberConfigException(
                last.orElseThrow() + " would override any drop-in that this run creates, because systemd reads it last",
                "rename the existing drop-in so that its name starts with a digit, run `systemctl daemon-reload` on"
                        + " the host, and plan again");
    }

    private static Stream<String> listDropIns(SystemdUnitFacts unit) {
        return Arrays.stream(unit.properties().getOrDefault("DropInPaths", "").split("\\s+"));
    }
}
