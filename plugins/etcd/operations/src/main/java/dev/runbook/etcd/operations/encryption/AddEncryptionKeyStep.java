package dev.runbook.etcd.operations.encryption;

import dev.runbook.api.step.FactRequest;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.availability.ControlPlaneAvailability;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives every API server a new key for decryption, which is the first stage of a key rotation. */
public final class AddEncryptionKeyStep extends ControlPlaneStep<AddEncryptionKeyStep.Parameters> {
    public record Parameters() {}

    public AddEncryptionKeyStep() {
        super(
                "add-encryption-key",
                Parameters.class,
                "Generates a key and adds it to the EncryptionConfiguration of every API server, for decryption only."
                        + " Restarts the API servers one at a time.",
                StepExecutionRole.ROLLING,
                StepExecutionRole.MUST_RUN);
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHANGES)
                .withStateFlagsToSet(ControlPlaneFlag.KEY_ADDED, ControlPlaneFlag.KEY_REMOVABLE);
    }

    @Override
    public List<FactRequest> listFactRequests(Parameters parameters, HostFacts host) {
        return EncryptingApiServer.requestFileAttributes(host);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return EncryptingApiServer.plan(context, server -> findProblem(server).orElseGet(() -> planAddition(server)));
    }

    private static Optional<StepPlan> findProblem(EncryptingApiServer server) {
        var context = server.context();
        if (server.isCommitted() || context.isStateFlagSetByEarlierStep(ControlPlaneFlag.KEY_ADDED)) {
            return Optional.of(
                    server.refuseOrder("a run can add only one encryption key, and only before its commit step"));
        }
        if (server.findAttributes().isEmpty()) {
            return Optional.of(context.createPlanningFailure(
                    "cannot-rotate-key",
                    server.path() + " is not a regular file, and this step does not replace symbolic links",
                    "pass the path of the file itself to --encryption-provider-config"));
        }
        if (!ControlPlaneAvailability.beforeStep(context)
                .getServiceState(context.host(), ControlPlaneService.API_SERVER)
                .mayBeServing()) {
            return Optional.of(context.createPlanningFailure(
                    "cannot-rotate-key",
                    "the API server is not running",
                    "start the API server, because it must load each new configuration"));
        }
        var first = context.cluster().of(context.stepHosts().getFirst());
        if (differs(server.configuration(), first)) {
            return Optional.of(context.createPlanningFailure(
                    "cannot-rotate-key",
                    server.path() + " differs from the encryption configuration on " + first.host(),
                    "give every API server the same configuration, with the keys of all hosts, and restart them"));
        }
        return Optional.empty();
    }

    private static boolean differs(RotatableConfiguration own, HostFacts other) {
        try {
            return !own.hasSameContent(EncryptingApiServer.readConfiguration(other));
        } catch (IllegalArgumentException reportedForThatHost) {
            return false;
        }
    }

    private static StepPlan planAddition(EncryptingApiServer server) {
        var actions = server.newActionList();
        // A running API server may still have a key that the file has lost. A restart would lose that key for good.
        actions.add(server.check(new ValuesDecryptableProbe(server.storage(), server.path(), Optional.empty())));
        var notes = new ArrayList<String>();
        notes.add("rotates the key for "
                + String.join(", ", server.configuration().listRotatedResources()));
        var others = server.configuration().listOtherResources();
        if (!others.isEmpty()) {
            notes.add("the file has no key to rotate for " + String.join(", ", others));
        }
        return StepPlan.PlannedActions.of(server.changeAndRestart(actions, StageEncryptionConfig.KeyChange.ADD), notes);
    }
}
