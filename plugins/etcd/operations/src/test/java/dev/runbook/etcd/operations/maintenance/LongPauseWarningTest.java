package dev.runbook.etcd.operations.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.operations.VerificationSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LongPauseWarningTest {
    private static final EtcdConnectionConfig ACCESS = new EtcdConnectionConfig("127.0.0.1", 2379, Optional.empty());

    @Test
    void warnsWhenDefragmentationBlocksMemberForTooLong() {
        var text = new VerificationSummary();
        var through = new EtcdctlConnection(new EtcdTool.HostBinary("etcdctl", "/usr/bin/etcdctl"), List.of(ACCESS));
        var defragment = new DefragmentMember(through, Duration.ofMinutes(3), Optional.empty(), Optional.empty());

        assertThat(text.findWarning(
                        actionEndedEvent(text, defragment, new ActionResult.SuccessResult(Duration.ofSeconds(6)))))
                .isEmpty();
        assertThat(text.findWarning(
                        actionEndedEvent(text, defragment, new ActionResult.SuccessResult(Duration.ofSeconds(16)))))
                .hasValueSatisfying(warning -> assertThat(warning.summary()).contains("was unresponsive for 16 s"));
    }

    private static RunEvent actionEndedEvent(VerificationSummary text, Action action, ActionResult result) {
        text.processEvent(new RunEvent.StepIntended(
                Instant.EPOCH, 0, "Step", "any", Set.of(), new TreeMap<>(Map.of("n1", List.of(action)))));
        return new RunEvent.ActionEnded(Instant.EPOCH, 0, "n1", 0, result);
    }
}
