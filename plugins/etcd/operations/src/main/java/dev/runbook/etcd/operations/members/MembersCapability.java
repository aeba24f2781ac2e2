package dev.runbook.etcd.operations.members;

import dev.runbook.api.step.StepType;
import dev.runbook.etcd.cluster.Capability;
import java.util.List;

/** Adds, promotes and removes members, and transfers leadership. */
public final class MembersCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(
                new StopObsoleteStep(),
                new AddMemberStep(),
                new PromoteMemberStep(),
                new MoveLeaderStep(),
                new RemoveMemberStep(),
                new UpdateEtcdServersStep());
    }

    @Override
    public List<Class<?>> storedTypes() {
        return List.of(AddLearner.class, PromoteLearner.class, RemoveAddedMember.class, RemoveMember.class);
    }
}
