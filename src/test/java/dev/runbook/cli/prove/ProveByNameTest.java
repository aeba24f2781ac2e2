package dev.runbook.cli.prove;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.inventory.HostNodes;
import dev.runbook.cli.inventory.SimulatedNodes;
import dev.runbook.cli.options.TargetOptions;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.cli.testing.Program;
import dev.runbook.load.Loaded;
import dev.runbook.load.Loader;
import dev.runbook.load.Request;
import dev.runbook.node.NodeSet;
import dev.runbook.plan.Planner;
import dev.runbook.step.RunIdentity;
import dev.runbook.steps.StepTypes;
import dev.runbook.survey.ClusterSurvey;
import dev.runbook.survey.LocalFileReader;
import dev.runbook.survey.SnapshotLibrary;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code runbook prove NAME} begins with a cluster and with values that the runbook can be planned with. */
@Tag("slow")
class ProveByNameTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "add-member",
                "rejoin",
                "replace-member",
                "remove-member",
                "backup-offsite",
                "etcd-tools",
                "upgrade-etcd",
                "downgrade-etcd",
                "maintain"
            })
    void aShippedRunbookIsPlanned(String name) throws Exception {
        var bare = request(name, List.of(), List.of());
        var inventories = StartingCluster.of(bare, Program.home().resolve("inventory"), folder);
        var placeholders =
                PlaceholderInputs.of(request(name, inventories, List.of()), folder, SimulatedNodes::fleet).stream()
                        .map(Request.GivenText::text)
                        .toList();

        var loaded = new Loader(StepTypes.ALL).load(request(name, inventories, placeholders));

        assertThat(loaded)
                .isInstanceOfSatisfying(
                        Loaded.Ok.class, ok -> assertThat(plan(ok)).isInstanceOf(Planner.Result.Planned.class));
    }

    /** As by {@code plan}: it is read to the end, and is one of another cluster. */
    @Test
    void aCompressedSnapshotIsRead() {
        var snapshot = Program.home().resolve("engine/etcd/src/test/resources/etcd/etcd-3.5.16-mixed.db.gz");
        assertThat(new Program(folder.resolve("state"))
                        .run("prove", Program.shipped("restore.yml").toString(), "-e", "snapshot=" + snapshot)
                        .stderr())
                .contains("[snapshot-of-other-members]");
    }

    private static Request request(String name, List<Path> inventories, List<String> values) {
        return TargetOptions.request(Program.shipped(name + ".yml"), inventories, values, Optional.empty(), List.of());
    }

    private Planner.Result plan(Loaded.Ok loaded) {
        try {
            var cluster = SimulatedNodes.fleet(loaded.inventory().hosts());
            var time = cluster.cluster().time();
            var groups = HostNodes.groups(loaded.inventory());
            var facts =
                    (ClusterSurvey.Result.Surveyed) ClusterSurvey.survey(new NodeSet(cluster.asNodes()), groups, time);
            var run = new RunIdentity("r1", "runbook-r1", time.instant(), folder);
            return Planner.plan(loaded, facts.facts(), run, new SnapshotLibrary(), new LocalFileReader());
        } catch (UsageError wrong) {
            throw new AssertionError(wrong);
        }
    }
}
