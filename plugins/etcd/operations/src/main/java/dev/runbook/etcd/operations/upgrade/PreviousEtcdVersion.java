package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.ActionExecutionPhase;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.controller.runs.RevertPlan;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.etcd.cluster.containers.StartupRequirementsProbe;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import dev.runbook.etcd.cluster.probes.MemberVersionProbe;
import dev.runbook.etcd.core.config.startup.EtcdVersion;
import dev.runbook.etcd.operations.restore.EtcdRevertMethod;
import dev.runbook.etcd.operations.restore.EtcdRevertPlanner;
import dev.runbook.etcd.operations.restore.RestoreReversal;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The etcd version that the members ran before a run changed it, taken from the version checks in the run's rollback
 * plan.
 *
 * @param image the container image, if the members run as static pods
 * @param upgraded whether the run installed a later version
 */
record PreviousEtcdVersion(String version, Optional<String> image, boolean upgraded) {
    /**
     * Returns the etcd version from before a run. Returns empty if the run did not change the version, or if the
     * members had different versions.
     */
    static Optional<PreviousEtcdVersion> of(List<RunPlan.Step> steps) {
        var waits = listWaits(steps);
        var before = findExpectedEtcdVersions(waits, ActionExecutionPhase.BACKWARD);
        if (before.size() != 1 || before.equals(findExpectedEtcdVersions(waits, ActionExecutionPhase.FORWARD))) {
            return Optional.empty();
        }
        var image = waits.stream()
                .flatMap(wait ->
                        wait.probe() instanceof StartupRequirementsProbe(var needs) ? needs.stream() : Stream.empty())
                .flatMap(need -> need instanceof StartupRequirement.RequiredImage found
                        ? Stream.of(found.name())
                        : Stream.empty())
                .filter(name -> name.contains(before.getFirst().toString()))
                .findFirst();
        return Optional.of(new PreviousEtcdVersion(
                before.getFirst().toString(),
                image,
                before.getFirst()
                        .isBefore(findExpectedEtcdVersions(waits, ActionExecutionPhase.FORWARD)
                                .getFirst())));
    }

    /** Describes for a plan how to return to the current version. Returns no lines if that version is unknown. */
    static List<String> describeWayBack(List<RunPlan.Step> steps) {
        if (of(steps).isEmpty()) {
            return List.of();
        }
        var before = findExpectedEtcdVersions(listWaits(steps), ActionExecutionPhase.BACKWARD)
                .getFirst();
        var after = findExpectedEtcdVersions(listWaits(steps), ActionExecutionPhase.FORWARD)
                .getFirst();
        var revert =
                "After the run, `runbook revert` returns from etcd " + after + " to " + before + " without data loss.";
        if (before.hasSameMinorVersion(after) || after.isBefore(before)) {
            return List.of(revert);
        }
        return List.of(
                "Exception: once every member runs etcd " + after + ", a rollback is no longer possible.",
                after.minor() >= 6
                        ? revert
                        : "After the run, only the runbook restore-before-upgrade returns to etcd " + before
                                + ". It loses the writes since its snapshot.");
    }

    private static List<WaitForProbeAction> listWaits(List<RunPlan.Step> steps) {
        return steps.stream()
                .filter(step -> step.roles().contains(ControlPlaneRoles.CHANGES_ETCD_VERSION))
                .flatMap(RunPlan.Step::streamActions)
                .filter(WaitForProbeAction.class::isInstance)
                .map(WaitForProbeAction.class::cast)
                .toList();
    }

    private static List<EtcdVersion> findExpectedEtcdVersions(
            List<WaitForProbeAction> waits, ActionExecutionPhase direction) {
        return waits.stream()
                .filter(wait -> wait.direction() == direction)
                .flatMap(wait -> wait.probe() instanceof MemberVersionProbe runs
                        ? EtcdVersion.find(runs.version()).stream()
                        : Stream.empty())
                .distinct()
                .toList();
    }

    RevertPlan.Method planRevert(PreviousRun run) {
        var inputs = buildInputs(run.runId());
        Optional<String> restoreCommand = Optional.empty();
        if (Files.exists(RestoreReversal.resolveSafetySnapshot(run))) {
            restoreCommand = Optional.of(EtcdRevertPlanner.formatRestoreCommand(run, inputs));
        }
        return new EtcdRevertMethod.VersionChange(version, selectRunbook(), inputs, restoreCommand);
    }

    String describeRevert(PreviousRun run) {
        return "To return to etcd " + version + " when all members are up, run:\n  "
                + SuggestedCommand.apply(selectRunbook())
                        .withInputs(buildInputs(run.runId()))
                        .inBackticks();
    }

    /** Returns the name of the shipped runbook that takes the cluster to the previous etcd version. */
    private String selectRunbook() {
        return upgraded ? "downgrade-etcd" : "upgrade-etcd";
    }

    private List<String> buildInputs(String run) {
        return List.of("version=" + version, image.map(name -> "image=" + name).orElse("retained_by=" + run));
    }
}
