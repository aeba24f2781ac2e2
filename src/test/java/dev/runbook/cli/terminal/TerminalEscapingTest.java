package dev.runbook.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.controller.reports.json.CliJsonOutput;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.etcd.core.objects.KubectlYamlWriter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Verifies that text from a backup cannot erase or forge output lines, whichever method prints the text. */
class TerminalEscapingTest {
    private static final String NAME = "a\033[2K\r\nb" + (char) 0x9b + (char) 0x202e;
    private static final String ESCAPED = "a\\u001b[2K\\u000d\\nb\\u009b\\u202e";

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    private Terminal terminal(OutputStyle style, boolean json) {
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        return new Terminal(
                CommandEnvironment.ofProcess().withStreams(stream, stream),
                style,
                json,
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void escapesControlCharactersButKeepsCliColorCodes() {
        var terminal = terminal(OutputStyle.COLOUR, false);

        terminal.println(OutputStyle.COLOUR.red(NAME));
        terminal.printNote(NAME);
        terminal.printLines(List.of(NAME, NAME));

        assertThat(output.toString(StandardCharsets.UTF_8).lines())
                .containsExactly(OutputStyle.COLOUR.red(ESCAPED), ESCAPED, ESCAPED, ESCAPED);
    }

    @Test
    void escapesColorCodesInPlainOutput() {
        terminal(OutputStyle.PLAIN, false).println("\033[31m");

        assertThat(output.toString(StandardCharsets.UTF_8)).isEqualTo("\\u001b[31m\n");
    }

    @Test
    void preservesValuesWhenEscapingYamlOutput() {
        for (var value : List.of(NAME, "two\nlines" + (char) 0x202e, "two\r\nlines")) {
            output.reset();
            var tree = JsonMapper.shared().createObjectNode().put("value", value);

            terminal(OutputStyle.PLAIN, false).printDocument(KubectlYamlWriter.toYaml(tree));

            var document = output.toString(StandardCharsets.UTF_8);
            assertThat(document).matches("[\\p{Print}\\n]+");
            assertThat(new YAMLMapper().readTree(document)).isEqualTo(tree);
        }
    }

    @Test
    void preservesValuesWhenEscapingJsonOutput() {
        terminal(OutputStyle.PLAIN, true).emitJson(new CliJsonOutput.CommandRefused(NAME, 2));

        var line = output.toString(StandardCharsets.UTF_8).strip();
        assertThat(line).matches("\\p{Print}+");
        assertThat(JsonMapper.shared().readTree(line).valueStream().map(JsonNode::asString))
                .contains(NAME);
    }
}
