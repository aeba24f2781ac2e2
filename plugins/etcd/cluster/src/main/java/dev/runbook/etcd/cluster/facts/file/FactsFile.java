package dev.runbook.etcd.cluster.facts.file;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.formats.json.JsonErrorFormatter;
import dev.runbook.engine.formats.json.JsonRecordMapper;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.HostFacts;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes facts files. A facts file is a single JSON object with a type and a format version. */
public final class FactsFile {
    /** The version of the facts file format. Increment it when older files can no longer be read. */
    public static final int VERSION = 2;

    private static final String TYPE = "facts";
    private static final JsonMapper MAPPER = JsonRecordMapper.createStrictMapper();

    private FactsFile() {}

    public sealed interface ParseResult {
        record ParsedFacts(Instant recordedAt, ClusterFacts facts) implements ParseResult {}

        record ParseFailure(Problem problem) implements ParseResult {}
    }

    /** The JSON structure of a facts file. Hosts are stored as a list because their order matters. */
    private record FactsDocument(
            String type, int version, Instant recordedAt, Map<String, List<String>> groups, List<HostFacts> hosts) {}

    /** The type and version of a facts file, which are read first to decide whether the rest can be parsed. */
    private record FileHeader(Optional<String> type, OptionalInt version) {}

    public static ClusterFacts maskSecrets(ClusterFacts facts) {
        return FactsSecretRedactor.maskSecrets(facts);
    }

    /** Serializes the facts with secrets masked. The text ends with a newline. */
    public static String write(ClusterFacts facts, Instant recordedAt) {
        return MAPPER.writeValueAsString(toDocument(facts, recordedAt)) + "\n";
    }

    public static String writeSingleLine(ClusterFacts facts, Instant recordedAt) {
        return MAPPER.writer()
                .without(SerializationFeature.INDENT_OUTPUT)
                .writeValueAsString(toDocument(facts, recordedAt));
    }

    private static FactsDocument toDocument(ClusterFacts facts, Instant recordedAt) {
        var masked = FactsSecretRedactor.maskSecrets(facts);
        return new FactsDocument(
                TYPE,
                VERSION,
                recordedAt,
                new TreeMap<>(masked.groups()),
                List.copyOf(masked.hosts().values()));
    }

    /** Parses a facts file, which may have been edited by hand. {@code name} is the file name for error messages. */
    public static ParseResult read(String name, String text) {
        try {
            var head = MAPPER.rebuild()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build()
                    .readValue(text, FileHeader.class);
            if (!head.type().equals(Optional.of(TYPE))) {
                return createParseFailure(
                        name,
                        name + " is not a facts file: its type is "
                                + head.type().orElse("missing"));
            }
            if (!head.version().equals(OptionalInt.of(VERSION))) {
                return createParseFailure(
                        name,
                        name + " has format version "
                                + (head.version().isPresent() ? head.version().getAsInt() : "none")
                                + ", but this version of runbook supports only version " + VERSION);
            }
            var document = MAPPER.readValue(text, FactsDocument.class);
            var hosts = new LinkedHashMap<String, HostFacts>();
            document.hosts().forEach(host -> hosts.put(host.host(), host));
            return new ParseResult.ParsedFacts(document.recordedAt(), new ClusterFacts(hosts, document.groups()));
        } catch (JacksonException e) {
            return createParseFailure(
                    name, name + " is not a valid facts file: " + JsonErrorFormatter.formatErrorMessage(e));
        }
    }

    private static ParseResult createParseFailure(String name, String summary) {
        return new ParseResult.ParseFailure(Problem.onCommandLine(
                "bad-facts",
                summary,
                "record the facts again with "
                        + SuggestedCommand.of("facts")
                                .withInventory()
                                .with("-o", name)
                                .inBackticks()));
    }
}
