package dev.runbook.etcd.doctor.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.api.model.SuggestedCommand.Invocation;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NextStepTest {
    @ParameterizedTest
    @CsvSource({"restore, true", "restore-lost-quorum, true", "restore-pki, false", "rejoin, false"})
    void recognizesRestoreAfterPluginOption(String runbook, boolean losesData) {
        var invocation = new Invocation(List.of("/my plugin.jar"), List.of(), List.of());
        var step = new NextStep("Run.", List.of(SuggestedCommand.apply(runbook).format(invocation)), "");

        assertThat(step.losesData()).isEqualTo(losesData);
    }
}
