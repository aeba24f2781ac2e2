package dev.runbook.survey;

import dev.runbook.facts.UnitFacts;
import dev.runbook.model.Answer;
import dev.runbook.model.PathGlob;
import dev.runbook.model.Query;
import dev.runbook.node.NodeUnreachable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Expands wildcards in {@code EnvironmentFile=}. systemd expands them at every start (systemd.exec(5)), but
 * {@code systemctl show} prints the pattern.
 */
record EnvironmentFilePatterns(QueryingNode host) {
    private static final String PROPERTY = "EnvironmentFiles";
    private static final Pattern ENTRY = Pattern.compile("(/.*)( \\(ignore_errors=(?:yes|no)\\))");

    /** Returns the unit with every pattern replaced by its files. A pattern without a match stays, as a missing file. */
    UnitFacts expand(UnitFacts unit) throws NodeUnreachable {
        var entries = new ArrayList<String>();
        for (var line : unit.properties().getOrDefault(PROPERTY, "").lines().toList()) {
            var entry = ENTRY.matcher(line);
            var files =
                    entry.matches() && PathGlob.isPattern(entry.group(1)) ? files(entry.group(1)) : List.<String>of();
            if (files.isEmpty()) {
                entries.add(line);
            }
            files.forEach(file -> entries.add(file + entry.group(2)));
        }
        var properties = new HashMap<>(unit.properties());
        properties.replace(PROPERTY, String.join("\n", entries));
        return new UnitFacts(unit.unit(), properties, unit.dropInFolderExists());
    }

    private List<String> files(String pattern) throws NodeUnreachable {
        var files = new ArrayList<String>();
        for (var path : PathGlob.expand("/", pattern, this::list)) {
            if (kind(path).equals(Optional.of(Answer.Kind.FILE))) {
                files.add(path);
            }
        }
        return files;
    }

    private List<String> list(String directory) throws NodeUnreachable {
        if (!kind(directory).equals(Optional.of(Answer.Kind.FOLDER))) {
            return List.of();
        }
        var query = new Query.ListFolder(directory);
        host.query(List.of(query));
        return host.answer(query, Answer.Names.class).map(Answer.Names::names).orElse(List.of());
    }

    /** Follows symbolic links. */
    private Optional<Answer.Kind> kind(String path) throws NodeUnreachable {
        host.query(List.of(new Query.Stat(path), new Query.Place(path)));
        return host.answer(new Query.Stat(host.place(path)), Answer.PathInfo.class)
                .map(Answer.PathInfo::kind);
    }
}
