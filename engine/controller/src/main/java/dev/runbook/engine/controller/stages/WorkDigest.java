package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.SecretText;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.api.model.Sha256;
import dev.runbook.api.model.SourcePath;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.api.step.ControllerFileAccess;
import dev.runbook.engine.language.bind.ParameterSchemaFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reduces the parameters of a step to a hash that is the same in every process, and at every position in a playbook. */
final class WorkDigest {
    /** The interpreter numbers the results of commands, so an inserted task renames those of the later tasks. */
    private static final Pattern RESULT_NAME = Pattern.compile("result-task-\\d+");

    private final Optional<Map<String, SensitiveString>> secrets;
    private final Map<String, String> sources = new TreeMap<>();
    private final List<String> paths = new ArrayList<>();
    private final String formatted;
    private final String hash;

    /** Computes the digest of some values. With {@code secrets}, it covers the secret values, and must stay private. */
    WorkDigest(List<?> values, Optional<Map<String, SensitiveString>> secrets) {
        this.secrets = secrets;
        formatted = format(values);
        hash = Sha256.hashText(formatted);
    }

    String hash() {
        return hash;
    }

    /** Returns the sources on the controller, each with an empty string in place of its hash. */
    Map<String, String> sources() {
        return sources;
    }

    /** Returns whether a value is a path at, above or below the given path on the host. */
    boolean mentions(String path) {
        var other = path.replaceFirst("/*$", "/");
        return paths.stream().anyMatch(own -> (own + "/").startsWith(other) || other.startsWith(own + "/"));
    }

    /** Returns whether a value contains a text, as a script contains a path. */
    boolean hasText(String text) {
        return formatted.contains(text);
    }

    private String format(@Nullable Object value) {
        return switch (value) {
            case null -> "";
            case SourcePosition _ -> "";
            case SensitiveString secret -> secrets.isPresent() ? format(secret.reveal()) : "";
            case SecretText.SecretTextPart(var name, var isSecret)
            when isSecret && secrets.orElse(Map.of()).containsKey(name) ->
                format(secrets.orElseThrow().get(name));
            case SourcePath source -> {
                sources.put(source.local().toString(), "");
                yield format(List.of(source.text().endsWith("/"), source.local()));
            }
            case String text -> {
                if (text.startsWith("/")) {
                    paths.add(text.endsWith("/") ? text.substring(0, text.length() - 1) : text);
                }
                yield RESULT_NAME.matcher(text).matches() ? "" : text.length() + ":" + text;
            }
            case Optional<?> optional -> format(optional.orElse(null));
            case Map<?, ?> map -> format(map.entrySet());
            case Map.Entry<?, ?> entry -> format(entry.getKey()) + "=" + format(entry.getValue());
            case Set<?> set -> set.stream().map(this::format).sorted().toList().toString();
            case Collection<?> list -> list.stream().map(this::format).toList().toString();
            case byte[] bytes -> HexFormat.of().formatHex(bytes);
            case Record fields ->
                fields.getClass().getName()
                        + format(ParameterSchemaFactory.readComponents(fields).values());
            // Such a text names an instance, such as a function.
            case Object other when other.toString().startsWith(other.getClass().getName() + "@") -> "";
            case Object other -> other.toString();
        };
    }

    /** Returns the hash of a file or a directory, or an empty string if the path cannot be read. */
    static String hashSource(Path source, ControllerFileAccess files) {
        if (!files.isDirectory(source)) {
            return files.read(source)
                    .map(ControllerFileAccess.LocalFile::sha256)
                    .orElse("");
        }
        // A step that copies the links themselves succeeds even if their targets are too many or cannot be read.
        return hashTree(source, /* followsLinks= */ true, files)
                .or(() -> hashTree(source, /* followsLinks= */ false, files))
                .orElse("");
    }

    private static Optional<String> hashTree(Path source, boolean followsLinks, ControllerFileAccess files) {
        try {
            var entries = new TreeMap<Path, String>();
            files.listTree(source, followsLinks)
                    .forEach((path, target) -> entries.put(
                            path, target.orElseGet(() -> files.isDirectory(path) ? "" : hashSource(path, files))));
            return Optional.of(Sha256.hashText(entries.toString()));
        } catch (IOException _) {
            // The step reports the error.
            return Optional.empty();
        }
    }
}
