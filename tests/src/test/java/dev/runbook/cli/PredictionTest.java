package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.KeyDump;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests that the hashes and lost objects predicted from a snapshot match the members' state after the restore. */
@Tag("fleet")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
class PredictionTest {
    @Test
    void predictsClusterStateAfterRestore(@TempDir Path directory) throws InvalidSnapshotException {
        assertRestoreMatchesPrediction(DebianSuite.TRIXIE, "none", true, directory);
    }

    @ParameterizedTest
    @CsvSource({"TRIXIE, 1000", "BOOKWORM, none"})
    void predictsRestoredStateWithOlderEtcdOrRevisionBump(DebianSuite suite, String bump, @TempDir Path directory)
            throws InvalidSnapshotException {
        assertRestoreMatchesPrediction(suite, bump, false, directory);
    }

    private static void assertRestoreMatchesPrediction(
            DebianSuite suite, String bump, boolean compacted, Path directory) throws InvalidSnapshotException {
        var members = ControlPlanes.external(suite);
        var program = new CliRunner(directory.resolve("state"));
        var keyTemplate = "/registry/%s/ns-" + Long.toHexString(System.nanoTime()) + "/%s";
        var pods = List.of(
                keyTemplate.formatted("pods", "a"),
                keyTemplate.formatted("pods", "b"),
                keyTemplate.formatted("pods", "c"));
        var customResource = keyTemplate.formatted("example.com/widgets", "w");
        var secret = keyTemplate.formatted("secrets", "s");
        pods.forEach(key -> write(members, key, "first"));
        pods.forEach(key -> write(members, key, "second"));
        write(members, customResource, "first");
        delete(members, pods.get(2));
        write(members, pods.get(2), "created again");
        if (compacted) {
            compact(members);
        }
        var snapshot = members.backUp(program, directory.resolve("predicted.db"), LoginAccount.ROOT);

        write(members, pods.getFirst(), "third");
        delete(members, pods.get(1));
        delete(members, pods.get(2));
        write(members, pods.get(2), "a new object with the same name");
        delete(members, customResource);
        write(members, secret, "created after the snapshot");
        if (compacted) {
            compact(members);
        }

        var predicted = predictEffects(members, program, snapshot);
        var now = KeyDump.of(members);
        var runbook = RunbookText.shipped("restore.yml")
                .replace(
                        "      share: '{{ inputs.share }}'\n",
                        "      share: '{{ inputs.share }}'\n      bump: " + bump + "\n")
                .writeTo(directory);
        program.run(members.applyArguments(runbook, LoginAccount.ROOT, "snapshot=" + snapshot))
                .expect(ExitCode.DONE);

        assertThat(predicted)
                .containsAllEntriesOf(Map.of(
                        pods.getFirst(),
                        "reverted",
                        pods.get(1),
                        "restored",
                        pods.get(2),
                        "reverted",
                        customResource,
                        "restored",
                        secret,
                        "deleted"))
                .isEqualTo(now.changesTo(KeyDump.of(members)));
        try (var file = SnapshotFile.open(snapshot)) {
            var prediction = RestoredKeyspaceSummary.computeFromSnapshot(file)
                    .predictHashKv(bump.equals("none") ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(bump)));
            assertThat(members.revision()).isEqualTo(prediction.revision());
            // Query the hash at the current revision, because members before 3.5.10 reject an explicit revision that is
            // compacted.
            assertThat(members.hashes(0)).isEqualTo(members.sameForAllNodes(Long.toString(prediction.hash())));
        }
    }

    /** Returns the change that {@code snapshot diff --live} predicts for each etcd key. */
    private static Map<String, String> predictEffects(ControlPlane members, CliRunner program, Path snapshot) {
        var call = new ArrayList<>(List.of("snapshot", "diff", snapshot.toString(), "--live", "--json"));
        call.addAll(members.connectionArguments(LoginAccount.ROOT));
        Map<String, String> effects = new TreeMap<>();
        program.run(call)
                .expect(ExitCode.DONE)
                .stdout()
                .lines()
                .map(JsonMapper.shared()::readTree)
                .filter(line -> line.path("type").asString().equals("diff-object"))
                .forEach(line -> effects.put(text(line, "key"), text(line, "effect")));
        return effects;
    }

    private static String text(JsonNode line, String field) {
        return line.path(field).asString();
    }

    private static void write(ControlPlane members, String key, String data) {
        var name = Path.of(key);
        members.fleet()
                .putKey(
                        key,
                        "{\"apiVersion\":\"v1\",\"kind\":\"It\",\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\"},\"data\":\"%s\"}"
                                .formatted(name.getFileName(), name.getName(name.getNameCount() - 2), data));
    }

    private static void delete(ControlPlane members, String key) {
        etcdctl(members, "del", "--", key);
    }

    private static void compact(ControlPlane members) {
        etcdctl(members, "compact", "--physical", Long.toString(members.revision()));
    }

    private static void etcdctl(ControlPlane members, String... arguments) {
        members.fleet()
                .runEtcdctl(members.fleet().nodes().getFirst(), arguments)
                .requireSuccess(String.join(" ", arguments));
    }
}
