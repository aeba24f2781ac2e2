package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SimulatedBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares {@code validate} with {@code plan --simulate} on restores into which one step is inserted, or from which one is removed. */
@Tag("slow")
class ValidateAgreesWithPlanTest {
    private static final String EARLY_RESULT =
            "{hosts: localhost, command: {argv: [id], read_only: true}, register: early}";

    private static final List<String> RESTORE = List.of(
            "preflight:",
            "restore: {snapshot: '{{ inputs.snapshot }}'}",
            "stop-apiserver:",
            "stop-etcd:",
            "switch-data:",
            "start-etcd:",
            "verify:",
            "commit:",
            "start-apiserver:",
            "verify: {api_server: true}");

    /** Each entry is one or more steps. */
    private static final List<String> INSERTIONS = List.of(
            "command: {argv: [id], read_only: true}",
            "command: {argv: [id]}",
            "command: {argv: [id], irreversible: true}",
            "shell: id",
            "checkpoint:",
            "reboot:",
            "{hosts: localhost, reboot: {}}",
            "debug: '{{ undefined_variable }}'",
            "copy: {src: missing.txt, dest: /etc/motd}",
            "wait-for: {url: 'ftp://example'}",
            "verify: {present: [/a], absent: [/a]}",
            "{hosts: localhost, debug: '{{ early.stdout }}'}",
            "{command: {argv: [id], read_only: true}, register: late}\n  - debug: '{{ late.stdout }}'");

    /** The refusals that depend on which services a host runs, or on its files. */
    private static final Set<String> NEEDS_FACTS = Set.of("unsafe-reboot");

    @TempDir
    private Path directory;

    private final SoftAssertions softly = new SoftAssertions();

    private int refusals;

    @Test
    void agreesBeforeAndInsideOutage() throws IOException {
        for (int index = 0; index < INSERTIONS.size(); index++) {
            compare(insert(INSERTIONS.get(index), index % 2 == 0 ? 6 : 7), "");
        }
        compare(RESTORE, "finally: [debug: '{{ undefined_variable }}']");
        compare(insert(INSERTIONS.get(1), 0), "");

        softly.assertAll();
        assertThat(refusals).isGreaterThan(10);
    }

    @Test
    @Tag("thorough")
    void agreesAtEveryPosition() throws IOException {
        for (int position = 0; position <= RESTORE.size(); position++) {
            for (var step : INSERTIONS) {
                compare(insert(step, position), "");
            }
            if (position < RESTORE.size()) {
                var steps = new ArrayList<>(RESTORE);
                steps.remove(position);
                compare(steps, "");
            }
        }

        softly.assertAll();
        assertThat(refusals).isGreaterThan(80);
    }

    private static List<String> insert(String step, int position) {
        var steps = new ArrayList<>(RESTORE);
        steps.add(position, step);
        if (step.contains("early")) {
            steps.addFirst(EARLY_RESULT);
        }
        return steps;
    }

    private void compare(List<String> steps, String ending) throws IOException {
        var text = "name: Test\nhosts: etcd\ninputs: {snapshot: path}\nsteps:\n  - " + String.join("\n  - ", steps)
                + "\n" + ending + "\n";
        var runbook = Files.writeString(directory.resolve("runbook.yml"), text).toString();
        var snapshot = directory.resolve("snapshot.db");
        if (!Files.exists(snapshot)) {
            SimulatedBackup.writeTo(snapshot);
        }
        var program = new CliRunner(directory.resolve("state"));

        var planned = listErrors(program.run("plan", runbook, "-i", "simulated", "-e", "snapshot=" + snapshot));
        var validated = listErrors(program.run("validate", runbook, "-i", "simulated", "-e", "snapshot=" + snapshot));
        var withoutInput = listErrors(program.run("validate", runbook, "-i", "simulated"));

        refusals += validated.isEmpty() ? 0 : 1;
        if (planned.isEmpty() || !NEEDS_FACTS.containsAll(planned)) {
            softly.assertThat(validated.isEmpty())
                    .as("validate %s, plan %s in%n%s", validated, planned, text)
                    .isEqualTo(planned.isEmpty());
            softly.assertThat(validated).as(text).containsAll(planned);
        }
        if (validated.contains("unsafe-stage-boundary") || validated.isEmpty()) {
            softly.assertThat(listErrors(program.run("validate", runbook)).isEmpty())
                    .as("without an inventory, with it %s in%n%s", validated, text)
                    .isEqualTo(validated.isEmpty());
        }
        softly.assertThat(withoutInput.isEmpty())
                .as("without the input %s, with it %s in%n%s", withoutInput, validated, text)
                .isEqualTo(validated.isEmpty());
    }

    private static Set<String> listErrors(CliResult result) {
        var codes = Pattern.compile("error\\[([\\w-]+)]")
                .matcher(result.stderr())
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
        assertThat(result.exitCode() == 0).as("%s", result).isEqualTo(codes.isEmpty());
        return codes;
    }
}
