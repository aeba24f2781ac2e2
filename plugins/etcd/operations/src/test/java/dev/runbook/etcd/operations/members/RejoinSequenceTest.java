package dev.runbook.etcd.operations.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.Repository;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RejoinSequenceTest {
    @ParameterizedTest
    @CsvSource({
        "before,  false, clock-skew,      true",
        "unknown, false, clock-skew,      true",
        "after,   false, clock-skew,      false",
        "before,  true,  clock-skew,      false",
        "before,  false, old-writes-lost, false"
    })
    void dropsWritesFromBeforeOutageOnlyIfOperatorAccepts(
            String time, boolean isConfirmed, String code, boolean isRefused) {
        var group =
                new ObsoleteWrites.Group(time.equals("after"), ObsoleteWrites.Difference.CREATED, 1, List.of("key"));
        ObsoleteWrites writes = time.equals("unknown")
                ? new ObsoleteWrites.NotCompared("cp2", "the database is corrupt")
                : new ObsoleteWrites.Compared("cp2", List.of(group));

        assertThat(RejoinSequence.hasUnacceptedLoss(List.of(writes), isConfirmed, List.of(code)))
                .isEqualTo(isRefused);
    }

    @Test
    void recognizesRenamedCopyOfRunbook(@TempDir Path directory) throws IOException {
        var copy = Files.copy(Repository.ROOT.resolve("runbooks/rejoin.yml"), directory.resolve("join-again.yml"));

        assertThat(Rejoin.isRejoinFile(copy)).isTrue();
        assertThat(Rejoin.isRejoinFile(Repository.ROOT.resolve("runbooks/add-member.yml")))
                .isFalse();
    }

    @Test
    void refusesToSavePlanThatDropsOldWrites(@TempDir Path directory) {
        var request = new RunbookLoadRequest(
                Path.of("rejoin.yml"),
                List.of(),
                List.of(),
                Optional.empty(),
                Set.of(),
                new InvocationEnvironment(directory, directory, "operator"));
        var rejoin = new Rejoin(
                request,
                List.of("etcd3"),
                List.of(),
                Duration.ZERO,
                List.of(),
                SampleFacts.external(),
                /* needsStop= */ false,
                /* hasUnacceptedLoss= */ true,
                SamplePlans.RUN,
                new PlanResult.PreflightFailure(List.of()),
                List.of());

        assertThatThrownBy(rejoin::requireSingleRun).hasMessageContaining("cannot save the plan");
    }
}
