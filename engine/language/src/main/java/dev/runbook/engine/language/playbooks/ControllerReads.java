package dev.runbook.engine.language.playbooks;

import dev.runbook.api.model.Sha256;
import dev.runbook.engine.jinja.ControllerAccess;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaTemplate;
import dev.runbook.engine.jinja.TemplateSyntax;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reads from the controller for the templates of a task. Each answer holds for one stage, and is recorded for a replay.
 *
 * @param template the template file that is being rendered
 */
record ControllerReads(TaskScope scope, Optional<Path> template) implements ControllerAccess {
    /** Returns the scope for a template file, which can include other files. */
    static TaskScope enterTemplate(TaskScope scope, String name, Path template, Object destination) {
        return scope.with(Map.of(
                VARIABLE,
                new ControllerReads(scope, Optional.of(template)),
                "template_path",
                name,
                "template_fullpath",
                template.toString(),
                "template_destpath",
                destination));
    }

    @Override
    public ZonedDateTime readClock() {
        scope.expansion.hasEstimates |= !scope.expansion.stages.isUpToDate();
        return ZonedDateTime.parse(readOnce("clock", () -> ZonedDateTime.now(ZoneId.systemDefault())));
    }

    @Override
    public String drawRandomSeed() {
        var expansion = scope.expansion;
        expansion.hasEstimates |= !expansion.stages.isUpToDate();
        var seed = expansion.randomSeeds.computeIfAbsent(expansion.randomDraws++, _ -> createSeed());
        return expansion
                .reader
                .readOnController("random seed", () -> List.of(seed))
                .getFirst();
    }

    private static String createSeed() {
        var seed = new byte[32];
        new SecureRandom().nextBytes(seed);
        return HexFormat.of().formatHex(seed);
    }

    @Override
    public Optional<String> readEnvironment(String name) {
        var files = scope.expansion.files;
        return files
                .readOnce(
                        "env " + name,
                        () -> Stream.ofNullable(files.environment.ansible().get(name))
                                .toList())
                .stream()
                .findFirst();
    }

    @Override
    public boolean hasProperty(String name, PathProperty property) {
        var path = locate(name);
        return !name.isEmpty()
                && Boolean.parseBoolean(readOnce(property + " " + Sha256.hashText(name), () -> switch (property) {
                    case EXISTS -> Files.exists(path);
                    case FILE -> Files.isRegularFile(path);
                    case DIRECTORY -> Files.isDirectory(path);
                    case LINK -> Files.isSymbolicLink(path);
                }));
    }

    @Override
    public String resolveLinks(String name) {
        var path = locate(name);
        return readOnce("real path " + Sha256.hashText(name), () -> {
            try {
                return path.toFile().getCanonicalPath();
            } catch (IOException e) {
                throw JinjaException.invalid("realpath failed: " + e.getMessage());
            }
        });
    }

    @Override
    public Optional<JinjaTemplate> findTemplate(String name, TemplateSyntax syntax) {
        var including = template.orElseThrow(
                () -> JinjaException.unsupported("{% include %} or {% import %} outside a template file"));
        // As in Jinja, a name cannot leave the search path.
        if (("/" + name + "/").contains("/../")) {
            return Optional.empty();
        }
        var files = scope.expansion.files;
        return files.find("templates", "./" + name, scope.task, scope.play)
                .or(() -> files.find("templates", including.getParent() + "/" + name, scope.task, scope.play))
                .map(path -> files.readTemplate(path, syntax));
    }

    private Path locate(String name) {
        if (name.contains("\0")) {
            throw JinjaException.invalid("a path cannot contain a null character");
        }
        var files = scope.expansion.files;
        files.requireCurrentFiles(scope.state.name());
        return files.environment.workingDirectory().resolve(name.endsWith("/") ? name + "." : name);
    }

    private String readOnce(String key, Supplier<Object> source) {
        return scope.expansion
                .files
                .readOnce(key, () -> List.of(source.get().toString()))
                .getFirst();
    }
}
