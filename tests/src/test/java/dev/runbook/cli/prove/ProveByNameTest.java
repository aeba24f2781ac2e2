package dev.runbook.cli.prove;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.cli.options.RunbookTargetOptions;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.SimulatedNodeFactory;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.runtime.facts.FactCollector;
import dev.runbook.engine.runtime.facts.FactProvider;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.engine.runtime.plan.StageContext;
import dev.runbook.engine.runtime.plan.StepRequirementCollector;
import dev.runbook.engine.transport.LocalFileReader;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.gather.ClusterFactCollector;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that {@code runbook prove NAME} chooses a cluster and inputs for which planning succeeds. */
@Tag("slow")
class ProveByNameTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "add-member",
                "rejoin",
                "replace-member",
                "remove-member",
                "backup-offsite",
                "continuous-backup",
                "install-etcdutl",
                "upgrade-etcd",
                "downgrade-etcd",
                "maintain"
            })
    void plansBundledRunbook(String name) throws Exception {
        var bare = request(name, List.of(), List.of());
        var inventories = SimulatedClusterSelector.selectInventoryFiles(
                bare, CliRunner.home().resolve("inventory"), directory);
        var placeholders = PlaceholderInputGenerator.of(
                        request(name, inventories, List.of()), directory, SimulatedNodeFactory::createSimulatedCluster)
                .stream()
                .map(RunbookLoadRequest.InputArgument::text)
                .toList();

        var loaded = new RunbookLoader(Catalog.installed()).load(request(name, inventories, placeholders));

        assertThat(loaded)
                .isInstanceOfSatisfying(
                        RunbookLoadResult.LoadedRunbook.class,
                        ok -> assertThat(plan(ok)).isInstanceOf(Planner.PlanningResult.SuccessfulPlan.class));
    }

    /**
     * Like {@code runbook plan}, {@code runbook prove} reads the entire snapshot and then reports that the snapshot
     * belongs to another cluster.
     */
    @Test
    void readsCompressedSnapshot() {
        var snapshot = CliRunner.home().resolve("plugins/etcd/core/src/test/resources/etcd/etcd-3.5.16-mixed.db.gz");
        assertThat(new CliRunner(directory.resolve("state"))
                        .run("prove", CliRunner.shippedRunbook("restore.yml").toString(), "-e", "snapshot=" + snapshot)
                        .stderr())
                .contains("[snapshot-member-mismatch]");
    }

    private static RunbookLoadRequest request(String name, List<Path> inventories, List<String> values) {
        return RunbookTargetOptions.buildRequest(
                CliRunner.createEnvironment(), CliRunner.shippedRunbook(name + ".yml"), inventories, values);
    }

    private Planner.PlanningResult plan(RunbookLoadResult.LoadedRunbook loaded) {
        try {
            var cluster = SimulatedNodeFactory.createSimulatedCluster(
                    loaded.inventory().hosts());
            var time = cluster.simulation().virtualClock();
            var groups = loaded.inventory().listHostsByGroup();
            var facts = ClusterFactCollector.collectFacts(new NodeSet(cluster.asNodes()), groups, time);
            assertThat(facts.unreachable()).isEmpty();
            var run = new RunIdentity("r1", "runbook-r1", time.instant(), directory);
            var known = facts.facts().toFacts();
            var files = new LocalFileReader();
            var answered = FactCollector.addRequestedFacts(
                    known,
                    StepRequirementCollector.collectFactRequests(loaded, known, files),
                    List.of(),
                    new FactProvider.FactSources(new NodeSet(cluster.asNodes()), true, files, run.planned()),
                    new SecretResolver(loaded.inventory(), Secrets.NONE));
            return new Planner(Catalog.installed(), loaded, answered, run, files, StageContext.ofOnlyStage())
                    .planStage(List.of(), Planner.ProgressListener.NONE);
        } catch (UsageException | FactProvider.UnfulfilledRequestException error) {
            throw new AssertionError(error);
        }
    }
}
