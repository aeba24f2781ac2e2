package dev.runbook.cli.prove;

import dev.runbook.api.step.RawStepParameter.AbsentValue;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.etcd.cluster.simulation.files.MemberJoinScenario;
import dev.runbook.etcd.operations.members.AddMemberStep;
import dev.runbook.etcd.operations.restore.SalvageStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Chooses the initial state of the simulated cluster from the runbook's steps, if no inventory is given. */
final class SimulatedClusterSelector {
    private SimulatedClusterSelector() {}

    /**
     * Returns the inventory files that describe the initial cluster.
     *
     * @param shipped the directory of the shipped inventories
     * @param scratch a directory in which a variables file may be written
     */
    static List<Path> selectInventoryFiles(RunbookLoadRequest request, Path shipped, Path scratch) throws IOException {
        for (var step : new RunbookLoader(Catalog.installed())
                .validateRunbook(request).loaded().stream()
                        .flatMap(loaded -> loaded.runbook().steps().stream())
                        .toList()) {
            if (step.call().type() instanceof SalvageStep) {
                return List.of(shipped.resolve("simulated-lost-quorum.yml"));
            }
            if (step.call().type() instanceof AddMemberStep) {
                var state = "all: {hosts: {etcd3: {etcd_member: " + determineJoiningMemberState(step) + "}}}\n";
                return List.of(
                        shipped.resolve("simulated-joining.yml"),
                        Files.writeString(scratch.resolve("joining.yml"), state));
            }
        }
        return List.of(shipped.resolve("simulated.yml"));
    }

    private static String determineJoiningMemberState(Step step) {
        var parameters = step.call().resolveStaticParameters(Map.of());
        var member = !(parameters.field("replaces") instanceof AbsentValue)
                ? MemberJoinScenario.REPLACEMENT
                : parameters.field("old_data").hasValue(AddMemberStep.ExistingDataPolicy.MOVE)
                        ? MemberJoinScenario.LOST
                        : MemberJoinScenario.NEW;
        return member.name().toLowerCase(Locale.ROOT);
    }
}
