package dev.runbook.cli.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.json.JsonMapper;

@Command(
        name = "export",
        description =
                "Exports all keys and values as JSON Lines. Data that is not valid UTF-8 is base64-encoded. The output"
                        + " file is readable only by its owner, because it contains Secret values.")
final class SnapshotExportCommand extends AbstractCommand {
    @Mixin
    SnapshotSourceOptions source = new SnapshotSourceOptions();

    @Option(
            names = {"-o", "--output"},
            required = true,
            paramLabel = "OUT",
            description = "The JSON Lines output file, which must not exist.")
    Path out = Path.of("");

    SnapshotExportCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws InvalidSnapshotException, UsageException, IOException {
        try (var opened = source.open(terminal)) {
            var view = source.createView(opened);
            SnapshotOutputFile.create(out);
            try (BufferedWriter writer = Files.newBufferedWriter(out)) {
                view.forEachKey(key -> writeJsonLine(writer, key));
            }
            long lines;
            try (var written = Files.lines(out)) {
                lines = written.count();
            }
            if (lines != view.restoredKeyspaceSummary().liveKeys()) {
                throw new UsageException(
                        out + " has " + CountFormatter.format(lines, "line") + ", but the snapshot has "
                                + CountFormatter.format(
                                        view.restoredKeyspaceSummary().liveKeys(), "key") + "; do not use this file");
            }
            terminal.printNote(CountFormatter.format(lines, "key") + " at revision " + view.revision() + " written to "
                    + out + " (line count verified); the file contains Secret values");
        } catch (IOException | UncheckedIOException failure) {
            throw SnapshotOutputFile.createWriteError(out, failure);
        }
        return ExitCode.DONE;
    }

    private static void writeJsonLine(BufferedWriter writer, MvccKeyValue key) {
        Map<String, Object> line = new LinkedHashMap<>();
        putTextOrBase64(line, "key", key.keyAsBytes());
        line.put("createRevision", key.createRevision());
        line.put("modRevision", key.modRevision());
        line.put("version", key.version());
        line.put("lease", key.lease());
        putTextOrBase64(line, "value", key.valueBytes());
        try {
            writer.write(JsonMapper.shared().writeValueAsString(line));
            writer.write('\n');
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void putTextOrBase64(Map<String, Object> line, String name, byte[] bytes) {
        try {
            line.put(name, UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException binary) {
            line.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
    }
}
