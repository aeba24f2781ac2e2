package dev.runbook.etcd.backup.steps;

import dev.runbook.api.facts.Facts;
import dev.runbook.api.step.StepType;
import dev.runbook.engine.runtime.facts.FactProvider.FactSources;
import dev.runbook.engine.runtime.facts.FactProvider.HostFactRequest;
import dev.runbook.etcd.backup.KnownSides;
import dev.runbook.etcd.backup.ListedMembers;
import dev.runbook.etcd.backup.actions.BackupAction;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.Capability;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import java.util.ArrayList;
import java.util.List;

/** Saves snapshots and the hosts' files. */
public final class BackupCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(new SnapshotStep(), new BackupPkiStep());
    }

    @Override
    public List<Class<?>> storedTypes() {
        return List.of(BackupAction.class, StreamSnapshot.class, SaveSnapshot.class);
    }

    @Override
    public Facts gatherRequested(Facts gathered, List<HostFactRequest> requests, FactSources sources) {
        var own = requests.stream()
                .map(HostFactRequest::request)
                .filter(SidesRequest.class::isInstance)
                .map(SidesRequest.class::cast)
                .distinct()
                .toList();
        var facts = ClusterFacts.from(gathered);
        if (own.isEmpty() || sources.simulated() || !facts.findCurrent().lacksMember()) {
            return gathered;
        }
        facts = addMembers(facts, ListedMembers.observeOmitted(sources.fleet(), facts));
        for (var request : own) {
            if (request.store().isPresent() && sources.files().remote() instanceof KnownSides.Reader stores) {
                var sides = stores.readSides(request.store().get());
                facts = facts.withRecordsFrom(sides::listLineages);
                facts = addMembers(facts, sides.listAbsentMembers(facts.findCurrentWithOtherMembers()));
            }
        }
        return gathered.with(facts);
    }

    private static ClusterFacts addMembers(ClusterFacts facts, List<ObservedMember> members) {
        var history = facts.forSteps().historyOrNone();
        var all = new ArrayList<>(history.otherMembers());
        all.addAll(members);
        return members.isEmpty()
                ? facts
                : facts.withOnDemandFacts(facts.forSteps().withHistory(history.withOtherMembers(all)));
    }
}
