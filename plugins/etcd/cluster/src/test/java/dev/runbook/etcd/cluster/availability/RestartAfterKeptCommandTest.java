package dev.runbook.etcd.cluster.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.execute.MemoryJournal;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.MemoryFleet;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a service whose restart the plan has deferred to a step that the rollback does not reach. */
class RestartAfterKeptCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "- {copy: {dest: /etc/b, content: b}, hosts: etcd2}"})
    void startsServiceThatWasStoppedAfterCommandWithoutUndo(String change, @TempDir Path directory) throws Exception {
        var fleet = new MemoryFleet(SampleFacts.external());
        var plan = new SamplePlans(directory, SampleFacts.external()).requirePlan("""
                - {copy: {dest: /etc/a, content: a}, hosts: etcd2}
                - {command: {argv: [migrate], irreversible: true}, hosts: etcd2}
                %s
                - {service: {name: etcd, state: stopped}, hosts: etcd2}
                - {command: {argv: ['false'], read_only: true}, hosts: etcd2}
                - {service: {name: etcd, state: started}, hosts: etcd2}
                """.formatted(change));

        var outcome = fleet.apply(plan, new MemoryJournal(), _ -> {});

        assertThat(outcome).isInstanceOf(RunOutcome.StoppedAtCheckpointOutcome.class);
        assertThat(fleet.node("etcd2").serviceManager().runningStateByUnit()).containsEntry("etcd.service", true);
    }
}
