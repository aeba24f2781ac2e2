package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.runtime.planfile.HostFingerprint;
import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Selects the {@link HostFacts} that make a plan stale when they change. */
public final class HostFactsFingerprint {
    private static final String MEMBERS = "the etcd member list";

    /**
     * The key of the fingerprint entry that records whether the etcd member has a leader. The entry does not change
     * when a different member becomes the leader.
     */
    private static final String LEADER = "the etcd leader";

    private HostFactsFingerprint() {}

    public static HostFingerprint of(HostFacts facts) {
        var hashes = new TreeMap<String, String>();
        collectFingerprintedFacts(facts).forEach((name, text) -> hashes.put(name, Sha256.hashText(text)));
        return new HostFingerprint(hashes);
    }

    /** Returns the parts that may differ between two fingerprints although the cluster has not changed. */
    public static Set<String> listUnstableParts(HostFingerprint before, HostFingerprint now) {
        boolean leaderless = !before.parts().containsKey(LEADER) && !now.parts().containsKey(LEADER);
        // Without quorum, etcd returns the member list only intermittently.
        return leaderless && before.parts().containsKey(MEMBERS) != now.parts().containsKey(MEMBERS)
                ? Set.of(LEADER, MEMBERS)
                : Set.of(LEADER);
    }

    private static String describeMissingPrerequisite(StartupRequirement need) {
        return "a problem that prevents " + need.component() + " from starting (" + need.describe() + ")";
    }

    private static SortedMap<String, String> collectFingerprintedFacts(HostFacts facts) {
        var parts = new TreeMap<String, String>();
        facts.manifests().ifPresent(directory -> {
            directory.manifests().forEach(file -> parts.put(file.path(), file.sha256() + file.attributes()));
            directory.otherFiles().forEach(name -> parts.put(directory.path() + "/" + name, ""));
        });
        facts.units()
                .forEach((unit, found) -> parts.put(
                        unit,
                        found.properties().getOrDefault("ExecStart", "").replaceAll("start_time=.*", "")
                                + found.isActive()));
        // The reason is left out, because one broken connection can fail in several ways.
        facts.listUnmetPrerequisites()
                .forEach(unmet -> parts.put(describeMissingPrerequisite(unmet.requirement()), ""));
        if (ControlPlaneComponent.hasUntestedKubeletSettings(facts)) {
            parts.put("a kubelet setting that is not loaded yet", "");
        }
        facts.member().ifPresent(member -> {
            parts.put(
                    "data directory " + member.data().path(),
                    member.data().present() + " " + member.data().memberPresent());
            if (member.data().memberPresent() && member.data().databaseBytes() == 0) {
                parts.put("a missing database in " + member.data().path(), "");
            }
            member.findMissingMount()
                    .ifPresent(mount -> parts.put("a missing mount on " + mount.mountPoint(), mount.source()));
            member.listUnitFiles().forEach(file -> parts.put(file.path(), file.sha256() + file.attributes()));
            if (member.live() instanceof MemberStatusResult.ReachableMemberStatus status) {
                parts.put(MEMBERS, status.memberId() + status.clusterId() + status.members());
                status.leaderId().ifPresent(_ -> parts.put(LEADER, "known"));
            }
        });
        return parts;
    }
}
