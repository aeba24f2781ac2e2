package dev.runbook.engine.transport.shell.result;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.PluginQuery;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.MissingMount;
import dev.runbook.api.model.PathAttributes;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** Parses the output of the functions in {@code queries.sh}. */
public final class QueryResultParser {
    private static final Pattern TEXT_HEADER_START = Pattern.compile("\n==> ", Pattern.LITERAL);

    private QueryResultParser() {}

    public static HostQueryResult parse(HostQuery query, ScriptResult outcome) {
        if (outcome.findMarker("missing").isPresent()) {
            return new HostQueryResult.NotFoundResult();
        }
        if (outcome.status() != 0) {
            return new HostQueryResult.QueryFailure(outcome.describeFailure());
        }
        return parseOutput(query, outcome.collectOutput());
    }

    /** Parses the answer for one path of a call that covers many paths. An empty answer means that the path is missing. */
    public static HostQueryResult parseSharedAnswer(HostQuery query, String answer) {
        return answer.isEmpty()
                ? new HostQueryResult.NotFoundResult()
                : parseOutput(query, answer.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Parses the output of {@code rb_read_texts}, and returns the results by the position of their query.
     *
     * <p>The output has a header for each file that was read. If it seems to have more, then a file contains text that
     * looks like a header. No result is returned in that case, so that one file cannot supply the content of another.
     */
    public static Map<Integer, HostQueryResult> parseTexts(List<HostQuery.TextFileQuery> queries, byte[] output) {
        // This character set maps every byte to one character.
        var parts = TEXT_HEADER_START.split(new String(output, StandardCharsets.ISO_8859_1), -1);
        var states = parts[0].strip();
        if (states.length() != queries.size()
                || states.chars().filter(state -> state == '+').count() != parts.length - 1) {
            return Map.of();
        }
        var results = new HashMap<Integer, HostQueryResult>();
        int nextPart = 1;
        for (int position = 0; position < queries.size(); position++) {
            var query = queries.get(position);
            if (states.charAt(position) == '-') {
                results.put(position, new HostQueryResult.NotFoundResult());
            } else if (states.charAt(position) == '+') {
                var part = parts[nextPart++];
                var header = new String(
                        (query.path() + " <==\n").getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
                if (part.startsWith(header)) {
                    results.put(
                            position,
                            parseOutput(query, part.substring(header.length()).getBytes(StandardCharsets.ISO_8859_1)));
                }
            }
        }
        return Collections.unmodifiableMap(results);
    }

    static HostQueryResult parseOutput(HostQuery query, byte[] bytes) {
        var text = new String(bytes, StandardCharsets.UTF_8);
        try {
            return switch (query) {
                case HostQuery.HostIdentityQuery() -> parseIdentity(text.lines().toList());
                case HostQuery.FileStatQuery(var path) ->
                    parsePathInfo(text.strip().split(" ", 10));
                case HostQuery.RealPathQuery _ -> parseResolvedPath(text.split(":", 2));
                case HostQuery.TextFileQuery(var path, var maximum) -> parseText(path, bytes, maximum);
                case HostQuery.FileBlocksQuery blocks ->
                    new HostQueryResult.BinaryContent(ByteBuffer.wrap(decompress(
                            bytes, Math.multiplyExact(blocks.count(), HostQuery.FileBlocksQuery.BLOCK_BYTES))));
                case HostQuery.ServingCertificatesQuery _, HostQuery.LinkTargetQuery _ ->
                    new HostQueryResult.TextResult(text);
                case HostQuery.SystemdUnitsByBinaryQuery _ ->
                    new HostQueryResult.NameList(
                            splitFields(text).stream().distinct().sorted().toList());
                case HostQuery.DirectoryListingQuery(var path) ->
                    new HostQueryResult.NameList(
                            splitFields(text).stream().sorted().toList());
                case HostQuery.FreeSpaceQuery(var path) ->
                    parseFreeSpace(text.strip().split(" ", 2));
                case HostQuery.MountStateQuery _ -> parseMountState(text.split("\0", 3));
                case HostQuery.FileSystemQuery _ -> parseFileSystem(text.lines().toList());
                case HostQuery.UnitLogQuery _ -> new HostQueryResult.TextResult(text);
                case HostQuery.DirectorySizeQuery(var path) ->
                    new HostQueryResult.ByteCount(Long.parseLong(text.strip().split("\\s", 2)[0]));
                case HostQuery.CpuWaitTimeQuery _ -> new HostQueryResult.TextResult(text.strip());
                case HostQuery.FileChecksumQuery(var path) -> new HostQueryResult.TextResult(text.substring(0, 64));
                case HostQuery.SystemdUnitPropertiesQuery(var unit, var names) -> parseProperties(text, names);
                case HostQuery.BinaryLookupQuery(var program, var arguments) -> parseToolInfo(text.split("\0", 2));
                case PluginQuery plugin -> plugin.parse(text);
            };
        } catch (IndexOutOfBoundsException | IllegalArgumentException | CharacterCodingException e) {
            return new HostQueryResult.QueryFailure("cannot parse the result of " + query + ": " + e.getMessage());
        }
    }

    private static HostQueryResult parseIdentity(List<String> lines) {
        return new HostQueryResult.NodeIdentity(
                lines.get(0),
                Integer.parseInt(lines.get(1)),
                lines.get(2),
                parseInstant(lines.get(3)),
                lines.stream()
                        .skip(4)
                        .findFirst()
                        .filter(umask ->
                                umask.matches("[0-7]{4}") && !umask.equals(HostQueryResult.NodeIdentity.USUAL_UMASK)),
                lines.stream()
                        .skip(5)
                        .findFirst()
                        .map(ids ->
                                Stream.of(ids.split(" ")).map(Integer::valueOf).toList()));
    }

    private static Instant parseInstant(String seconds) {
        // Avoid BigDecimal, because loading that class takes longer than the rest of the first query to a host.
        var parts = (seconds + ".").split("\\.", -1);
        var nanos = Long.parseLong((parts[1] + "0".repeat(9)).substring(0, 9));
        return Instant.ofEpochSecond(Long.parseLong(parts[0]), seconds.startsWith("-") ? -nanos : nanos);
    }

    /**
     * Parses stat output. The fields are the raw mode in hexadecimal, owner, group, size, modification time, device,
     * mount point flag, number of hard links, inode number and SELinux label.
     */
    private static HostQueryResult parsePathInfo(String[] field) {
        var raw = Integer.parseInt(field[0], 16);
        var kind = switch (raw >> 12) {
            case 8 -> HostQueryResult.FileType.FILE;
            case 4 -> HostQueryResult.FileType.DIRECTORY;
            case 10 -> HostQueryResult.FileType.LINK;
            default -> HostQueryResult.FileType.OTHER;
        };
        var mode = FileMode.format(raw);
        boolean hasHardLinks = kind == HostQueryResult.FileType.FILE && Long.parseLong(field[7]) > 1;
        return new HostQueryResult.PathInfo(
                kind,
                new PathAttributes(mode, Integer.parseInt(field[1]), Integer.parseInt(field[2])),
                Long.parseLong(field[3]),
                parseInstant(field[4]),
                field[6].equals("yes"),
                Long.parseLong(field[5]),
                field[9].equals("?") ? Optional.empty() : Optional.of(field[9]),
                hasHardLinks ? Optional.of(field[8]) : Optional.empty());
    }

    private static HostQueryResult parseResolvedPath(String[] field) {
        return new HostQueryResult.ResolvedPath(
                field[1],
                field[0].isEmpty()
                        ? Optional.empty()
                        : Optional.of(HostQueryResult.ReadOnlyPathReason.valueOf(
                                field[0].toUpperCase(Locale.ROOT).replace('-', '_'))));
    }

    private static HostQueryResult parseText(String path, byte[] bytes, int maximum) throws CharacterCodingException {
        if (bytes.length > maximum) {
            return new HostQueryResult.QueryFailure(path + " is larger than " + maximum + " bytes");
        }
        // Unlike the String constructor, an explicit decoder rejects invalid UTF-8.
        var text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
        return new HostQueryResult.TextResult(text.toString());
    }

    /** Decompresses the data if the first byte marks it as compressed. */
    private static byte[] decompress(byte[] sent, int maximum) {
        var content = new ByteArrayInputStream(sent, 1, sent.length - 1);
        try (var bytes = sent[0] == 'z' ? new GZIPInputStream(content) : content) {
            return bytes.readNBytes(maximum);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static HostQueryResult parseFreeSpace(String[] field) {
        return new HostQueryResult.ByteCount(Math.multiplyExact(Long.parseLong(field[0]), Long.parseLong(field[1])));
    }

    /** Parses the file system type, the missing mount point and the file that configures it. The last two may be empty. */
    private static HostQueryResult parseMountState(String[] field) {
        return new HostQueryResult.MountState(
                field[0], field[1].isEmpty() ? Optional.empty() : Optional.of(new MissingMount(field[1], field[2])));
    }

    /** Parses three lines: the block and inode counts, the mount point, and the mount options. */
    private static HostQueryResult parseFileSystem(List<String> lines) {
        var counts = lines.get(0).split(" ", 5);
        long blockSize = Long.parseLong(counts[0]);
        return new HostQueryResult.FileSystemInfo(
                lines.get(1),
                List.of(lines.get(2).split(",", -1)).contains("ro"),
                blockSize * Long.parseLong(counts[1]),
                blockSize * Long.parseLong(counts[2]),
                Long.parseLong(counts[3]),
                Long.parseLong(counts[4]));
    }

    private static HostQueryResult parseProperties(String text, List<String> names) {
        var values = new LinkedHashMap<String, String>();
        var current = "";
        for (var line : text.lines().toList()) {
            var equals = line.indexOf('=');
            if (equals > 0 && names.contains(line.substring(0, equals))) {
                current = line.substring(0, equals);
                // A systemd unit property such as ExecStart may occur several times in the output.
                values.merge(current, line.substring(equals + 1), (before, more) -> before + "\n" + more);
            } else if (!current.isEmpty()) {
                values.merge(current, line, (before, more) -> before + "\n" + more);
            }
        }
        return new HostQueryResult.PropertyMap(values);
    }

    private static HostQueryResult parseToolInfo(String[] field) {
        return new HostQueryResult.ToolInfo(field[0], field[1].strip());
    }

    /** Splits the text into NUL-terminated fields. */
    public static List<String> splitFields(String text) {
        var fields = List.of(text.split("\0", -1));
        return fields.getLast().isEmpty() ? fields.subList(0, fields.size() - 1) : fields;
    }
}
