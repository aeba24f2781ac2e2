package dev.runbook.etcd.cluster.facts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.etcd.cluster.model.StartupRequirement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * Tests which changes to a host make a plan stale if they happen after facts were gathered and before the first action
 * runs.
 */
class FingerprintTest {
    private static final UnaryOperator<HostFacts> UNCHANGED = UnaryOperator.identity();
    private static final UnaryOperator<HostFacts> UNREACHABLE =
            FactEdits.withUnreachableMember("timed out", MemberUnreachableReason.TIMED_OUT);
    private static final UnaryOperator<HostFacts> LEADERLESS =
            FactEdits.editLiveStatus(answers -> FactEdits.copy(answers, Map.of("leaderId", Optional.empty())));

    @Test
    void keepsPlanValidWhenMemberChangesBetweenUnreachableAndLeaderless() {
        assertThat(describeDifferences(UNREACHABLE, LEADERLESS)).isEmpty();
        assertThat(describeDifferences(LEADERLESS, UNREACHABLE)).isEmpty();
        assertThat(describeDifferences(UNCHANGED, LEADERLESS)).isEmpty();
        assertThat(describeDifferences(UNCHANGED, UNREACHABLE)).contains("the etcd member list disappeared");
        assertThat(describeDifferences(UNREACHABLE, UNCHANGED)).contains("the etcd member list appeared");
    }

    @Test
    void ignoresTheWordsOfAProblemThatRemains() {
        assertThat(describeDifferences(withMissingImage("timed out"), withMissingImage("refused")))
                .isEmpty();
        assertThat(describeDifferences(UNCHANGED, withMissingImage("refused"))).endsWith("appeared");
    }

    private static UnaryOperator<HostFacts> withMissingImage(String reason) {
        var image = new StartupRequirement.RequiredImage("etcd", "etcd:3.5", false);
        return host -> host.withMorePrerequisites(List.of(new StartupPrerequisite(image, Optional.of(reason))));
    }

    private static String describeDifferences(UnaryOperator<HostFacts> planned, UnaryOperator<HostFacts> current) {
        var facts = SampleFacts.stacked().hosts().firstEntry().getValue();
        var before = HostFactsFingerprint.of(planned.apply(facts));
        var now = HostFactsFingerprint.of(current.apply(facts));
        return String.join(", ", before.describeDifferences(now, HostFactsFingerprint.listUnstableParts(before, now)));
    }
}
