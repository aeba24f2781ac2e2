package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that with --json, every command prints only lines that match the documented schema to standard output. */
@Tag("slow")
class JsonLinesTest {
    private static final Schema SCHEMA = loadSchema();

    @TempDir
    private Path directory;

    private static Schema loadSchema() {
        try {
            return SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                    .getSchema(Files.readString(CliRunner.home().resolve("docs/schema/events.json")));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException("the schema docs/schema/events.json cannot be read", e);
        }
    }

    @Test
    void printsSchemaConformingJsonFromEveryCommand() throws IOException {
        var inventory = CliRunner.home().resolve("inventory/simulated.yml").toString();
        var restore = CliRunner.shippedRunbook("restore.yml").toString();
        var backup = CliRunner.shippedRunbook("backup.yml").toString();
        var snapshot = directory.resolve("snapshot.db").toString();
        var broken = Files.writeString(directory.resolve("broken.yml"), "hosts: etcd\nsteps: [{stopp-etcd: {}}]\n")
                .toString();
        var plan = directory.resolve("plan.json").toString();

        assertTypes("run-began", "run-planned", "step-began", "action-ended", "outcome")
                .arePrintedBy("apply", backup, "-i", inventory, "-e", "to=" + snapshot, "-y");
        assertTypes("snapshot-status").arePrintedBy("snapshot", "status", snapshot);
        assertTypes("snapshot-object").arePrintedBy("snapshot", "ls", snapshot);
        assertTypes("snapshot-object-count").arePrintedBy("snapshot", "ls", snapshot, "--summary");
        assertTypes("snapshot-age").arePrintedBy("snapshot", "diff", snapshot, snapshot);
        assertTypes("plan", "file-written")
                .arePrintedBy("plan", restore, "-i", inventory, "-e", "snapshot=" + snapshot, "-o", plan);
        assertTypes("plan").arePrintedBy("plan", "show", plan);
        assertTypes("plan", "run-committed", "outcome").arePrintedBy("apply", plan, "-y");
        assertTypes("problem", "command-refused").arePrintedBy("apply", plan, "-y");
        assertTypes("run").arePrintedBy("runs");
        assertTypes("validation-result").arePrintedBy("validate", restore, "-i", inventory);
        assertTypes("problem", "validation-result").arePrintedBy("validate", broken);
        assertTypes("lint-rule").arePrintedBy("validate", "--explain");
        assertTypes("step-type").arePrintedBy("steps");
        assertTypes("simulation-summary")
                .arePrintedBy("prove", backup, "-i", inventory, "-e", "to=" + directory.resolve("other.db"));
        assertTypes("command-refused").arePrintedBy("plan", restore);
        assertTypes("facts").arePrintedBy("facts", "-i", inventory);
    }

    private OutputAssertion assertTypes(String... types) {
        return new OutputAssertion(new CliRunner(directory.resolve("state")), List.of(types));
    }

    private record OutputAssertion(CliRunner program, List<String> types) {
        void arePrintedBy(String... arguments) {
            var all = new ArrayList<>(List.of(arguments));
            all.add("--json");
            var result = program.run(all);
            var lines = result.stdout().lines().toList();
            for (var line : lines) {
                assertThat(SCHEMA.validate(line, InputFormat.JSON))
                        .as("%s of %s", line, all)
                        .isEmpty();
            }
            for (var type : types) {
                assertThat(lines)
                        .as("%s of %s", type, result)
                        .anySatisfy(line -> assertThat(line).startsWith("{\"type\":\"" + type + "\""));
            }
        }
    }
}
